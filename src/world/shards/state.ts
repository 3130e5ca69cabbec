// What one shard of the economy knows of the others: who lives where, and which goods are on their way.
//
// `feature.ts` changes it with each command, event and entry. The first shard, the hub, knows where everybody lives;
// the others know of those who lived or traded here, and ask the hub for all else.
import { rejected } from '../../base/errors.ts';
import { type ByteReader, ByteWriter } from '../../base/bytes.ts';
import { playerId } from '../../base/id.ts';
import { type Loading, savedInSlices, savedTogether, type Slices } from '../../base/slices.ts';
import { GOLD_MAX } from '../../wire/calls.ts';
import { encodeReply } from '../../wire/command.ts';
import { encodeEvent, type EventShape } from '../../wire/events.ts';
import { integer, list, nullable, object, octets, text } from '../../wire/schema.ts';
import type { Surroundings } from '../feature.ts';
import { type Holder, type Ledger, type Needed, type OtherShards, type Purse, wireKind } from '../ledger/ledger.ts';
import { createTable } from '../tables/of-tables.ts';
import type { Fields, Plan, RowOf } from '../tables/plan.ts';
import { SingleRow } from '../tables/single-row.ts';
import type { Table } from '../tables/table.ts';
import type { UndoLog } from '../tables/undo-log.ts';
import type { Before, Transfer, Left } from './events.ts';

const MANY = Number.MAX_SAFE_INTEGER;
const id = integer(0, Number.MAX_SAFE_INTEGER);
const purse = { gold: id, items: list(object({ id, kind: text(1, 128) }), MANY) };

const counters = { moves: id, miscounts: id };
const flows = { log: id, goldSent: id, itemsSent: id, goldTaken: id, itemsTaken: id };
const remoteCommands = { player: id, open: list(object({ session: id, number: id, sinceMs: id, ...purse }), MANY) };
const standings = { player: id, logs: list(object({ log: id, ...purse }), MANY) };
const players = { player: id };
const playersIn = { player: id, log: id };
const waiting = { order: id, session: id, number: id, call: text(0, 64), args: octets(MANY), sinceMs: id };
/** Of an event: whose goods have to be brought for it. `from`: the log that emitted it; `null` for this one. */
const wanted = object({ player: id, gold: id, items: list(id, MANY), event: octets(MANY), from: nullable(id) });
/** `seenMoves`: of the ledger's moves in this entry, those that were looked at. */
const underWay = { seenMoves: id, wanted: list(wanted, MANY) };

/** Of all that ever went between this shard and another. */
export type Flow = RowOf<typeof flows>;
type RemoteCommands = RowOf<typeof remoteCommands>;
/** A command that another shard decides, with what it took along. */
export type OpenCommand = RemoteCommands['open'][number];
type Standings = RowOf<typeof standings>;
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

  constructor(undoLog: UndoLog) {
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
    this.hints = createTable({ ...OWN, name: 'hints', columns: playersIn, key: 'player' }, undoLog);
  }

  save(writer: ByteWriter): void {
    this.counters.save(writer);
    for (const table of this.#inOrder()) table.save(writer);
  }

  slices(): Slices {
    const counted = new ByteWriter();
    this.counters.save(counted);
    return savedTogether([savedInSlices(counted, [], () => {}), ...this.#inOrder().map((table) => table.slices())]);
  }

  *load(reader: ByteReader): Loading<undefined> {
    this.counters.load(reader);
    for (const table of this.#inOrder()) yield* table.load(reader);
  }

  #inOrder(): readonly Pick<Table, 'save' | 'slices' | 'load'>[] {
    const { flows, remoteCommands, standings, reported, leaving, waiting, homes, hints } = this;
    return [flows, remoteCommands, standings, reported, leaving, waiting, homes, hints];
  }
}

export const NO_GOODS: Purse = { gold: 0, items: [] };
const NOBODY: Guest = { player: 0, gold: 0, items: 0 };

/** A player who lives in another shard, with what is left there. */
interface Guest {
  readonly player: number;
  readonly gold: number;
  readonly items: number;
}

export class Shards implements OtherShards {
  readonly ledger: Ledger;
  readonly tables: ShardTables;
  /** Whose command is being decided here. */
  #guest = NOBODY;
  /** Goods were fetched for the event that is being taken. */
  #isBrought = false;

  constructor(ledger: Ledger) {
    this.ledger = ledger;
    this.tables = new ShardTables(ledger.undoLog);
    ledger.others = this;
  }

  /** Of all who have holdings here: at the hub everybody has. */
  get residents(): number {
    let guests = 0;
    for (const { player } of this.tables.homes) if (this.hasHoldings(player)) guests += 1;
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

  standing(player: number): Purse {
    return (this.tables.standings.get(player)?.logs ?? []).reduce(together, NO_GOODS);
  }

  hasElsewhere(player: number, item: number): boolean {
    const { standings, remoteCommands } = this.tables;
    const away = [...(standings.get(player)?.logs ?? []), ...(remoteCommands.get(player)?.open ?? [])];
    return away.some(({ items }) => items.some(({ id }) => id === item));
  }

  atHome(player: number): { readonly gold: number; readonly items: number } {
    return player === this.#guest.player ? this.#guest : NOBODY;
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
    { player, gold = 0, items = [] }: Needed,
    event: EventShape<Args>,
    args: Args,
    from: number | undefined,
  ): boolean {
    const { homes, underWay } = this.tables;
    // A player who has logged in lives somewhere, and has nothing before their holdings are open.
    if (this.#isBrought || !homes.has(player) || !this.hasHoldings(player)) return false;
    const request: Wanted = { player, gold, items, event: encodeEvent(event, args), from: from ?? null };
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
  stand(player: number, log: number, { isAnew, gold, items }: Purse & { readonly isAnew: boolean }): void {
    const { standings } = this.tables;
    const before = standings.get(player)?.logs ?? [];
    const known = before.find((each) => each.log === log);
    const after = { log, ...together(isAnew ? NO_GOODS : (known ?? NO_GOODS), { gold, items }) };
    const others = before.filter((each) => each !== known);
    const isGone = after.gold === 0 && after.items.length === 0;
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
    this.tables.flows.update(log, { goldSent: goldSent + gold, itemsSent: itemsSent + items.length });
  }

  /** Counts events that bring something else than their origin had counted: 0, always. */
  taken(log: number, { gold, items, goldBefore, itemsBefore }: Transfer): void {
    const { counters, flows } = this.tables;
    const flow = this.#flow(log);
    if (flow.goldTaken !== goldBefore || flow.itemsTaken !== itemsBefore)
      counters.update({ miscounts: counters.get().miscounts + 1 });
    flows.update(log, { goldTaken: goldBefore + gold, itemsTaken: itemsBefore + items.length });
  }

  #flow(log: number): Flow {
    const { flows } = this.tables;
    return flows.get(log) ?? flows.insert({ log, goldSent: 0, itemsSent: 0, goldTaken: 0, itemsTaken: 0 });
  }
}

/** A player's free gold and items, and what is locked. */
export function goodsOf({ gold, goldLocked, items }: Holder): { readonly free: Purse; readonly locked: Purse } {
  const [free, locked]: [Purse['items'][number][], Purse['items'][number][]] = [[], []];
  for (const { id, kind, lockedIn } of items) (lockedIn === 0 ? free : locked).push({ id, kind: wireKind(kind) });
  return { free: { gold: gold.balance, items: free }, locked: { gold: goldLocked.balance, items: locked } };
}

/** An item that is named twice is there once: a studio's feature may take any list. */
export function purseOf(
  { ledger }: Shards,
  { gold, items }: { readonly gold: number; readonly items: readonly number[] },
): Purse {
  return { gold, items: ledger.told([...new Set(items)]) };
}

/** What a player has at home besides what leaves it. */
export function leftOf({ gold, items }: Holder, leaving: Purse = NO_GOODS): Left {
  return {
    goldAtHome: Math.min(GOLD_MAX, gold.balance - leaving.gold),
    itemsAtHome: items.size - leaving.items.length,
  };
}

/** The reply to a command that came to nothing. */
export function refused(reason: string, detail?: string): Uint8Array {
  return encodeReply({ ...rejected(reason, detail), order: 0 });
}

function together(one: Purse, other: Purse): Purse {
  return { gold: one.gold + other.gold, items: [...one.items, ...other.items] };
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
