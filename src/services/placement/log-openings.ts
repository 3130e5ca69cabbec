// Holds a new log back until its other copies can take over, so that it survives its first primary.
//
// `appointments.ts` has one. A copy is blank until a primary has filled it. Blank copies can elect a primary only while
// placement knows that the log has served nobody.
import type { NodeId } from '../../base/id.ts';
import type { Clock } from '../../runtime/ports.ts';
import { Timers } from '../core/timers.ts';
import type { PlacedCopy } from './placed-copy.ts';

const LOOK_MS = 20;
/** A running copy is filled in a few round trips. After this time, the log opens without it. */
const FILL_MS_MAX = 3_000;

export class LogOpenings {
  readonly #clock: Clock;
  readonly #timers: Timers;
  readonly #isDoubted: (node: NodeId) => boolean;
  readonly #waiting = new Set<PlacedCopy>();

  constructor(clock: Clock, isDoubted: (node: NodeId) => boolean) {
    this.#clock = clock;
    this.#timers = new Timers(clock);
    this.#isDoubted = isDoubted;
  }

  /** Calls `open` once the running copies are filled. It does nothing if this copy waits already. */
  whenFilled(copy: PlacedCopy, open: () => void): void {
    if (this.#waiting.has(copy)) return;
    this.#waiting.add(copy);
    const untilMs = this.#clock.monotonicMs() + FILL_MS_MAX;
    const look = (): void => {
      const isDue = copy.blankCopies().every(this.#isDoubted) || this.#clock.monotonicMs() >= untilMs;
      if (!isDue) return void this.#timers.after(LOOK_MS, look);
      this.#waiting.delete(copy);
      open();
    };
    look();
  }

  stop(): void {
    this.#timers.stop();
  }
}
