// Closes an ended season in the hub: it waits for every log's report, and then gives out the ranks.
//
// `board-feature.ts` calls it, and staff can end the wait. From the first rank on, the season's scores never change.
// A restored hub may rank differently, because its own realm has lost points. Two rules keep the prizes right:
// 1. No prize leaves the hub until the other shards have all ranks. A restored hub takes those back (`rankings.ts`).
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
  type Moment,
  NO_PROGRESS,
  type OwnSeason,
  pointsOf,
  putScore,
  wake,
} from './board.ts';
import { copyAllAgain, copySoon, knownLog, teachAll } from './copies.ts';
import { isWhole, shardsWithout } from './rankings.ts';
import { prizesDue, type Report, type Season } from './season-news.ts';
import { DAY_MS } from './season-options.ts';

// Logs replay by these figures, so they must stay.
const RANKS_PER_STEP = 500;
const STEP_MS = 200;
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
  const realm = log === here.number ? undefined : realmsIn(here).find(({ shard }) => shard === log);
  board.logs.update(log, { ...named, ...latest, homeOf: realm?.name ?? null, isTaught: false, dueMs: 0 });
  if (era > known.era) board.head.put({ ...headOf(board), swept: 0 });
  wake(board);
}

/** Lists the logs that an ended season waits for. */
export function awaitedLogs(hub: Hub, season: OwnSeason, here: Surroundings): readonly AwaitedLog[] {
  const realms = realmsIn(here);
  return awaitedNumbers(hub, season, here).map((log) => {
    const { name = '', region = log } = hub.board.logs.get(log) ?? {};
    return { log, name: name || `log ${log}`, realm: realmWithLog(realms, region)?.name ?? null };
  });
}

function awaitedNumbers(hub: Hub, season: OwnSeason, here: Surroundings): readonly number[] {
  const ranking = hub.board.rankings.get(season.beginsAt);
  // Those ranks may be paid, so staff can't end this wait.
  if (ranking !== undefined && !isWhole(ranking)) return ranking.keptBy;
  if (season.isClosed || season.state === 'final') return [];
  if (season.state === 'open') return unreportedLogs(hub, season, here);
  return ranking === undefined ? [] : shardsWithout(hub.board, ranking, here.number);
}

/** Lists the logs that may still have points of a season, or ranks that the hub has lost. */
function unreportedLogs({ board, hasRegions }: Hub, { endsAt }: Season, here: Surroundings): readonly number[] {
  const all = new Set([
    here.number,
    ...realmsIn(here).flatMap(({ shard, state }) => (shard === null || state === 'merged' ? [] : shard)),
    ...(hasRegions ? here.otherRegions : []),
    ...Array.from(board.logs).flatMap(({ log, isShard }) => (isShard || hasRegions ? log : [])),
  ]);
  return Array.from(all).filter((log) => {
    const { through = 0, isShard = false, namedInEra = 0 } = board.logs.get(log) ?? {};
    return through < endsAt || (isShard && log !== here.number && namedInEra !== eraOf(here));
  });
}

/** Any log may have gone back. So the hub trusts no earlier answer, and closes each unpaid season from the start. */
export function followEra(board: Board, { here }: Moment): void {
  const [{ seasons, rankings, logs }, era] = [board, eraOf(here)];
  if (era === headOf(board).era) return;
  for (const { beginsAt, state } of seasons.inOrder()) {
    if (state === 'final') continue;
    seasons.update(beginsAt, { state: 'open', players: 0, ...NO_PROGRESS });
    if (rankings.get(beginsAt) !== undefined) rankings.delete(beginsAt);
  }
  for (const { season } of rankings.inOrder()) rankings.update(season, { keptBy: [] });
  for (const { log } of logs) logs.update(log, { through: 0 });
  teachAll(board);
  board.head.put({ ...headOf(board), era, dueMs: 0 });
}

/** Does the next step for each ended season. Returns when the step after it is due. */
export function closeSeasons(hub: Hub, context: EntryContext): number {
  const [{ board }, { nowMs }] = [hub, context];
  followLoss(board, context);
  if (dropLostShares(board, context)) return nowMs + STEP_MS;
  const ended = board.seasons.inOrder().filter(({ endsAt }) => endsAt <= nowMs);
  const unranked = ended.find(({ state, beginsAt }) => state === 'ranking' && !board.rankings.get(beginsAt));
  if (unranked !== undefined) rankSome(board, unranked, context);
  return Math.min(...ended.map((season) => step(hub, season, context)));
}

/** Returns when the next step is due. */
function step(hub: Hub, season: OwnSeason, context: EntryContext): number {
  const [{ board }, { here, nowMs }, { beginsAt, state }] = [hub, context, season];
  if (state === 'final') return offerAgain(board, season, context);
  const awaited = awaitedLogs(hub, season, here);
  if (awaited.length > 0) return ask(board, season, awaited, nowMs);
  const ranking = board.rankings.get(beginsAt);
  if (state === 'open') {
    board.seasons.update(beginsAt, { state: 'ranking', players: board.ranks.count({ board: beginsAt }), askAt: 0 });
    if (ranking !== undefined) teachAll(board);
  } else if (ranking !== undefined && announcePrizes(season, context)) {
    board.seasons.update(beginsAt, { state: 'final', players: ranking.players });
    teachAll(board);
  }
  return nowMs + STEP_MS;
}

/** A full outbox may have ended a transfer, and a realm's prizes wait for it. Returns when to look again. */
function offerAgain(board: Board, { beginsAt, askAt }: OwnSeason, { here, nowMs }: Moment): number {
  const ranking = board.rankings.get(beginsAt);
  const lacking = ranking === undefined ? [] : shardsWithout(board, ranking, here.number);
  if (lacking.length === 0) return Infinity;
  if (nowMs < askAt) return askAt;
  for (const log of lacking) board.logs.update(log, { isTaught: false, dueMs: 0 });
  return board.seasons.update(beginsAt, { askAt: nowMs + ASK_EVERY_MS }).askAt;
}

/** After `seasons.close` or a loss, a realm may lack ranks that are final. It must have them before their prizes. */
export function mayHandOver(board: Board, realm: string, season: Season, { here }: Moment): boolean {
  if (eraOf(here) !== headOf(board).era) {
    wake(board);
    return false;
  }
  const keptBy = board.rankings.get(season.beginsAt)?.keptBy;
  return Array.from(board.logs).every(({ log, homeOf }) => homeOf !== realm || keptBy?.includes(log) !== false);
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

function rankSome(board: Board, season: OwnSeason, context: EntryContext): void {
  const { seasons, scores, results, rankings, ranks } = board;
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
    results.put({ season: beginsAt, rank, player: score.player, points: pointsOf(score) });
  }
  seasons.update(beginsAt, { passed: passed + next.length, ranked });
  if (next.length === RANKS_PER_STEP) return;
  const era = eraOf(context.here);
  rankings.insert({ season: beginsAt, era, players: ranked, size: ranked, held: ranked, keptBy: [] });
  teachAll(board);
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
