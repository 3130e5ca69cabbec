// Turns drags, pinches, the wheel and the arrow keys on an element into moves of a view.
//
// The globe and the maps each have one.
import type { Point } from './globe/camera.ts';

const STEP_PIXELS = 24;
const KEY_ZOOM = 1.2;
const WHEEL_PIXELS = 500;
const KEYS: Readonly<Record<string, readonly [x: number, y: number, nearer: number]>> = {
  ArrowLeft: [STEP_PIXELS, 0, 1],
  ArrowRight: [-STEP_PIXELS, 0, 1],
  ArrowUp: [0, STEP_PIXELS, 1],
  ArrowDown: [0, -STEP_PIXELS, 1],
  '+': [0, 0, KEY_ZOOM],
  '=': [0, 0, KEY_ZOOM],
  '-': [0, 0, 1 / KEY_ZOOM],
};

/** All points are in pixels of the element. */
export interface ViewMove {
  readonly by: Point;
  /** The factor of the zoom. */
  readonly nearer: number;
  /** The pointer's position. Keys have none. */
  readonly at?: Point;
  /** Where the drag began. The wheel and keys have none. */
  readonly from?: Point;
}

export interface GestureListener {
  moved(move: ViewMove): void;
  /** A finger or the mouse's button has let go. */
  released(from: Point, to: Point): void;
  /** Returns true if the key has another use now. */
  isTaken?(key: string): boolean;
}

export class Gestures {
  readonly #listener: GestureListener;
  /** The fingers on the element, or the mouse's button. */
  readonly #grips = new Map<number, Point>();
  #from: Point = { x: 0, y: 0 };

  constructor(element: HTMLElement, listener: GestureListener) {
    this.#listener = listener;
    element.addEventListener('pointerdown', (event) => {
      this.#from = pointOf(event);
      this.#grips.set(event.pointerId, this.#from);
      element.setPointerCapture(event.pointerId);
    });
    element.addEventListener('pointermove', (event) => this.#dragged(event.pointerId, pointOf(event)));
    element.addEventListener('pointerup', (event) => {
      this.#grips.delete(event.pointerId);
      listener.released(this.#from, pointOf(event));
    });
    element.addEventListener('pointercancel', ({ pointerId }) => this.#grips.delete(pointerId));
    const onWheel = (event: WheelEvent): void => {
      event.preventDefault();
      listener.moved({ by: { x: 0, y: 0 }, nearer: Math.exp(-event.deltaY / WHEEL_PIXELS), at: pointOf(event) });
    };
    element.addEventListener('wheel', onWheel, { passive: false });
    element.addEventListener('keydown', (event) => {
      const way = event.target === element ? KEYS[event.key] : undefined;
      if (way === undefined || listener.isTaken?.(event.key) === true) return;
      event.preventDefault();
      const [x, y, nearer] = way;
      listener.moved({ by: { x, y }, nearer });
    });
  }

  get isGripped(): boolean {
    return this.#grips.size > 0;
  }

  /** One finger moves the view. Two fingers zoom it, too. */
  #dragged(pointer: number, to: Point): void {
    const before = this.#grips.get(pointer);
    if (before === undefined) return;
    this.#grips.set(pointer, to);
    const [other] = [...this.#grips].filter(([each]) => each !== pointer).map(([, at]) => at);
    const nearer = other === undefined ? 1 : distance(other, to) / Math.max(1, distance(other, before));
    const share = 1 / this.#grips.size;
    const by = { x: (to.x - before.x) * share, y: (to.y - before.y) * share };
    this.#listener.moved({ by, nearer, at: to, from: this.#from });
  }
}

export function distance(one: Point, other: Point): number {
  return Math.hypot(one.x - other.x, one.y - other.y);
}

function pointOf({ offsetX: x, offsetY: y }: MouseEvent): Point {
  return { x, y };
}
