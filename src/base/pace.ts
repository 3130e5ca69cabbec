// How often somebody may do something: once every so long for ever, and so many times at once.
//
// Chat holds players to a pace by the log's time, the gateway by its own clock, before a call costs the
// log an entry. Whoever counts keeps one number, `paidAtMs`: when all that was done will have been paid
// for, at one per `everyMs`. Once that is in the past, it is as good as nothing.
// Source: the generic cell rate algorithm, as virtual scheduling (ITU-T I.371, annex A).

/** A rate limit: how often a player may make a call. */
export interface Pace {
  /** The sustained rate: one call in this many milliseconds. */
  readonly everyMs: number;
  /** How many calls may be made at once after a pause. */
  readonly burst: number;
}

/**
 * Returns how many milliseconds a caller must still wait under a rate limit, or 0 if the call is allowed now.
 * `paidAtMs` is the last result of `paidAfter` for this caller, or 0 at first.
 */
export function earlyMs({ everyMs, burst }: Pace, paidAtMs: number, nowMs: number): number {
  return Math.max(0, paidAtMs - everyMs * (burst - 1) - nowMs);
}

/** Counts one call against a rate limit. Returns the caller's new `paidAtMs`, which you store and pass to `earlyMs`. */
export function paidAfter({ everyMs }: Pace, paidAtMs: number, nowMs: number): number {
  return Math.max(paidAtMs, nowMs) + everyMs;
}
