// The state of `$season-board` in one shard: the calendar, the scores of open seasons, and the final ranks.
//
// The hub's state counts, and every other shard has a copy. So players read the ranking in their own realm.
// 1. A score is the sum of its shares, and a share only rises within its era. So their order and their repeats
//    change nothing.
// 2. Ranks never tie. Of two equal scores, the one that was reached first is ahead, and then the lower player number.
import { Ranking } from '../../authoring/core/ranking.ts';
import { boolean, list, nullable, object, text } from '../../wire/schema.ts';
import { SANCTIONS } from '../../wire/staff/sanction-calls.ts';
import type { EntryContext, NeededStates } from '../../world/core/feature.ts';
import { runningFeaturesOf } from '../../world/core/log-features.ts';
import { exclusionAmong } from '../../world/core/player-status.ts';
import type { SanctionList } from '../../world/core/sanctions.ts';
import { homeHooksOf } from '../../world/division/home-hooks.ts';
import { PLAYER_MARK } from '../../world/hooks/personal-rules.ts';
import { Ledger } from '../../world/ledger/ledger.ts';
import { compoundValue } from '../../world/tables/compound-key.ts';
import { createTable } from '../../world/tables/of-tables.ts';
import type { RowOf } from '../../world/tables/plan.ts';
import type { Table } from '../../world/tables/table.ts';
import { UndoLog } from '../../world/tables/undo-log.ts';
import { OWN } from './helper-feature.ts';
import {
  BOARD,
  count,
  POINTS_MAX,
  rankingColumns,
  type Result,
  resultColumns,
  type Season,
  seasonAt,
  seasonColumns,
  type Share,
  shareColumns,
} from './season-news.ts';
import type { Schedule } from './season-options.ts';

const dueMs = nullable(count);

const headColumns = {
  id: count,
  /** Numbers the changes of scores, so that the hub knows what each copy lacks. */
  change: count,
  /** The hub has prepared for this era of its own. */
  era: count,
  /** The hub has dealt with the accepted loss that has this mark. */
  loss: count,
  /** The hub has looked for lost shares in the scores up to this change. It's `null` once it has seen all. */
  swept: nullable(count),
  /** The shard then looks at its calendar, and drops old rows. */
  dueMs: count,
};

const scoreColumns = {
  /** Names a season by its beginning. */
  season: count,
  player: count,
  shares: list(object(shareColumns), Number.MAX_SAFE_INTEGER),
  /** Repeats `season` if the player is ranked. */
  board: nullable(count),
  /** Counts down from `POINTS_MAX`, so that all columns of the index ascend. */
  lacking: count,
  at: count,
  isOut: boolean(),
  isRemoved: boolean(),
  change: count,
};
export type Score = RowOf<typeof scoreColumns>;

/** The hub has one row for each log that counts points. */
const logColumns = {
  log: count,
  name: text(0, 200),
  /** A zone belongs to this region. Any other log has its own number here. */
  region: count,
  isShard: boolean(),
  /** The log is the home of this realm's players, and isn't the hub. */
  homeOf: nullable(text(0, 200)),
  /** The hub has all points that the log has counted before this time. */
  through: count,
  /** The log has sent all its totals in this era, so it has lost the others. */
  era: count,
  /** A shard has named its rankings in this era of the hub. */
  namedInEra: count,
  /** A shard has all changes up to this one. */
  scoresSent: count,
  isTaught: boolean(),
  isAsked: boolean(),
  dueMs,
};
export type KnownLog = RowOf<typeof logColumns>;

const keptRankingColumns = {
  ...rankingColumns,
  /** This shard has the first `held` ranks. */
  held: count,
  /** The hub knows that these shards have all. */
  keptBy: list(count, Number.MAX_SAFE_INTEGER),
};
export type KeptRanking = RowOf<typeof keptRankingColumns>;

/** Only the hub uses the further columns. */
const ownSeasonColumns = {
  ...seasonColumns,
  /** The hub then asks for missing reports. */
  askAt: count,
  /** It has looked at `passed` scores, and has given out `ranked` ranks. */
  passed: count,
  ranked: count,
  /** Staff have ended its wait for other logs. */
  isClosed: boolean(),
  /** It had listed all prizes by then. */
  listedAt: nullable(count),
};
export type OwnSeason = RowOf<typeof ownSeasonColumns>;
export const NO_PROGRESS = { askAt: 0, passed: 0, ranked: 0, isClosed: false, listedAt: null } as const;

// oxlint-disable-next-line typescript/explicit-module-boundary-types -- the tables' types are inferred
export function createBoard(needed: NeededStates, schedule: Schedule) {
  const undoLog = new UndoLog();
  const ofPlayers = { ...OWN, by: ['player'], personal: { player: PLAYER_MARK }, isOrdered: true } as const;
  const named = {
    head: createTable({ ...OWN, name: `${BOARD}.head`, columns: headColumns, key: 'id' }, undoLog),
    seasons: createTable(
      { ...OWN, name: `${BOARD}.seasons`, columns: ownSeasonColumns, key: 'beginsAt', isOrdered: true },
      undoLog,
    ),
    logs: createTable({ ...OWN, name: `${BOARD}.logs`, columns: logColumns, key: 'log', ordered: ['dueMs'] }, undoLog),
    scores: createTable(
      {
        ...ofPlayers,
        name: `${BOARD}.scores`,
        columns: scoreColumns,
        key: ['season', 'player'],
        ordered: ['change'],
        compound: new Map([['ranks', ['board', 'lacking', 'at', 'player']]]),
      },
      undoLog,
    ),
    results: createTable(
      { ...ofPlayers, name: `${BOARD}.results`, columns: resultColumns, key: ['season', 'rank'] },
      undoLog,
    ),
    rankings: createTable(
      { ...OWN, name: `${BOARD}.rankings`, columns: keptRankingColumns, key: 'season', isOrdered: true },
      undoLog,
    ),
  };
  const ranks = new Ranking(named.scores as unknown as Table<Readonly<Record<string, unknown>>>, 'ranks');
  const sanctions = needed.get(SANCTIONS) as SanctionList;
  return { undoLog, schedule, sanctions, ranks, ...named, tables: Object.values(named) };
}
export type Board = ReturnType<typeof createBoard>;

export type Moment = Pick<EntryContext, 'here' | 'nowMs'>;

/** The hub's board, in a world whose regional rules may award points. */
export interface Hub {
  readonly board: Board;
  readonly hasRegions: boolean;
}

export function isHub({ here }: Moment): boolean {
  return (here.shard ?? 0) === 0;
}

export function headOf({ head }: Board): RowOf<typeof headColumns> {
  return head.get(0) ?? { id: 0, change: 0, era: 0, loss: 0, swept: null, dueMs: 0 };
}

function nextChange(board: Board): number {
  const head = headOf(board);
  return board.head.put({ ...head, change: head.change + 1 }).change;
}

/** Makes the shard look at its calendar in the next entry. */
export function wake(board: Board): void {
  board.head.put({ ...headOf(board), dueMs: 0 });
}

/** Returns the season that follows the last one. A publish that changes the options changes no earlier season. */
export function nextSeason({ schedule }: Board, last: Season | undefined, nowMs: number): OwnSeason {
  const beginsAt = last?.endsAt ?? schedule.lastEnd(nowMs);
  const [number, endsAt] = [(last?.number ?? 0) + 1, schedule.nextEnd(beginsAt)];
  return { number, beginsAt, endsAt, state: 'open', players: 0, ...NO_PROGRESS };
}

export function isBarred({ sanctions }: Board, player: number, nowMs: number): boolean {
  return exclusionAmong(sanctions.of(player), nowMs) !== undefined;
}

/** A rule may award points to any number. Each player gets holdings when they first enter, and only the hub knows all. */
export function isOutOfRanking(board: Board, score: Score, { here, nowMs }: Moment): boolean {
  const { player, isRemoved } = score;
  if (isRemoved || isBarred(board, player, nowMs)) return true;
  if ((here.shard ?? 0) > 0) return false;
  const isOpen = ({ state }: { readonly state: unknown }) => state instanceof Ledger && !!state.holder(player);
  return !(homeHooksOf({ here })?.hasHoldings(player) ?? runningFeaturesOf({ here }).some(isOpen));
}

export function pointsOf({ lacking }: Score): number {
  return POINTS_MAX - lacking;
}

export function scoreOf({ scores }: Board, season: number, player: number): Score | undefined {
  return scores.get(scores.keyOf({ season, player } as Score));
}

/** Returns the final ranks that follow `after`, up to `through`. */
export function resultsBetween({ results }: Board, season: number, after: number, through: number): readonly Result[] {
  if (through <= after) return [];
  const [from, below] = [compoundValue([season, after + 1]), compoundValue([season, through + 1])];
  return results.inOrder(undefined, { from, below });
}

/** A restored hub may be taking back the ranks of a season that it lists as open. */
export function takesChanges({ rankings }: Board, { state, beginsAt }: Season): boolean {
  return state === 'open' && rankings.get(beginsAt) === undefined;
}

/** Returns a player's score, or an empty one. */
export function scoreOrNone(board: Board, season: number, player: number, nowMs: number): Score {
  const empty = { shares: [], board: null, lacking: POINTS_MAX, at: 0, isRemoved: false, change: 0 };
  return scoreOf(board, season, player) ?? { ...empty, season, player, isOut: isBarred(board, player, nowMs) };
}

/** Stores a score whose shares or standing have changed. */
export function putScore(board: Board, score: Score): void {
  const { season, shares, isOut } = score;
  const points = shares.reduce((sum, share) => Math.min(POINTS_MAX, sum + share.points), 0);
  const at = shares.reduce((last, share) => Math.max(last, share.at), 0);
  const ranked = { board: isOut || points === 0 ? null : season, lacking: POINTS_MAX - points, at };
  board.scores.put({ ...score, ...ranked, change: nextChange(board) });
}

/** Takes the totals of open seasons, and ignores the others. */
export function mergeShares(board: Board, shares: readonly Share[], moment: Moment): void {
  const [seasons, { here, nowMs }] = [board.seasons.inOrder(), moment];
  for (const { player, isOut: told, ...share } of shares) {
    const season = seasonAt(seasons, share.from);
    if (season?.state !== 'open') continue;
    const score = scoreOrNone(board, season.beginsAt, player, nowMs);
    const known = score.shares.find(({ log, from }) => log === share.log && from === share.from);
    const isOut = told ?? ((here.shard ?? 0) > 0 ? score.isOut : isOutOfRanking(board, score, moment));
    const { era = share.era, points = 0 } = known ?? {};
    if (share.era > era || (share.era === era && share.points > points))
      putScore(board, { ...score, isOut, shares: [...score.shares.filter((each) => each !== known), share] });
    else if (isOut !== score.isOut) putScore(board, { ...score, isOut });
  }
}
