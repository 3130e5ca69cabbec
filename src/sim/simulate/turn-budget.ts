// Decides whether a long `game.pass` can afford every turn of every creature.
//
// `pass-time.ts` makes one for each span. The cost is the virtual time that the nodes run through between jumps.
// Invariant: the machine's speed plays no part, so one seed gives one run.

/** A span up to this long is always exact. */
const SHORT_SPAN_MS = 600_000;
/** A longer span stays exact if its creatures cost no more. That is about 1,500 moments with turns. */
const COST_MS_MAX = 300_000;
/** A forecast needs this much cost and this many stops, so that a short fight or one long walk stays exact. */
const SAMPLE_MS = 15_000;
const SAMPLE_STOPS = 10;
/** Fewer stops suffice if they cost more than the longest walk. */
const LONG_SAMPLE_MS = 65_000;

export class TurnBudget {
  readonly #endMs: number;
  readonly #isShort: boolean;
  #leftMs = COST_MS_MAX;
  #sample: { readonly beganMs: number; costMs: number; stops: number };

  constructor(nowMs: number, endMs: number) {
    this.#endMs = endMs;
    this.#isShort = endMs - nowMs <= SHORT_SPAN_MS;
    this.#sample = { beganMs: nowMs, costMs: 0, stops: 0 };
  }

  /** Counts one stop for creatures. Returns false if the rest of the span would cost too much at the recent rate. */
  spend(costMs: number, nowMs: number): boolean {
    const sample = this.#sample;
    this.#leftMs -= costMs;
    sample.costMs += costMs;
    sample.stops += 1;
    if (this.#isShort || sample.costMs < (sample.stops < SAMPLE_STOPS ? LONG_SAMPLE_MS : SAMPLE_MS)) return true;
    this.#sample = { beganMs: nowMs, costMs: 0, stops: 0 };
    return (sample.costMs / (nowMs - sample.beganMs)) * (this.#endMs - nowMs) <= this.#leftMs;
  }
}
