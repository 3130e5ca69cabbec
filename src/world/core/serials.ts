// Numbers a log's events, jobs and versions by its time.
//
// The time never goes back. So a log that has lost entries, or was restored, uses no number twice.

/** The numbers stay safe integers until the year 2240. */
const SERIALS_PER_MS = 1_024;

export function serialAfter(last: number, nowMs: number): number {
  return Math.max(last + 1, nowMs * SERIALS_PER_MS);
}

/** Returns the time at which a log gave this number. A very busy log gave it a little earlier. */
export function serialMs(serial: number): number {
  return Math.floor(serial / SERIALS_PER_MS);
}
