// The feature `$homes`, by which each shard of the economy decides the calls of its own players: its state and its calls.
//
// It joins the log of every shard by `rules.join`. `home-log.ts` does its work within other features' rules.
import { done, invariant, rejected } from '../../base/errors.ts';
import { shape } from '../../wire/calls/call-shape.ts';
import { homePiece } from '../../wire/economy/home-letters.ts';
import * as calls from '../../wire/economy/homes.ts';
import { nothing } from '../../wire/schema.ts';
import { command, type Feature, query, type QueryContext, taker } from '../core/feature.ts';
import { isIdle } from '../core/idle-promise.ts';
import { ofTables, withLaterTables } from '../tables/of-tables.ts';
import { homeHooksOf } from '../division/home-hooks.ts';
import type { HomeLog } from './home-log.ts';
import { createHomeState, dueOf, type HomeState } from './home-state.ts';
import { isSilent, takePiece } from './letters.ts';
import { borrow } from './loans.ts';
import { noteErased } from '../zones/moving-erasures.ts';
import { countsOf } from './books.ts';
import { setDrains } from './sweeps.ts';
import { beginAttempt, leadSwitch, needsSwitch, takeReport, takeStep } from './switching.ts';
import { DRAIN_SHARDS, SWITCH_SHARDS, switchReport, switchStep } from '../../wire/economy/home-changes.ts';
import { beginComparing } from './deals.ts';
import { closeDoubts } from './doubts.ts';
import { takeLostTimes } from './receipts.ts';
import { guardedFeatures } from './home-features.ts';
import { LOCATE_PLAYERS } from '../../wire/accounts/travel.ts';
import { locate } from './realm-moves.ts';
import { LEARN_KEEPERS } from '../../wire/economy/realm-bags.ts';
import { learnKeepers } from './kept-bags.ts';

const withKeepers = withLaterTables(ofTables(createHomeState), ({ keepers }) => [keepers]);
const { create, save, slices, load, undoLog } = withLaterTables(
  withKeepers,
  (state) => [state.pledged, state.pledges, state.stakedRules, state.claims, state.receipts, state.lostTimes],
  2,
);

export const homesFeature: Feature<HomeState> = {
  name: calls.HOMES,
  stockName: calls.HOMES,
  stockTraits: { personal: { edit: noteErased, showsNoPlay: true }, divides: guardedFeatures },
  promise: 'linearizable',
  version: 1,
  needs: [],
  commands: {
    begin: command('service', calls.BEGIN_HOMES.shape, ({ head, switching }: HomeState, _none, { here }) => {
      if (switching.get().senders.length === 0 && !needsSwitch(here)) head.update({ isOn: true });
      return done(null);
    }),
    switch: command('service', SWITCH_SHARDS.shape, (state: HomeState, further, { nowMs }) => {
      beginAttempt(state, further, nowMs);
      return done(null);
    }),
    drain: command('service', DRAIN_SHARDS.shape, (state: HomeState, drains, { nowMs }) => {
      setDrains(state, drains, nowMs);
      return done(null);
    }),
    learn: command('service', calls.learnShards, ({ head }: HomeState, nearby) => {
      head.update({ nearby });
      return done(null);
    }),
    keep: command('service', LEARN_KEEPERS.shape, (_state, keepers, context) => {
      const shard = logOf(context)?.shard;
      if (shard !== undefined) learnKeepers(shard, keepers);
      return done(null);
    }),
    gather: command('service', calls.gatherSlots, (_state, { players, forMs }, context) => {
      const shard = logOf(context)?.shard;
      if (shard?.isHub === true) for (const player of players) borrow(shard, player, forMs);
      return done(null);
    }),
    compare: command('service', calls.COMPARE_DEALS.shape, (_state, loss, context) => {
      const shard = logOf(context)?.shard;
      if (shard !== undefined) beginComparing(shard, { ...loss, lostTimes: [], isOfSite: false });
      return done(null);
    }),
    accept: command('service', calls.ACCEPT_LOSS.shape, (_state, loss, context) => {
      const shard = logOf(context)?.shard;
      if (shard === undefined) return done(null);
      beginComparing(shard, loss);
      takeLostTimes(shard, loss.lostTimes);
      return done(null);
    }),
    close: command('service', calls.CLOSE_DOUBTS.shape, (_state, ids, context) => {
      const shard = logOf(context)?.shard;
      if (shard !== undefined) closeDoubts(shard, ids);
      return done(null);
    }),
    // It stands in for the commands that a home passes on (`home-holder.ts`), and never runs for those.
    relay: command('player', shape(nothing, nothing, ['unknown-call']), () => rejected('unknown-call')),
  },
  queries: {
    audit: query('operator', calls.HOMES_AUDIT.shape, (state: HomeState, _none, context) => {
      const [log, { nowMs }] = [logOf(context), context];
      if (log === undefined) return rejected('unknown-call');
      return done({ ...countsOf(log.shard, nowMs), standing: standingOf(state, nowMs) });
    }),
    locate: query('service', LOCATE_PLAYERS.shape, (_state, players, context) => {
      const shard = logOf(context)?.shard;
      return shard === undefined ? rejected('unknown-call') : done(locate(shard, players));
    }),
    standing: query('service', calls.homesStanding, (state: HomeState, _none, { nowMs }) =>
      done(standingOf(state, nowMs)),
    ),
  },
  events: [
    taker(homePiece, takePiece),
    taker(switchStep, takeStep),
    taker(switchReport, takeReport),
    taker(calls.routedEvent, (_state, routed, context) => {
      const log = logOf(context);
      invariant(log !== undefined, 'regions route events only once homes are on');
      log.takeRouted(routed, context.origin);
    }),
  ],
  create,
  save,
  slices,
  load,
  undoLog,
  facts: ({ facts }) => facts.take(),
  // The work that is due runs at the end of the entry: `home-log.ts`.
  advance() {},
  after: leadSwitch,
  due: dueOf,
  [isIdle]: () => true,
};

function logOf(context: Pick<QueryContext, 'here'>): HomeLog | undefined {
  return homeHooksOf(context) as HomeLog | undefined;
}

function standingOf(state: HomeState, nowMs: number): calls.HomesStanding {
  const { head, jobs, away, loans, pledged, pledges, peers, unfit, inHub } = state;
  const { isOn, nearby } = head.get();
  return {
    isOn,
    nearby,
    waiting: jobs.size,
    late: jobs.count('isLate', true),
    loans: away.size + loans.size + pledged.size + pledges.size,
    silent: [...peers].filter((peer) => isSilent(peer, nowMs)).map(({ log }) => log),
    unfit: unfit.size + [...pledged].filter(({ isBack }) => isBack).length,
    inHub: [...inHub],
  };
}
