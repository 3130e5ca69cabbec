// What a part of a node is to do later, unless it stops before.
import { nextTickMs } from '../../base/ticks.ts';
import type { Clock } from '../../runtime/ports.ts';

export class Timers {
  readonly #clock: Clock;
  readonly #cancels = new Set<() => void>();
  #isStopped = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get isStopped(): boolean {
    return this.#isStopped;
  }

  after(ms: number, run: () => void): void {
    this.#at(this.#clock.monotonicMs() + ms, run);
  }

  /** For periodic work: runs at the next multiple of `everyMs`, so that it shares a wake-up with other such work. */
  atNextTick(everyMs: number, run: () => void): void {
    this.#at(nextTickMs(this.#clock.monotonicMs(), everyMs), run);
  }

  #at(atMs: number, run: () => void): void {
    if (this.#isStopped) return;
    const cancel = this.#clock.wakeAt(atMs, () => {
      this.#cancels.delete(cancel);
      run();
    });
    this.#cancels.add(cancel);
  }

  /** Nothing is done any more. */
  stop(): void {
    this.#isStopped = true;
    for (const cancel of this.#cancels) cancel();
  }
}
