// Going through a story: which moment of it is shown, whether it runs on, and the buttons for that.
//
// `main.tsx` has one; the stage and the panels are handed the world as it was then.
import type { JSX } from 'preact';
import type { PlayerActions } from '../wire/page/watch.ts';
import type { Story } from './story.ts';
import type { WorldModel } from './world-model.ts';

const STEP_MS = 250;
/** Times as fast as it was. */
const SPEEDS = [1, 4, 16] as const;

export interface ReplayListener {
  /** Another moment is shown; `deeds` are those since the one before, where time ran on. */
  shows(model: WorldModel, deeds: readonly PlayerActions[], atMs: number): void;
}

export class Replay {
  readonly story: Story;
  readonly #listener: ReplayListener;
  #atMs: number;
  #speed = 0;
  #timer: ReturnType<typeof setInterval> | undefined;

  constructor(story: Story, atMs: number, listener: ReplayListener) {
    this.story = story;
    this.#listener = listener;
    this.#atMs = atMs;
    this.seek(atMs);
  }

  get atMs(): number {
    return this.#atMs;
  }

  /** 0 while it stands still. */
  get speed(): number {
    return this.#speed;
  }

  seek(atMs: number): void {
    this.#atMs = Math.max(this.story.fromMs, Math.min(this.story.toMs, atMs));
    this.#listener.shows(this.story.at(this.#atMs), [], this.#atMs);
  }

  /** 0 to stand still. At the end it begins anew. */
  run(speed: number): void {
    clearInterval(this.#timer);
    this.#speed = speed;
    if (speed === 0) return this.seek(this.#atMs);
    if (this.#atMs >= this.story.toMs) this.#atMs = this.story.fromMs;
    this.#timer = setInterval(() => this.#step(), STEP_MS);
  }

  end(): void {
    clearInterval(this.#timer);
  }

  #step(): void {
    const before = this.#atMs;
    this.#atMs = Math.min(this.story.toMs, before + STEP_MS * this.#speed);
    if (this.#atMs >= this.story.toMs) this.run(0);
    else this.#listener.shows(this.story.at(this.#atMs), this.story.deeds(before, this.#atMs), this.#atMs);
  }
}

export interface ReplayProps {
  readonly speed: number;
  onRun(speed: number): void;
  /** Where there is a world to go back to. */
  readonly onNow: (() => void) | undefined;
}

export function ReplayBar(props: ReplayProps): JSX.Element {
  const next = SPEEDS[(SPEEDS.findIndex((speed) => speed === props.speed) + 1) % SPEEDS.length] ?? 1;
  return (
    <div class="bar" role="toolbar" aria-label="Time">
      <button type="button" onClick={() => props.onRun(props.speed === 0 ? 1 : 0)}>
        {props.speed === 0 ? 'Play' : 'Pause'}
      </button>
      {props.speed > 0 && (
        <button type="button" onClick={() => props.onRun(next)} aria-label="Speed">
          {props.speed}×
        </button>
      )}
      {props.onNow !== undefined && (
        <button type="button" onClick={props.onNow}>
          Now
        </button>
      )}
    </div>
  );
}
