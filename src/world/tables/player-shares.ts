// Keeps what each player has taken of a log's storage and of its crowded queues, and says who has used up a share.
//
// A log saves one in its snapshot's head. A copy of the CRDT store has one in memory, for the commands that it decides.
// 1. A player owes the bytes that their rules have added, less those that their rules have freed.
// 2. Nobody knows who added a row. So bytes that timers and other players free are split evenly among all who owe.
// 3. Time pays too. So the log forgets most players within minutes.
// 4. If rules without a player keep adding more than is freed, the players who caused them get bills.
// 5. While a node is short of memory, the share is small. While its heap is full, nobody has one.
import type { ByteReader, ByteWriter } from '../../base/bytes.ts';
import { type Bill, loadPassed, type PassedBill, RecentSenders, type Relayed, savePassed } from './recent-senders.ts';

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
/** Bills wait for the log's next delivery of events. Beyond so many, the oldest one is dropped. */
const PASSED_BILLS_MAX = 256;

/** Says how scarce the nodes' memory is. */
export const MEMORY = { enough: 0, short: 1, full: 2 } as const;
export type Shortage = (typeof MEMORY)[keyof typeof MEMORY];

/** The players who have used up a share. An entry keeps this value, so it never changes. */
export interface SpentShares {
  readonly storage: ReadonlySet<number>;
  /** These players' timers can add no rows. */
  readonly timers: ReadonlySet<number>;
  readonly places: ReadonlySet<number>;
  /** Whether the growth by rules without a player is billed. */
  readonly isBilling: boolean;
  /** A heap is so full that no player and no timer can add rows. */
  readonly isFull: boolean;
  /** The log still has to send these. */
  readonly passed: readonly PassedBill[];
}

/** Counts what one rule has taken. `player` is 0 if the rule has none. */
export interface TakenByRule {
  readonly player: number;
  readonly bytes: number;
  readonly places: number;
  /** The later work that the player has caused, named as in a bill. */
  readonly causes?: readonly string[] | undefined;
}

/** `sent` lists the passed bills that have left the log. */
export type Charge = TakenByRule | Bill | Relayed | { readonly sent: readonly PassedBill[] };

export const NONE_SPENT: SpentShares = {
  storage: new Set(),
  timers: new Set(),
  places: new Set(),
  isBilling: false,
  isFull: false,
  passed: [],
};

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
  #shortage: Shortage = MEMORY.enough;

  constructor(bytesMax: number = STORAGE_SHARE_BYTES) {
    this.#usualBytesMax = bytesMax;
  }

  get isEmpty(): boolean {
    const hasCounts = this.#bytes.size + this.#places.size + this.spent.passed.length > 0 || !this.#senders.isEmpty;
    return !hasCounts && this.#freedBytes === 0 && this.#spareBytes === 0 && this.#shortage === MEMORY.enough;
  }

  get shortage(): Shortage {
    return this.#shortage;
  }

  setShortage(shortage: Shortage, nowMs: number): void {
    if (shortage === this.#shortage) return;
    if (this.isEmpty) this.#settledAtMs = nowMs;
    this.#shortage = shortage;
    this.#findSpent();
  }

  charge(taken: Charge, nowMs: number): void {
    if (this.isEmpty) this.#settledAtMs = nowMs;
    if ('player' in taken) {
      if (taken.player === 0) this.#free(-taken.bytes);
      else this.#owe(taken);
    } else if ('cause' in taken) this.#split(taken);
    else if ('source' in taken) this.#senders.addRelayed(taken);
    else this.spent = { ...this.spent, passed: this.spent.passed.filter((each) => !taken.sent.includes(each)) };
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
    writer.varint(this.#spareBytes).u8(this.#shortage);
    for (const counts of [this.#bytes, this.#places]) saveCounts(writer, counts);
    this.#senders.save(writer);
    savePassed(writer, this.spent.passed);
  }

  static load(reader: ByteReader): PlayerShares {
    const shares = new PlayerShares();
    shares.#settledAtMs = reader.varint();
    shares.#freedBytes = reader.varint() - UNOWNED_BYTES_MAX;
    shares.#spareBytes = reader.varint();
    shares.#shortage = reader.u8() as Shortage;
    for (const counts of [shares.#bytes, shares.#places]) loadCounts(reader, counts);
    shares.#senders.load(reader);
    shares.spent = { ...NONE_SPENT, passed: loadPassed(reader) };
    shares.#findSpent();
    return shares;
  }

  get #bytesMax(): number {
    return this.#shortage === MEMORY.enough ? this.#usualBytesMax : SHORT_SHARE_BYTES;
  }

  get #isBilling(): boolean {
    return this.#freedBytes <= -UNBILLED_BYTES;
  }

  #split(bill: Bill): void {
    for (const part of this.#senders.split(bill)) {
      if ('player' in part) this.#owe({ ...part, places: 0 });
      else if (part.log === 0) this.#split(part.bill);
      else this.spent = { ...this.spent, passed: [...this.spent.passed, part].slice(-PASSED_BILLS_MAX) };
    }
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
      isFull: this.#shortage === MEMORY.full,
      passed: this.spent.passed,
    };
  }
}

function saveCounts(writer: ByteWriter, counts: ReadonlyMap<number, number>): void {
  writer.varint(counts.size);
  for (const [player, count] of counts) writer.varint(player).varint(count);
}

function loadCounts(reader: ByteReader, counts: Map<number, number>): void {
  for (let left = reader.varint(); left > 0; left--) counts.set(reader.varint(), reader.varint());
}
