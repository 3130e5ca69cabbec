// Seasons: one ranking across all realms, which ends on time and pays each rank once.
//
// A world file calls `seasons()`, and lists the result in `stock`. Points take this way:
// 1. The log of the awarding rule counts them (`tally.ts`), and sends its totals to the hub.
// 2. The hub adds them up (`board.ts`), and gives every shard a copy (`copies.ts`).
// 3. After the end, the hub waits for every log (`closing.ts`), shares the ranks (`rankings.ts`), and pays (`payouts.ts`).
// Kept code runs today's version of these rules. So a correction must check the log's revision.
import type { OfferedBy, Offers } from '../../authoring/builder/feature.ts';
import type { MadeStock, StockSetting } from '../../authoring/core/names.ts';
import type { SomeFeature } from '../../authoring/core/plan.ts';
import type { Event } from '../../authoring/core/push.ts';
import { call, reject, t } from '../../authoring/index.ts';
import { InvalidInputError } from '../../base/errors.ts';
import { CatalogueIndex } from '../../wire/economy/item-catalogue.ts';
import { boardFeature } from './board-feature.ts';
import { beginList, handOver, listPrizes, pay } from './payouts.ts';
import { type PointsPart, pointsPart } from './points.ts';
import { prizesDue, SEASONS, SEASONS_MAX } from './season-news.ts';
import { type Kinds, readSeasonOptions, type SeasonOptions, type SeasonRules, tryPrizes } from './season-options.ts';
import { followStatus, forgetKey, serviceCommands, staffCommands, staffQueries } from './season-staff.ts';
import { goodsColumns, seasonDefinition } from './season-tables.ts';
import {
  aroundColumns,
  begunSeasons,
  chosenSeason,
  PAGE_MAX,
  pageAround,
  pageColumns,
  placesOf,
  summaryColumns,
  summaryOf,
} from './standings.ts';
import { tallyFeature } from './tally.ts';

/** The value of the event `placed`. */
export interface SeasonPlace {
  /** The season's number, from 1. */
  readonly season: number;
  /** The player's final rank, from 1. */
  readonly rank: number;
  /** The player who has that rank. */
  readonly player: number;
  /** The player's points in that season. */
  readonly points: number;
}

/** The result of `seasons()`. List it in `stock`, and pass it to `.on`. */
export interface Seasons extends MadeStock<'seasons'>, Offers<OfferedBy<ReturnType<typeof seasonFeature>>> {
  readonly guarantee: 'linearizable';
  /** The event `placed` comes once for each rank that has a prize. */
  readonly parts: { readonly placed: Event<SeasonPlace> };
  /** List it among the parts of a feature whose rules award points. */
  readonly points: PointsPart;
}

const RANK_MAX = 1_000_000_000;
const UNPAID_LISTED_MAX = 20;
const season = t.int.optional;

/**
 * Players of all realms compete in one ranking, and each season pays its ranks. Call it once, and list the result in
 * `stock`.
 *
 * @example
 * const season = seasons({ days: 28, pays: (rank) => (rank <= 3 ? { gold: 500 } : undefined) });
 */
export function seasons(options: SeasonOptions): Seasons {
  const rules = readSeasonOptions(options);
  const { kind, guarantee, parts, '~plan': plan } = seasonFeature(rules, undefined, false);
  const made: MadeStock<'seasons'> = {
    kind,
    guarantee,
    parts,
    name: SEASONS,
    '~plan': { ...plan, repairsEvents: true },
    '~planFor'(world) {
      const kinds = kindsIn(world);
      tryPrizes(rules, kinds);
      return { ...seasonFeature(rules, kinds, awardsInRegions(world.own))['~plan'], repairsEvents: true };
    },
    '~helpers': ({ own }) => [
      boardFeature(rules.schedule, awardsInRegions(own)),
      tallyFeature('linearizable', rules.schedule),
      ...(awardsInRegions(own) ? [tallyFeature('regional', rules.schedule)] : []),
    ],
    '~stock'(own) {
      if (own.some(takesPlacesInRegions)) throw new InvalidInputError(REGIONAL_HANDLER);
    },
  };
  return { ...made, points: pointsPart } as unknown as Seasons;
}

const REGIONAL_HANDLER =
  "a regional feature can't handle 'placed', because most players are offline then: handle it in a linearizable feature";

function takesPlacesInRegions({ guarantee, '~plan': { taken } }: SomeFeature): boolean {
  return guarantee === 'regional' && taken.some(({ from, event }) => event === 'placed' && from && '~stock' in from);
}

function awardsInRegions(own: readonly SomeFeature[]): boolean {
  return own.some((each) => Object.values(each?.parts ?? {}).includes(pointsPart['~regional']));
}

function kindsIn({ catalogue }: StockSetting): Kinds {
  const index = catalogue && new CatalogueIndex(catalogue);
  return index && ((kind) => (index.has(kind) ? (index.isStack(kind) ? 'stack' : 'item') : undefined));
}

function withRanking(hasCatalogue: boolean) {
  return seasonDefinition(hasCatalogue)
    .queries(
      {
        /** Returns a page of the ranking. Without `season`, it's that of the running season. */
        top: call(
          {
            takes: { season, offset: t.int(0, RANK_MAX).default(0), max: t.int(1, PAGE_MAX).default(10) },
            returns: pageColumns,
            refuses: ['no-such-season'],
          },
          ({ board, now }, { season: number, offset, max }) => {
            const chosen = chosenSeason(board.rows, number, now);
            if (chosen === undefined) return reject('no-such-season');
            return { ...summaryOf(board.rows, chosen, now), rows: placesOf(board.rows, chosen, offset, max) };
          },
        ),
        /** Lists the seasons, newest first. */
        list: call({ returns: t.list(t.object(summaryColumns), SEASONS_MAX) }, ({ board, now }) =>
          begunSeasons(board.rows, now).map((each) => summaryOf(board.rows, each, now)),
        ),
      },
      // Each score moves many ranks, and nobody needs them at once.
      { maxAgeMs: 5_000 },
    )
    .queries(
      {
        /** Returns the caller's place, with those of their neighbours. */
        around: call(
          { takes: { season, max: t.int(1, 25).default(5) }, returns: aroundColumns, refuses: ['no-such-season'] },
          ({ board, player, now }, { season: number, max }) => {
            const chosen = chosenSeason(board.rows, number, now);
            return chosen ? pageAround(board.rows, chosen, { player, max, nowMs: now }) : reject('no-such-season');
          },
        ),
      },
      // This one runs for each player.
      { maxAgeMs: 15_000 },
    );
}

function seasonFeature(rules: SeasonRules, kinds: Kinds, hasRegions: boolean) {
  return withRanking(kinds !== undefined)
    .queries({
      /** Lists the caller's prizes that wait for room. */
      prizes: call(
        { returns: t.list(t.object({ season: t.int, rank: t.int, ...goodsColumns }), UNPAID_LISTED_MAX) },
        ({ unpaid, player }) => unpaid.by('player', player, { max: UNPAID_LISTED_MAX }),
      ),
    })
    .commands({
      /** Gives the caller those of their prizes that fit now, and counts the others. */
      claim: call({ returns: { waiting: t.int }, pace: { everyMs: 1_000, burst: 3 } }, (state) => {
        const { unpaid, player } = state;
        for (const prize of unpaid.by('player', player, { max: UNPAID_LISTED_MAX })) pay(state, prize);
        return { waiting: unpaid.countBy('player', player) };
      }),
    })
    .queriesBy('operator', staffQueries(hasRegions))
    .commandsBy('operator', staffCommands)
    .commandsBy('service', serviceCommands)
    .changed('status', followStatus)
    .onEvent(prizesDue, beginList)
    .at('lists.at', (state, list) => listPrizes(state, list, rules, kinds))
    .at('lines.at', handOver)
    .at('unpaid.at', pay)
    .at('awarded.forgottenAt', forgetKey);
}
