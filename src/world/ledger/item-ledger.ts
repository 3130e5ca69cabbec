// The ledger of a world with a catalogue. It adds stacks, item properties, equipment and bags.
//
// Version 4 of `holdings` keeps it. `catalogue-change.ts` records the catalogue here, so rules and replays need no code
// to read it. Its bytes are those of `Ledger`, then the catalogue and its own tables.
// 1. Only kinds of the catalogue are created. Goods of other kinds, such as older ones, can still move.
// 2. Properties can't change while an item is locked, so an offer stays what it was.
import { ByteReader, ByteWriter, octetsOf, octetText } from '../../base/bytes.ts';
import { InvalidInputError, invariant } from '../../base/errors.ts';
import { atOnce, type Loading, savedInSlices, savedTogether, type Slices } from '../../base/slices.ts';
import type { Fact } from '../../wire/staff/audit-log.ts';
import { HELD_ITEMS_MAX } from '../../wire/calls/calls.ts';
import {
  type ItemsAudit,
  NO_STACKS,
  PROPS_FACT,
  SLOTS_FACT,
  STACK_MAX,
  type Stacks,
  STACKS_FACT,
  summedStacks,
} from '../../wire/economy/goods.ts';
import { CatalogueIndex, type Props, savedCatalogue } from '../../wire/economy/item-catalogue.ts';
import { integer, type Schema } from '../../wire/schema.ts';
import type { Counting } from '../core/counting.ts';
import type { NeededStates } from '../core/feature.ts';
import { RowChanges } from '../tables/row-changes.ts';
import { createTable } from '../tables/of-tables.ts';
import type { Table } from '../tables/table.ts';
import { Equipment } from './equipment.ts';
import { type HeldItem, type Holder, Ledger, ledgerOf, wireKind } from './ledger.ts';
import { StackBook } from './stack-book.ts';
import {
  type Purse,
  type RoomRefusal,
  roomRefusals,
  type Stake,
  type StakeRefusal,
  stakeRefusals,
} from '../goods/stake.ts';
import type { SlotGoods } from '../../wire/economy/home-letters.ts';
import { type Bag, bagNumber, bagSize, isBag, isBagNumber } from '../../wire/economy/bags.ts';

/** A holder can't give a stake away for one of these reasons. */
export const giveRefusals = [...stakeRefusals, 'unknown-kind', 'not-enough-items', 'item-equipped'] as const;
/** A holder can't take more goods for one of these reasons. */
export const bagRefusals = [...roomRefusals, 'bag-full'] as const;
export type GiveRefusal = (typeof giveRefusals)[number];
export type BagRefusal = (typeof bagRefusals)[number];

/** Goods that a holder gets or gives. */
export interface Change {
  readonly gold?: number;
  /** Counts numbered items. */
  readonly items?: number;
  readonly stacks?: Stacks | undefined;
}

export interface DescribedItem {
  readonly id: number;
  readonly kind: string;
  readonly props: Props;
}

const NO_CATALOGUE = new CatalogueIndex({ kinds: [], currencies: [], props: [], bag: HELD_ITEMS_MAX });

/** Describes what `CatalogueIndex.pack` returns. */
export const packedProps: Schema<string> = {
  parse(input, path) {
    if (typeof input !== 'string') throw new InvalidInputError(`${path} must be packed properties`);
    return input;
  },
  encode: (writer, packed) => void writer.bytes(octetsOf(packed)),
  decode: (reader) => octetText(reader.view()),
};

export class ItemLedger extends Ledger {
  readonly #changes = new RowChanges(this.undoLog);
  readonly stacks: StackBook = new StackBook(
    this.undoLog,
    (move) => this.book(move),
    (player) => this.touched(player),
  );
  readonly equipment: Equipment = new Equipment(this.undoLog, this.#changes, (player) => this.touched(player));
  /** An item with default properties has no row. */
  readonly #props = createTable(
    {
      name: 'props',
      columns: { id: integer(0, Number.MAX_SAFE_INTEGER), packed: packedProps },
      key: 'id',
      told: [],
      isFrozen: false,
    },
    this.undoLog,
  );
  /** Only a change of rules replaces it, so it needs no undo. */
  catalogue: CatalogueIndex = NO_CATALOGUE;

  /** Returns a copy of a ledger that had no catalogue. Its items get default properties. */
  static from(plain: Ledger): ItemLedger {
    const writer = new ByteWriter();
    plain.save(writer);
    return atOnce(Ledger.loadInto(new ItemLedger(), new ByteReader(writer.finish())));
  }

  /** Returns the holder of a player's goods, or of a bag's. A bag's bare number finds nothing. */
  owner(owner: number | Bag): Holder | undefined {
    return isBag(owner) ? this.bag(bagNumber(owner), bagSize(owner)) : this.holder(owner);
  }

  /** Gives free goods to another holder. Ask for the refusals first. */
  hand(giver: Holder, taker: Holder, { gold, items, stacks }: Stake): void {
    this.move(giver.gold, taker.gold, gold);
    for (const id of items) this.pass(id, taker);
    this.stacks.give(giver.player, taker.player, stacks);
  }

  /** Returns `untradeable` if some of these goods must stay with their player. */
  tradeRefusal({ items, stacks = NO_STACKS }: Stake): 'untradeable' | undefined {
    const { catalogue } = this;
    if (catalogue.data.untradeable === undefined) return undefined;
    return [...this.told(items), ...stacks].some(({ kind }) => catalogue.isUntradeable(kind))
      ? 'untradeable'
      : undefined;
  }

  propsOf(id: number, catalogue: CatalogueIndex['stored'] = this.catalogue): Props {
    const copy = this.slots.copies.unwatchedSize > 0 && !this.isHere(id) ? this.slots.copies.get(id) : undefined;
    return catalogue.unpack(copy?.packed ?? this.packedOf(id));
  }

  described(ids: readonly number[]): readonly DescribedItem[] {
    return super.told(ids).map(({ id, kind }) => ({ id, kind, props: this.propsOf(id) }));
  }

  /** Returns the items that a player wears, by slot. That includes those that are visiting another shard. */
  equipped(player: number): Readonly<Record<string, DescribedItem>> {
    const worn = this.equipment.of(player);
    const away = (this.others?.wornAway?.(player) ?? []).map(({ id, kind, packed = '', slot }) => {
      return [slot, { id, kind, props: this.catalogue.unpack(packed) }];
    });
    const here = worn.flatMap(({ item, slot }) => this.described([item]).map((each) => [slot, each]));
    return Object.fromEntries([...here, ...away]);
  }

  /** Counts the places that a player's goods take, as far as this log knows. Equipped items take none, and locked goods do. */
  placesOf(player: number): number {
    const { places = 0, stacks: away = NO_STACKS } = this.others?.placesElsewhere?.(player) ?? {};
    const items = this.rows.countOf(player) - this.equipment.countOf(player) + places;
    const here = this.stacks.of(player).map(({ kind, count, locked }) => ({ kind, count: count + locked }));
    const stacks = away.length === 0 ? here : summedStacks([...here, ...away]);
    return stacks.reduce((sum, { kind, count }) => sum + this.catalogue.placesOf(kind, count), items);
  }

  /** Returns the number of places in a player's bag, or in a row's. */
  sizeOf({ size }: Holder): number {
    return size ?? this.catalogue.data.bag;
  }

  /** Returns why a stake can't be taken from a holder, if it can't. Equipped items can be taken. */
  takeRefusal(holder: Holder, stake: Stake): Exclude<GiveRefusal, 'item-equipped'> | undefined {
    const refusal = super.stakeRefusal(holder, stake);
    const short = stake.stacks?.find(({ kind, count }) => this.stacks.free(holder.player, kind) < count);
    if (refusal !== undefined || short === undefined) return refusal;
    return this.catalogue.isStack(short.kind) ? 'not-enough-items' : 'unknown-kind';
  }

  /** Returns why a holder can't give a stake away, if they can't. */
  giveRefusal(holder: Holder, stake: Stake): GiveRefusal | undefined {
    return this.takeRefusal(holder, stake) ?? (this.#isAnyEquipped(stake) ? 'item-equipped' : undefined);
  }

  /** Returns why a holder has no room, if they have none. A bag that is too full already may still get emptier. */
  bagRefusal(
    holder: Holder,
    comes: Change,
    goes: Change = {},
    size: number = this.sizeOf(holder),
  ): BagRefusal | undefined {
    const { player } = holder;
    const more = { gold: (comes.gold ?? 0) - (goes.gold ?? 0), items: (comes.items ?? 0) - (goes.items ?? 0) };
    let places = more.items;
    for (const [kind, count] of netCounts(comes, goes)) {
      const away = this.others?.placesElsewhere?.(player).stacks.find((each) => each.kind === kind)?.count ?? 0;
      const before = this.stacks.free(player, kind) + this.stacks.locked(player, kind) + away;
      if (before + count > STACK_MAX) return 'too-many-items';
      places += this.catalogue.placesOf(kind, Math.max(0, before + count)) - this.catalogue.placesOf(kind, before);
    }
    if (places > 0 && this.placesOf(player) + places > size) return 'bag-full';
    return super.roomRefusal(holder, more);
  }

  /** Features that know no equipment see an equipped item as locked. */
  override stakeRefusal(holder: Holder, stake: Stake): StakeRefusal | undefined {
    return super.stakeRefusal(holder, stake) ?? (this.#isAnyEquipped(stake) ? 'item-locked' : undefined);
  }

  /** Features that know no bags see a full bag as too many items. */
  override roomRefusal(holder: Holder, more: { gold: number; items: number }): RoomRefusal | undefined {
    const refusal = this.bagRefusal(holder, more);
    return refusal === 'bag-full' ? 'too-many-items' : refusal;
  }

  /** Throws `InvalidInputError` unless the catalogue has numbered items of this kind. */
  override mintItem(kind: string, owner: Holder, props: Partial<Props> = {}): HeldItem {
    if (!this.catalogue.has(kind)) {
      throw new InvalidInputError(
        `the catalogue has no kind ${JSON.stringify(kind)}: add it to kinds in holdings.with()`,
      );
    }
    if (this.catalogue.isStack(kind)) {
      throw new InvalidInputError(`"${kind}" stacks, so it has no numbered items: use give() of holdings.with()`);
    }
    const packed = this.catalogue.pack(props);
    const item = super.mintItem(kind, owner);
    if (packed !== '') this.#changeProps(item.id, packed);
    return item;
  }

  /** Throws `InvalidInputError` for values that the catalogue doesn't allow. */
  setProps(id: number, changes: Partial<Props>, catalogue: CatalogueIndex['stored'] = this.catalogue): void {
    invariant(this.rows.item(id)?.lockedIn === 0, 'only a free item changes its properties');
    const packed = catalogue.pack(changes, this.packedOf(id));
    if (packed === this.packedOf(id)) return;
    this.#changeProps(id, packed);
    const { owner = 0, kind = '' } = this.rows.item(id) ?? {};
    // Regions learn of each change to a bag from the moves.
    if (isBagNumber(owner)) this.book({ from: owner, to: owner, isLocked: false, item: id, kind });
  }

  override hasGoods(player: number): boolean {
    return super.hasGoods(player) || this.stacks.of(player).length > 0;
  }

  override lock(id: number, offer: number): void {
    if (offer !== 0) this.equipment.takeOff(id);
    super.lock(id, offer);
  }

  override pass(id: number, to: Holder): void {
    this.equipment.takeOff(id);
    super.pass(id, to);
  }

  override burn(id: number): void {
    super.burn(id);
    this.#forget(id);
  }

  override close(player: number): void {
    const stacks = this.stacks.of(player);
    invariant(!stacks.some(({ locked }) => locked > 0), 'holdings are closed only while no stack is locked');
    this.stacks.burn(player, stacks);
    super.close(player);
  }

  /** Returns these items as they travel to another shard. */
  packed(ids: readonly number[]): Purse['items'] {
    return super.told(ids).map(({ id, kind }) => {
      return { id, kind, packed: this.packedOf(id), slot: this.equipment.slotOf(id) ?? '' };
    });
  }

  /** An item that arrives equipped takes its slot, so the last one to arrive keeps it. */
  override admit(holder: Holder, purse: Purse): void {
    super.admit(holder, purse);
    this.stacks.mint(holder.player, purse.stacks);
    for (const { id, packed = '', slot = '' } of purse.items) {
      this.#forget(id);
      if (packed !== '') this.#props.insert({ id, packed });
      if (slot !== '') this.equipment.putOn({ item: id, player: holder.player, slot });
    }
  }

  override release(holder: Holder, purse: Purse): void {
    super.release(holder, purse);
    this.stacks.release(holder.player, purse.stacks);
    for (const { id } of purse.items) this.#forget(id);
  }

  override takeSlot(player: number): SlotGoods {
    const goods = super.takeSlot(player);
    const worn = this.equipment.of(player).map(({ item, slot }) => ({ item, slot }));
    for (const { id } of goods.items) this.#props.delete(id);
    for (const { item } of worn) this.equipment.table.delete(item);
    return { ...goods, worn, stacks: this.stacks.takeSlot(player) };
  }

  override putSlot(player: number, goods: SlotGoods): void {
    super.putSlot(player, { ...goods, stacks: [] });
    this.stacks.putSlot(player, goods.stacks);
    for (const { id, packed } of goods.items) if (packed !== '') this.#props.insert({ id, packed });
    for (const { item, slot } of goods.worn) {
      this.equipment.table.insert({ item, player, slot });
      // A publish may have given the kind another slot while the item was between two shards.
      const kind = this.rows.item(item)?.kind ?? '';
      if (this.catalogue.has(kind) && this.catalogue.slotOf(kind) !== slot) this.equipment.takeOff(item);
    }
  }

  override audit(): ItemsAudit {
    return atOnce(this.count());
  }

  override *count(): Counting<ItemsAudit> {
    // Both counts take their snapshots in their first step, so they show the same moment.
    const [plain, stacks] = [super.count(), this.stacks.count()];
    let [totals, kinds] = [plain.next(), stacks.next()];
    for (; totals.done !== true; totals = plain.next()) yield undefined;
    for (; kinds.done !== true; kinds = stacks.next()) yield undefined;
    return { ...totals.value, stacks: kinds.value };
  }

  /** Returns and clears the facts for the audit log. The log calls it at the end of each entry. */
  takeFacts(): readonly Fact[] {
    this.equipment.endEntry();
    const [older, changed] = [this.facts.take(), this.#changes.take()];
    return older.length === 0 ? changed : [...older, ...changed];
  }

  override noteAll(): void {
    super.noteAll();
    for (const { id } of this.#props) this.facts.note(PROPS_FACT, id, this.#propsRow(id));
    for (const { item, player, slot } of this.equipment.table) this.facts.note(SLOTS_FACT, item, { player, slot });
    for (const { player, kind, count, locked } of this.stacks.all()) {
      this.facts.note(STACKS_FACT, `${player}/${kind}`, { player, kind, count: count + locked });
    }
  }

  override save(writer: ByteWriter): void {
    super.save(writer);
    writer.text(JSON.stringify(this.catalogue.data));
    for (const table of this.#tables) table.save(writer);
  }

  override slices(): Slices {
    const catalogue = savedInSlices(new ByteWriter().text(JSON.stringify(this.catalogue.data)), [], () => {});
    return savedTogether([super.slices(), catalogue, ...this.#tables.map((table) => table.slices())]);
  }

  static override *load(reader: ByteReader): Loading<ItemLedger> {
    const ledger = yield* Ledger.loadInto(new ItemLedger(), reader);
    ledger.catalogue = savedCatalogue(reader.text());
    for (const table of ledger.#tables) yield* table.load(reader);
    return ledger;
  }

  get #tables(): readonly Pick<Table, 'save' | 'slices' | 'load'>[] {
    return [...this.stacks.tables, this.#props, this.equipment.table];
  }

  protected override packedOf(id: number): string {
    return this.#props.get(id)?.packed ?? '';
  }

  #isAnyEquipped({ items }: Stake): boolean {
    return items.some((id) => this.equipment.slotOf(id) !== undefined);
  }

  #changeProps(id: number, packed: string): void {
    if (packed === '') this.#props.delete(id);
    else this.#props.put({ id, packed });
    this.#changes.note(PROPS_FACT, id, this.#propsRow(id));
    this.equipment.touch(id);
  }

  #propsRow(id: number): Fact['row'] {
    const { owner = 0, kind = '' } = this.rows.item(id) ?? {};
    return { owner, kind: wireKind(kind), props: JSON.stringify(this.propsOf(id, this.catalogue.stored)) };
  }

  #forget(id: number): void {
    this.equipment.takeOff(id);
    this.#props.delete(id);
  }
}

/** A log's first rules may pair a feature with the plain ledger. So use the result in calls, and not in `create`. */
export function itemLedgerOf(needed: NeededStates): ItemLedger {
  return ledgerOf(needed) as ItemLedger;
}

function netCounts(
  { stacks: comes = NO_STACKS }: Change,
  { stacks: goes = NO_STACKS }: Change,
): Iterable<readonly [string, number]> {
  // Most trades have no stacks, and a map would slow them down.
  if (comes.length + goes.length === 0) return [];
  const net = new Map(comes.map(({ kind, count }) => [kind, count]));
  for (const { kind, count } of goes) net.set(kind, (net.get(kind) ?? 0) - count);
  return net;
}
