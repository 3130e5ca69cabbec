// The hidden feature `$season-board`, which keeps a shard's calendar, takes its news, and drops its old rows.
//
// `seasons()` adds it to every shard. Only the hub closes seasons, and sends copies.
import { SANCTIONS } from '../../wire/staff/sanction-calls.ts';
import { type EntryContext, type EventContext, type Feature, taker } from '../../world/core/feature.ts';
import { compoundValue } from '../../world/tables/compound-key.ts';
import type { Bounds } from '../../world/tables/ordered-index.ts';
import type { Value } from '../../world/tables/slots.ts';
import type { Table } from '../../world/tables/table.ts';
import {
  type Board,
  createBoard,
  headOf,
  isHub,
  mergeShares,
  nextSeason,
  NO_PROGRESS,
  type OwnSeason,
  wake,
} from './board.ts';
import { closeSeasons, followEra, mayOwePrizes, takeReport } from './closing.ts';
import { copySoon, sendCopies, teachAll } from './copies.ts';
import { helperFeature } from './helper-feature.ts';
import { nameRankings, takeRankings, takeRanks, takeRequest } from './rankings.ts';
import {
  BOARD,
  type Calendar,
  calendarSent,
  rankingsKept,
  ranksSent,
  ranksWanted,
  reported,
  type Season,
  SEASONS_MAX,
  type Share,
  sharesSent,
} from './season-news.ts';
import type { Schedule } from './season-options.ts';

// Logs replay by these figures, so they must stay.
/** Nothing tells an idle hub of an accepted loss, so it looks this often. */
const LOOK_EVERY_MS = 3_600_000;
const DROPPED_PER_ENTRY = 500;
const DROP_EVERY_MS = 500;
/** An old season keeps so many ranks. */
const BEST_KEPT = 100;
/** Another log's clock may be ahead by this much. */
const AHEAD_MS = 60_000;

export function boardFeature(schedule: Schedule, hasRegions: boolean): Feature {
  return helperFeature<Board>({
    name: BOARD,
    promise: 'linearizable',
    needs: [SANCTIONS],
    create: (needed) => createBoard(needed, schedule),
    events: [
      taker(sharesSent, takeShares),
      taker(ranksSent, takeRanks),
      taker(ranksWanted, takeRequest),
      taker(rankingsKept, takeRankings),
      taker(calendarSent, takeCalendar),
      taker(reported, takeReport),
    ],
    dueMs: (board) => Math.min(headOf(board).dueMs, (board.logs.least('dueMs') as number | undefined) ?? Infinity),
    work(board, context) {
      const { nowMs } = context;
      if (isHub(context)) followEra(board, context);
      if (headOf(board).dueMs <= nowMs) {
        const endsAt = extendCalendar(board, nowMs, nowMs);
        const ofHub = isHub(context) ? [closeSeasons({ board, hasRegions }, context), nowMs + LOOK_EVERY_MS] : [];
        const dropAt = dropOld(board, context) ? nowMs + DROP_EVERY_MS : Infinity;
        board.head.put({ ...headOf(board), dueMs: Math.min(endsAt, dropAt, ...ofHub) });
      }
      sendCopies({ board, hasRegions }, context);
    },
  });
}

/** Adds seasons until one includes `untilMs`, and returns the next end. A cut shard does that by itself. */
export function extendCalendar(board: Board, untilMs: number, nowMs: number): number {
  const { seasons } = board;
  let last = seasons.inOrder().at(-1);
  while (last === undefined || last.endsAt <= untilMs) {
    last = seasons.insert(nextSeason(board, last, nowMs));
    teachAll(board);
  }
  return last.beginsAt > nowMs ? last.beginsAt : last.endsAt;
}

function takeShares(board: Board, shares: readonly Share[], context: EventContext): void {
  const { nowMs } = context;
  const latestMs = shares.reduce((latest, { from }) => Math.max(latest, from), nowMs);
  extendCalendar(board, Math.min(latestMs, nowMs + AHEAD_MS), nowMs);
  mergeShares(board, shares, context);
  copySoon(board, context);
}

/** The hub's calendar replaces a shard's own guess. */
function takeCalendar(board: Board, { seasons, hubEra }: Calendar, context: EventContext): void {
  if (isHub(context)) return;
  for (const { beginsAt } of board.seasons.inOrder()) board.seasons.delete(beginsAt);
  for (const season of seasons) board.seasons.insert({ ...season, ...NO_PROGRESS });
  if (hubEra > 0) nameRankings(board, hubEra, context);
  wake(board);
}

/** Returns `true` if it has dropped rows, so that more may follow. */
function dropOld({ seasons, scores, results, rankings }: Board, context: EntryContext): boolean {
  const all = seasons.inOrder();
  const final = all.filter(({ state }) => state === 'final');
  const needsAll = (season: OwnSeason): boolean => isHub(context) && mayOwePrizes(season, context.nowMs);
  const [oldest, ...others] = all;
  if (others.length >= SEASONS_MAX && oldest?.state === 'final' && !needsAll(oldest)) seasons.delete(oldest.beginsAt);
  const before = (season: Season | undefined): Bounds => ({ below: compoundValue([season?.beginsAt ?? 0]) });
  for (const { beginsAt } of final.slice(0, -1).filter((season) => !needsAll(season)))
    if ((rankings.get(beginsAt)?.size ?? 0) > BEST_KEPT) rankings.update(beginsAt, { size: BEST_KEPT });
  const [first] = seasons.inOrder();
  for (const { season } of rankings.inOrder()) if (season < (first?.beginsAt ?? 0)) rankings.delete(season);
  const beyondKept = rankings.inOrder().map(({ season, size }): Bounds => ({
    from: compoundValue([season, size + 1]),
    below: compoundValue([season + 1]),
  }));
  return (
    drop(scores, before(all.find(({ state }) => state !== 'final'))) ||
    [before(first), ...beyondKept].some((bounds) => drop(results, bounds))
  );
}

function drop<Row extends object, Key extends Value>(table: Table<Row, Key>, bounds: Bounds): boolean {
  const rows = table.inOrder(undefined, { ...bounds, max: DROPPED_PER_ENTRY });
  for (const row of rows) table.delete(table.keyOf(row));
  return rows.length > 0;
}
