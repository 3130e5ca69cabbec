// Chooses the vertical speed that an update reports.
//
// `motion.ts` owns one, and gives it each step on a level. It's pure: time comes in.
// The mean of the last ticks suits slopes and stairs. But it makes a take-off look like a slope, and the primary works
// out a whole jump from that speed. So the last moments count instead, if they show a steady and different speed.
import { velocityBetween } from '../base/dead-reckoning.ts';
import { isSamePlace } from '../base/height.ts';
import type { Place } from '../wire/calls/calls.ts';

/** Over a shorter time, the rounding of heights and the jitter of frames would hide the speed. */
const MARK_MS = 15;
/** A game may draw more frames than its physics makes steps. So the same place counts again only after this time. */
const REPEAT_MS = 30;
/** Speeds that differ by less are the same, in centimetres per second. */
const NOISE = 100;

interface Mark extends Place {
  readonly atMs: number;
}

export class Climb {
  /** The newest comes first. */
  #marks: readonly Mark[] = [];

  note(step: Mark): void {
    const [last] = this.#marks;
    if (last === undefined || step.atMs - last.atMs >= (isSamePlace(last, step) ? REPEAT_MS : MARK_MS))
      this.#marks = [step, ...this.#marks.slice(0, 2)];
  }

  /** The world has put the player somewhere, which is no movement. */
  restart(step: Mark): void {
    this.#marks = [step];
  }

  /** `mean` is the rise of the last one or two ticks. */
  rise(mean: number): number {
    const [now, middle, first] = this.#marks;
    if (now === undefined || middle === undefined || first === undefined) return mean;
    const [early, late, recent] = [riseOf(first, middle), riseOf(middle, now), riseOf(first, now)];
    // A stair lifts the body in one frame, and a jump in each.
    const isSteady = Math.abs(late - early) <= NOISE + Math.abs(recent) / 2;
    return isSteady && (recent === 0 || Math.abs(recent - mean) > NOISE) ? recent : mean;
  }
}

function riseOf(from: Mark, to: Mark): number {
  return velocityBetween(from, to, to.atMs - from.atMs).rise ?? 0;
}
