// Keeps what each player has taken of a log's storage and of its crowded queues, and says who has used up a share.
//
// A log saves one in its snapshot's head. A copy of the CRDT store has one in memory, for the commands that it decides.
// 1. A player owes the bytes that their rules have added, less those that their rules have freed.
// 2. Nobody knows who added a row. So bytes that timers and other players free are split evenly among all who owe.
// 3. Time pays too. So the log forgets most players within minutes.
import type { ByteReader, ByteWriter } from '../../base/bytes.ts';

/** A player may add this much to a log at once. That is about 200,000 small rows. */
export const STORAGE_SHARE_BYTES = 32_000_000;
/** Each copy of the CRDT store grants this, and all copies keep the rows. */
export const STORE_SHARE_BYTES = 8_000_000;
/** A share refills by this much a day. */
export const STORAGE_BYTES_A_DAY = 2_000_000;
/** A player may take so many places in crowded queues between two settlements. */
export const CROWDED_PLACES_MAX = 128;
export const SETTLE_EVERY_MS = 60_000;
const DAY_MS = 86_400_000;
/** Creatures that timers add offset those that players delete. Lasting growth must not eat all later refunds. */
const UNOWNED_BYTES_MAX = 1_000_000;

/** The players who have used up a share. An entry keeps this value, so it never changes. */
export interface SpentShares {
  readonly storage: ReadonlySet<number>;
  readonly places: ReadonlySet<number>;
}

/** What one rule has taken. `player` is 0 if the rule has none. */
export interface TakenByRule {
  readonly player: number;
  readonly bytes: number;
  readonly places: number;
}

export const NONE_SPENT: SpentShares = { storage: new Set(), places: new Set() };

export class PlayerShares {
  spent: SpentShares = NONE_SPENT;
  readonly #bytesMax: number;
  readonly #bytes = new Map<number, number>();
  readonly #places = new Map<number, number>();
  /** The next settlement splits these. It's negative if rules without a player have added more than was freed. */
  #freedBytes = 0;
  #settledAtMs = 0;

  constructor(bytesMax: number = STORAGE_SHARE_BYTES) {
    this.#bytesMax = bytesMax;
  }

  get isEmpty(): boolean {
    return this.#bytes.size === 0 && this.#places.size === 0;
  }

  charge({ player, bytes, places }: TakenByRule, nowMs: number): void {
    if (this.isEmpty) [this.#settledAtMs, this.#freedBytes] = [nowMs, 0];
    if (player === 0) return this.#free(-bytes);
    const owed = (this.#bytes.get(player) ?? 0) + bytes;
    if (owed > 0) this.#bytes.set(player, owed);
    else this.#bytes.delete(player);
    if (owed < 0) this.#free(-owed);
    const taken = (this.#places.get(player) ?? 0) + places;
    if (places > 0) this.#places.set(player, taken);
    const { storage, places: crowding } = this.spent;
    if (storage.has(player) !== owed >= this.#bytesMax || crowding.has(player) !== taken >= CROWDED_PLACES_MAX)
      this.#findSpent();
  }

  /** Pays debts with the passed time and the freed bytes, if that is due. */
  settle(nowMs: number): void {
    const passedMs = nowMs - this.#settledAtMs;
    if (passedMs < SETTLE_EVERY_MS || this.isEmpty) return;
    const paid = this.#splitFreed() + Math.floor((passedMs / DAY_MS) * STORAGE_BYTES_A_DAY);
    for (const [player, owed] of this.#bytes) {
      if (owed > paid) this.#bytes.set(player, owed - paid);
      else this.#bytes.delete(player);
    }
    this.#places.clear();
    this.#settledAtMs = nowMs;
    this.#findSpent();
  }

  save(writer: ByteWriter): void {
    writer.varint(this.#settledAtMs).varint(this.#freedBytes + UNOWNED_BYTES_MAX);
    for (const counts of [this.#bytes, this.#places]) {
      writer.varint(counts.size);
      for (const [player, count] of counts) writer.varint(player).varint(count);
    }
  }

  static load(reader: ByteReader): PlayerShares {
    const shares = new PlayerShares();
    shares.#settledAtMs = reader.varint();
    shares.#freedBytes = reader.varint() - UNOWNED_BYTES_MAX;
    for (const counts of [shares.#bytes, shares.#places])
      for (let left = reader.varint(); left > 0; left--) counts.set(reader.varint(), reader.varint());
    shares.#findSpent();
    return shares;
  }

  #free(bytes: number): void {
    this.#freedBytes = Math.max(this.#freedBytes + bytes, -UNOWNED_BYTES_MAX);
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
    return Infinity;
  }

  #findSpent(): void {
    const over = (counts: ReadonlyMap<number, number>, max: number): ReadonlySet<number> =>
      new Set(counts.keys().filter((player) => (counts.get(player) ?? 0) >= max));
    this.spent = { storage: over(this.#bytes, this.#bytesMax), places: over(this.#places, CROWDED_PLACES_MAX) };
  }
}
