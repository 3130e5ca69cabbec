// Remembers since when an overloaded leader has refused each session.
//
// `admission.ts` has one, and makes room for the sessions that have waited longest.

/** A client waits up to 5 s before it repeats a call. A session that is silent for longer has given up. */
const SILENT_MS_MAX = 6_000;
/** Further sessions begin their wait once others are admitted or have given up. */
const SESSIONS_MAX = 16_384;

export class RefusedSessions {
  readonly #waits = new Map<number, { readonly sinceMs: number; lastMs: number }>();
  #sweptMs = 0;

  /** Notes that the session has found no room. Returns how long it has been trying. */
  refused(session: number, nowMs: number): number {
    if (nowMs - this.#sweptMs > SILENT_MS_MAX) this.#sweep(nowMs);
    const wait = this.#waits.get(session);
    if (wait !== undefined && nowMs - wait.lastMs <= SILENT_MS_MAX) {
      wait.lastMs = nowMs;
      return nowMs - wait.sinceMs;
    }
    if (this.#waits.size < SESSIONS_MAX) this.#waits.set(session, { sinceMs: nowMs, lastMs: nowMs });
    return 0;
  }

  admitted(session: number): void {
    this.#waits.delete(session);
  }

  #sweep(nowMs: number): void {
    this.#sweptMs = nowMs;
    for (const [session, { lastMs }] of this.#waits) if (nowMs - lastMs > SILENT_MS_MAX) this.#waits.delete(session);
  }
}
