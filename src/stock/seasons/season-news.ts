// The events by which logs exchange a season's points and ranks, and the pace at which they send them.
//
// `tally.ts` and the board's features use them. Points travel as totals, so an event may arrive twice or get lost.
import type { EventShape } from '../../wire/events/events.ts';
import { boolean, type Infer, integer, list, nullable, object, oneOf, type Schema, text } from '../../wire/schema.ts';
import { eventStateIn } from '../../world/core/events.ts';
import type { EntryContext } from '../../world/core/feature.ts';
import { runningFeaturesOf } from '../../world/core/log-features.ts';
import { hasSpareRoom } from '../../world/visits/spare-room.ts';

export const SEASONS = 'seasons';
/** Counts the points of linearizable rules, in each shard. */
export const TALLY = '$season-tally';
/** Counts the points of regional rules, in each region and zone. */
export const REGION_TALLY = '$season-region-tally';
export const BOARD = '$season-board';

// Logs replay by these figures, so they must stay.
/** So many of the largest rows fit into an event. */
export const ROWS_PER_EVENT = 48;
/** The world remembers so many seasons. */
export const SEASONS_MAX = 50;
/** A log that is away gets nothing, and the sender looks again after this time. */
export const AWAY_WAIT_MS = 30_000;
const AWAY_AFTER_MS = 5_000;
/** Sums stay safe integers. */
export const POINTS_MAX = 1e15;
export const ZONES_MAX = 500;

export const count: Schema<number> = integer(0, Number.MAX_SAFE_INTEGER);

/**
 * One log's total for a player, in the period that the log began at `from`. `at` is the time of the last point. The log's
 * `era` rises when it may have lost entries, so only a total of a later era can be lower.
 */
export const shareColumns = { log: count, from: count, era: count, points: count, at: count };
const share = object({ ...shareColumns, player: count, isOut: nullable(boolean()) });
/** Only the hub knows `isOut`. */
export type Share = Infer<typeof share>;

export const sharesSent: EventShape<readonly Share[]> = {
  name: `${BOARD}.shares`,
  args: list(share, ROWS_PER_EVENT),
};

export const resultColumns = { season: count, rank: count, player: count, points: count };
const result = object(resultColumns);
export type Result = Infer<typeof result>;

/** The hub has ranked `players` in this `era`. The sender keeps the best `size` of them. */
export const rankingColumns = { season: count, era: count, players: count, size: count };
const rankingHead = object(rankingColumns);
export type RankingHead = Infer<typeof rankingHead>;

const ranks = object({ ...rankingColumns, after: count, through: count, rows: list(result, ROWS_PER_EVENT) });
export type Ranks = Infer<typeof ranks>;

/** A shard sends a range of final ranks. An empty range only offers the ranking. */
export const ranksSent: EventShape<Ranks> = { name: `${BOARD}.ranks`, args: ranks };

const wantedRanks = object({ season: count, era: count, held: nullable(count) });
export type WantedRanks = Infer<typeof wantedRanks>;

/** A shard asks for the ranks after its first `held` ones. With `null`, it confirms that it has all. */
export const ranksWanted: EventShape<WantedRanks> = { name: `${BOARD}.wanted`, args: wantedRanks };

const keptRankings = object({ hubEra: count, rankings: list(rankingHead, SEASONS_MAX) });
export type KeptRankings = Infer<typeof keptRankings>;

/** A shard answers the calendar of a hub that may have gone back. */
export const rankingsKept: EventShape<KeptRankings> = { name: `${BOARD}.kept`, args: keptRankings };

/** A zone names its `region`. Any other log names itself there. */
const report = object({
  name: text(0, 200),
  region: count,
  isShard: boolean(),
  through: count,
  era: count,
  /** The log has sent those totals since it learned of this era of the hub. */
  hubEra: count,
  zones: list(count, ZONES_MAX),
});
export type Report = Infer<typeof report>;

/** A log tells the hub that it has sent all points from before `through`, and before its `era`. A region names its zones. */
export const reported: EventShape<Report> = { name: `${BOARD}.reported`, args: report };

export const seasonColumns = {
  number: count,
  beginsAt: count,
  endsAt: count,
  /** An `open` season takes points, also after its end. The hub then gives out the ranks. */
  state: oneOf(['open', 'ranking', 'final']),
  /** Counts the ranked players, once the season isn't open any more. */
  players: count,
};
const season = object(seasonColumns);
export type Season = Infer<typeof season>;

const calendar = object({ seasons: list(season, SEASONS_MAX), wantsAll: boolean(), hubEra: count });
export type Calendar = Infer<typeof calendar>;

/** The hub tells a log its seasons, oldest first. With `wantsAll` or a new era, the log sends all again, and reports. */
export const calendarSent: EventShape<Calendar> = { name: `${BOARD}.calendar`, args: calendar, isShared: true };

/** The hub tells itself that a season's prizes are due, or are in doubt after an accepted loss. */
export const prizesDue: EventShape<{ readonly season: number }> = {
  name: `${SEASONS}.$due`,
  args: object({ season: count }),
};

export function seasonAt<Each extends Season>(seasons: readonly Each[], atMs: number): Each | undefined {
  return seasons.findLast(({ beginsAt, endsAt }) => beginsAt <= atMs && atMs < endsAt);
}

/** Returns `false` while a log takes no events. Totals then wait in their tables, and leave the outbox to players. */
export function takesNews(context: EntryContext, log: number): boolean {
  const outboxes = eventStateIn(runningFeaturesOf(context))?.outboxes;
  return hasSpareRoom(context, log) && outboxes?.waitsSince(log, context.nowMs - AWAY_AFTER_MS) === false;
}

export function sendRows<Row>(
  { emit }: EntryContext,
  event: EventShape<readonly Row[]>,
  rows: readonly Row[],
  to: number,
): void {
  for (let at = 0; at < rows.length; at += ROWS_PER_EVENT)
    emit(event, rows.slice(at, at + ROWS_PER_EVENT), { to, keep: 'always' });
}
