// Aligned ticks for periodic work.
//
// Waking a process costs more than most periodic work does. Work that waits for a multiple of its period shares one
// wake-up with all other work that is due then. So choose periods that are multiples of 50 ms, or better of 100 ms.

/** Returns the first multiple of `everyMs` after `nowMs`. It's never more than one period away. */
export function nextTickMs(nowMs: number, everyMs: number): number {
  return (Math.floor(nowMs / everyMs) + 1) * everyMs;
}

/**
 * Returns the last tick up to a deadline, or the deadline itself once that tick has passed. A deadline that keeps moving
 * then needs no wake-up of its own.
 */
export function tickBeforeMs(deadlineMs: number, nowMs: number, everyMs: number): number {
  const tickMs = nextTickMs(deadlineMs, everyMs) - everyMs;
  return tickMs > nowMs ? tickMs : deadlineMs;
}

/**
 * Returns when the next heartbeat is due: at the next tick, but at least half a period from now. A heartbeat that comes
 * sooner is skipped, and the gap to the one after it would then be longer than a period.
 */
export function nextHeartbeatMs(nowMs: number, everyMs: number): number {
  return Math.max(nextTickMs(nowMs, everyMs), nowMs + Math.ceil(everyMs / 2));
}
