// Says which part of a map the canvas shows, and converts between tiles and pixels.
//
// `map-stage.ts` owns one. It shows the whole map until the reader pans or zooms. It's pure.
import type { Point } from '../../base/tile-grid.ts';
import type { Bounds } from '../../wire/space/chunks.ts';

const MARGIN_PIXELS = 16;
/** A small map isn't blown up beyond this many pixels a tile, unless the reader zooms. */
const FITTED_SCALE_MAX = 40;
const SCALE_MAX = 96;
/** The scale at which a search shows a player, unless the whole map is larger. */
const CLOSE_SCALE = 14;

interface Size {
  readonly width: number;
  readonly height: number;
}

export class MapCamera {
  #canvas: Size = { width: 1, height: 1 };
  #map: Size = { width: 1, height: 1 };
  /** It's `undefined` while the whole map is shown. */
  #view: { readonly middle: Point; readonly scale: number } | undefined;

  /** Pixels for each tile. */
  get scale(): number {
    return this.#view?.scale ?? this.#fittedScale;
  }

  get canvas(): Size {
    return this.#canvas;
  }

  get isWhole(): boolean {
    return this.#view === undefined;
  }

  /** The tiles of the map that the canvas shows. */
  get inView(): Bounds {
    const first = this.pointAt({ x: 0, y: 0 });
    const last = this.pointAt({ x: this.#canvas.width, y: this.#canvas.height });
    const across = (x: number): number => clamp(Math.floor(x), this.#map.width - 1);
    const down = (y: number): number => clamp(Math.floor(y), this.#map.height - 1);
    return [across(first.x), down(first.y), across(last.x), down(last.y)];
  }

  resize(canvas: Size, map: Size): void {
    this.#canvas = canvas;
    this.#map = map;
  }

  showWhole(): void {
    this.#view = undefined;
  }

  /** Keeps a point in the middle. A map that is large enough on the canvas stays whole. */
  keepInView(point: Point): void {
    if (this.#view === undefined && this.#fittedScale >= CLOSE_SCALE / 2) return;
    this.#view = { middle: point, scale: this.#view?.scale ?? CLOSE_SCALE };
  }

  /** Pans by so many pixels, and zooms so that the tile under `around` stays there. The middle never leaves the map. */
  move(by: Point, nearer: number, around: Point = this.pixelOf(this.#middle)): void {
    const scale = Math.min(SCALE_MAX, this.scale * nearer);
    if (nearer < 1 && scale <= this.#fittedScale) return this.showWhole();
    const held = this.pointAt({ x: around.x - by.x, y: around.y - by.y });
    const x = held.x - (around.x - this.#canvas.width / 2) / scale;
    const y = held.y - (around.y - this.#canvas.height / 2) / scale;
    this.#view = { middle: { x: clamp(x, this.#map.width), y: clamp(y, this.#map.height) }, scale };
  }

  pixelOf({ x, y }: Point): Point {
    const { scale } = this;
    const middle = this.#middle;
    return { x: (x - middle.x) * scale + this.#canvas.width / 2, y: (y - middle.y) * scale + this.#canvas.height / 2 };
  }

  pointAt({ x, y }: Point): Point {
    const { scale } = this;
    const middle = this.#middle;
    return { x: (x - this.#canvas.width / 2) / scale + middle.x, y: (y - this.#canvas.height / 2) / scale + middle.y };
  }

  get #middle(): Point {
    return this.#view?.middle ?? { x: this.#map.width / 2, y: this.#map.height / 2 };
  }

  get #fittedScale(): number {
    const room = (pixels: number): number => Math.max(1, pixels - 2 * MARGIN_PIXELS);
    const { width, height } = this.#canvas;
    return Math.min(FITTED_SCALE_MAX, room(width) / this.#map.width, room(height) / this.#map.height);
  }
}

function clamp(value: number, max: number): number {
  return Math.max(0, Math.min(max, value));
}
