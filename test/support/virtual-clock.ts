// A clock and loop that stand still until a test moves them.
//
// Service tests hand it in as `Clock`. Timers run in the order of their times, and what was deferred
// runs before time goes on, as on a real loop.
import type { Clock } from '../../src/runtime/ports.ts';

interface Timer {
  readonly wake: () => void;
}

export class VirtualClock implements Clock {
  #nowMs = 0;
  readonly #wallOffsetMs: number;
  /** By their time, each in the order in which they were set. Thousands of nodes share few times. */
  readonly #due = new Map<number, Set<Timer>>();
  /** The keys of `#due`. The earliest comes last. */
  readonly #times: number[] = [];
  #deferred: (() => void)[] = [];

  constructor(wallStartMs: number = 1_700_000_000_000) {
    this.#wallOffsetMs = wallStartMs;
  }

  monotonicMs(): number {
    return this.#nowMs;
  }

  wallMs(): number {
    return this.#wallOffsetMs + this.#nowMs;
  }

  wakeAt(atMs: number, wake: () => void): () => void {
    const known = this.#due.get(atMs);
    const timers = known ?? new Set();
    const timer = { wake };
    this.#due.set(atMs, timers.add(timer));
    if (known === undefined) this.#times.splice(this.#times.findLastIndex((time) => time > atMs) + 1, 0, atMs);
    return () => void timers.delete(timer);
  }

  defer(run: () => void): void {
    this.#deferred.push(run);
  }

  /** How many timers wait: an idle service should have none. */
  get timers(): number {
    return [...this.#due.values()].reduce((sum, { size }) => sum + size, 0);
  }

  /** Work takes so long: time passes, and nothing else runs meanwhile. */
  spend(ms: number): void {
    this.#nowMs += ms;
  }

  /** Runs what was deferred, and what that defers. */
  settle(): void {
    while (this.#deferred.length > 0) {
      const due = this.#deferred;
      this.#deferred = [];
      for (const run of due) run();
    }
  }

  /** Moves time on at once, as where the machine stood still: each timer that fell due runs once. */
  skip(ms: number): void {
    this.#nowMs += ms;
    this.advance(0);
  }

  /** Moves time on, running everything that falls due on the way. */
  advance(ms: number): void {
    const untilMs = this.#nowMs + ms;
    for (;;) {
      this.settle();
      const atMs = this.#times.at(-1);
      if (atMs === undefined || atMs > untilMs) break;
      const timers = this.#due.get(atMs);
      const next = timers?.values().next().value;
      if (next === undefined) {
        this.#due.delete(atMs);
        this.#times.pop();
        continue;
      }
      timers?.delete(next);
      this.#nowMs = Math.max(this.#nowMs, atMs);
      next.wake();
    }
    this.#nowMs = Math.max(this.#nowMs, untilMs);
  }

  /** As on a machine that slept: nothing runs on the way, and all that fell due runs at the end. */
  leap(ms: number): void {
    this.#nowMs += ms;
    this.advance(0);
  }

  /** As `advance`, for code that also awaits: lets promises settle after every millisecond. */
  async live(ms: number): Promise<void> {
    for (let passed = 0; passed < ms; passed++) {
      this.advance(1);
      for (let turn = 0; turn < 10; turn++) await Promise.resolve();
    }
    this.settle();
  }
}
