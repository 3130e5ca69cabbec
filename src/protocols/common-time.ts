// What time it is, by more clocks than one's own: a single wrong clock then never gets into a log.
//
// `services/clock/common-clock` asks the other nodes for theirs and hands in what they say. The median decides, and
// of two in the middle the earlier one: the clocks of more than half must be ahead before the time is. Others'
// clocks are kept as their distance from our monotonic clock, so that a jump of our own shows at once.
// Invariant: as long as its clock is right, or nobody else was heard, a node keeps to it to the millisecond.
// Source: Cristian 1989, for the half of the round trip; Marzullo and Owicki 1983, for the majority.
import type { NodeId } from '../base/id.ts';

/** Clocks that are kept by NTP differ by far less, and what a round trip blurs is less too. */
export const CLOCK_ERROR_MS_MAX = 1_000;
/** What took longer says too little about the other clock: one of the two processes stood still. */
const ROUND_TRIP_MS_MAX: number = 2 * CLOCK_ERROR_MS_MAX;
/** A clock that was not heard for so long is forgotten: this machine may have slept meanwhile. */
export const READING_MS_MAX = 60_000;

interface Reading {
  /** Its wall clock less our monotonic one. */
  readonly offsetMs: number;
  readonly atMs: number;
}

/** How wrong a node's own clock is. */
export interface ClockError {
  /** Negative for a clock that is behind. */
  readonly aheadMs: number;
  /** Whether more than half of all clocks agree on the time; else nobody can say whose is wrong. */
  readonly isCertain: boolean;
}

export class CommonTime {
  readonly #readings = new Map<NodeId, Reading>();
  /** Of the other clocks, in order. */
  #offsets: readonly number[] = [];
  /** A late answer only bounds the offset of its clock. It counts until the first prompt one. */
  #late: { readonly leastMs: number; readonly mostMs: number } | undefined;

  /** Whether the own clock is the only one that counts so far. */
  get isAlone(): boolean {
    return this.#offsets.length === 0;
  }

  /** A node said what its clock shows; it was asked at `askedMs` (monotonic). */
  heard(node: NodeId, o: { readonly askedMs: number; readonly wallMs: number }, nowMs: number): void {
    const roundTripMs = nowMs - o.askedMs;
    if (roundTripMs < 0) return;
    const isLate = roundTripMs > ROUND_TRIP_MS_MAX;
    this.#late = isLate && this.isAlone ? { leastMs: o.wallMs - nowMs, mostMs: o.wallMs - o.askedMs } : undefined;
    if (isLate) return;
    const offsetMs = o.wallMs - o.askedMs - Math.floor(roundTripMs / 2);
    this.#readings.set(node, { offsetMs, atMs: nowMs });
    for (const [other, { atMs }] of this.#readings) {
      if (nowMs - atMs > READING_MS_MAX) this.#readings.delete(other);
    }
    this.#offsets = [...this.#readings.values()].map((each) => each.offsetMs).toSorted((a, b) => a - b);
  }

  /** Unix ms, where the own clock shows `ownMs`. */
  wallMs(ownMs: number, nowMs: number): number {
    const medianMs = this.#medianMs(ownMs, nowMs);
    return Math.abs(ownMs - medianMs) > CLOCK_ERROR_MS_MAX ? medianMs : ownMs;
  }

  /** `undefined` for a clock that is right, as far as can be known. */
  error(ownMs: number, nowMs: number): ClockError | undefined {
    const medianMs = this.#medianMs(ownMs, nowMs);
    const aheadMs = ownMs - medianMs;
    if (Math.abs(aheadMs) <= CLOCK_ERROR_MS_MAX) return undefined;
    const agreeing = this.#offsets.filter((offsetMs) => {
      return Math.abs(offsetMs + nowMs - medianMs) <= CLOCK_ERROR_MS_MAX;
    });
    return { aheadMs, isCertain: agreeing.length * 2 > this.#offsets.length + 1 };
  }

  /** Of all clocks with the own one among them, wherever it stands. */
  #medianMs(ownMs: number, nowMs: number): number {
    const late = this.#late;
    if (late !== undefined && ownMs > nowMs + late.mostMs + CLOCK_ERROR_MS_MAX) return nowMs + late.leastMs;
    const middle = this.#offsets.length >> 1;
    const least = this.#offsets[middle - 1] ?? Number.NEGATIVE_INFINITY;
    const most = this.#offsets[middle] ?? Number.POSITIVE_INFINITY;
    return Math.min(Math.max(ownMs, least + nowMs), most + nowMs);
  }
}
