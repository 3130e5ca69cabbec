// Reads a season's ranking from a shard's board, for players and staff.
//
// `seasons.ts` offers these answers as queries. They use no shared table, so a realm answers them during a cut.
import { t } from '../../authoring/index.ts';
import type { ObjectOf } from '../../wire/columns.ts';
import { type Board, nextSeason, type OwnSeason, pointsOf, resultsBetween, scoreOf } from './board.ts';
import { seasonAt, SEASONS_MAX } from './season-news.ts';

export const PAGE_MAX = 100;

export const summaryColumns = {
  season: t.int,
  beginsAt: t.int,
  endsAt: t.int,
  /** An ended season is `counting` until every realm has reported its points, and has the ranks. */
  state: t.word('running', 'counting', 'final'),
  players: t.int,
};
const place = t.object({ rank: t.int, player: t.player, points: t.int });
export const pageColumns = { ...summaryColumns, rows: t.list(place, PAGE_MAX) };
export const aroundColumns = { ...pageColumns, mine: place.optional };

type Summary = ObjectOf<typeof summaryColumns>;
type Page = ObjectOf<typeof pageColumns>;
type Place = Page['rows'][number];

export function numbered({ seasons }: Board, number: number): OwnSeason | undefined {
  return seasons.inOrder().find((season) => season.number === number);
}

/** Returns the season with this number, or else the running one. A query may come before the entry that begins it. */
export function chosenSeason(board: Board, number: number | null, nowMs: number): OwnSeason | undefined {
  const all = board.seasons.inOrder();
  const running = seasonAt(all, nowMs) ?? nextSeason(board, all.at(-1), nowMs);
  return number === null || number === running.number ? running : numbered(board, number);
}

export function summaryOf(board: Board, season: OwnSeason, nowMs: number): Summary {
  const { number, beginsAt, endsAt } = season;
  if (season.state === 'final') return { season: number, beginsAt, endsAt, state: 'final', players: season.players };
  const players = board.ranks.count({ board: beginsAt });
  return { season: number, beginsAt, endsAt, state: nowMs < endsAt ? 'running' : 'counting', players };
}

/** Lists the seasons that have begun, newest first. */
export function begunSeasons(board: Board, nowMs: number): readonly OwnSeason[] {
  const ended = board.seasons.inOrder().filter(({ endsAt }) => endsAt <= nowMs);
  return [...ended, chosenSeason(board, null, nowMs) as OwnSeason].slice(-SEASONS_MAX).toReversed();
}

export function placesOf(board: Board, season: OwnSeason, offset: number, max: number): readonly Place[] {
  const [{ scores, ranks }, { beginsAt, state, players }] = [board, season];
  if (state === 'final') return resultsBetween(board, beginsAt, offset, Math.min(players, offset + max));
  return scores
    .inOrder(ranks.index, ranks.bounds({ where: { board: beginsAt }, offset, max }))
    .map((score, at) => ({ rank: offset + at + 1, player: score.player, points: pointsOf(score) }));
}

export function placeOf(board: Board, { beginsAt, state }: OwnSeason, player: number): Place | undefined {
  if (state === 'final') return board.results.by('player', player).findLast(({ season }) => season === beginsAt);
  const score = scoreOf(board, beginsAt, player);
  if (score === undefined || score.board === null) return undefined;
  return { rank: board.ranks.rank(score, { where: { board: beginsAt } }), player, points: pointsOf(score) };
}

/** Returns up to `max` places with the player's in the middle. Near an end, the window moves inwards. */
export function pageAround(
  board: Board,
  season: OwnSeason,
  { player, max, nowMs }: { readonly player: number; readonly max: number; readonly nowMs: number },
): ObjectOf<typeof aroundColumns> {
  const [summary, mine] = [summaryOf(board, season, nowMs), placeOf(board, season, player)];
  if (mine === undefined) return { ...summary, mine: null, rows: [] };
  const offset = Math.max(0, Math.min(mine.rank - 1 - Math.floor((max - 1) / 2), summary.players - max));
  return { ...summary, mine, rows: placesOf(board, season, offset, max) };
}
