// Gold and items that travel between shards without a player's command.
//
// `feature.ts` hands in the events, and `shard-division.ts` the commands of services.
// 1. Goods return: what a player has free in a shard where they do not live, and the news of what is locked there. This is
//    done after each remote command and each entry, and only for players to or from whom something moved.
// 2. Goods are fetched for what is decided where their player does not live: events about the player, and commands of services.
//    A feature says what an event needs (`Ledger.others`). What waits for the goods is decided by the entry that brings them,
//    so that nothing else can spend them meanwhile. What is left returns.
import { playerId } from '../../../base/id.ts';
import { inBatches } from '../../../base/in-batches.ts';
import { NO_STACKS, type Stacks } from '../../../wire/economy/goods.ts';
import { CARRIED_ITEMS_MAX } from '../../../wire/economy/journeys.ts';
import type { EntryContext, EventContext, Travel } from '../../core/feature.ts';
import type { Purse } from '../../ledger/ledger.ts';
import { redeliverOf, nestedContextOf } from '../../core/nested-context.ts';
import {
  type Before,
  type Brought,
  commandDue,
  type GoodsRequest,
  goodsBrought,
  goodsWanted,
  type Returned,
  goodsReturned,
  newsWanted,
  type Waiting,
} from '../events.ts';
import { hubOf, isEmpty, NO_GOODS, refused, type Shards, type WaitingCommand } from '../state.ts';
import { withWholeGoods } from './whole-goods.ts';

const PART_BYTES_MAX = 1_800;
const ITEM_BYTES = 10;
/** Of a text in UTF-8, at most. */
const UNIT_BYTES = 3;
/**
 * Much longer than a shard is without a leader. One that has no majority refuses its players, and holds up nobody else:
 * who asks can have only so many numbers without an answer.
 */
export const WAIT_MS = 20_000;

/** Gives the players whose goods, or news of them, were sent home. */
export function returnAll(state: Shards, context: EntryContext): ReadonlySet<number> {
  const reported = new Set<number>();
  const { ledger } = state;
  const { homes, leaving, underWay, remoteCommands } = state.tables;
  const { seenMoves } = underWay.get();
  state.endVisits(context);
  if (homes.size > 0) {
    const touched = new Set<number>();
    for (const { from, to } of ledger.moves.slice(seenMoves)) touched.add(from).add(to);
    for (const player of touched) {
      const home = state.homeOf(player);
      if (home !== undefined && returnGoods(state, player, { home, isMoving: false }, context)) reported.add(player);
    }
  }
  for (const { player, log: to } of leaving) {
    if (!state.isResident(player) || remoteCommands.has(player)) continue;
    leaving.delete(player);
    state.livesIn(player, to);
    returnGoods(state, player, { home: to, isMoving: true }, context);
    reportStandings(state, player, to, context);
  }
  if (ledger.moves.length > seenMoves) underWay.update({ seenMoves: ledger.moves.length });
  return reported;
}

/** Opens a new player's empty holdings in their own shard too. Otherwise the arrival of their starting goods does that. */
export function openAtHome(state: Shards, player: number, context: EntryContext): void {
  const home = state.homeOf(player);
  if (home !== undefined) returnGoods(state, player, { home, isMoving: false, isAsked: true }, context);
}

/** False where there was nothing to send, and nothing to say. */
export function returnGoods(
  state: Shards,
  player: number,
  {
    home,
    isMoving,
    isAsked = false,
  }: { readonly home: number; readonly isMoving: boolean; readonly isAsked?: boolean },
  context: EntryContext,
): boolean {
  const holder = state.ledger.holder(player);
  if (holder === undefined) return false;
  const { free, locked } = state.goodsOf(holder);
  const stands = !isEmpty(locked);
  const { reported } = state.tables;
  const isNews = stands || reported.has(player) || !isEmpty(free);
  if (!isNews && !isMoving && !isAsked) return false;
  if (!stands) reported.delete(player);
  else if (!reported.has(player)) reported.insert({ player });
  const isFree = new Set(free.items);
  const all = [...free.items, ...locked.items];
  const parts = state.hasLongEvents ? [all] : inParts(all);
  parts.forEach((part, place) => {
    const isFirst = place === 0;
    const purse: Purse = { gold: isFirst ? free.gold : 0, items: part.filter((item) => isFree.has(item)) };
    // Only a world with a catalogue has stacks, and its goods travel in one part.
    const goods = { ...free, ...purse };
    const coming = {
      ...goods,
      stacksStand: locked.stacks,
      player,
      log: context.here.number,
      goldStands: isFirst ? locked.gold : 0,
      stands: part.filter((item) => !isFree.has(item)),
      isAnew: isFirst,
      isMoving,
      isMore: place < parts.length - 1,
    };
    send(state, home, coming, context);
    state.ledger.release(holder, goods);
  });
  return true;
}

/** Once a player lives elsewhere: in which other logs something of theirs is locked. */
function reportStandings(state: Shards, player: number, home: number, context: EntryContext): void {
  const none = { goldStands: 0, stands: [], isAnew: true, isMoving: false, isMore: false };
  const { standings } = state.tables;
  for (const { log } of standings.get(player)?.logs ?? []) {
    send(state, home, { ...NO_GOODS, ...none, player, log }, context);
  }
  standings.delete(player);
}

function send(state: Shards, to: number, coming: Omit<Returned, keyof Before>, context: EntryContext): void {
  const numbered = { ...coming, ...state.numbered(coming.player, to, coming) };
  state.send(goodsReturned, state.loaded(to, numbered), { to, context });
  state.sent(to, coming);
}

/** Taken where the player lives, or lived: then it is sent on. */
export function takeReturned(state: Shards, coming: Returned, context: EventContext): void {
  if (state.isOvertaken(context.origin, coming)) return takeOvertaken(state, coming, context);
  state.taken(context.origin, coming);
  const { player, log, goldStands: gold, stands: items, stacksStand: stacks, isAnew, isMoving, isMore } = coming;
  const { ledger, tables } = state;
  const onward = state.homeOf(player);
  if (onward !== undefined && !isMoving) {
    // It has missed the player, and is back where it began: `returnAll` sends it on, with today's news of what is locked here.
    if (log === context.here.number) return state.admit(state.guestOf(player), coming);
    return send(state, onward, coming, context);
  }
  if (isMoving && isMore) state.livesIn(player, context.origin);
  else tables.homes.delete(player);
  state.admit(ledger.holder(player) ?? ledger.open(playerId(player)), coming);
  // Only a log's own word is taken, since these come in order.
  if (log === context.origin) state.stand(player, log, { gold, items, stacks, isAnew });
  else if (log !== context.here.number) nestedContextOf(context).emitSurely(newsWanted, { player }, log);
}

/** Takes goods whose event was skipped, and is retried. Their news is old, and later parts of a move have arrived. */
function takeOvertaken(state: Shards, coming: Returned, context: EventContext): void {
  const { player, log, isMoving, isMore } = coming;
  state.takenLate();
  if (isMoving && !isMore) state.tables.homes.delete(player);
  // If the player lives elsewhere by now, `returnAll` sends the goods on.
  state.admit(state.guestOf(player), coming);
  if (log !== context.here.number && state.isResident(player))
    nestedContextOf(context).emitSurely(newsWanted, { player }, log);
}

/** Taken where something may be locked of a player who lives where this comes from. */
export function reportLocked(state: Shards, { player }: { readonly player: number }, context: EventContext): void {
  if (!state.isResident(player))
    returnGoods(state, player, { home: context.origin, isMoving: false, isAsked: true }, context);
}

/** So many in each as fit an event; one part where there is nothing. */
function inParts<Item extends Purse['items'][number]>(items: readonly Item[]): readonly (readonly Item[])[] {
  const bytesOf = ({ kind }: Item): number => ITEM_BYTES + kind.length * UNIT_BYTES;
  const parts = inBatches(items, { countMax: CARRIED_ITEMS_MAX, bytesMax: PART_BYTES_MAX, bytesOf });
  return parts.length === 0 ? [[]] : parts;
}

/** The goods of a stock feature's command that needs more than its `spends` names. */
export interface WideTravel extends Travel {
  /** These must be whole amounts of other kinds than `stacks`. */
  readonly furtherStacks?: Stacks;
  /** This gold is fetched too. */
  readonly furtherGold?: number;
}

/** Whether a command of a service has to wait for what it may spend; its place in the log is its name then. */
export function waitsForGoods(
  state: Shards,
  travel: WideTravel,
  command: Omit<WaitingCommand, 'order' | 'sinceMs'>,
  { order, nowMs: sinceMs }: { readonly order: number; readonly nowMs: number },
): boolean {
  const named = withWholeGoods(travel);
  const { player = 0, gold = 0, items = [], stacks, furtherStacks = NO_STACKS, furtherGold = 0 } = named;
  const needed = { player, gold: gold + furtherGold, items, furtherStacks };
  if (!state.fetch({ ...needed, stacks: state.stacksOf({ stacks }) }, commandDue, { order }, undefined)) return false;
  const { session, number, call, args } = command;
  state.tables.waiting.insert({ order, session, number, call, args, sinceMs });
  return true;
}

/** At the end of each entry: what its events and commands need is asked for. */
export function sendForGoods(state: Shards, context: EntryContext): void {
  const { number: log } = context.here;
  // `fetch` has checked the stacks.
  for (const { stacks, ...request } of state.takeWanted()) {
    const to = state.homeOf(request.player) ?? log;
    state.send(goodsWanted, { ...withWholeGoods(request), stacks, from: request.from ?? log, log }, { to, context });
  }
}

/** When the oldest command has waited for long enough. */
export function waitsUntilMs({ tables }: Shards): number | undefined {
  const [oldest] = tables.waiting;
  return oldest && oldest.sinceMs + WAIT_MS;
}

/** Refuses what has waited too long. If the goods come all the same, they return. */
export function refuseOverdue(state: Shards, context: EntryContext): void {
  for (const { order, sinceMs } of state.tables.waiting) {
    if (sinceMs + WAIT_MS > context.nowMs) return;
    answerWaiting(state, order, context, () => refused('shard-away'));
  }
}

export function takeGoodsWanted(state: Shards, request: GoodsRequest, context: EventContext): void {
  if (state.isResident(request.player)) {
    // The player has come to live where they are wanted.
    if (request.log === context.here.number) return takeAgain(state, request, context);
    if (state.delays(request)) return;
  }
  sendGoods(state, request, context);
}

/** Sends the goods that the player has of those wanted, or passes the request on if they live elsewhere. */
export function sendGoods(state: Shards, request: GoodsRequest, context: EntryContext): void {
  const { player, event, from, log } = request;
  const holder = state.ledger.holder(player);
  if (holder === undefined || !state.isResident(player)) {
    return void state.send(goodsWanted, request, { to: state.homeOf(player) ?? hubOf(context.here), context });
  }
  const isFree = (id: number): boolean => {
    const item = state.ledger.item(id);
    return item?.owner === player && item.lockedIn === 0;
  };
  const purse = state.purseOf(state.atMost(holder, { ...request, items: request.items.filter(isFree) }));
  state.ledger.release(holder, purse);
  state.lend(player, purse, 'fetch');
  const brought = { player, event, from, ...state.leftOf(holder, NO_GOODS, log), ...state.loaded(log, purse) };
  state.send(goodsBrought, { ...brought, locked: state.lockedAmong(request, holder) }, { to: log, context });
  state.sent(log, purse);
}

export function takeGoodsBrought(state: Shards, brought: Brought, context: EventContext): void {
  const { player, locked } = brought;
  state.taken(context.origin, brought);
  state.admit(state.guestOf(player), brought);
  state.borrow(player, brought, { home: context.origin, visit: 'fetch' });
  const guest = state.guestFrom(player, brought, { home: context.origin, here: context.here.number });
  state.during({ ...guest, locked }, () => takeAgain(state, brought, context));
}

export function takeCommandDue(state: Shards, { order }: { readonly order: number }, context: EventContext): void {
  answerWaiting(state, order, context, (command) => nestedContextOf(context).decide({ ...command, player: 0 }));
}

/** Of a studio's command that threw. */
export function spoilCommandDue(state: Shards, { order }: { readonly order: number }, context: EventContext): void {
  answerWaiting(state, order, context, () => refused('faulty-call'));
}

function takeAgain(state: Shards, { event, from }: Waiting, context: EventContext): void {
  state.withGoods(() => redeliverOf(context)(event, from));
}

function answerWaiting(
  state: Shards,
  order: number,
  context: EntryContext,
  decide: (command: WaitingCommand) => Uint8Array,
): void {
  const { waiting } = state.tables;
  const command = waiting.get(order);
  if (command === undefined) return;
  waiting.delete(order);
  const reply = decide(command);
  const { session, number } = command;
  // Who asks without a session was told that it comes later, and nothing else.
  if (session > 0) nestedContextOf(context).answerLate({ session, number, reply, isUndone: false });
}
