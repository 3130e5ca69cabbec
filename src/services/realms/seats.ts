// Counts the seats of one realm, and keeps its queue. Pure.
//
// Each keeper of `realm-seats.ts` has one.
// 1. A free seat goes to the longest-waiting player who still asks.
// 2. A player has one seat or one place, at whichever gateway they ask.
// 3. A player who is connected keeps their seat, even above the limit.
import { NO_PLACE, SEATED } from '../../wire/peers/seat-requests.ts';

/** A seat outlives the last news of its player by this long. */
export const SEAT_KEPT_MS = 60_000;
/** A seat waits this long for a traveller, or for a player of the queue. */
const OFFERED_MS = 20_000;
/** Browsers slow the timers of a hidden tab to one a minute, which must not cost the place. */
const PLACE_KEPT_MS = 120_000;
/** Further players get no place. At their slowest rate, this many ask a keeper 1,000 times a second. */
export const QUEUE_MAX = 10_000;
const TIDY_EVERY_MS = 1_000;

export class Seats {
  /** Says until when each player has their seat. */
  readonly #seated = new Map<number, number>();
  /** The longest-waiting player comes first, and stays here until they take the seat that they are offered. */
  readonly #queue = new Map<number, { askedMs: number; place: number }>();
  #waiting = 0;
  #playersMax = 0;
  #nowMs = 0;
  #tidyAtMs = -Infinity;

  get load(): { readonly players: number; readonly waiting: number } {
    return { players: this.#seated.size, waiting: this.#waiting };
  }

  /** Call it before each of the other methods. */
  advance(nowMs: number, playersMax: number): void {
    const isDue = nowMs >= this.#tidyAtMs || playersMax !== this.#playersMax;
    [this.#nowMs, this.#playersMax] = [nowMs, playersMax];
    if (isDue) this.#tidy();
  }

  /** Returns `SEATED`, the player's place in the queue, or `NO_PLACE` if the queue is full. */
  take(player: number): number {
    if (this.#hasSeatFor(player)) return this.keep(player);
    const known = this.#queue.get(player);
    if (known === undefined && this.#queue.size >= QUEUE_MAX) return NO_PLACE;
    const place = known?.place ?? ++this.#waiting;
    this.#queue.set(player, { askedMs: this.#nowMs, place });
    return place;
  }

  /** Holds a seat for a traveller, who never passes the queue. */
  reserve(player: number): number {
    if (!this.#hasSeatFor(player)) return NO_PLACE;
    this.#seated.set(player, Math.max(this.#seated.get(player) ?? 0, this.#nowMs + OFFERED_MS));
    return SEATED;
  }

  keep(player: number): number {
    this.#queue.delete(player);
    this.#seated.set(player, this.#nowMs + SEAT_KEPT_MS);
    return SEATED;
  }

  free(player: number): number {
    this.#queue.delete(player);
    // The queue gets the seat before anybody else can ask.
    if (this.#seated.delete(player) && this.#waiting > 0) this.#tidyAtMs = -Infinity;
    return NO_PLACE;
  }

  #hasSeatFor(player: number): boolean {
    return this.#seated.has(player) || this.#seated.size < this.#playersMax;
  }

  #tidy(): void {
    const nowMs = this.#nowMs;
    this.#tidyAtMs = nowMs + TIDY_EVERY_MS;
    for (const [player, untilMs] of this.#seated) if (untilMs <= nowMs) this.#seated.delete(player);
    this.#waiting = 0;
    for (const [player, queued] of this.#queue) {
      if (this.#seated.has(player)) continue;
      const silentMs = nowMs - queued.askedMs;
      if (silentMs >= PLACE_KEPT_MS) this.#queue.delete(player);
      else if (silentMs >= OFFERED_MS || this.reserve(player) !== SEATED) queued.place = ++this.#waiting;
    }
  }
}
