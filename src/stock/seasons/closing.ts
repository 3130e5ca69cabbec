// Closes an ended season in the hub: it waits for every log's report, and then gives out the ranks.
//
// `board-feature.ts` calls it, and staff can end the wait. From the first rank on, the season's scores never change.
// A restored hub may rank differently, because its own realm has lost points. Two rules keep the prizes right:
// 1. No rank leaves the hub until the backup has them all. So a hub that ranks again has paid nothing.
// 2. A report counts only if its log knew the hub's era. An earlier one may follow totals that the hub has lost.
import { noteLimit } from '../../base/reached-limits.ts';
import { realmWithLog } from '../../wire/topology/realms.ts';
import type { EntryContext, EventContext, Surroundings } from '../../world/core/feature.ts';
import { homeHooksOf } from '../../world/division/home-hooks.ts';
import { realmsIn } from '../../world/realms/realms-feature.ts';
import { eraOf } from '../../world/rewinds/lost-numbers.ts';
import {
  type Board,
  headOf,
  type Hub,
  isBarred,
  nextChange,
  type OwnSeason,
  pointsOf,
  putScore,
  wake,
} from './board.ts';
import { copyAllAgain, copySoon, knownLog, teachAll } from './copies.ts';
import { prizesDue, type Report, type Season } from './season-news.ts';
import { DAY_MS } from './season-options.ts';

// Logs replay by these figures, so they must stay.
const RANKS_PER_STEP = 500;
const STEP_MS = 200;
/** This is longer than any `--max-loss`, which a log doesn't know. */
export const BACKUP_WAIT_MS = 130_000;
/** Logs report by themselves. The hub asks in case a restore has lost a report, and then tells `status` of the wait. */
const ASK_EVERY_MS = 300_000;
const NAMED_MAX = 5;
/** After an accepted loss, the hub checks the prizes of seasons that it has paid within this time. */
const DOUBT_MS = 7 * DAY_MS;

export interface AwaitedLog {
  readonly log: number;
  readonly name: string;
  readonly realm: string | null;
}

/** The hub answers with its calendar. That names its era, so the log repeats a report that didn't count. */
export function takeReport(board: Board, report: Report, { origin: log, here }: EventContext): void {
  const { through: claimed, era, hubEra, zones, ...named } = report;
  const through = hubEra === eraOf(here) ? claimed : 0;
  for (const zone of zones) board.logs.put({ ...knownLog(board, zone), region: log });
  const known = knownLog(board, log);
  const latest = { through: Math.max(known.through, through), era: Math.max(known.era, era) };
  board.logs.update(log, { ...named, ...latest, isTaught: false, dueMs: 0 });
  if (era > known.era) board.head.put({ ...headOf(board), swept: 0 });
  wake(board);
}

/** Lists the logs that may still have points of a season. */
export function awaitedLogs({ board, hasRegions }: Hub, { endsAt }: Season, here: Surroundings): readonly AwaitedLog[] {
  const realms = realmsIn(here);
  const all = new Set([
    here.number,
    ...realms.flatMap(({ shard, state }) => (shard === null || state === 'merged' ? [] : shard)),
    ...(hasRegions ? here.otherRegions : []),
    ...Array.from(board.logs).flatMap(({ log, isShard }) => (isShard || hasRegions ? log : [])),
  ]);
  return Array.from(all).flatMap((log) => {
    const { name = '', through = 0, region = log } = board.logs.get(log) ?? {};
    if (through >= endsAt) return [];
    return { log, name: name || `log ${log}`, realm: realmWithLog(realms, region)?.name ?? null };
  });
}

/** Does the next step for the oldest season that isn't final. Returns when the step after it is due. */
export function closeSeasons(hub: Hub, context: EntryContext): number {
  const [{ board }, { here, nowMs }] = [hub, context];
  followLoss(board, context);
  if (dropLostShares(board, context)) return nowMs + STEP_MS;
  const unfinished = board.seasons.inOrder().filter(({ state, endsAt }) => state !== 'final' && endsAt <= nowMs);
  const ranking = unfinished.find(({ state }) => state === 'ranking');
  let dueMs = ranking === undefined ? Infinity : continueRanking(board, ranking, context);
  for (const season of unfinished.filter(({ state }) => state === 'open')) {
    const awaited = awaitedLogs(hub, season, here);
    if (awaited.length === 0) beginRanking(board, season);
    dueMs = Math.min(dueMs, awaited.length === 0 ? nowMs + STEP_MS : ask(board, season, awaited, nowMs));
  }
  return dueMs;
}

/** Empties some of the shares that their logs have lost. Returns `true` if more may follow. */
function dropLostShares(board: Board, context: EntryContext): boolean {
  const [{ scores, seasons, logs }, { swept }] = [board, headOf(board)];
  if (swept === null) return false;
  const some = scores.inOrder('change', { from: swept + 1, max: RANKS_PER_STEP });
  for (const score of some.filter(({ season }) => seasons.get(season)?.state === 'open')) {
    // An empty share of the new era replaces the old one in each copy too.
    const shares = score.shares.map((share) => {
      const { era = 0 } = logs.get(share.log) ?? {};
      return share.era < era && share.points > 0 ? { ...share, era, points: 0, at: 0 } : share;
    });
    if (shares.some((share, at) => share !== score.shares[at])) putScore(board, { ...score, shares });
  }
  copySoon(board, context);
  return board.head.put({ ...headOf(board), swept: some[RANKS_PER_STEP - 1]?.change ?? null }).swept !== null;
}

function ask(
  board: Board,
  { number, beginsAt, askAt }: OwnSeason,
  awaited: readonly AwaitedLog[],
  nowMs: number,
): number {
  if (nowMs < askAt) return askAt;
  if (askAt > 0) {
    for (const { log } of awaited) board.logs.put({ ...knownLog(board, log), isAsked: true, dueMs: 0 });
    const names = [...new Set(awaited.map(({ name, realm }) => realm ?? name))].slice(0, NAMED_MAX);
    noteLimit('season-wait', `season ${number}, which waits for ${names.join(', ')},`);
  }
  return board.seasons.update(beginsAt, { askAt: nowMs + ASK_EVERY_MS }).askAt;
}

export function beginRanking(board: Board, { beginsAt }: Season): void {
  board.seasons.update(beginsAt, { state: 'ranking', players: board.ranks.count({ board: beginsAt }) });
  wake(board);
}

/** Returns when the next step is due. */
function continueRanking(board: Board, season: OwnSeason, context: EntryContext): number {
  const { nowMs } = context;
  const { beginsAt, ranked, finalAt } = season.finalAt === null ? rankSome(board, season, context) : season;
  if (finalAt !== null && finalAt <= nowMs && announcePrizes(season, context)) {
    board.seasons.update(beginsAt, { state: 'final', players: ranked });
    teachAll(board);
  }
  return Math.max(finalAt ?? 0, nowMs + STEP_MS);
}

function rankSome(board: Board, season: OwnSeason, context: EntryContext): OwnSeason {
  const { seasons, scores, results, ranks } = board;
  const { beginsAt, passed } = season;
  const next = scores.inOrder(
    ranks.index,
    ranks.bounds({ where: { board: beginsAt }, offset: passed, max: RANKS_PER_STEP }),
  );
  let { ranked } = season;
  for (const score of next) {
    // A ban may have come after the scores stopped changing.
    if (isBarred(board, score.player, context.nowMs)) continue;
    const rank = ++ranked;
    results.put({ season: beginsAt, rank, player: score.player, points: pointsOf(score), change: nextChange(board) });
  }
  const finalAt = next.length === RANKS_PER_STEP ? null : context.nowMs + backupWaitMs(board, context);
  return seasons.update(beginsAt, { passed: passed + next.length, ranked, finalAt });
}

/** A hub that is the only shard loses its prizes together with their ranks. */
function backupWaitMs({ logs }: Board, { here }: EntryContext): number {
  return Array.from(logs).some(({ log, isShard }) => isShard && log !== here.number) ? BACKUP_WAIT_MS : 0;
}

function announcePrizes({ number }: Season, { emit, here }: EntryContext): boolean {
  return emit(prizesDue, { season: number }, { to: here.number, keep: 'always' });
}

export function mayOwePrizes({ state, listedAt }: OwnSeason, nowMs: number): boolean {
  return state === 'final' && (listedAt === null || nowMs < listedAt + DOUBT_MS);
}

/** A restored shard may have lost prizes. Players keep a receipt for each, so a second round pays only those. */
function followLoss(board: Board, context: EntryContext): void {
  const loss = homeHooksOf(context)?.lostIds ?? 0;
  if (loss === headOf(board).loss) return;
  const recent = board.seasons.inOrder().filter((season) => mayOwePrizes(season, context.nowMs));
  if (!recent.every((season) => announcePrizes(season, context))) return;
  copyAllAgain(board);
  board.head.put({ ...headOf(board), loss });
}
