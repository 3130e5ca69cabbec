// Records how long calls took, in a histogram of fixed size whose answers are at most 1 % too high.
//
// `crowd/tally.ts` and `host/load/call-times.ts` keep one for each call.
import { createHistogram, type RecordableHistogram } from 'node:perf_hooks';

/** About 35 minutes. A longer duration counts as this one. */
const MICROSECONDS_MAX: number = 2 ** 31 - 1;

export class Histogram {
  readonly #microseconds: RecordableHistogram = createHistogram({ highest: MICROSECONDS_MAX, figures: 2 });
  /** Node's histogram rounds its maximum up. */
  #maxMicroseconds = 0;

  get count(): number {
    return this.#microseconds.count;
  }

  /** The longest duration, exact to the microsecond. It's 0 if nothing was recorded. */
  get maxMs(): number {
    return this.#maxMicroseconds / 1000;
  }

  record(durationMs: number): void {
    const microseconds = Math.min(Math.round(durationMs * 1000), MICROSECONDS_MAX);
    // Node refuses 0.
    this.#microseconds.record(Math.max(1, microseconds));
    this.#maxMicroseconds = Math.max(this.#maxMicroseconds, microseconds);
  }

  merge(other: Histogram): void {
    this.#microseconds.add(other.#microseconds);
    this.#maxMicroseconds = Math.max(this.#maxMicroseconds, other.#maxMicroseconds);
  }

  /** Returns the duration that `share` (0 to 1) of the calls didn't exceed, or 0 if nothing was recorded. */
  quantileMs(share: number): number {
    const { count } = this;
    if (count === 0) return 0;
    // Node rounds to the nearest rank, which would hide the slowest of 60 calls from their 99th percentile.
    const rank = Math.max(1, Math.ceil(share * count));
    return Math.min(this.#microseconds.percentile((100 * rank) / count), this.#maxMicroseconds) / 1000;
  }

  clear(): void {
    this.#microseconds.reset();
    this.#maxMicroseconds = 0;
  }
}
