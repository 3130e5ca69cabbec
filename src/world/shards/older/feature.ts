// The shards of the economy: players live in one of several logs, and deal with each other as if there were one.
//
// Gateways carry players' commands here (`carry`). Each is decided in one log by one entry, as a plain command of the
// feature that it is for. Where that is not the log in which its player lives, two logs take part:
// 1. The player's log sets aside what the command may spend, and sends it along. Nobody can spend it twice.
// 2. The other log decides, with these goods in the player's name. What is left returns, and so does what the player gets later.
// 3. The player's log has the answer. A repeat of the command finds it, or waits for it; nothing is decided twice.
// Events carry all of it, exactly once and in order, so no time limit ever frees what may still be spent.
import { done } from '../../../base/errors.ts';
import type { Audit } from '../../../wire/calls/calls.ts';
import { carry, firstHomeOf, SHARDS } from '../../../wire/economy/journeys.ts';
import {
  auditPlainShards,
  MOVED_AT_ONCE,
  movePlayers,
  playerAfter,
  settlePlayer,
  type ShardsAudit,
  underWay,
  whereLives,
} from '../../../wire/economy/shard-calls.ts';
import { type Piece, widePiece } from '../../../wire/events/wide-events.ts';
import {
  command,
  type EntryContext,
  type EventContext,
  type Feature,
  query,
  type QueryContext,
  taker,
} from '../../core/feature.ts';
import { isIdle, vouched } from '../../core/idle-promise.ts';
import { ledgerOf } from '../../ledger/ledger.ts';
import { nestedContextOf, redeliverOf } from '../../core/nested-context.ts';
import {
  answered,
  commandDue,
  goodsBrought,
  goodsWanted,
  goodsReturned,
  moveWanted,
  newsWanted,
  remoteCommand,
  returnDue,
} from '../events.ts';
import { lead, wrappedSum } from '../flow-totals.ts';
import { applyCarry, spoilRemoteCommand, takeAnswer, takeRemoteCommand } from './remote-commands.ts';
import { type Flow, Shards } from '../state.ts';
import { returnStranded } from './due-returns.ts';
import {
  takeReturned,
  refuseOverdue,
  sendForGoods,
  spoilCommandDue,
  returnAll,
  takeCommandDue,
  takeGoodsBrought,
  takeGoodsWanted,
  reportLocked,
  waitsUntilMs,
} from './transfers.ts';
import { probeTaker } from '../../rewinds/outcome-probes.ts';
import { homeHooksOf } from '../../division/home-hooks.ts';
import type { HomesAudit } from '../../../wire/economy/homes.ts';

export const shards: Feature<Shards> = vouched<Feature<Shards>>({
  name: SHARDS,
  stockName: SHARDS,
  promise: 'linearizable',
  version: 1,
  isSharded: true,
  needs: ['holdings'],
  commands: {
    carry: command('gateway', carry, applyCarry),
    settle: command('service', settlePlayer, (state: Shards, { player, among }, { here }) => {
      const homes = homeHooksOf({ here });
      const known = state.homeOf(player);
      if (known !== undefined) return done({ log: known });
      const isNew = !state.hasHoldings(player);
      const log = isNew ? (firstHomeOf(player, among) ?? here.number) : here.number;
      if (homes !== undefined) homes.move(player, log);
      else if (log !== here.number) state.livesIn(player, log);
      return done({ log });
    }),
    move: command('service', movePlayers, (state: Shards, { from, upTo, to }, context) => {
      const { counters } = state.tables;
      counters.update({ moves: counters.get().moves + 1 });
      let players = 0;
      for (let player = from; player <= Math.min(upTo, from + MOVED_AT_ONCE - 1); player++) {
        if (move(state, player, to, context)) players += 1;
      }
      return done({ players });
    }),
  },
  queries: {
    mine: {
      ...query('player', underWay, ({ tables }: Shards, _none, { player }) =>
        done(
          (tables.remoteCommands.get(player)?.open ?? []).map(({ gold, items, sinceMs }) => ({ gold, items, sinceMs })),
        ),
      ),
      isAtHome: true,
    },
    where: query('service', whereLives, (state: Shards, { player }) =>
      done({ log: state.homeOf(player) ?? 0, isKnown: state.isKnown(player) }),
    ),
    after: query('service', playerAfter, (state: Shards, player) => done(knownAfter(state, player))),
    audit: query('operator', auditPlainShards, (state: Shards, _none, context) => done(auditOf(state, context))),
  },
  events: [
    { ...taker(remoteCommand, takeRemoteCommand), spoiled: spoilRemoteCommand },
    taker(answered, (state: Shards, answer, context) => {
      if (answer.partner !== 0) state.wasMetIn(answer.partner, context.origin);
      takeAnswer(state, answer, context);
    }),
    taker(goodsReturned, takeReturned),
    taker(newsWanted, reportLocked),
    taker(goodsWanted, takeGoodsWanted),
    taker(goodsBrought, takeGoodsBrought),
    { ...taker(commandDue, takeCommandDue), spoiled: spoilCommandDue },
    taker(widePiece, takePiece),
    taker(returnDue, returnStranded),
    taker(moveWanted, (state: Shards, { player }, { origin }) => {
      if (state.isResident(player)) state.leavesFor(player, origin);
    }),
    probeTaker(SHARDS),
  ],
  create: (needed) => new Shards(ledgerOf(needed)),
  advance() {},
  due: waitsUntilMs,
  [isIdle]({ tables: { leaving, underWay: pending } }) {
    const { wanted, seenMoves } = pending.get();
    return leaving.size + wanted.length + seenMoves === 0;
  },
  after(state, context) {
    if (homeHooksOf(context) !== undefined) return;
    const { homes, leaving, underWay, waiting } = state.tables;
    // While the economy is one log, nobody lives elsewhere and nothing is under way.
    if (homes.size + leaving.size + waiting.size + underWay.get().wanted.length > 0) {
      refuseOverdue(state, context);
      sendForGoods(state, context);
      returnAll(state, context);
    }
    if (underWay.get().seenMoves > 0) underWay.update({ seenMoves: 0 });
  },
  undoLog: ({ ledger }) => ledger.undoLog,
  save: ({ tables }, writer) => tables.save(writer),
  *load(reader, needed) {
    const state = new Shards(ledgerOf(needed));
    yield* state.tables.load(reader);
    return state;
  },
  slices: ({ tables }) => tables.slices(),
});

export function takePiece(state: Shards, piece: Piece, context: EventContext): void {
  const whole = state.joinPiece(context.origin, piece);
  if (whole !== undefined) redeliverOf(context)(whole, context.origin);
}

/** By way of the hub, which asks the player's shard; false for players who live there, or have no holdings. */
function move(state: Shards, player: number, to: number, context: EntryContext): boolean {
  const here = context.here.number;
  const home = state.homeOf(player) ?? here;
  const homes = homeHooksOf(context);
  if (homes !== undefined) {
    if (state.isKnown(player)) homes.move(player, to);
    return home !== to && state.isKnown(player);
  }
  if (home === to || !state.hasHoldings(player)) return false;
  if (to !== here) state.leavesFor(player, to);
  if (home !== here) nestedContextOf(context).emitSurely(moveWanted, { player }, home);
  return true;
}

/** A wider gap between players' numbers comes from a restore. One pass over all players then finds its end. */
const GAP_MAX = 65_536;

function knownAfter(state: Shards, after: number): number {
  for (let step = 1; step <= GAP_MAX; step++) if (state.isKnown(after + step)) return after + step;
  let next = Infinity;
  for (const rows of [state.ledger.allBalances(), state.tables.homes])
    for (const { player } of rows) if (player > after) next = Math.min(next, player);
  return next === Infinity ? 0 : next;
}

export function auditOf({ residents, tables }: Shards, context: QueryContext): ShardsAudit {
  const { nowMs } = context;
  const flows = [...tables.flows];
  const sum = (of: (flow: Flow) => number): number => flows.reduce((all, flow) => wrappedSum(all, of(flow)), 0);
  const remoteCommands = [...tables.remoteCommands].flatMap(({ open }) => open);
  const oldestMs = remoteCommands.reduce((oldest, { sinceMs }) => Math.max(oldest, nowMs - sinceMs), 0);
  return {
    residents,
    leaving: tables.leaving.size,
    goldSent: sum(({ goldSent }) => goldSent),
    goldTaken: sum(({ goldTaken }) => goldTaken),
    itemsSent: sum(({ itemsSent }) => itemsSent),
    itemsTaken: sum(({ itemsTaken }) => itemsTaken),
    openVisits: remoteCommands.length,
    oldestVisitMs: oldestMs,
    ...tables.counters.get(),
    ...homeHooksOf(context)?.traffic(nowMs),
  };
}

/** What one shard sent to others and took from them, ever. */
export type Traffic = Pick<ShardsAudit, 'goldSent' | 'goldTaken' | 'itemsSent' | 'itemsTaken'>;

type ShardBooks = Audit & Traffic & { readonly homes?: HomesAudit | undefined };

export interface Totals extends Audit {
  readonly goldOnItsWay: number;
  readonly itemsOnTheirWay: number;
}

/**
 * The sums of all shards of an economy as of one, for supervisors and the simulator: what is on its way between two of them
 * counts as held. Shards may be counted at different moments: each is counted with what it ever sent and without what it ever
 * took, and that sum does not change while goods travel.
 */
export function inAllShards(books: readonly ShardBooks[]): Totals {
  const sum = (of: (books: ShardBooks) => number): number => books.reduce((all, each) => all + of(each), 0);
  const total = (field: keyof Traffic): number => books.reduce((all, each) => wrappedSum(all, each[field]), 0);
  const goldOnItsWay = lead(total('goldSent'), total('goldTaken'));
  const itemsOnTheirWay = sum(({ itemsSent, itemsTaken }) => itemsSent - itemsTaken);
  // The first shard gives items their numbers; each other one counts all up to the highest that it has seen as made, and
  // those that it has not as consumed. Homes number further items themselves.
  const made = ({ homes }: ShardBooks): number => homes?.itemsMade ?? 0;
  const ofHub = books.map((each) => each.itemsMinted - made(each) - (each.homes?.itemsArrived ?? 0));
  const itemsMinted = Math.max(0, ...ofHub) + sum(made);
  return {
    // The first shard counts everybody, whether they live there or not.
    players: Math.max(0, ...books.map(({ players, homes }) => homes?.players ?? players)),
    goldMinted: goldOnItsWay + sum(({ goldMinted }) => goldMinted),
    goldHeld: goldOnItsWay + sum(({ goldHeld }) => goldHeld),
    goldLocked: sum(({ goldLocked }) => goldLocked),
    itemsMinted,
    itemsHeld: itemsOnTheirWay + sum(({ itemsHeld }) => itemsHeld),
    itemsLocked: sum(({ itemsLocked }) => itemsLocked),
    itemsConsumed: itemsMinted - itemsOnTheirWay - sum((each) => each.itemsMinted - each.itemsConsumed),
    goldOnItsWay,
    itemsOnTheirWay,
  };
}
