// The time and the timers of a client.
//
// `connection.ts` reads no other clock, so `simulate` can run the shipped client in virtual time.

export interface ClientClock {
  /** Returns a time that never runs backwards. */
  nowMs(): number;
  /** Returns the device's Unix milliseconds, which may be wrong. */
  wallMs(): number;
  /** Calls `then` after `ms`. The result cancels that. */
  after(ms: number, then: () => void): () => void;
}

export const realClock: ClientClock = {
  nowMs: () => performance.now(),
  wallMs: () => Date.now(),
  after(ms, then) {
    const timer = setTimeout(then, ms);
    return () => clearTimeout(timer);
  },
};
