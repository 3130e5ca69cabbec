// Lets a busy copy apply its entries together at the next tick, while nobody waits for its state.
//
// `raft-group.ts` and `replica-set.ts` have one each. An entry that runs alone meets cold processor caches, and so costs more.
// 1. Only applying waits. The copy writes and acknowledges each entry at once.
// 2. A quiet copy applies at once, and a busy one is at most one tick or `BURST_ENTRIES_MAX` entries behind.
import { nextTickMs } from '../base/ticks.ts';
import type { Clock } from './ports.ts';

export const BURST_MS = 100;
/** Larger bursts would save nothing, and would hold up the node's other work. */
export const BURST_ENTRIES_MAX = 32;
/** A copy is busy once it has had new entries in so many ticks in a row. */
export const BUSY_TICKS = 3;
/** A burst takes at most this share of the lag that makes a copy unhealthy. */
const LAG_SHARE: number = 1 / 3;

export class ApplyBursts {
  readonly #clock: Clock;
  readonly #wake: () => void;
  readonly #entriesMax: number;
  /** The last tick with new entries ends then. */
  #tickEndsMs = Number.NEGATIVE_INFINITY;
  #busyTicks = 0;
  /** The entries up to here belong to a burst that has begun. */
  #released = 0;
  #seen = 0;
  /** The last entry that had to wait has this index. */
  #held = 0;
  #state: 'none' | 'waiting' | 'due' = 'none';

  /** `wake` must make the copy call `holdsBack` again. */
  constructor(clock: Clock, wake: () => void, lagEntriesMax: number = Infinity) {
    this.#clock = clock;
    this.#wake = wake;
    this.#entriesMax = Math.min(BURST_ENTRIES_MAX, lagEntriesMax * LAG_SHARE);
  }

  /** Returns whether the entries after `applied`, up to `applicable`, should wait. */
  holdsBack(applied: number, applicable: number): boolean {
    if (applied >= applicable || applied < this.#released) return false;
    if (applicable !== this.#seen) this.#noteEntries(applicable);
    if (this.#state === 'due' || this.#busyTicks < BUSY_TICKS || applicable - applied >= this.#entriesMax) {
      if (this.#state === 'due') this.#state = 'none';
      this.#released = applicable;
      return false;
    }
    if (this.#state === 'none') this.#clock.wakeAt(this.#tickEndsMs, this.#endWait);
    this.#state = 'waiting';
    this.#held = applicable;
    return true;
  }

  /** Applies the waiting entries now. `applySome` returns whether it found any. */
  finish(state: { readonly applied: number }, applySome: () => boolean): void {
    while (state.applied < this.#held && applySome()) this.#wake();
  }

  #noteEntries(applicable: number): void {
    const endsMs = nextTickMs(this.#clock.monotonicMs(), BURST_MS);
    if (endsMs > this.#tickEndsMs) this.#busyTicks = endsMs === this.#tickEndsMs + BURST_MS ? this.#busyTicks + 1 : 1;
    this.#tickEndsMs = endsMs;
    this.#seen = applicable;
  }

  readonly #endWait = (): void => {
    this.#state = 'due';
    this.#wake();
  };
}
