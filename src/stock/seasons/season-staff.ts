// The calls by which staff and a studio's services look after seasons.
//
// `seasons.ts` adds them to its feature. They run in the hub, and each is safe to repeat.
import { call, reject, t } from '../../authoring/index.ts';
import { extendCalendar } from './board-feature.ts';
import {
  type Board,
  isOutOfRanking,
  mergeShares,
  putScore,
  type Score,
  scoreOf,
  scoreOrNone,
  takesChanges,
  wake,
} from './board.ts';
import { awaitedLogs, followEra } from './closing.ts';
import { copySoon } from './copies.ts';
import { awardColumns } from './points.ts';
import { POINTS_MAX, seasonAt, SEASONS_MAX } from './season-news.ts';
import { DAY_MS } from './season-options.ts';
import { momentOf, type SeasonState } from './season-tables.ts';
import { begunSeasons, chosenSeason, placeOf, summaryColumns, summaryOf } from './standings.ts';

/** The hub keeps a key of `award` for this time, and again while the key's season isn't final. */
const KEY_KEPT_MS = 7 * DAY_MS;
/** A player can repeat a convergent rule without end, and no share counts the hub's rows for that. */
const PLAYER_KEYS_MAX = 1_000;
const LISTED_MAX = 100;
/** No log has this number, so it names the share of `award`. */
const CALLS_LOG = 0;

const realm = t.text(32).kept;
const awaited = t.list(t.object({ log: t.int, name: t.text(200).kept, realm: realm.optional }), LISTED_MAX);
const ofPlayer = { player: t.player, season: t.int.optional };

type Reading = Pick<SeasonState, 'board' | 'now'>;
type Looking = Reading & {
  readonly lines: Pick<SeasonState['lines'], 'all'>;
  readonly owed: Pick<SeasonState['owed'], 'countBy'>;
};

// oxlint-disable-next-line typescript/explicit-module-boundary-types -- staff take their types from the inferred one
export function staffQueries(hasRegions: boolean) {
  return {
    /** Lists the seasons with the logs that each waits for, and the prizes that have yet to reach each realm. */
    status: call(
      {
        returns: {
          seasons: t.list(t.object({ ...summaryColumns, waitsFor: awaited }), SEASONS_MAX),
          owed: t.list(t.object({ realm, prizes: t.int }), 255),
        },
      },
      (state: Looking) => {
        const [{ board, lines, owed, now }, { here }] = [state, momentOf(state)];
        const seasons = begunSeasons(board.rows, now).map((season) => {
          const waitsFor = season.endsAt <= now ? awaitedLogs({ board: board.rows, hasRegions }, season, here) : [];
          return { ...summaryOf(board.rows, season, now), waitsFor: waitsFor.slice(0, LISTED_MAX) };
        });
        return { seasons, owed: lines.all().map(({ realm }) => ({ realm, prizes: owed.countBy('line', { realm }) })) };
      },
    ),
    /** Returns a player's rank and points, and says whether staff have removed them. */
    of: call(
      {
        takes: ofPlayer,
        returns: { season: t.int, rank: t.int.optional, points: t.int, isRemoved: t.flag },
        refuses: ['no-such-season'],
      },
      ({ board, now }: Reading, { player, season: number }) => {
        const season = chosenSeason(board.rows, number, now);
        if (season === undefined) return reject('no-such-season');
        const score = scoreOf(board.rows, season.beginsAt, player);
        const { rank = null, points = POINTS_MAX - (score?.lacking ?? POINTS_MAX) } =
          placeOf(board.rows, season, player) ?? {};
        return { season: season.number, rank, points, isRemoved: score?.isRemoved ?? false };
      },
    ),
  };
}

function standing(isRemoved: boolean) {
  const shape = { takes: ofPlayer, refuses: ['no-such-season', 'season-closed'], role: 'moderator' } as const;
  return call(shape, (state: SeasonState, { player, season: number }) => {
    const { board, now } = state;
    extendCalendar(board.rows, now, now);
    const season = chosenSeason(board.rows, number, now);
    if (season === undefined) return reject('no-such-season');
    if (!takesChanges(board.rows, season)) return reject('season-closed');
    return review(state, { ...scoreOrNone(board.rows, season.beginsAt, player, now), isRemoved });
  });
}

export const staffCommands = {
  /** Takes a player out of a season's ranking. Their points go on counting, in case staff reinstate them. */
  remove: standing(true),
  reinstate: standing(false),
  /** Gives out the ranks of an ended season without the logs that don't answer. Their missing points are lost. */
  close: call(
    { takes: { season: t.int }, refuses: ['no-such-season', 'season-runs'], role: 'lead', needsSecond: true },
    (state: SeasonState, { season: number }) => {
      const { board, now } = state;
      const season = chosenSeason(board.rows, number, now);
      if (season === undefined) return reject('no-such-season');
      if (now < season.endsAt) return reject('season-runs');
      if (season.state === 'final') return undefined;
      followEra(board.rows, momentOf(state));
      board.rows.seasons.update(season.beginsAt, { isClosed: true });
      wake(board.rows);
      return undefined;
    },
  ),
};

export const serviceCommands = {
  /** Adds points to the season in which they were earned. Convergent rules, sagas and a studio's services call it. */
  award: call({ takes: awardColumns, refuses: ['season-closed', 'too-late'] }, (state: SeasonState, args) => {
    const [{ board, awarded, now }, { player, key }] = [state, args];
    if (awarded.get({ player, key })) return undefined;
    extendCalendar(board.rows, now, now);
    const at = Math.min(now, args.earnedAt ?? now);
    const season = seasonAt(board.rows.seasons.inOrder(), at);
    if (season === undefined || !takesChanges(board.rows, season)) return reject('season-closed');
    if (!keepKey(state, { player, key, earnedAt: at })) return reject('too-late');
    const from = season.beginsAt;
    const before = scoreOf(board.rows, from, player)?.shares.find(({ log }) => log === CALLS_LOG);
    const points = Math.min(POINTS_MAX, (before?.points ?? 0) + args.points);
    const share = { log: CALLS_LOG, from, era: 0, player, points, at: Math.max(at, before?.at ?? 0), isOut: null };
    mergeShares(board.rows, [share], momentOf(state));
    copySoon(board.rows, momentOf(state));
    return undefined;
  }),
};

/** Returns `false` for an award that is older than all kept keys of a busy player, because it may be a repeat. */
function keepKey({ awarded, now }: SeasonState, award: { player: number; key: string; earnedAt: number }): boolean {
  const { player } = award;
  const kept = awarded.countBy('byAge', { player });
  const [{ earnedAt } = award] = awarded.range('byAge', { where: { player }, max: 1 });
  if (kept >= PLAYER_KEYS_MAX && award.earnedAt < earnedAt) return false;
  awarded.insert({ ...award, forgottenAt: now + KEY_KEPT_MS });
  // The keys of one millisecond go together, or the check above couldn't tell their repeats.
  const oldest = awarded.countBy('byAge', { player, earnedAt });
  if (kept + 1 - oldest >= PLAYER_KEYS_MAX)
    for (const row of awarded.range('byAge', { where: { player }, max: oldest })) awarded.delete(row);
  return true;
}

/** A repeat could count until the key's season is final. */
export function forgetKey({ board, awarded, now }: SeasonState, row: ReturnType<SeasonState['awarded']['put']>): void {
  const { state = 'final' } = seasonAt(board.rows.seasons.inOrder(), row.earnedAt) ?? {};
  if (state === 'final') awarded.delete(row);
  else awarded.update(row, { forgottenAt: now + KEY_KEPT_MS });
}

/** Takes a banned, deleted or erased player out of the open seasons, and puts them back if they return. */
export function followStatus(state: Reading & { readonly player: number }): void {
  const board: Board = state.board.rows;
  for (const score of board.scores.by('player', state.player))
    if (board.seasons.get(score.season)?.state === 'open') review(state, score);
}

function review(state: Reading, score: Score): undefined {
  const [board, moment] = [state.board.rows, momentOf(state)];
  putScore(board, { ...score, isOut: isOutOfRanking(board, score, moment) });
  copySoon(board, moment);
}
