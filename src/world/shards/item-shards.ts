// The state of a shard in a world with a catalogue. Its purses also hold stacks, properties and slots.
//
// `item-feature.ts` keeps it. The protocol is that of `feature.ts`; this file changes what the purses hold.
// 1. For each kind, what all shards have sent and not yet taken is under way.
// 2. Travel changes no property.
// 3. Goods that come home are never refused. So a bag's places count travelling goods too.
import { firstWithin, noteLimit } from '../../base/reached-limits.ts';
import type { EventShape } from '../../wire/events/events.ts';
import { NO_STACKS, type Stacks, stacksToBring, summedStacks } from '../../wire/economy/goods.ts';
import type { CarriedCommand } from '../../wire/economy/journeys.ts';
import { integer, list, object, text } from '../../wire/schema.ts';
import type { StackTraffic } from '../../wire/economy/shard-calls.ts';
import { wideFormOf } from '../../wire/events/wide-events.ts';
import type { EntryContext, Travel } from '../core/feature.ts';
import type { ItemLedger } from '../ledger/item-ledger.ts';
import type { Holder, Ledger } from '../ledger/ledger.ts';
import type { PlacesElsewhere, Purse, PurseItem, Stake } from '../goods/stake.ts';
import { compoundKey } from '../tables/compound-key.ts';
import { createTable } from '../tables/of-tables.ts';
import { SingleRow } from '../tables/single-row.ts';
import type { Table } from '../tables/table.ts';
import { type Before, type CommandOf, type GoodsRequest, goodsWanted, type Left, type Transfer } from './events.ts';
import { wrappedSum } from './flow-totals.ts';
import { delayedCommand, itemGone, itemPurse, itemVersionOf } from './item-events.ts';
import { LentItems } from './lent-items.ts';
import { type Goods, type Guest, NO_GOODS, Shards, type Visit } from './state.ts';
import { summedPlaces, TravellingGoods } from './travelling-goods.ts';

/** A visit names this many of the unfilled stacks at home. The others count as full. */
const UNFILLED_MAX = 64;
/** This many requests of one player wait for lent items. Further ones go on without those items. */
const DELAYED_MAX = 256;
/** This many commands of one player wait for lent items. Further ones are refused as `item-locked`. */
const DELAYED_COMMANDS_MAX = 16;

const MANY = Number.MAX_SAFE_INTEGER;
const OWN = { told: [], isFrozen: false } as const;
const FLOW_KEY = ['log', 'kind'] as const;
const id = integer(0, Number.MAX_SAFE_INTEGER);
const flows = { log: id, kind: text(1, 128), sent: id, taken: id };
const visitors = { items: list(object({ player: id, item: id, home: id }), MANY) };
const cameWorn = { items: list(id, MANY) };

type DelayedCommand = CommandOf & { readonly command: CarriedCommand };

interface StackFlow extends StackTraffic {
  readonly log: number;
}

export class ItemShards extends Shards {
  declare readonly ledger: ItemLedger;
  readonly lent: LentItems;
  /** Holds the requests for goods that wait until a lent item is back, in order. */
  readonly delayed: Table<{ readonly player: number; readonly requests: readonly GoodsRequest[] }, number>;
  /** Holds the commands that wait until a lent item is back, in order. */
  readonly delayedCommands: Table<{ readonly player: number; readonly commands: readonly DelayedCommand[] }, number>;
  readonly #travelling: TravellingGoods;
  /** Lists the visiting items of the current entry that were equipped when they came. It's saved nowhere. */
  readonly #cameWorn: SingleRow<typeof cameWorn>;
  readonly #flows: Table<StackFlow>;
  /** Lists the items that other shards have lent for the current entry. It's saved nowhere. */
  readonly #visitors: SingleRow<typeof visitors>;

  constructor(ledger: Ledger) {
    super(ledger, itemPurse);
    const { undoLog } = ledger;
    const delayed = {
      player: id,
      requests: list(wideFormOf(itemVersionOf<GoodsRequest>(goodsWanted)).args, DELAYED_MAX),
    };
    this.lent = new LentItems(this.ledger);
    this.delayed = createTable({ ...OWN, name: 'delayed', columns: delayed, key: 'player' }, undoLog);
    this.#flows = createTable({ ...OWN, name: 'stackFlows', columns: flows, key: FLOW_KEY }, undoLog);
    this.#visitors = new SingleRow({ name: 'visitors', columns: visitors, first: { items: [] } }, undoLog);
    const commands = { player: id, commands: list(delayedCommand, DELAYED_COMMANDS_MAX) };
    this.delayedCommands = createTable({ ...OWN, name: 'delayedCommands', columns: commands, key: 'player' }, undoLog);
    this.#travelling = new TravellingGoods(undoLog);
    this.#cameWorn = new SingleRow({ name: 'cameWorn', columns: cameWorn, first: { items: [] } }, undoLog);
    this.tables.further.push(this.lent.table, this.delayed, this.#flows, this.tables.pieces);
    this.tables.further.push(this.delayedCommands, ...this.#travelling.tables);
  }

  endEntry(): void {
    if (this.#cameWorn.get().items.length > 0) this.#cameWorn.update({ items: [] });
  }

  livesElsewhere(player: number): boolean {
    return this.tables.homes.has(player);
  }

  get hasVisitors(): boolean {
    return this.#visitors.get().items.length > 0;
  }

  /** Returns what this shard ever sent to all others and took from them, for each kind. */
  traffic(): readonly StackTraffic[] {
    const byKind = Map.groupBy(this.#flows, ({ kind }) => kind);
    return Array.from(byKind, ([kind, rows]) => ({
      kind,
      sent: rows.reduce((sum, { sent }) => wrappedSum(sum, sent), 0),
      taken: rows.reduce((sum, { taken }) => wrappedSum(sum, taken), 0),
    }));
  }

  wornAway(player: number): readonly PurseItem[] {
    return this.lent.table.size === 0 ? NO_GOODS.items : this.lent.worn(player);
  }

  placesElsewhere(player: number): PlacesElsewhere {
    if (this.tables.homes.has(player)) {
      const { items: places, stacks = NO_STACKS } = this.atHome(player);
      return { places, stacks };
    }
    const { items, stacks } = this.standing(player);
    return summedPlaces([{ places: items.length, stacks }, this.#travelling.takenAlong(player)]);
  }

  lockedElsewhere(player: number): Stake | undefined {
    if (this.tables.homes.has(player)) return this.atHome(player).locked;
    const { gold, items, stacks } = this.standing(player);
    return { gold, items: items.map((item) => item.id), stacks };
  }

  override lockedAmong({ player, log, items, stacks = NO_STACKS }: GoodsRequest, holder: Holder): Stake {
    const { rows, stacks: book } = this.ledger;
    const standing = this.standing(player, log);
    const isLocked = (item: number): boolean =>
      rows.item(item)?.owner === player || standing.items.some((each) => each.id === item);
    const counts = stacks.map(({ kind }) => {
      const away = standing.stacks?.find((each) => each.kind === kind)?.count ?? 0;
      return { kind, count: book.locked(player, kind) + away };
    });
    // The wanted items that were free have left already.
    return {
      gold: holder.goldLocked.balance + standing.gold,
      items: items.filter(isLocked),
      stacks: summedStacks(counts),
    };
  }

  override hasElsewhere(player: number, item: number): boolean {
    return this.lent.has(player, item) || super.hasElsewhere(player, item);
  }

  override stacksOf({ stacks }: Pick<Travel, 'stacks'>): Stacks {
    return stacksToBring(stacks);
  }

  /** Equipped items travel too. The rule that gets them decides whether it can use them. */
  override refusalOf(holder: Holder, stake: Stake): string | undefined {
    return this.ledger.takeRefusal(holder, stake);
  }

  override atMost(holder: Holder, stake: Stake): Stake {
    const stacks = (stake.stacks ?? NO_STACKS).map(({ kind, count }) => {
      return { kind, count: Math.min(count, this.ledger.stacks.free(holder.player, kind)) };
    });
    return { ...super.atMost(holder, stake), stacks: summedStacks(stacks) };
  }

  override purseOf({ gold, items, stacks = NO_STACKS }: Stake): Purse {
    return { gold, items: this.ledger.packed([...new Set(items)]), stacks };
  }

  override goodsOf(holder: Holder): Goods {
    const { free, locked } = super.goodsOf(holder);
    const rows = this.ledger.stacks.of(holder.player);
    const whole = ({ gold, items }: Purse, stacks: Stacks): Purse =>
      this.purseOf({ gold, items: items.map((item) => item.id), stacks: summedStacks(stacks) });
    const lockedStacks = rows.map(({ kind, locked: count }) => ({ kind, count }));
    return { free: whole(free, rows), locked: whole(locked, lockedStacks) };
  }

  /** `itemsAtHome` counts places in the bag. Unfilled stacks are listed instead, because more fits into their places. */
  override leftOf(holder: Holder, leaving: Purse, to: number): Left {
    const { catalogue, equipment, rows, stacks } = this.ledger;
    const { player } = holder;
    // The other shard counts the goods that are locked there by itself.
    const standing = this.standing(player, to);
    const along = this.#travelling.takenAlong(player, to);
    const staying = summedStacks([
      ...along.stacks,
      ...stacks.of(player).map(({ kind, count, locked }) => ({ kind, count: count + locked })),
      ...(standing.stacks ?? NO_STACKS),
      ...(leaving.stacks ?? NO_STACKS).map(({ kind, count }) => ({ kind, count: -count })),
    ]);
    const placesOf = (some: Stacks): number =>
      some.reduce((sum, { kind, count }) => sum + catalogue.placesOf(kind, count), 0);
    const allUnfilled = staying.filter(
      ({ kind, count }) =>
        catalogue.placesOf(kind, count) > 0 &&
        placesOf([{ kind, count: count + 1 }]) === catalogue.placesOf(kind, count),
    );
    const unfilled = firstWithin(allUnfilled, UNFILLED_MAX, 'unfilled-stacks');
    const inBag = rows.countOf(player) - equipment.countOf(player) - leaving.items.filter(({ slot }) => !slot).length;
    const itemsAtHome = inBag + standing.items.length + along.places + placesOf(staying) - placesOf(unfilled);
    const lastTaken = this.#travelling.lastTaken();
    return { ...super.leftOf(holder, leaving, to), itemsAtHome, stacksAtHome: unfilled, lastTaken };
  }

  /** Adds the goods that this shard has sent home, and that the view doesn't include yet. */
  override guestFrom(player: number, left: Left, { home, here }: { home: number; here: number }): Guest {
    const serial = left.lastTaken?.find(({ log }) => log === here)?.serial ?? 0;
    const { places, stacks } = summedPlaces([
      { places: left.itemsAtHome, stacks: left.stacksAtHome },
      this.#travelling.sentAfter(player, home, serial),
    ]);
    return { player, gold: left.goldAtHome, items: places, stacks };
  }

  /** An item that was equipped here may push another one into the bag, so it counts as a place. */
  override numbered(player: number, home: number, { items, stacks }: Purse): Pick<Transfer, 'serial'> {
    const worn = this.#cameWorn.get().items;
    const places = items.filter((item) => !item.slot || !worn.includes(item.id)).length;
    return { serial: this.#travelling.sendHome(player, home, { places, stacks: this.#inBag(stacks) }) };
  }

  override takeAlong({ player, session, number }: CommandOf, log: number, { items, stacks }: Purse): void {
    const places = items.filter(({ slot }) => !slot).length;
    this.#travelling.takeAlong(player, { session, number, log, places, stacks: this.#inBag(stacks) });
  }

  override closeRemote(player: number, command: Pick<CommandOf, 'session' | 'number'>): void {
    super.closeRemote(player, command);
    this.#travelling.answered(player, command);
  }

  /** Trades don't wait: the items that are away are mostly equipped, and can't be traded. */
  override delaysCommand({ entry, session, number, player }: CommandOf, command: CarriedCommand): boolean {
    if (command.log === 0 || !this.needsLent({ player, items: command.items })) return false;
    const commands = this.delayedCommands.get(player)?.commands ?? [];
    if (commands.length === DELAYED_COMMANDS_MAX) return false;
    // The arguments may be a view of the entry's bytes.
    const kept = { ...command, args: command.args.slice() };
    this.delayedCommands.put({ player, commands: [...commands, { entry, session, number, player, command: kept }] });
    return true;
  }

  override lend(player: number, { items }: Purse, visit: Visit): void {
    this.lent.lend(player, lentAmong(items, visit));
  }

  override borrow(player: number, { items }: Purse, { home, visit }: { home: number; visit: Visit }): void {
    const worn = items.flatMap((item) => (item.slot ? [item.id] : []));
    if (worn.length > 0) this.#cameWorn.update({ items: [...this.#cameWorn.get().items, ...worn] });
    const more = lentAmong(items, visit).map(({ id: item }) => ({ player, item, home }));
    if (more.length > 0) this.#visitors.update({ items: [...this.#visitors.get().items, ...more] });
  }

  override endVisits(context: EntryContext): void {
    const { items } = this.#visitors.get();
    if (items.length > 0) this.#visitors.update({ items: [] });
    for (const { player, item, home } of items) {
      const row = this.ledger.rows.item(item);
      if (row?.owner !== player || row.lockedIn !== 0) this.send(itemGone, { player, item }, { to: home, context });
    }
  }

  override admit(holder: Holder, purse: Purse): void {
    const items = purse.items.map((item) => this.lent.settle(holder.player, item));
    super.admit(holder, { ...purse, items });
  }

  override livesIn(player: number, log: number): void {
    super.livesIn(player, log);
    this.lent.endAll(player);
  }

  override delays(request: GoodsRequest): boolean {
    const { player } = request;
    const requests = this.delayed.get(player)?.requests ?? [];
    if (requests.length === DELAYED_MAX) noteLimit('delayed-requests');
    if (requests.length === DELAYED_MAX || (requests.length === 0 && !this.needsLent(request))) return false;
    this.delayed.put({ player, requests: [...requests, request] });
    return true;
  }

  needsLent({ player, items }: Pick<GoodsRequest, 'player' | 'items'>): boolean {
    return items.some((item) => this.lent.has(player, item));
  }

  override loaded<Sent extends Purse>(log: number, sent: Sent): Sent & Before {
    const stacks = (sent.stacks ?? NO_STACKS).map(({ kind, count }) => {
      return { kind, count, before: this.#flow(log, kind).sent };
    });
    return { ...super.loaded(log, sent), stacks };
  }

  override sent(log: number, purse: Purse): void {
    super.sent(log, purse);
    for (const { kind, count } of purse.stacks ?? NO_STACKS) {
      const flow = this.#flow(log, kind);
      this.#flows.put({ ...flow, sent: wrappedSum(flow.sent, count) });
    }
  }

  override taken(log: number, transfer: Transfer): void {
    super.taken(log, transfer);
    if (transfer.serial) this.#travelling.arrived(log, transfer.serial);
    for (const { kind, count, before = 0 } of transfer.stacks ?? []) {
      const flow = this.#flow(log, kind);
      if (flow.taken !== before) this.countMiscount();
      this.#flows.put({ ...flow, taken: wrappedSum(before, count) });
    }
  }

  override get hasLongEvents(): boolean {
    return true;
  }

  protected override versionOf<Args>(event: EventShape<Args>): EventShape<Args> {
    return itemVersionOf(event);
  }

  /** Leaves out the currencies. */
  #inBag(stacks: Stacks = NO_STACKS): Stacks {
    const { catalogue } = this.ledger;
    return summedStacks(stacks.filter(({ kind, count }) => catalogue.placesOf(kind, count) > 0));
  }

  #flow(log: number, kind: string): StackFlow {
    return this.#flows.get(compoundKey({ log, kind }, FLOW_KEY)) ?? { log, kind, sent: 0, taken: 0 };
  }
}

/** A command's open record covers the items from the bag. A shard without the catalogue lends nothing. */
function lentAmong(items: readonly PurseItem[], visit: Visit): readonly PurseItem[] {
  return items.filter(({ slot }) => slot !== undefined && (visit === 'fetch' || slot !== ''));
}
