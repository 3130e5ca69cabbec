// Decides how far an overloaded primary degrades, from the share of a core that it has used in each second.
//
// `services/space/overload.ts` feeds it. It counts samples and not time, so one long pause counts only once.
// Invariant: the stage changes by one step at a time, so a primary recovers in the reverse order.
import { type LoadStage, loadStages } from '../../wire/status/status.ts';

/** From this share of a core on, a sample is hot. */
export const HOT_LOAD = 0.85;
/** Below this share, a sample is calm. The gap leaves room for the work that a lower stage brings back. */
export const CALM_LOAD = 0.6;
/** The stage rises once hot samples outnumber the others by this many. */
export const HOT_SAMPLES = 5;
/** The stage falls after this many calm samples in a row. Each relapse doubles the number, up to the maximum. */
export const CALM_SAMPLES = 10;
const CALM_SAMPLES_MAX = 320;
/** A rise counts as a relapse within this many samples after a fall. */
const RELAPSE_SAMPLES = 60;

export class LoadStages {
  #level = 0;
  #hot = 0;
  #calm = 0;
  #calmNeeded = CALM_SAMPLES;
  /** It's infinite unless the last change was a fall. */
  #samplesSinceFall = Infinity;

  get stage(): LoadStage {
    return loadStages[this.#level] ?? 'normal';
  }

  /** Returns whether this stage applies, alone or as a part of a later one. */
  hasReached(stage: LoadStage): boolean {
    return this.#level >= loadStages.indexOf(stage);
  }

  /** Takes one sample. While `mustStay` is true, the stage doesn't fall. */
  sample(load: number, mustStay: boolean = false): void {
    this.#hot = load >= HOT_LOAD ? Math.min(this.#hot + 1, HOT_SAMPLES) : Math.max(this.#hot - 1, 0);
    this.#calm = load < CALM_LOAD ? this.#calm + 1 : 0;
    this.#samplesSinceFall += 1;
    if (this.#samplesSinceFall === RELAPSE_SAMPLES) this.#calmNeeded = CALM_SAMPLES;
    if (this.#hot === HOT_SAMPLES && this.#level < loadStages.length - 1) this.#rise();
    else if (this.#calm >= this.#calmNeeded && this.#level > 0 && !mustStay) this.#fall();
  }

  #rise(): void {
    if (this.#samplesSinceFall < RELAPSE_SAMPLES) this.#calmNeeded = Math.min(2 * this.#calmNeeded, CALM_SAMPLES_MAX);
    this.#level += 1;
    this.#hot = 0;
    this.#samplesSinceFall = Infinity;
  }

  #fall(): void {
    this.#level -= 1;
    this.#calm = 0;
    this.#samplesSinceFall = 0;
  }
}
