// Copies a season's final ranks between the hub and the other shards, in both directions.
//
// `closing.ts` waits for these copies, so paid ranks survive the hub's loss. The receiver asks for each portion.
// 1. The hub gives out a season's ranks at most once in each era. So the season and that era name a ranking.
// 2. A shard keeps the ranking that the hub has sent last. A restored hub takes back the latest one that a shard has whole.
import type { EntryContext, EventContext } from '../../world/core/feature.ts';
import { eraOf } from '../../world/rewinds/lost-numbers.ts';
import { type Board, isHub, type KeptRanking, resultsBetween, wake } from './board.ts';
import {
  type KeptRankings,
  type RankingHead,
  rankingsKept,
  type Ranks,
  ranksSent,
  ranksWanted,
  ROWS_PER_EVENT,
  SEASONS_MAX,
  type WantedRanks,
} from './season-news.ts';

// Logs replay by this figure, so it must stay.
const RANKS_PER_PORTION = 10 * ROWS_PER_EVENT;

export function isWhole({ held, size }: KeptRanking): boolean {
  return held >= size;
}

/** Lists the other shards that the hub doesn't know to have this whole ranking. */
export function shardsWithout({ logs }: Board, { keptBy }: KeptRanking, hub: number): readonly number[] {
  return Array.from(logs).flatMap(({ log, isShard }) => (isShard && log !== hub && !keptBy.includes(log) ? log : []));
}

/** The hub names each ranking that a shard may lack. The shard then asks for the ranks. */
export function offerRankings({ rankings, seasons }: Board, to: number, { emit }: EntryContext): void {
  for (const ranking of rankings.inOrder())
    if (seasons.get(ranking.season)?.state !== 'open' && !ranking.keptBy.includes(to))
      emit(ranksSent, { ...ranking, after: 0, through: 0, rows: [] }, { to, keep: 'always' });
}

/** A shard names its whole rankings, in case the hub has lost one. */
export function nameRankings({ rankings }: Board, hubEra: number, { emit, origin }: EventContext): void {
  const whole = rankings.inOrder().filter(isWhole).slice(-SEASONS_MAX);
  emit(rankingsKept, { hubEra, rankings: whole }, { to: origin, keep: 'always' });
}

export function takeRankings(board: Board, { hubEra, rankings }: KeptRankings, context: EventContext): void {
  const { origin, here } = context;
  if (hubEra !== eraOf(here) || board.logs.get(origin) === undefined) return;
  board.logs.update(origin, { namedInEra: hubEra });
  for (const head of rankings) {
    const { era = 0 } = board.rankings.get(head.season) ?? {};
    if (board.seasons.get(head.season)?.state !== 'open' || head.era < era) continue;
    const ranking = noteKeeper(board, meet(board, head), origin);
    if (!isWhole(ranking)) askForMore(ranking, context);
  }
  wake(board);
}

export function takeRanks(board: Board, { after, through, rows, ...head }: Ranks, context: EventContext): void {
  const { rankings, results } = board;
  if (isHub(context) && rankings.get(head.season)?.era !== head.era) return;
  const before = meet(board, head);
  if (after === through) return askForMore(before, context);
  // A repeated portion gets no answer, so two requests never double the whole transfer.
  if (isWhole(before) || after > before.held || through <= before.held) return;
  // An earlier ranking may have a row where this one has lost an erased player's.
  for (const row of resultsBetween(board, head.season, after, through)) results.delete(results.keyOf(row));
  for (const row of rows) results.put(row);
  const ranking = rankings.update(head.season, { held: through });
  if (isWhole(ranking) || through % RANKS_PER_PORTION === 0) askForMore(ranking, context);
  if (isWhole(ranking)) wake(board);
}

export function takeRequest(
  board: Board,
  { season, era, held }: WantedRanks,
  { origin: to, emit }: EventContext,
): void {
  const ranking = board.rankings.get(season);
  if (ranking?.era !== era || !isWhole(ranking)) return;
  if (held === null) {
    noteKeeper(board, ranking, to);
    return wake(board);
  }
  const end = Math.min(ranking.size, held - (held % RANKS_PER_PORTION) + RANKS_PER_PORTION);
  let after = Math.min(held, end);
  do {
    const through = Math.min(end, after + ROWS_PER_EVENT);
    const rows = resultsBetween(board, season, after, through);
    emit(ranksSent, { ...ranking, after, through, rows }, { to, keep: 'always' });
    after = through;
  } while (after < end);
}

/** Returns this log's row for a ranking, which replaces any other ranking of its season. */
function meet({ rankings }: Board, head: RankingHead): KeptRanking {
  const known = rankings.get(head.season);
  if (known?.era !== head.era) return rankings.put({ ...head, held: 0, keptBy: [] });
  // The sender may have dropped an old season's lower ranks.
  return rankings.update(head.season, { size: Math.min(known.size, head.size) });
}

function noteKeeper({ rankings }: Board, ranking: KeptRanking, log: number): KeptRanking {
  const { season, keptBy } = ranking;
  return keptBy.includes(log) ? ranking : rankings.update(season, { keptBy: [...keptBy, log] });
}

function askForMore(ranking: KeptRanking, { origin, emit }: EventContext): void {
  const { season, era, held } = ranking;
  emit(ranksWanted, { season, era, held: isWhole(ranking) ? null : held }, { to: origin, keep: 'always' });
}
