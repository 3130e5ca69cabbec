// A clock and loop that stand still until a test moves them.
//
// Service tests hand it in as `Clock`. Timers run in the order of their times, and what was deferred
// runs before time goes on, as on a real loop.
import type { Clock } from '../../src/runtime/ports.ts';

interface Timer {
  /** It's `undefined` once the timer has run or was cancelled. */
  wake: (() => void) | undefined;
  next: Timer | undefined;
}

/** The timers of one time, in the order in which they were set. A linked list adds least to what `npm run costs` counts. */
interface Moment {
  readonly atMs: number;
  first: Timer | undefined;
  last: Timer | undefined;
}

export class VirtualClock implements Clock {
  #nowMs = 0;
  readonly #wallOffsetMs: number;
  /** The earliest comes last. Thousands of nodes share few times. */
  readonly #moments: Moment[] = [];
  #waiting = 0;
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
    const moment = this.#momentAt(atMs);
    const timer: Timer = { wake, next: undefined };
    if (moment.first === undefined || moment.last === undefined) moment.first = timer;
    else moment.last.next = timer;
    moment.last = timer;
    this.#waiting += 1;
    return () => void this.#take(timer);
  }

  defer(run: () => void): void {
    this.#deferred.push(run);
  }

  /** How many timers wait: an idle service should have none. */
  get timers(): number {
    return this.#waiting;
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
      const moment = this.#moments.at(-1);
      if (moment === undefined || moment.atMs > untilMs) break;
      const timer = moment.first;
      moment.first = timer?.next;
      if (moment.first === undefined) this.#moments.pop();
      const wake = timer && this.#take(timer);
      if (wake === undefined) continue;
      this.#nowMs = Math.max(this.#nowMs, moment.atMs);
      wake();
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

  #momentAt(atMs: number): Moment {
    const moments = this.#moments;
    let place = moments.length;
    while (place > 0 && (moments[place - 1] as Moment).atMs < atMs) place -= 1;
    const known = moments[place - 1];
    if (known?.atMs === atMs) return known;
    const moment = { atMs, first: undefined, last: undefined };
    for (let at = moments.length; at > place; at--) moments[at] = moments[at - 1] as Moment;
    moments[place] = moment;
    return moment;
  }

  #take(timer: Timer): Timer['wake'] {
    const { wake } = timer;
    timer.wake = undefined;
    if (wake !== undefined) this.#waiting -= 1;
    return wake;
  }
}
