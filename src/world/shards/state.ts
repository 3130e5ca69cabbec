// What one shard of the economy knows of the others: who lives where, and which goods are on their way.
//
// `feature.ts` changes it with each command, event and entry. The first shard, the hub, knows where everybody lives;
// the others know of those who lived or traded here, and ask the hub for all else.
import { InvalidInputError, rejected } from '../../base/errors.ts';
import { joined, type ByteReader, ByteWriter } from '../../base/bytes.ts';
import { playerId } from '../../base/id.ts';
import { type Loading, savedInSlices, savedTogether, type Slices } from '../../base/slices.ts';
import { GOLD_MAX } from '../../wire/calls/calls.ts';
import { encodeReply } from '../../wire/calls/command.ts';
import { encodeEvent, EVENT_BYTES_MAX, type EventShape } from '../../wire/events/events.ts';
import { NO_STACKS, type Stacks, summedStacks } from '../../wire/economy/goods.ts';
import type { CarriedCommand } from '../../wire/economy/journeys.ts';
import {
  decodeWith,
  encodeWith,
  integer,
  list,
  nullable,
  object,
  octets,
  type Schema,
  text,
} from '../../wire/schema.ts';
import { type Piece, PIECE_BYTES_MAX, wideFormOf, widePiece } from '../../wire/events/wide-events.ts';
import type { EntryContext, Surroundings, Travel } from '../core/feature.ts';
import {
  type Holder,
  type Ledger,
  type Needed,
  noteDouble,
  type OtherShards,
  type Purse,
  wireKind,
} from '../ledger/ledger.ts';
import type { Stake } from '../goods/stake.ts';
import { nestedContextOf } from '../core/nested-context.ts';
import { argsOf } from '../core/replies.ts';
import { createTable } from '../tables/of-tables.ts';
import type { Fields, Plan, RowOf } from '../tables/plan.ts';
import { SingleRow } from '../tables/single-row.ts';
import type { Table } from '../tables/table.ts';
import type { UndoLog } from '../tables/undo-log.ts';
import type { Before, CommandOf, GoodsRequest, Transfer, Left } from './events.ts';
import { lead, wrappedSum } from './flow-totals.ts';

const MANY = Number.MAX_SAFE_INTEGER;
const id = integer(0, Number.MAX_SAFE_INTEGER);
const purse = { gold: id, items: list(object({ id, kind: text(1, 128) }), MANY) };

const counters = { moves: id, miscounts: id };
const flows = { log: id, goldSent: id, itemsSent: id, goldTaken: id, itemsTaken: id };
const remoteCommands = { player: id, open: list(object({ session: id, number: id, sinceMs: id, ...purse }), MANY) };
const players = { player: id };
const playersIn = { player: id, log: id };
const waiting = { order: id, session: id, number: id, call: text(0, 64), args: octets(MANY), sinceMs: id };
/** Of an event: whose goods have to be brought for it. `from`: the log that emitted it; `null` for this one. */
const wanted = object({
  player: id,
  gold: id,
  items: list(id, MANY),
  stacks: list(object({ kind: text(1, 128), count: id }), MANY),
  event: octets(MANY),
  from: nullable(id),
});
/** `seenMoves`: of the ledger's moves in this entry, those that were looked at. */
const underWay = { seenMoves: id, wanted: list(wanted, MANY) };

const pieces = { log: id, pieces: list(octets(PIECE_BYTES_MAX), MANY) };
/** Begins a state without a catalogue that has pieces. Any other state begins with its count of moves, which is far lower. */
const WITH_PIECES: number = 2 ** 50;

/** Of all that ever went between this shard and another. */
export type Flow = RowOf<typeof flows>;
type RemoteCommands = RowOf<typeof remoteCommands>;
/** A command that another shard decides, with what it took along. */
export type OpenCommand = RemoteCommands['open'][number];
interface Standings {
  readonly player: number;
  readonly logs: readonly (Purse & { readonly log: number })[];
}
type PurseColumns = Readonly<Record<string, Schema<unknown>>>;
type Saved = Pick<Table, 'save' | 'slices' | 'load'>;
/** A command of a service that is decided once what it may spend is here. `order`: the place of its entry. */
export type WaitingCommand = RowOf<typeof waiting>;
type PlayerIn = RowOf<typeof playersIn>;
export type Wanted = RowOf<typeof underWay>['wanted'][number];

/** No archive has them, and nobody changes a row in place. */
const OWN = { told: [], isFrozen: false } as const satisfies Partial<Plan<Fields>>;

/** They share the undo log of the ledger, since what both know of a player changes together. */
class ShardTables {
  /** `moves`: commands by which players were to move. `miscounts`: see `Shards.taken`. */
  readonly counters: SingleRow<typeof counters>;
  /** Of the entry under way, and saved nowhere. */
  readonly underWay: SingleRow<typeof underWay>;
  readonly flows: Table<Flow, number>;
  readonly remoteCommands: Table<RemoteCommands, number>;
  /** What is locked of residents in other logs: lots, offers, letters. */
  readonly standings: Table<Standings, number>;
  /** Guests whose own shards know that something of theirs is locked here. */
  readonly reported: Table<RowOf<typeof players>, number>;
  /** Residents who are to live elsewhere, as soon as all their commands are answered. */
  readonly leaving: Table<PlayerIn, number>;
  /** The oldest first. */
  readonly waiting: Table<WaitingCommand, number>;
  /** The log in which a player lives, of those who do not live here. */
  readonly homes: Table<PlayerIn, number>;
  /** Where others were met that never lived nor were here; they may have moved since. */
  readonly hints: Table<PlayerIn, number>;
  /** Holds the beginning of a long event, by its sender. */
  readonly pieces: Table<RowOf<typeof pieces>, number>;
  /** A world with a catalogue saves these tables after the others. */
  readonly further: Saved[] = [];

  constructor(undoLog: UndoLog, standing: PurseColumns) {
    const standings = { player: id, logs: list(object({ log: id, ...(standing as typeof purse) }), MANY) };
    const first = { moves: 0, miscounts: 0 };
    this.counters = new SingleRow({ name: 'shards', columns: counters, first }, undoLog);
    this.underWay = new SingleRow(
      { name: 'underWay', columns: underWay, first: { seenMoves: 0, wanted: [] } },
      undoLog,
    );
    this.flows = createTable({ ...OWN, name: 'flows', columns: flows, key: 'log' }, undoLog);
    this.remoteCommands = createTable({ ...OWN, name: 'visits', columns: remoteCommands, key: 'player' }, undoLog);
    this.standings = createTable({ ...OWN, name: 'standings', columns: standings, key: 'player' }, undoLog);
    this.reported = createTable({ ...OWN, name: 'told', columns: players, key: 'player' }, undoLog);
    this.leaving = createTable({ ...OWN, name: 'leaving', columns: playersIn, key: 'player' }, undoLog);
    this.waiting = createTable({ ...OWN, name: 'waiting', columns: waiting, key: 'order' }, undoLog);
    this.homes = createTable({ ...OWN, name: 'homes', columns: playersIn, key: 'player' }, undoLog);
    this.pieces = createTable({ ...OWN, name: 'pieces', columns: pieces, key: 'log' }, undoLog);
    this.hints = createTable({ ...OWN, name: 'hints', columns: playersIn, key: 'player' }, undoLog);
  }

  save(writer: ByteWriter): void {
    this.#saveHead(writer);
    for (const table of this.#inOrder()) table.save(writer);
  }

  slices(): Slices {
    const counted = new ByteWriter();
    this.#saveHead(counted);
    return savedTogether([savedInSlices(counted, [], () => {}), ...this.#inOrder().map((table) => table.slices())]);
  }

  *load(reader: ByteReader): Loading<undefined> {
    this.counters.load(reader);
    if (this.counters.get().moves === WITH_PIECES) {
      yield* this.pieces.load(reader);
      this.counters.load(reader);
    }
    for (const table of this.#inOrder()) yield* table.load(reader);
  }

  /** Fills these empty tables with the rows of `former`. */
  copy(former: ShardTables): void {
    this.counters.update(former.counters.get());
    for (const row of former.pieces) this.pieces.insert(row);
    const tables = this.#inOrder() as readonly Table[];
    (former.#inOrder() as readonly Table[]).forEach((table, place) => {
      for (const row of table) tables[place]?.insert(row);
    });
  }

  #saveHead(writer: ByteWriter): void {
    // The mark has the layout of the counters.
    if (this.pieces.size > 0 && !this.further.includes(this.pieces))
      this.pieces.save(writer.varint(WITH_PIECES).varint(0));
    this.counters.save(writer);
  }

  #inOrder(): readonly Saved[] {
    const { flows, remoteCommands, standings, reported, leaving, waiting, homes, hints } = this;
    return [flows, remoteCommands, standings, reported, leaving, waiting, homes, hints, ...this.further];
  }
}

export const NO_GOODS: Purse = { gold: 0, items: [] };
const NOBODY: Guest = { player: 0, gold: 0, items: 0 };

/** A player who lives in another shard, with what is left there. */
export interface Guest {
  readonly player: number;
  readonly gold: number;
  readonly items: number;
  readonly stacks?: Stacks | undefined;
  readonly locked?: Stake | undefined;
}

export interface Goods {
  readonly free: Purse;
  readonly locked: Purse;
}

/** Goods visit another shard with their player's command, or are fetched for an event or a service's command. */
export type Visit = 'command' | 'fetch';

export interface Sending {
  readonly to: number;
  readonly context: EntryContext;
  /** The event isn't sent if too many wait already. */
  readonly mayFail?: boolean;
}

/** `item-shards.ts` extends it for worlds with a catalogue. The methods that do nothing here are for that. */
export class Shards implements OtherShards {
  readonly ledger: Ledger;
  readonly tables: ShardTables;
  /** Whose command is being decided here. */
  #guest = NOBODY;
  /** Goods were fetched for the event that is being taken. */
  #isBrought = false;

  readonly #replaced: OtherShards | undefined;

  constructor(ledger: Ledger, standing: PurseColumns = purse) {
    this.ledger = ledger;
    this.tables = new ShardTables(ledger.undoLog, standing);
    this.#replaced = ledger.others;
    ledger.others = this;
  }

  /** Gives the ledger back the view of other shards that it had before this state was loaded. */
  detach(): void {
    this.ledger.others = this.#replaced;
  }

  /** Counts the players who have holdings here, and don't live elsewhere. */
  get residents(): number {
    let guests = 0;
    const { homes } = this.tables;
    for (const { player } of homes.size < this.ledger.players ? homes : this.ledger.allBalances())
      if (homes.has(player) && this.hasHoldings(player)) guests += 1;
    return this.ledger.players - guests;
  }

  /** Here, as a resident or a guest. */
  hasHoldings(player: number): boolean {
    return this.ledger.rows.balance(player) !== undefined;
  }

  /** Lives here. */
  isResident(player: number): boolean {
    return this.hasHoldings(player) && !this.tables.homes.has(player);
  }

  isKnown(player: number): boolean {
    return this.hasHoldings(player) || this.tables.homes.has(player);
  }

  /** The log in which a player lives, of those who do not live here. */
  homeOf(player: number): number | undefined {
    return this.tables.homes.get(player)?.log;
  }

  livesIn(player: number, log: number): void {
    this.tables.homes.put({ player, log });
  }

  /** The player was met there, and never lived nor was here. */
  wasMetIn(player: number, log: number): void {
    const { hints } = this.tables;
    if (hints.get(player)?.log !== log) hints.put({ player, log });
  }

  /** The player is to live there as soon as all their commands are answered. */
  leavesFor(player: number, log: number): void {
    this.tables.leaving.put({ player, log });
  }

  /** The holdings of a player who lives elsewhere, opened when their goods are here for the first time. */
  guestOf(player: number): Holder {
    return this.ledger.holder(player) ?? this.ledger.open(playerId(player));
  }

  /** `except` names a log whose goods are left out. */
  standing(player: number, except?: number): Purse {
    const logs = this.tables.standings.get(player)?.logs;
    return logs === undefined ? NO_GOODS : logs.filter(({ log }) => log !== except).reduce<Purse>(together, NO_GOODS);
  }

  hasElsewhere(player: number, item: number): boolean {
    const { standings, remoteCommands } = this.tables;
    const away = [...(standings.get(player)?.logs ?? []), ...(remoteCommands.get(player)?.open ?? [])];
    return away.some(({ items }) => items.some(({ id }) => id === item));
  }

  isAbsent(player: number): boolean {
    return player !== this.#guest.player && this.tables.homes.has(player) && this.hasHoldings(player);
  }

  atHome(player: number): Guest {
    return player === this.#guest.player ? this.#guest : NOBODY;
  }

  /** Returns what a guest has at home, given the view that their home has sent. */
  guestFrom(player: number, { goldAtHome, itemsAtHome }: Left, _route: { home: number; here: number }): Guest {
    return { player, gold: goldAtHome, items: itemsAtHome };
  }

  /** Does what is to be done for a guest, who has so much at home. */
  during<Result>(guest: Guest, work: () => Result): Result {
    this.#guest = guest;
    try {
      return work();
    } finally {
      this.#guest = NOBODY;
    }
  }

  /** Takes an event for which goods were fetched: none are fetched for it again. */
  withGoods(take: () => void): void {
    this.#isBrought = true;
    try {
      take();
    } finally {
      this.#isBrought = false;
    }
  }

  fetch<Args>(
    {
      player,
      gold = 0,
      items = [],
      stacks = NO_STACKS,
      furtherStacks = NO_STACKS,
    }: Needed & { readonly furtherStacks?: Stacks },
    event: EventShape<Args>,
    args: Args,
    from: number | undefined,
  ): boolean {
    const { homes, underWay } = this.tables;
    // A player who has logged in lives somewhere, and has nothing before their holdings are open.
    if (this.#isBrought || !homes.has(player) || !this.hasHoldings(player)) return false;
    const request: Wanted = {
      player,
      gold,
      items,
      stacks: [...this.stacksOf({ stacks }), ...furtherStacks],
      event: encodeEvent(event, args),
      from: from ?? null,
    };
    underWay.update({ wanted: [...underWay.get().wanted, request] });
    return true;
  }

  takeWanted(): readonly Wanted[] {
    const { underWay } = this.tables;
    const { wanted } = underWay.get();
    if (wanted.length > 0) underWay.update({ wanted: [] });
    return wanted;
  }

  openRemote(player: number, remote: OpenCommand): void {
    const { remoteCommands } = this.tables;
    remoteCommands.put({ player, open: [...(remoteCommands.get(player)?.open ?? []), remote] });
  }

  /** Nothing where it was closed before. */
  closeRemote(player: number, { session, number }: Pick<OpenCommand, 'session' | 'number'>): void {
    const { remoteCommands } = this.tables;
    const open = remoteCommands.get(player)?.open ?? [];
    const rest = open.filter((remote) => remote.session !== session || remote.number !== number);
    if (rest.length === 0) remoteCommands.delete(player);
    else remoteCommands.update(player, { open: rest });
  }

  /** What another log reports of a player's locked things there. */
  stand(player: number, log: number, { isAnew, ...goods }: Purse & { readonly isAnew: boolean }): void {
    const { standings } = this.tables;
    const before = standings.get(player)?.logs ?? [];
    const known = before.find((each) => each.log === log);
    const after = { log, ...together(isAnew ? NO_GOODS : (known ?? NO_GOODS), goods) };
    const others = before.filter((each) => each !== known);
    const isGone = isEmpty(after);
    const now = isGone
      ? others
      : known === undefined
        ? [...before, after]
        : before.map((each) => (each === known ? after : each));
    if (now.length === 0) standings.delete(player);
    else standings.put({ player, logs: now });
  }

  /** The totals that an event to this log bears; `sent` counts it in once it is on its way. */
  loaded<Sent extends Purse>(log: number, sent: Sent): Sent & Before {
    const { goldSent, itemsSent } = this.#flow(log);
    return { ...sent, goldBefore: goldSent, itemsBefore: itemsSent };
  }

  sent(log: number, { gold, items }: Purse): void {
    const { goldSent, itemsSent } = this.#flow(log);
    this.tables.flows.update(log, { goldSent: wrappedSum(goldSent, gold), itemsSent: itemsSent + items.length });
  }

  /** Counts events that bring something else than their origin had counted: 0, always. */
  taken(log: number, { gold, items, goldBefore, itemsBefore }: Transfer): void {
    const { flows } = this.tables;
    const flow = this.#flow(log);
    if (flow.goldTaken !== goldBefore || flow.itemsTaken !== itemsBefore) this.countMiscount();
    flows.update(log, { goldTaken: wrappedSum(goldBefore, gold), itemsTaken: itemsBefore + items.length });
  }

  /** Returns whether later events from this log were taken first. That happens if an operator retries a skipped event. */
  isOvertaken(log: number, { goldBefore, itemsBefore }: Before): boolean {
    const { goldTaken = 0, itemsTaken = 0 } = this.tables.flows.get(log) ?? {};
    return lead(goldTaken, goldBefore) > 0 || itemsTaken > itemsBefore;
  }

  /** Takes the place of `taken` for an overtaken event. The next event has counted its goods, and a miscount. */
  takenLate(): void {
    this.countMiscount(-1);
  }

  protected countMiscount(more: 1 | -1 = 1): void {
    const { counters } = this.tables;
    counters.update({ miscounts: Math.max(0, counters.get().miscounts + more) });
  }

  /** Whether an event of any length can be sent. */
  get hasLongEvents(): boolean {
    return false;
  }

  /** Returns whether the event is on its way. No amount and no length is too much for it. */
  send<Args>(plain: EventShape<Args>, args: Args, sending: Sending): boolean {
    const event = this.versionOf(plain);
    const bytes = encodeWith(event.args, args);
    // Reading it back fills in absent fields.
    const read = argsOf(event.args, bytes);
    const isShort = 1 + event.name.length + bytes.length <= EVENT_BYTES_MAX;
    if (isShort && !(read instanceof InvalidInputError)) return this.emit(event, read, sending);
    const wide = wideFormOf(event);
    return this.sendInPieces(this.versionOf(widePiece), encodeEvent(wide, decodeWith(wide.args, bytes)), sending);
  }

  /** Returns the whole event once its last piece is here. */
  joinPiece(log: number, { bytes, isMore }: Piece): Uint8Array | undefined {
    const table = this.tables.pieces;
    const all = [...(table.get(log)?.pieces ?? []), bytes.slice()];
    if (isMore) return void table.put({ log, pieces: all });
    table.delete(log);
    return joined(all);
  }

  protected versionOf<Args>(event: EventShape<Args>): EventShape<Args> {
    return event;
  }

  protected sendInPieces(piece: EventShape<Piece>, body: Uint8Array, sending: Sending): boolean {
    for (let at = 0; at < body.length; at += PIECE_BYTES_MAX) {
      const next = { bytes: body.slice(at, at + PIECE_BYTES_MAX), isMore: at + PIECE_BYTES_MAX < body.length };
      if (!this.emit(piece, next, at === 0 ? sending : { ...sending, mayFail: false })) return false;
    }
    return true;
  }

  protected emit<Args>(event: EventShape<Args>, args: Args, { to, context, mayFail }: Sending): boolean {
    if (mayFail === true) return context.emit(event, args, { to, keep: 'always' });
    nestedContextOf(context).emitSurely(event, args, to);
    return true;
  }

  /** Returns the stacks that travel for a call. */
  stacksOf(_travel: Pick<Travel, 'stacks'>): Stacks {
    return NO_STACKS;
  }

  /** Returns why a resident can't take a stake along, if they can't. */
  refusalOf(holder: Holder, stake: Stake): string | undefined {
    return this.ledger.stakeRefusal(holder, stake);
  }

  /** Lowers the amounts of a stake to those that the holder has. */
  atMost(holder: Holder, { gold, items }: Stake): Stake {
    return { gold: Math.min(gold, holder.gold.balance), items };
  }

  /** An item that is named twice is there once: a studio's feature may take any list. */
  purseOf({ gold, items }: Stake): Purse {
    return { gold, items: this.ledger.told([...new Set(items)]) };
  }

  goodsOf({ gold, goldLocked, items }: Holder): Goods {
    const [free, locked]: [Purse['items'][number][], Purse['items'][number][]] = [[], []];
    for (const { id, kind, lockedIn } of items) (lockedIn === 0 ? free : locked).push({ id, kind: wireKind(kind) });
    return { free: { gold: gold.balance, items: free }, locked: { gold: goldLocked.balance, items: locked } };
  }

  /** Returns what a player has at home besides the goods that leave for another log. */
  leftOf({ gold, items }: Holder, leaving: Purse, _to: number): Left {
    return {
      goldAtHome: Math.min(GOLD_MAX, gold.balance - leaving.gold),
      itemsAtHome: items.size - leaving.items.length,
    };
  }

  /** If a loss has doubled an item, the one that is here stays, because an offer may have locked it. */
  admit(holder: Holder, goods: Purse): void {
    const doubles = goods.items.filter(({ id }) => this.ledger.isHere(id));
    if (doubles.length === 0) return this.ledger.admit(holder, goods);
    for (const item of doubles) noteDouble(item, holder.player);
    this.ledger.admit(holder, { ...goods, items: goods.items.filter((item) => !doubles.includes(item)) });
  }

  /** Returns the fields by which an event numbers goods that leave for their player's home. */
  numbered(_player: number, _home: number, _goods: Purse): Pick<Transfer, 'serial'> {
    return {};
  }

  /** Notes the goods that a resident's command takes along. `log` is 0 if the command follows its partner. */
  takeAlong(_command: CommandOf, _log: number, _goods: Purse): void {}

  /** Returns whether a command is kept until the items that it spends are back. */
  delaysCommand(_of: CommandOf, _command: CarriedCommand): boolean {
    return false;
  }

  /** Notes that a resident's goods have left for a visit. */
  lend(_player: number, _goods: Purse, _visit: Visit): void {}

  /** Notes that a guest's goods have come for a visit. */
  borrow(_player: number, _goods: Purse, _from: { home: number; visit: Visit }): void {}

  /** Reports the borrowed goods that don't return. */
  endVisits(_context: EntryContext): void {}

  /** Returns those of a resident's wanted goods that are locked, except in the log that wants them. */
  lockedAmong(_request: GoodsRequest, _holder: Holder): Stake | undefined {
    return undefined;
  }

  /** Returns whether a request is kept until the items that it names are back. */
  delays(_request: GoodsRequest): boolean {
    return false;
  }

  #flow(log: number): Flow {
    const { flows } = this.tables;
    return flows.get(log) ?? flows.insert({ log, goldSent: 0, itemsSent: 0, goldTaken: 0, itemsTaken: 0 });
  }
}

/** The reply to a command that came to nothing. */
export function refused(reason: string, detail?: string): Uint8Array {
  return encodeReply({ ...rejected(reason, detail), order: 0 });
}

function together(one: Purse, other: Purse): Purse {
  const plain = { gold: one.gold + other.gold, items: [...one.items, ...other.items] };
  const stacks = [...(one.stacks ?? NO_STACKS), ...(other.stacks ?? NO_STACKS)];
  return stacks.length === 0 ? plain : { ...plain, stacks: summedStacks(stacks) };
}

export function isEmpty({ gold, items, stacks = NO_STACKS }: Purse): boolean {
  return gold === 0 && items.length === 0 && stacks.length === 0;
}

/** The shard that knows where everybody lives. */
export function hubOf({ hub, number }: Surroundings): number {
  return hub ?? number;
}

/** `undefined` for players who live here, and at the hub for players without holdings: it answers them. */
export function homeElsewhere(state: Shards, player: number, here: Surroundings): number | undefined {
  const hub = hubOf(here);
  if (state.isResident(player)) return undefined;
  const hasNone = here.number === hub && !state.hasHoldings(player);
  return hasNone ? undefined : (state.homeOf(player) ?? hub);
}
