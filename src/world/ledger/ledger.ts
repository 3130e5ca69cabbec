// The ledger holds all gold and items in the world, and their owners.
//
// `holdings` and `trade` use it. Only this file changes gold or an owner. `item-ledger.ts` extends it.
// 1. Bookkeeping is double-entry. New gold comes out of the mint's account, and each move debits what it credits. So
//    all balances sum to zero, and the mint's deficit equals all existing gold.
// 2. Only the mint's balance is below zero.
// 3. An item has one owner. IDs count from 1 and are never reused, even after an item is consumed.
// 4. A consumed item becomes at most one other item, whatever the crafting region remembers.
// 5. With homes, every read of a player's goods reports to the guard. Goods that move in a slot change no owner.
// 6. A row's bag is an owner too, but `holder`, `rows.balance` and `itemOf` find none by its bare number.
// Three orders are part of the state: players by opening, their items by arrival, and items in work by consumption.
import { type ByteReader, ByteWriter } from '../../base/bytes.ts';
import { CorruptionError, InvalidInputError, invariant } from '../../base/errors.ts';
import { itemId, type PlayerId, playerId } from '../../base/id.ts';
import { noteLimit, textWithin } from '../../base/reached-limits.ts';
import { atOnce, loadedInSlices, type Loading, savedInSlices, savedTogether, type Slices } from '../../base/slices.ts';
import type { Move } from '../../wire/staff/audit-log.ts';
import { type Audit, GOLD_MAX, HELD_ITEMS_MAX } from '../../wire/calls/calls.ts';
import { integer, type Schema } from '../../wire/schema.ts';
import { type Counting, eachInSlices } from '../core/counting.ts';
import type { NeededStates } from '../core/feature.ts';
import { reach } from '../findings/rule-reach.ts';
import { RowChanges } from '../tables/row-changes.ts';
import { createTable } from '../tables/of-tables.ts';
import { SingleRow } from '../tables/single-row.ts';
import type { Table } from '../tables/table.ts';
import { type Undoable, UndoLog } from '../tables/undo-log.ts';
import {
  type Account,
  type BalanceRow,
  type HeldItem,
  type HeldRows,
  type Holder,
  HolderView,
  itemView,
} from './holder-view.ts';
import type { OtherShards, Purse, RoomRefusal, Stake, StakeRefusal } from '../goods/stake.ts';
import type { SlotGoods } from '../../wire/economy/home-letters.ts';
import type { SlotGuard } from '../partitions/slot-part.ts';
import { CONSECUTIVE_MAX, ITEM_SPAN, type ItemCopy, SlotBook } from './slot-book.ts';
import { holderWriter, loadKind } from './saved-holders.ts';
import { type Bag, bagNumber, FIRST_BAG, isBag, isBagNumber, spanOfBags } from '../../wire/economy/bags.ts';
import { ClaimBook } from './claim-book.ts';
import { runningFeaturesOf } from '../core/log-features.ts';
import { isLockOfHome, type LockedItem } from './home-locks.ts';

export type { Account, HeldItem, Holder } from './holder-view.ts';
export type { Needed, OtherShards, Purse, RoomRefusal, Stake, StakeRefusal } from '../goods/stake.ts';
export { roomRefusals, stakeRefusals } from '../goods/stake.ts';

/** No player has this number. Its locked gold belongs to the guilds. */
const VAULT: PlayerId = playerId(0);
/** The limit applies to each log. This many holders with a few items each take about 2 GB. */
export const HOLDERS_MAX = 4_000_000;
/** The hub opens and closes all holdings, so it knows who has some. */
const OPENING = 'opening or closing holdings';
const IN_WORK = 'items in work';
const NOTHING = { gold: 0, items: 0 } as const;
/** Every answer and event has room for an item kind of this many characters. */
export const KIND_MAX = 32;

const number = integer(0, Number.MAX_SAFE_INTEGER);
/** Accepts any name that a studio has given its items. */
const kindText: Schema<string> = {
  form: { kind: 'text', min: 0, max: Number.MAX_SAFE_INTEGER },
  parse(input, path) {
    if (typeof input !== 'string') throw new InvalidInputError(`${path} must be text`);
    return input;
  },
  encode: (writer, kind) => void writer.text(kind),
  decode: (reader) => reader.text(),
};
/** An archive gets this data from the audit log, and the ledger's own features change no row in place. */
const OWN = { told: [], isFrozen: false } as const;

/** Holds the gold and items of all players in one log. */
export class Ledger {
  readonly undoLog: UndoLog = new UndoLog();
  /** All gold comes from the mint. Its balance is minus the total of all gold. */
  readonly mint: Account;
  readonly #minted = new SingleRow({ name: 'minted', columns: { gold: number }, first: { gold: 0 } }, this.undoLog);
  readonly #totals = new SingleRow(
    {
      name: 'totals',
      columns: { itemsMinted: number, itemsConsumed: number },
      first: { itemsMinted: 0, itemsConsumed: 0 },
    },
    this.undoLog,
  );
  /** Holds the IDs of items "in work": consumed, but not yet made into another item. */
  readonly #inWork = createTable({ ...OWN, name: 'inWork', columns: { id: number }, key: 'id' }, this.undoLog);
  readonly #claims = new ClaimBook(this.undoLog);
  readonly #balances: Table<BalanceRow, number> = createTable(
    { ...OWN, name: 'balances', columns: { player: number, gold: number, goldLocked: number }, key: 'player' },
    this.undoLog,
  );
  /** A bag has a row only while it holds goods. Nothing in it is ever locked. */
  readonly #bags: Table<BalanceRow, number> = createTable(
    {
      ...OWN,
      name: 'bags',
      columns: { player: number, gold: number, goldLocked: number },
      key: 'player',
      isOrdered: true,
    },
    this.undoLog,
  );
  readonly #items = createTable(
    {
      ...OWN,
      name: 'items',
      columns: { id: number, kind: kindText, owner: number, lockedIn: number },
      key: 'id',
      by: ['owner'],
    },
    this.undoLog,
  ) as unknown as Table<HeldItem, number>;
  /** Read-only features use these rows. */
  readonly rows: HeldRows = {
    balance: (player) => this.#balance(player),
    item: (id) => this.#item(id),
    itemsOf: (player) => this.#items.by('owner', this.touched(player)),
    countOf: (player) => this.#items.count('owner', this.touched(player)),
  };
  readonly slots: SlotBook = new SlotBook(this.undoLog);
  /** Only a shard with homes has it. */
  guard: SlotGuard | undefined = undefined;
  readonly #holdersMax: number;
  others: OtherShards | undefined;
  /** Holds only state that is older than the audit log. Moves describe the rest. */
  readonly facts: RowChanges = new RowChanges();
  /** Holds the moves since the last `takeMoves`. */
  #moves: Move[] = [];
  /** Has those of the moves that name a player's own bag, with the player in its place. */
  #countedAs: Map<Move, Move> | undefined;
  readonly #movesUndo: Undoable = {
    undo: (count) => void (this.#moves.length = Math.min(count, this.#moves.length)),
  };

  constructor(holdersMax: number = HOLDERS_MAX) {
    this.#holdersMax = holdersMax;
    const minted = this.#minted;
    this.mint = {
      player: 0,
      get balance() {
        return 0 - minted.get().gold;
      },
    };
  }

  /** Counts the holdings that `full` counts, which include the vault. */
  get occupancy(): { readonly count: number; readonly max: number } {
    return { count: this.#balances.size, max: this.#holdersMax };
  }

  get full(): boolean {
    this.guard?.needsHub(OPENING);
    return this.#balances.size >= this.#holdersMax;
  }

  holder(player: number): Holder | undefined {
    return this.#isOpen(player) ? new HolderView(playerId(player), this.rows) : undefined;
  }

  /** Returns the holder of a bag's goods. Staff know only its number, and may fill it up to the largest size. */
  bag(bag: number, size: number = HELD_ITEMS_MAX): Holder {
    invariant(isBagNumber(this.touched(bag)), 'a bag has the number of a bag');
    const rows = { ...this.rows, balance: () => this.#bags.get(bag) };
    return Object.assign(new HolderView(playerId(bag), rows), { size });
  }

  /** Returns the holder of a player or a bag. Never pass it a number that a player has chosen. */
  holderForStaff(owner: number): Holder | undefined {
    return isBagNumber(owner) ? this.bag(owner) : this.holder(owner);
  }

  isFilled(bag: number): boolean {
    reach.realm?.touches(bag);
    this.guard?.touches(bag);
    return this.#bags.has(bag);
  }

  /** Lists the bags that hold goods, by number. */
  filledBags(after: number = 0, max: number = Infinity): readonly number[] {
    if (this.guard?.isKeeper === false) this.guard.touches(FIRST_BAG);
    return this.#bags.inOrder(undefined, { from: after + 1, max }).map(({ player }) => player);
  }

  /** Lists the filled bags of one log that are here. */
  bagsMadeBy(log: number): readonly number[] {
    const { first, size } = spanOfBags(log);
    return this.#bags.inOrder(undefined, { from: first, below: first + size }).map(({ player }) => player);
  }

  item(id: number): HeldItem | undefined {
    this.checkWithoutOwner(id, 'calls ledger.item(id) in place of ledger.itemOf(owner, id)');
    const row = this.#item(id);
    return row === undefined ? undefined : itemView(row, this.rows);
  }

  /** Reports a finding, unless the hub has set the item aside or the rule has touched its owner. */
  checkWithoutOwner(id: number, access: string): void {
    reach.realm?.needsHub('the search for an item without its owner');
    if (!reach.isChecking) return;
    // This read fetches nobody. The hub has a copy of each item that only it can free.
    const item = this.copyOf(id);
    if (item === undefined) return reach.exceedsShard('no-owner', access);
    if (reach.hasTouched(item.owner)) return;
    const parts = reach.log === undefined ? [] : runningFeaturesOf({ here: reach.log });
    if (item.lockedIn === 0 || isLockOfHome(parts, item)) reach.finds('no-owner', access);
  }

  /** Returns the item's row if this player or bag owns it. */
  itemOf(owner: number | Bag, id: number): HeldItem | undefined {
    const player = this.touched(isBag(owner) ? bagNumber(owner) : owner);
    const row = this.#items.get(id);
    return row?.owner === player && isBagNumber(player) === isBag(owner) ? row : undefined;
  }

  /** Returns whether a player has anything in this log, free or locked. */
  hasGoods(player: number): boolean {
    const balance = this.#balance(player) ?? this.#bags.get(player);
    return balance !== undefined && sumOf(balance) + this.#items.count('owner', player) > 0;
  }

  allBalances(): Iterable<BalanceRow> {
    return this.#balances;
  }

  allItems(): Iterable<HeldItem> {
    reach.exceedsShard('ledger-scan', 'reads all items of the ledger');
    return this.#items;
  }

  /** Returns the moves that aren't in the audit log yet. */
  get moves(): readonly Move[] {
    return this.#moves;
  }

  /** Returns the moves as guests' limits and holds see them. */
  get countedMoves(): readonly Move[] {
    return this.#countedAs === undefined ? this.#moves : this.#moves.map((move) => this.#countedAs?.get(move) ?? move);
  }

  /** Runs work whose moves count as moves between these two owners. The audit log still names the real ones. */
  countAs({ from, to }: Pick<Move, 'from' | 'to'>, work: () => void): void {
    const first = this.#moves.length;
    work();
    for (const move of this.#moves.slice(first))
      if (move.from !== from || move.to !== to) (this.#countedAs ??= new Map()).set(move, { ...move, from, to });
  }

  /** Returns and clears the moves since the last call, for the audit log. */
  takeMoves(): readonly Move[] {
    const moves = this.#moves;
    if (moves.length > 0) this.#moves = [];
    this.#countedAs = undefined;
    return moves;
  }

  /** Opens empty holdings; the player must not have any. */
  open(player: PlayerId): Holder {
    this.guard?.needsHub(OPENING);
    invariant(!this.#isOpen(player), 'holdings are opened once');
    this.#balances.insert({ player, gold: 0, goldLocked: 0 });
    return new HolderView(player, this.rows);
  }

  /** Removes holdings in which nothing is locked. Their gold and items leave the world. */
  close(player: number): void {
    this.guard?.needsHub(OPENING);
    const holder = this.holder(player);
    invariant(holder?.goldLocked.balance === 0, 'holdings are closed only while nothing is locked');
    for (const id of this.rows.itemsOf(player).map((item) => item.id)) this.burn(id);
    this.move(holder.gold, this.mint, holder.gold.balance);
    this.#balances.delete(player);
  }

  /** Returns the account with all guilds' gold, which counts as locked. */
  vault(): Account {
    return (this.holder(VAULT) ?? this.open(VAULT)).goldLocked;
  }

  /** Throws `InvalidInputError` for a kind that can't be sent to players. */
  mintItem(kind: string, owner: Holder): HeldItem {
    // Only logs that support shards check this, because they're all newer than this rule.
    if (this.others !== undefined && (kind.length > KIND_MAX || kind !== wireKind(kind))) {
      throw new InvalidInputError(`the kind of an item has 1 to ${KIND_MAX} characters, and not ${kind.length}`);
    }
    let id = this.#nextId();
    // A shard that has lost entries may have got back items that it made in them. Those count as arrived already.
    for (; this.guard !== undefined && this.#items.has(id); id = this.#nextId()) this.slots.add('left', 1);
    return itemView(this.#put({ id, kind, owner: owner.player, lockedIn: 0 }, 0), this.rows);
  }

  #nextId(): HeldItem['id'] {
    const { guard } = this;
    if (guard !== undefined && guard.shard > 0)
      return itemId(guard.shard * ITEM_SPAN + this.slots.nextNumber(guard.nowMs));
    const { itemsMinted } = this.#totals.get();
    if (guard !== undefined && (itemsMinted >= CONSECUTIVE_MAX || guard.mayHaveLost))
      return itemId(this.slots.nextNumber(guard.nowMs, Math.max(itemsMinted, CONSECUTIVE_MAX)));
    const id = itemId(itemsMinted + 1);
    this.#totals.update({ itemsMinted: id });
    return id;
  }

  /** Leaves out item numbers. They count as minted and consumed, so the books balance. */
  skipItems(count: number): void {
    const { itemsMinted, itemsConsumed } = this.#totals.get();
    this.#totals.update({ itemsMinted: itemsMinted + count, itemsConsumed: itemsConsumed + count });
  }

  /** Makes an item in place of one that is in work. */
  makeOf(consumed: number, kind: string, owner: Holder): HeldItem {
    this.guard?.needsHub(IN_WORK);
    invariant(this.#inWork.delete(consumed), 'an item that was consumed becomes another once');
    this.#claims.rows.delete(consumed);
    return this.mintItem(kind, owner);
  }

  /** Returns the items with these IDs, and their kinds. */
  told(ids: readonly number[]): Purse['items'] {
    return ids.map((id) => ({ id, kind: wireKind(this.#shown(id)?.kind ?? '') }));
  }

  isInWork(id: number): boolean {
    this.guard?.needsHub(IN_WORK);
    return this.#inWork.has(id);
  }

  /** Returns whether this job has consumed an item that is still in work. */
  hasClaim(job: string): boolean {
    this.guard?.needsHub(IN_WORK);
    return this.#claims.rows.count('job', job) > 0;
  }

  /** Takes an item that is not locked out of the world, to make another of it. */
  consume(id: number, job?: string): void {
    this.guard?.needsHub(IN_WORK);
    this.burn(id);
    this.#inWork.insert({ id });
    if (job !== undefined) this.#claims.rows.put({ item: id, job });
  }

  /** Takes an item that is not locked out of the world for good. */
  burn(id: number): void {
    this.#remove(id, { isElsewhere: false });
  }

  /** Takes in what comes from another shard. */
  admit(holder: Holder, { gold, items }: Purse): void {
    this.move(this.mint, holder.gold, gold);
    for (const { id, kind } of items) {
      const { itemsMinted, itemsConsumed } = this.#totals.get();
      // Every ID up to the highest ever seen here counts as minted. Absent IDs count as consumed.
      const missing = Math.max(0, id - itemsMinted) - 1;
      // Only a loss lets an item arrive that is here already.
      const double = this.#items.get(id);
      if (double !== undefined) noteDouble(double, double.owner);
      this.#items.delete(id);
      // With homes, only `undo` calls this. An item of another shard's span must not change this log's next number.
      if (this.guard !== undefined) this.slots.add('arrived', 1);
      else this.#totals.update({ itemsMinted: Math.max(itemsMinted, id), itemsConsumed: itemsConsumed + missing });
      this.#put({ id: itemId(id), kind, owner: holder.player, lockedIn: 0 }, 0);
    }
  }

  /** Removes free gold and free items that move to another shard. */
  release(holder: Holder, { gold, items }: Purse): void {
    this.#pay(holder.gold, this.mint, { amount: gold, isLocked: true });
    for (const { id } of items) this.#remove(id, { isElsewhere: true });
  }

  /** Removes all goods of a player or a bag, because their slot leaves this log. An empty bag isn't open. */
  takeSlot(player: number): SlotGoods {
    const owners = isBagNumber(player) ? this.#bags : this.#balances;
    const { gold = 0, goldLocked = 0 } = owners.get(player) ?? {};
    const items = this.#items.by('owner', player).map(({ id, kind, lockedIn }) => {
      this.#items.delete(id);
      return { id, kind, lockedIn, packed: this.packedOf(id) };
    });
    this.#add(this.mint, gold + goldLocked);
    this.slots.add('left', items.length);
    return { isOpen: owners.delete(player), gold, goldLocked, items, worn: [], stacks: [] };
  }

  /** Adds the goods of an arriving slot to those that the player has here. */
  putSlot(player: number, { isOpen, gold, goldLocked, items, stacks }: SlotGoods): void {
    if (stacks.length > 0) throw new InvalidInputError(`player ${player} has stacks: publish the catalogue again`);
    for (const { id } of this.slots.copies.by('owner', player)) this.slots.copies.delete(id);
    if (!isOpen) return;
    const owners = isBagNumber(player) ? this.#bags : this.#balances;
    const known = owners.get(player);
    owners.put({ player, gold: gold + (known?.gold ?? 0), goldLocked: goldLocked + (known?.goldLocked ?? 0) });
    this.#add(this.mint, -gold - goldLocked);
    for (const { id, kind, lockedIn } of items)
      this.#items.insert({ id: itemId(id), kind, owner: playerId(player), lockedIn });
    this.slots.add('arrived', items.length);
  }

  /** Returns a copy of an item that is here, or the copy that this log has. */
  copyOf(id: number): ItemCopy | undefined {
    const row = this.#items.get(id);
    return row === undefined ? this.slots.copies.get(id) : { ...row, packed: this.packedOf(id) };
  }

  /** Keeps copies of a player's locked items, before their slot leaves. */
  copyLocked(player: number, mayChange: (item: LockedItem) => boolean): void {
    for (const item of this.#items.by('owner', player))
      if (item.lockedIn !== 0 && !mayChange(item)) this.slots.copies.put(this.copyOf(item.id) as ItemCopy);
  }

  /** Returns an item's packed properties. Only a world with a catalogue has any. */
  protected packedOf(_id: number): string {
    return '';
  }

  /** Reports to the guard that the rule needs this player. Returns the player. */
  touched(player: number): number {
    reach.touches(player);
    this.guard?.touches(player);
    return player;
  }

  /** Returns the gold that a holder can spend, including a visitor's gold in their home shard. */
  goldOf({ player, gold }: Holder): number {
    return gold.balance + (this.others?.atHome(player).gold ?? 0);
  }

  /** Debits `from` and credits `to`. `from` must have the amount, unless it's the mint. */
  move(from: Account, to: Account, amount: number): void {
    // A guild's gold doesn't count as any player's locked gold.
    this.#pay(from, to, { amount, isLocked: to.isLocked === true && to.player !== VAULT });
  }

  /** Gives an item a new owner. The item is unlocked, and comes last in the owner's list. */
  pass(id: number, to: Holder): void {
    const { owner } = this.#known(id);
    this.#note(this.#items.updateLast(id, { owner: to.player, lockedIn: 0 }), owner);
  }

  /** Locks an item in an offer, or frees it if `offer` is 0. */
  lock(id: number, offer: number): void {
    const { owner } = this.#known(id);
    this.#note(this.#items.update(id, { lockedIn: offer }), owner);
  }

  /** Returns why a holder can't give up a stake, if they can't. The stake must not list an item twice. */
  stakeRefusal({ player }: Holder, { gold, items }: Stake): StakeRefusal | undefined {
    if (gold > ((this.#balance(player) ?? this.#bags.get(player))?.gold ?? 0)) return 'not-enough-gold';
    for (const id of items) {
      const item = this.#items.get(id);
      if (item?.owner !== player) return this.others?.hasElsewhere(player, id) === true ? 'item-locked' : 'not-yours';
      if (item.lockedIn !== 0) return 'item-locked';
    }
    return undefined;
  }

  /** Returns why a holder has no room for this much more, if they have none. Negative amounts mean less. */
  roomRefusal({ player }: Holder, more: { gold: number; items: number }): RoomRefusal | undefined {
    const home = this.others?.atHome(player) ?? NOTHING;
    const { gold = 0, goldLocked = 0 } = this.#balance(player) ?? this.#bags.get(player) ?? {};
    if (gold + goldLocked + home.gold + more.gold > GOLD_MAX) return 'too-much-gold';
    return this.#items.count('owner', player) + home.items + more.items > HELD_ITEMS_MAX ? 'too-many-items' : undefined;
  }

  /** Counts the players, without the vault. */
  get players(): number {
    reach.exceedsShard('ledger-scan', "counts the ledger's players or goods");
    return this.#balances.size - Number(this.#balances.has(VAULT));
  }

  /** Reads what was minted from the mint and the totals. Counts held and locked goods from every holder. */
  audit(): Audit {
    return atOnce(this.count());
  }

  /** Runs the audit in slices. */
  *count(): Counting<Audit> {
    const [balances, items] = [this.#ownersNow(), this.#items.snapshot()];
    const [players, goldMinted, totals] = [this.players, 0 - this.mint.balance, { ...this.#totals.get() }];
    // A log's own books balance if items count as minted when they arrive, and as consumed when they leave.
    const { made, arrived, left } = this.slots.counts.get();
    totals.itemsMinted += made + arrived;
    totals.itemsConsumed += left;
    let [goldHeld, goldLocked, itemsLocked] = [0, 0, 0];
    yield* eachInSlices(balances.rows(), (balance) => {
      goldHeld += balance.gold;
      goldLocked += balance.goldLocked;
    });
    yield* eachInSlices(items.rows(), ({ lockedIn }) => (itemsLocked += Number(lockedIn !== 0)));
    balances.end();
    items.end();
    return { players, goldMinted, goldHeld, goldLocked, ...totals, itemsHeld: items.size - itemsLocked, itemsLocked };
  }

  noteAll(): void {
    const vault = this.#balances.get(VAULT);
    this.facts.note('balances', this.mint.player, {
      gold: this.mint.balance + (vault === undefined ? 0 : sumOf(vault)),
    });
    for (const balance of chained(this.#balances, this.#bags)) {
      const { player } = balance;
      if (player !== VAULT) this.facts.note('balances', player, { gold: sumOf(balance) });
      for (const { id, kind, lockedIn } of this.#items.by('owner', player)) {
        this.facts.note('items', id, { kind, owner: player, is_locked: lockedIn === 0 ? 0 : 1 });
      }
    }
  }

  save(writer: ByteWriter): void {
    this.slots.save(writer);
    this.#claims.save(writer);
    this.#saveHead(writer);
    const save = holderWriter((player) => this.#items.by('owner', player));
    for (const owners of [this.#balances, this.#bags]) for (const balance of owners) save(writer, balance);
  }

  *slices(): Slices {
    return yield* savedTogether([...this.slots.slices(), ...this.#claims.slices(), this.#goodsSlices()]);
  }

  *#goodsSlices(): Slices {
    const head = new ByteWriter();
    this.#saveHead(head);
    const [balances, items] = [this.#ownersNow(), this.#items.snapshot(['owner'])];
    const parts = yield* savedInSlices(
      head,
      balances.rows(),
      holderWriter((player) => items.by('owner', player)),
    );
    balances.end();
    items.end();
    return parts;
  }

  static load(reader: ByteReader): Loading<Ledger> {
    return Ledger.loadInto(new Ledger(), reader);
  }

  /** `ledger` must be empty. */
  protected static *loadInto<Loaded extends Ledger>(ledger: Loaded, reader: ByteReader): Loading<Loaded> {
    const kinds: string[] = [];
    yield* ledger.slots.load(reader);
    yield* ledger.#claims.load(reader);
    ledger.#totals.load(reader);
    yield* ledger.#inWork.load(reader);
    let minted = 0;
    yield* loadedInSlices(reader, reader.varint(), () => {
      const player = playerId(reader.varint());
      const owners = isBagNumber(player) ? ledger.#bags : ledger.#balances;
      if (owners.has(player)) throw new CorruptionError(`player ${player} is saved twice`);
      const [gold, goldLocked] = [reader.varint(), reader.varint()];
      owners.insert({ player, gold, goldLocked });
      minted += gold + goldLocked;
      const items = reader.varint();
      for (let k = 0; k < items; k++) ledger.#loadItem(reader, player, kinds);
      ledger.undoLog.commit();
    });
    ledger.#minted.update({ gold: minted });
    ledger.undoLog.commit();
    return ledger;
  }

  #saveHead(writer: ByteWriter): void {
    this.#totals.save(writer);
    this.#inWork.save(writer);
    writer.varint(this.#balances.size + this.#bags.size);
  }

  /** Takes a snapshot of the players' balances, followed by those of the bags. */
  #ownersNow(): { rows(): IterableIterator<BalanceRow>; end(): void } {
    const players = this.#balances.snapshot();
    if (this.#bags.size === 0) return players;
    const bags = this.#bags.snapshot();
    return {
      rows: () => chained(players.rows(), bags.rows()),
      end: () => [players, bags].forEach((each) => each.end()),
    };
  }

  #loadItem(reader: ByteReader, owner: PlayerId, kinds: string[]): void {
    const id = itemId(reader.varint());
    if (this.#items.has(id) || (id > this.#totals.get().itemsMinted && !this.slots.isUsed)) {
      throw new CorruptionError(`item ${id} is saved twice or was never minted`);
    }
    const lockedIn = reader.varint();
    this.#items.insert({ id, kind: loadKind(reader, kinds), owner, lockedIn });
  }

  #pay(
    from: Account,
    to: Account,
    { amount, isLocked }: { readonly amount: number; readonly isLocked: boolean },
  ): void {
    invariant(Number.isSafeInteger(amount) && amount >= 0, 'gold is moved in whole amounts');
    if (amount === 0) return;
    this.#add(from, -amount);
    this.#add(to, amount);
    this.book({ from: from.player, to: to.player, isLocked, gold: amount });
  }

  #add(account: Account, amount: number): void {
    if (account === this.mint) return this.#minted.update({ gold: this.#minted.get().gold - amount });
    const { player, isLocked } = account;
    const balance = this.#balance(player);
    if (balance === undefined && isBagNumber(player) && isLocked !== true) return this.#addToBag(player, amount);
    invariant(balance !== undefined, 'an owner has holdings');
    const gold = (isLocked === true ? balance.goldLocked : balance.gold) + amount;
    invariant(gold >= 0, 'no account is overdrawn');
    if (this.guard !== undefined && !this.#balances.has(player)) this.#balances.insert(balance);
    this.#balances.update(player, isLocked === true ? { goldLocked: gold } : { gold });
  }

  #addToBag(bag: number, amount: number): void {
    const gold = (this.#bags.get(bag)?.gold ?? 0) + amount;
    invariant(gold >= 0, 'no bag is overdrawn');
    this.#bags.put({ player: bag, gold, goldLocked: 0 });
  }

  /** Keeps a row for each bag that holds goods after this move. */
  #followBags({ from, to }: Move): void {
    if (isBagNumber(to) && !this.#bags.has(to)) this.#addToBag(to, 0);
    if (isBagNumber(from) && !this.hasGoods(from)) this.#bags.delete(from);
  }

  /** Removes an item. The audit log distinguishes one that moves to another shard from one that is destroyed. */
  #remove(id: number, { isElsewhere: isLocked }: { readonly isElsewhere: boolean }): void {
    const { owner, kind, lockedIn } = this.#known(id);
    invariant(lockedIn === 0, 'what stands in an offer is not consumed');
    this.#items.delete(id);
    this.book({ from: owner, to: 0, isLocked, item: id, kind });
    this.#totals.update({ itemsConsumed: this.#totals.get().itemsConsumed + 1 });
  }

  #put(item: HeldItem, from: number): HeldItem {
    invariant(this.#isOpen(item.owner) || isBagNumber(item.owner), 'an owner has holdings');
    const row = this.#items.insert(item);
    this.#note(row, from);
    return row;
  }

  #note({ id, kind, owner, lockedIn }: HeldItem, from: number): void {
    this.book({ from, to: owner, isLocked: lockedIn !== 0, item: id, kind });
  }

  protected book(move: Move): void {
    this.undoLog.begin(this.#movesUndo, this.#moves.length, undefined);
    this.#moves.push(move);
    this.undoLog.end();
    if (isBagNumber(move.from) || isBagNumber(move.to)) this.#followBags(move);
  }

  /** An absent player seems to have empty holdings, in a run that will be undone. So a paying loop names all its players. */
  #balance(player: number): BalanceRow | undefined {
    reach.touches(player);
    const isAbsent = this.guard?.touches(player) === true;
    return this.#balances.get(player) ?? (isAbsent ? { player, gold: 0, goldLocked: 0 } : undefined);
  }

  #isOpen(player: number): boolean {
    reach.touches(player);
    return this.guard?.touches(player) === true || this.#balances.has(player);
  }

  #item(id: number): HeldItem | undefined {
    const row = this.#items.get(id);
    if (this.guard === undefined) return row;
    const owner = (row ?? this.slots.copies.get(id))?.owner;
    if (owner === undefined) this.guard.missesItem();
    else this.guard.touches(owner);
    return row;
  }

  /** A locked item can't change, so a rule can show it without its owner. */
  #shown(id: number): Pick<HeldItem, 'kind'> | undefined {
    const row = this.#items.get(id) ?? this.slots.copies.get(id);
    return row === undefined || row.lockedIn === 0 ? this.#item(id) : row;
  }

  /** Returns whether an item's own row is in this log. */
  isHere(id: number): boolean {
    return this.#items.has(id);
  }

  #known(id: number): HeldItem {
    const item = this.#item(id);
    invariant(item !== undefined, 'an item that was minted stays');
    return item;
  }
}

/** Returns the ledger of `holdings`, for features that use it. */
export function ledgerOf(needed: NeededStates): Ledger {
  const ledger = needed.get('holdings');
  invariant(ledger instanceof Ledger, 'a feature that works on the ledger needs holdings');
  return ledger;
}

/** Returns the kind as players and other logs get it. Older worlds may have kinds that are too long, or empty. */
export function wireKind(kind: string): string {
  return textWithin(kind, KIND_MAX, 'item-kind').toWellFormed() || '?';
}

function* chained<Row>(first: Iterable<Row>, second: Iterable<Row>): Generator<Row> {
  yield* first;
  yield* second;
}

function sumOf({ gold, goldLocked }: BalanceRow): number {
  return gold + goldLocked;
}

/** Reports that a player has lost an item, because another one has its number. */
export function noteDouble({ id, kind }: { readonly id: number; readonly kind: string }, owner: number): void {
  noteLimit('doubled-items', `item ${id} (${JSON.stringify(kind)}) of player ${owner}`);
}
