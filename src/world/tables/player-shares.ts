// Keeps what each player has taken of a log's storage and of its crowded queues, and says who has used up a share.
//
// A log saves one in its snapshot's head. A copy of the CRDT store has one in memory, for the commands that it decides.
// 1. A player owes the bytes that their rules have added, less those that their rules have freed.
// 2. Nobody knows who added a row. So bytes that timers and other players free are split evenly among all who owe.
// 3. Time pays too. So the log forgets most players within minutes.
// 4. If rules without a player keep adding more than is freed, the players who caused them get bills.
// 5. While a node is short of memory, the share is small.
import type { ByteReader, ByteWriter } from '../../base/bytes.ts';
import { type Bill, loadCounts, RecentSenders, saveCounts } from './recent-senders.ts';

/** A player may add this much to a log at once. That is about 200,000 small rows. */
export const STORAGE_SHARE_BYTES = 32_000_000;
/** Each copy of the CRDT store grants this, and all copies keep the rows. */
export const STORE_SHARE_BYTES = 8_000_000;
/** The share while memory is short. Ordinary play adds less than time pays, so it goes on. */
export const SHORT_SHARE_BYTES = 100_000;
/** A share refills by this much a day. */
export const STORAGE_BYTES_A_DAY = 2_000_000;
/** A player's timers may add rows up to this many shares. Commands stop sooner, so nobody can delay a timer by them. */
const TIMER_SHARES = 2;
/** A player may take so many places in crowded queues between two settlements. */
export const CROWDED_PLACES_MAX = 128;
export const SETTLE_EVERY_MS = 60_000;
const DAY_MS = 86_400_000;
/** Rules without a player may add this much for good before anybody gets a bill. */
const UNBILLED_BYTES = 1_000_000;
/** Creatures that timers add offset those that players delete. Lasting growth must not eat all later refunds. */
const UNOWNED_BYTES_MAX = 2 * UNBILLED_BYTES;

/** The players who have used up a share. An entry keeps this value, so it never changes. */
export interface SpentShares {
  readonly storage: ReadonlySet<number>;
  /** These players' timers can add no rows. */
  readonly timers: ReadonlySet<number>;
  readonly places: ReadonlySet<number>;
  /** Whether the growth by rules without a player is billed. */
  readonly isBilling: boolean;
}

/** Counts what one rule has taken. `player` is 0 if the rule has none. */
export interface TakenByRule {
  readonly player: number;
  readonly bytes: number;
  readonly places: number;
  /** The later work that the player has caused, named as in a bill. */
  readonly causes?: readonly string[] | undefined;
}

export const NONE_SPENT: SpentShares = { storage: new Set(), timers: new Set(), places: new Set(), isBilling: false };

export class PlayerShares {
  spent: SpentShares = NONE_SPENT;
  readonly #usualBytesMax: number;
  readonly #bytes = new Map<number, number>();
  readonly #places = new Map<number, number>();
  readonly #senders = new RecentSenders();
  /** The next settlement splits these. It's negative if rules without a player have added more than was freed. */
  #freedBytes = 0;
  /** Freed bytes that nobody owed. Rules without a player may add them again, so only new highs are billed. */
  #spareBytes = 0;
  #settledAtMs = 0;
  #isShort = false;

  constructor(bytesMax: number = STORAGE_SHARE_BYTES) {
    this.#usualBytesMax = bytesMax;
  }

  get isEmpty(): boolean {
    const hasCounts = this.#bytes.size + this.#places.size > 0 || !this.#senders.isEmpty;
    return !hasCounts && this.#freedBytes === 0 && this.#spareBytes === 0 && !this.#isShort;
  }

  /** Whether memory is short. */
  get isShort(): boolean {
    return this.#isShort;
  }

  setShort(isShort: boolean, nowMs: number): void {
    if (isShort === this.#isShort) return;
    if (this.isEmpty) this.#settledAtMs = nowMs;
    this.#isShort = isShort;
    this.#findSpent();
  }

  charge(taken: TakenByRule | Bill, nowMs: number): void {
    if (this.isEmpty) this.#settledAtMs = nowMs;
    if ('cause' in taken) {
      for (const [player, bytes] of this.#senders.split(taken)) this.#owe({ player, bytes, places: 0 });
    } else if (taken.player === 0) this.#free(-taken.bytes);
    else this.#owe(taken);
  }

  /** Pays debts with the passed time and the freed bytes, if that is due. */
  settle(nowMs: number): void {
    const passedMs = nowMs - this.#settledAtMs;
    if (passedMs < SETTLE_EVERY_MS || this.isEmpty) return;
    const refill = Math.floor((passedMs / DAY_MS) * STORAGE_BYTES_A_DAY);
    const paid = this.#splitFreed() + refill;
    for (const [player, owed] of this.#bytes) {
      if (owed > paid) this.#bytes.set(player, owed - paid);
      else this.#bytes.delete(player);
    }
    this.#freedBytes = Math.min(0, this.#freedBytes + refill);
    this.#spareBytes = Math.max(0, this.#spareBytes - refill);
    this.#places.clear();
    this.#senders.fade();
    this.#settledAtMs = nowMs;
    this.#findSpent();
  }

  save(writer: ByteWriter): void {
    writer.varint(this.#settledAtMs).varint(this.#freedBytes + UNOWNED_BYTES_MAX);
    writer.varint(this.#spareBytes).u8(Number(this.#isShort));
    for (const counts of [this.#bytes, this.#places]) saveCounts(writer, counts);
    this.#senders.save(writer);
  }

  static load(reader: ByteReader): PlayerShares {
    const shares = new PlayerShares();
    shares.#settledAtMs = reader.varint();
    shares.#freedBytes = reader.varint() - UNOWNED_BYTES_MAX;
    shares.#spareBytes = reader.varint();
    shares.#isShort = reader.u8() === 1;
    for (const counts of [shares.#bytes, shares.#places]) loadCounts(reader, counts);
    shares.#senders.load(reader);
    shares.#findSpent();
    return shares;
  }

  get #bytesMax(): number {
    return this.#isShort ? SHORT_SHARE_BYTES : this.#usualBytesMax;
  }

  get #isBilling(): boolean {
    return this.#freedBytes <= -UNBILLED_BYTES;
  }

  #owe({ player, bytes, places, causes }: TakenByRule): void {
    if (causes !== undefined) for (const cause of causes) this.#senders.add(cause, player);
    const owed = (this.#bytes.get(player) ?? 0) + bytes;
    if (owed > 0) this.#bytes.set(player, owed);
    else this.#bytes.delete(player);
    if (owed < 0) this.#free(-owed);
    const taken = (this.#places.get(player) ?? 0) + places;
    if (places > 0) this.#places.set(player, taken);
    const [spent, max] = [this.spent, this.#bytesMax];
    const isKnown =
      spent.storage.has(player) === owed >= max &&
      spent.timers.has(player) === owed >= TIMER_SHARES * max &&
      spent.places.has(player) === taken >= CROWDED_PLACES_MAX;
    if (!isKnown) this.#findSpent();
  }

  #free(bytes: number): void {
    const freed = this.#freedBytes + bytes;
    const spared = Math.min(this.#spareBytes, Math.max(0, -freed));
    this.#spareBytes -= spared;
    this.#freedBytes = Math.max(freed + spared, -UNOWNED_BYTES_MAX);
    if (this.spent.isBilling !== this.#isBilling) this.spent = { ...this.spent, isBilling: this.#isBilling };
  }

  /** Returns each debtor's part. Those who owe less leave their rest to the others. */
  #splitFreed(): number {
    let left = this.#freedBytes;
    if (left <= 0) return 0;
    this.#freedBytes = 0;
    const debts = Float64Array.from(this.#bytes.values()).sort();
    for (const [settled, owed] of debts.entries()) {
      const part = Math.floor(left / (debts.length - settled));
      if (owed > part) return part;
      left -= owed;
    }
    this.#spareBytes += left;
    return Infinity;
  }

  #findSpent(): void {
    const over = (counts: ReadonlyMap<number, number>, max: number): ReadonlySet<number> =>
      new Set(counts.keys().filter((player) => (counts.get(player) ?? 0) >= max));
    this.spent = {
      storage: over(this.#bytes, this.#bytesMax),
      timers: over(this.#bytes, TIMER_SHARES * this.#bytesMax),
      places: over(this.#places, CROWDED_PLACES_MAX),
      isBilling: this.#isBilling,
    };
  }
}
