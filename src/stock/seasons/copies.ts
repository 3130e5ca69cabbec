// Keeps the other logs up to date from the hub: each gets the calendar, and each shard gets the scores and rankings.
//
// `board-feature.ts` calls it. The hub remembers only how far each shard has come, so a cut or a new realm costs no
// memory. A score that changes often travels once.
import { nextTickMs } from '../../base/ticks.ts';
import type { EntryContext } from '../../world/core/feature.ts';
import { eraOf } from '../../world/rewinds/lost-numbers.ts';
import type { Board, Hub, KnownLog, Moment, Score } from './board.ts';
import { offerRankings } from './rankings.ts';
import {
  AWAY_WAIT_MS,
  calendarSent,
  ROWS_PER_EVENT,
  SEASONS_MAX,
  sendRows,
  type Share,
  sharesSent,
  takesNews,
} from './season-news.ts';

// Logs replay by these figures, so they must stay.
const COPY_EVERY_MS = 1_000;
const ROWS_PER_COPY = 10 * ROWS_PER_EVENT;
const LOGS_PER_ENTRY = 4;

/** Returns the hub's row for a log, and adds one if it has none. */
export function knownLog({ logs }: Board, log: number): KnownLog {
  const unheard = { name: '', region: log, isShard: false, homeOf: null, through: 0, era: 0, namedInEra: 0 };
  return logs.get(log) ?? logs.insert({ log, ...unheard, scoresSent: 0, isTaught: false, isAsked: false, dueMs: 0 });
}

/** Call it when scores have changed. */
export function copySoon({ logs }: Board, { here, nowMs }: Moment): void {
  for (const { log, isShard, dueMs } of logs)
    if (isShard && dueMs === null && log !== here.number) logs.update(log, { dueMs: nextTickMs(nowMs, COPY_EVERY_MS) });
}

/** Call it when the calendar has changed. Each shard then hears of the rankings that it lacks too. */
export function teachAll({ logs }: Board): void {
  for (const { log } of logs) logs.update(log, { isTaught: false, dueMs: 0 });
}

/** A restored shard may lack rows that it once had. */
export function copyAllAgain({ logs }: Board): void {
  for (const { log } of logs) logs.update(log, { scoresSent: 0, isTaught: false, dueMs: 0 });
}

export function sendCopies({ board, hasRegions }: Hub, context: EntryContext): void {
  const { nowMs } = context;
  for (const known of board.logs.inOrder('dueMs', { below: nowMs + 1, max: LOGS_PER_ENTRY })) {
    // A publish has removed the tallies of regions.
    if (!hasRegions && !known.isShard) {
      board.logs.delete(known.log);
      continue;
    }
    const changes = takesNews(context, known.log) ? sendTo(board, known, context) : { dueMs: nowMs + AWAY_WAIT_MS };
    board.logs.update(known.log, changes);
  }
}

function sendTo(board: Board, known: KnownLog, context: EntryContext): Partial<KnownLog> {
  const [{ seasons, scores }, { log: to }] = [board, known];
  const hasCopy = known.isShard && to !== context.here.number;
  if (!known.isTaught || known.isAsked) {
    const calendar = {
      seasons: seasons.inOrder().slice(-SEASONS_MAX),
      wantsAll: known.isAsked,
      hubEra: eraOf(context.here),
    };
    context.emit(calendarSent, calendar, { to, keep: 'always' });
    if (hasCopy) offerRankings(board, to, context);
  }
  const taught = { isTaught: true, isAsked: false };
  if (!hasCopy) return { ...taught, dueMs: null };
  const changed = scores.inOrder('change', { from: known.scoresSent + 1, max: ROWS_PER_COPY });
  sendRows(context, sharesSent, changed.flatMap(sharesOf), to);
  return {
    ...taught,
    scoresSent: changed.at(-1)?.change ?? known.scoresSent,
    dueMs: changed.length === ROWS_PER_COPY ? nextTickMs(context.nowMs, COPY_EVERY_MS) : null,
  };
}

/** Staff may remove a player whose points haven't reached the hub. */
function sharesOf({ season, player, shares, isOut }: Score): readonly Share[] {
  const some = shares.length > 0 ? shares : [{ log: 0, from: season, era: 0, points: 0, at: 0 }];
  return some.map((share) => ({ ...share, player, isOut }));
}
