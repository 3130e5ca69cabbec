// The stage of a world with realms: a globe with one mark for each. A press on a mark shows that realm's maps.
//
// `main.tsx` shows it until the reader chooses a realm. It draws only when something has changed.
import { type JSX, render } from 'preact';
import type { Topology } from 'topojson-specification';
import { Gestures } from './gestures.ts';
import { Camera } from './globe/camera.ts';
import { Globe } from './globe/globe.ts';
import { lookOf } from './look.ts';
import { partOf } from './part-of.ts';
import { middleLon, type RealmMark } from './realm-marks.ts';

/** From this far north, the data centres of all continents are in sight. */
const FIRST_LAT = 62;

export class RealmStage {
  readonly #stage = partOf<HTMLElement>('#realms');
  readonly #canvas = partOf<HTMLCanvasElement>('#realms canvas');
  readonly #layer = partOf<HTMLElement>('#realms div');
  readonly #camera = new Camera();
  readonly #onChoose: (realm: string) => void;
  #globe: Globe | undefined;
  #marks: readonly RealmMark[] = [];
  #isFrameDue = false;

  constructor(onChoose: (realm: string) => void) {
    this.#onChoose = onChoose;
    new Gestures(this.#canvas, {
      moved: ({ by, nearer }) => {
        this.#camera.turn(by.x, by.y);
        this.#camera.nearer(nearer);
        this.#drawSoon();
      },
      released: () => this.#drawSoon(),
    });
    new ResizeObserver(() => this.#drawSoon()).observe(this.#stage);
  }

  set isHidden(isHidden: boolean) {
    this.#stage.hidden = isHidden;
  }

  /** Throws if the browser can't show a globe. The marks work without one. */
  open(land: Topology): void {
    this.#globe ??= new Globe({ canvas: this.#canvas, camera: this.#camera, land, spans: [[0, 0]], look: lookOf(1) });
    this.#drawSoon();
  }

  show(marks: readonly RealmMark[]): void {
    if (this.#marks.length === 0) this.#camera.lookAt({ lat: FIRST_LAT, lon: middleLon(marks) });
    this.#marks = marks;
    this.#drawSoon();
  }

  themed(): void {
    if (this.#globe !== undefined) this.#globe.look = lookOf(1);
    this.#drawSoon();
  }

  #drawSoon(): void {
    if (this.#isFrameDue || this.#stage.hidden) return;
    this.#isFrameDue = true;
    requestAnimationFrame(() => {
      this.#isFrameDue = false;
      if (this.#stage.hidden) return;
      this.#camera.fit(this.#stage.clientWidth, this.#stage.clientHeight);
      this.#globe?.draw(0, false);
      render(<>{this.#marks.map((mark) => this.#buttonOf(mark))}</>, this.#layer);
    });
  }

  #buttonOf({ realm, words, isBad, isNamed, offset, ...place }: RealmMark): JSX.Element | undefined {
    const at = this.#camera.project(place);
    if (at === undefined) return undefined;
    const style = { translate: `${at.x + offset.x}px ${at.y + offset.y}px` };
    const classes = [isBad && 'bad', at.x > this.#camera.x && 'east'].filter(Boolean).join(' ');
    return (
      <button
        key={realm}
        type="button"
        class={classes}
        style={style}
        title={words}
        onClick={() => this.#onChoose(realm)}
      >
        <span class={isNamed ? '' : 'hidden'}>{words}</span>
      </button>
    );
  }
}

export interface RealmChoiceProps {
  readonly marks: readonly RealmMark[];
  /** It's `undefined` while the page shows the globe. */
  readonly chosen: string | undefined;
  onChoose(realm: string | undefined): void;
}

export function RealmChoice({ marks, chosen = '', onChoose }: RealmChoiceProps): JSX.Element {
  return (
    <select
      aria-label="Realm"
      value={chosen}
      onChange={({ currentTarget }) => onChoose(currentTarget.value || undefined)}
    >
      <option value="">All realms</option>
      {marks.map(({ realm }) => (
        <option key={realm} value={realm}>
          {realm}
        </option>
      ))}
    </select>
  );
}
