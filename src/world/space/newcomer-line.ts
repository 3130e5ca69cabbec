// The line of players who wait to enter a crowded place, in the order in which they first asked.
//
// `services/space/overload.ts` has one. Players keep their position by asking again, through any gateway.
// Invariant: a player gets room only after everybody ahead of them has got it.

/** Further players get the position after the last, and no place in the line. */
export const LINE_MAX = 5_000;
/** A player who hasn't asked for this long has given up. A client pauses for less, and so does a walker at an edge. */
export const GIVEN_UP_MS = 15_000;

interface Waiter {
  askedAtMs: number;
  /** It's 0 once the player may enter. */
  position: number;
}

export class NewcomerLine {
  readonly #waiters = new Map<number, Waiter>();
  #waiting = 0;
  /** The room that nobody in the line has needed since the last `advance`. */
  #spare = 0;

  /** How many players have no room yet. */
  get waiting(): number {
    return this.#waiting;
  }

  /** Returns 0 if the player may enter now. Otherwise it returns their position, with 1 for the next. */
  ask(player: number, nowMs: number): number {
    const known = this.#waiters.get(player);
    if (known !== undefined) {
      known.askedAtMs = nowMs;
      if (known.position === 0) this.#waiters.delete(player);
      return known.position;
    }
    if (this.#spare > 0) {
      this.#spare -= 1;
      return 0;
    }
    if (this.#waiters.size >= LINE_MAX) return LINE_MAX + 1;
    this.#waiting += 1;
    this.#waiters.set(player, { askedAtMs: nowMs, position: this.#waiting });
    return this.#waiting;
  }

  /** Gives room to this many players from the front, and drops those who have given up. */
  advance(room: number, nowMs: number): void {
    this.#spare = room;
    this.#waiting = 0;
    for (const [player, waiter] of this.#waiters) {
      if (nowMs - waiter.askedAtMs >= GIVEN_UP_MS) this.#waiters.delete(player);
      else if (waiter.position > 0) waiter.position = this.#nextPosition();
    }
  }

  #nextPosition(): number {
    if (this.#spare === 0) return ++this.#waiting;
    this.#spare -= 1;
    return 0;
  }
}
