// Assigns the numbers of players and sessions, which jump ahead after the world has lost part of its history.
//
// `accounts.ts` calls it. After a restore, the log doesn't know which numbers it gave out since the backup. Tokens,
// other logs, a web shop and lists of erasures still have them. So the next numbers come from the log's time, which no
// restore turns back. A second restore of the same backup happens later, and so gets higher numbers than the first.
// Source: `docs/internals/operations.md`.
import { type ContextOf, feature, t, table } from '../authoring/index.ts';
import { MOTION_PLAYER_MAX } from '../wire/space/motion.ts';

/** Further accounts are rejected with `world-full`. */
export const ACCOUNTS_MAX = 10_000_000;
/** A world that is restored every day reaches it after 27 years. Further jumps are refused. */
export const JUMPS_MAX = 10_000;

/** Time counts from 1 January 2026, which keeps the numbers short. */
const FIRST_SECOND = 1_767_225_600;
/** This allows 864,000 new players a day. More wouldn't fit the 32 bits for a player in motion frames. */
const PLAYERS_A_SECOND = 10;
/** Time-based numbers wrap after 13 years. Then a world with high numbers jumps by the margin alone. */
const PLAYER_CYCLE = 4_200_000_000;
/** This margin protects a world that gains players faster than the time-based numbers rise. */
const PLAYER_MARGIN = 10_000;
/** The accounts log commits fewer entries than this. Sessions stay below their twins (`twinOf`) until the year 2109. */
const SESSIONS_A_MS = 32;
const SESSION_MARGIN = 1_000_000;

export const jumpParts = {
  jumps: table({
    /** Jumps count from 1 without gaps, so the row count is the latest number. */
    number: t.int(1).key,
    /** Names the restore or loss that caused the jump. */
    rewind: t.text(1, 64).unique,
    atMs: t.int,
    /** The keys that staff and programs got before this time are paused. */
    keysPausedAtMs: t.int,
    accountsBefore: t.int,
    firstPlayer: t.player,
    /** A session's number is its position in the log plus this. */
    sessionOffset: t.int,
  }),
  /** Its one row counts the removed accounts. Their numbers stay used. */
  removed: table({ row: t.int.default(0).key, accounts: t.int }),
};
const desk = feature('linearizable', jumpParts);
type Jumps = ContextOf<typeof desk>['jumps'];
type Jump = ReturnType<Jumps['insert']>;

export interface Numbering {
  readonly accounts: { readonly count: number };
  readonly jumps: Pick<Jumps, 'get' | 'count'>;
  readonly removed: Pick<ContextOf<typeof desk>['removed'], 'get'>;
}

/** Describes players with consecutive numbers. */
export interface PlayerRange {
  readonly first: number;
  readonly count: number;
}

const NO_JUMP: Omit<Jump, 'number' | 'rewind'> = {
  atMs: 0,
  keysPausedAtMs: 0,
  accountsBefore: 0,
  firstPlayer: 1,
  sessionOffset: 0,
};

/** Returns the number for a new player, or `undefined` in a full world. */
export function nextPlayer(state: Numbering): number | undefined {
  const player = numberAfterLast(state);
  return state.accounts.count >= ACCOUNTS_MAX || player > MOTION_PLAYER_MAX ? undefined : player;
}

/** Returns the number of the session that the entry at `order` opens. It rises from each entry to the next. */
export function sessionAt(state: Numbering, order: number): number {
  return order + latestJump(state).sessionOffset;
}

/** Returns the jump that leaves out every number which a lost history can have used before `nowMs`. */
export function nextJump(
  state: Numbering,
  { rewind, keepsKeys }: { readonly rewind: string; readonly keepsKeys: boolean },
  nowMs: number,
): Jump {
  const seconds = Math.floor(nowMs / 1_000) - FIRST_SECOND + PLAYER_CYCLE / PLAYERS_A_SECOND;
  const byTime = ACCOUNTS_MAX + 1 + ((Math.max(0, seconds) * PLAYERS_A_SECOND) % PLAYER_CYCLE);
  return {
    number: state.jumps.count + 1,
    rewind,
    atMs: nowMs,
    keysPausedAtMs: keepsKeys ? latestJump(state).keysPausedAtMs : nowMs,
    accountsBefore: everMade(state),
    firstPlayer: Math.max(byTime, numberAfterLast(state) + PLAYER_MARGIN),
    sessionOffset: Math.max(nowMs * SESSIONS_A_MS, latestJump(state).sessionOffset + SESSION_MARGIN),
  };
}

/** Returns the numbers of all players, also of removed ones, the lowest first. */
export function playerRanges(state: Numbering): readonly PlayerRange[] {
  const { jumps } = state;
  const all = Array.from({ length: jumps.count + 1 }, (_, number) => jumps.get(number) ?? NO_JUMP);
  return all
    .map(({ firstPlayer, accountsBefore }, at) => ({
      first: firstPlayer,
      count: (all[at + 1]?.accountsBefore ?? everMade(state)) - accountsBefore,
    }))
    .filter(({ count }) => count > 0);
}

function numberAfterLast(state: Numbering): number {
  const { firstPlayer, accountsBefore } = latestJump(state);
  return firstPlayer + everMade(state) - accountsBefore;
}

function everMade({ accounts, removed }: Numbering): number {
  return accounts.count + (removed.get(0)?.accounts ?? 0);
}

/** Returns the latest jump. In a world that has none, its time is 0. */
export function latestJump({ jumps }: { readonly jumps: Numbering['jumps'] | undefined }): typeof NO_JUMP {
  return jumps === undefined || jumps.count === 0 ? NO_JUMP : (jumps.get(jumps.count) ?? NO_JUMP);
}

/** Whether one of the ranges has this player's number. */
export function isInRanges(player: number, ranges: readonly PlayerRange[]): boolean {
  return ranges.some(({ first, count }) => player >= first && player < first + count);
}
