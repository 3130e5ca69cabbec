// The one queue of everything that will happen in a simulated world, and its virtual time.
//
// Every part of `sim` schedules here; `run.ts` turns the crank. Time is whole microseconds, and what is
// due at the same time happens in the order in which it was scheduled: a seed gives one history.
// Invariant: time never runs backwards.

const MILLION = 1_000_000;
/** Where every wall clock would stand without skew when a simulated world begins. Unix ms. */
export const WALL_START_MS = 1_800_000_000_000;

/** How long one run of a process's loop takes: so much later comes what it defers. */
const SOON_US = 20;

/** Something that will happen, unless `cancelled` is set before. */
export interface Scheduled {
  readonly atUs: number;
  /** Events of one moment happen in this order. */
  readonly order: number;
  readonly happen: () => void;
  cancelled: boolean;
}

export class EventQueue {
  nowUs = 0;
  /** A binary heap: no entry is due before the one at half its place. */
  readonly #heap: Scheduled[] = [];
  /** What comes soon, behind `#soonAt`: always the same time later, so that it needs no sorting. */
  readonly #soon: Scheduled[] = [];
  #soonAt = 0;
  #order = 0;

  get nowMs(): number {
    return Math.floor(this.nowUs / 1_000);
  }

  get size(): number {
    return this.#heap.length + this.#soon.length - this.#soonAt;
  }

  /** Schedules for `atUs`, or for now when that has passed. */
  at(atUs: number, happen: () => void): Scheduled {
    const scheduled = { atUs: Math.max(this.nowUs, Math.ceil(atUs)), order: this.#order++, happen, cancelled: false };
    this.#rise(scheduled);
    return scheduled;
  }

  after(delayUs: number, happen: () => void): Scheduled {
    return this.at(this.nowUs + delayUs, happen);
  }

  /** Schedules for when one run of a loop is over: much cheaper than `after`, and never cancelled. */
  soon(happen: () => void): void {
    this.#soon.push({ atUs: Math.ceil(this.nowUs) + SOON_US, order: this.#order++, happen, cancelled: false });
  }

  /** Does what is due next, if it is due by `untilUs`. False when nothing is: it is then `untilUs`. */
  step(untilUs: number): boolean {
    for (;;) {
      const timed = this.#heap[0];
      const soon = this.#soon[this.#soonAt];
      const first = soon !== undefined && (timed === undefined || isBefore(soon, timed)) ? soon : timed;
      if (first === undefined || first.atUs > untilUs) {
        this.nowUs = Math.max(this.nowUs, untilUs);
        return false;
      }
      if (first === soon) this.#removeSoon();
      else this.#removeFirst();
      if (first.cancelled) continue;
      this.nowUs = first.atUs;
      first.happen();
      return true;
    }
  }

  #removeSoon(): void {
    this.#soonAt += 1;
    if (this.#soonAt < this.#soon.length) return;
    this.#soon.length = 0;
    this.#soonAt = 0;
  }

  #rise(scheduled: Scheduled): void {
    const heap = this.#heap;
    let place = heap.length;
    while (place > 0) {
      const above = (place - 1) >> 1;
      const other = heap[above] as Scheduled;
      if (isBefore(other, scheduled)) break;
      heap[place] = other;
      place = above;
    }
    heap[place] = scheduled;
  }

  #removeFirst(): void {
    const heap = this.#heap;
    const last = heap.pop() as Scheduled;
    const size = heap.length;
    if (size === 0) return;
    let place = 0;
    for (let below = 1; below < size; below = 2 * place + 1) {
      if (below + 1 < size && isBefore(heap[below + 1] as Scheduled, heap[below] as Scheduled)) below += 1;
      const other = heap[below] as Scheduled;
      if (isBefore(last, other)) break;
      heap[place] = other;
      place = below;
    }
    heap[place] = last;
  }
}

/** One number for both would lose the order after nine minutes. */
function isBefore(one: Scheduled, other: Scheduled): boolean {
  return one.atUs < other.atUs || (one.atUs === other.atUs && one.order < other.order);
}

// A machine's clocks in a simulated world: a monotonic one that drifts, a wall clock that jumps. One per node; it goes on
// while the node's process is dead. `process.ts` makes a `Clock` port of it. Invariant: the monotonic clock never runs
// backwards, however its rate changes.

export class MachineClock {
  readonly #queue: EventQueue;
  /** Microseconds that this clock counts in a million true ones. */
  #rate: number;
  #sinceUs = 0;
  #countedUs = 0;
  #wallOffsetMs: number;

  constructor(queue: EventQueue, o: { readonly driftPpm: number; readonly skewMs: number }) {
    this.#queue = queue;
    this.#rate = MILLION + o.driftPpm;
    this.#wallOffsetMs = o.skewMs;
  }

  get monotonicUs(): number {
    const passedUs = this.#queue.nowUs - this.#sinceUs;
    return this.#countedUs + Math.floor((passedUs * this.#rate) / MILLION);
  }

  get wallMs(): number {
    return WALL_START_MS + this.#wallOffsetMs + Math.floor(this.monotonicUs / 1_000);
  }

  /** When, in virtual time, this clock will have counted so far. */
  reachedAtUs(monotonicUs: number): number {
    const restUs = monotonicUs - this.#countedUs;
    return this.#sinceUs + Math.ceil((restUs * MILLION) / this.#rate);
  }

  /** From now on it runs faster or slower by so many parts in a million. */
  drift(ppm: number): void {
    this.#countedUs = this.monotonicUs;
    this.#sinceUs = this.#queue.nowUs;
    this.#rate = MILLION + ppm;
  }

  jumpWall(ms: number): void {
    this.#wallOffsetMs += ms;
  }
}
