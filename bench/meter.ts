// Counts processor time by the part of a benchmark that spends it, where all parts share one process.
import type { Clock } from '../src/runtime/ports.ts';

export class Meter<Part extends string | number> {
  /** In microseconds. */
  readonly spent: Record<Part, number>;
  #part: Part;
  #sinceUs = 0;

  /** `rest` gets the time outside `run`. */
  constructor(rest: Part, spent: Record<Part, number>) {
    this.spent = spent;
    this.#part = rest;
  }

  run<Result>(part: Part, work: () => Result): Result {
    const former = this.#part;
    this.#goOn(part);
    try {
      return work();
    } finally {
      this.#goOn(former);
    }
  }

  /** Returns a clock whose timers count for this part. */
  clock(clock: Clock, part: Part): Clock {
    return {
      monotonicMs: () => clock.monotonicMs(),
      wallMs: () => clock.wallMs(),
      wakeAt: (atMs, wake) => clock.wakeAt(atMs, () => this.run(part, wake)),
      defer: (run) => clock.defer(() => this.run(part, run)),
    };
  }

  #goOn(part: Part): void {
    if (part === this.#part) return;
    const { user, system } = process.cpuUsage();
    this.spent[this.#part] = (this.spent[this.#part] ?? 0) + user + system - this.#sinceUs;
    this.#sinceUs = user + system;
    this.#part = part;
  }
}
