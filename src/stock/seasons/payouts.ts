// Pays each final rank of a season once.
//
// `seasons.ts` runs these rules. A prize takes three steps, and each is a timer that does a small portion:
// 1. The hub lists it in `owed`, by the options that are published then.
// 2. The hub moves it into its player's own rows, with a receipt. A player who has that receipt gets nothing more.
// 3. The player's home gives the goods once they fit, and needs no other log for that.
import { keepForHandlers } from '../../authoring/homes/repaired-events.ts';
import { InvalidInputError } from '../../base/errors.ts';
import { resultsBetween } from './board.ts';
import { mayHandOver } from './closing.ts';
import { SEASONS_MAX } from './season-news.ts';
import { DAY_MS, type Kinds, type SeasonRules } from './season-options.ts';
import { momentOf, type SeasonState } from './season-tables.ts';
import { numbered } from './standings.ts';

// Logs replay by these figures, so they must stay.
const LISTED_PER_STEP = 250;
const LIST_EVERY_MS = 200;
/** The hub borrows these players at once. */
const HANDED_PER_STEP = 32;
const HAND_EVERY_MS = 100;
/** A realm that lacks a season's ranks gets its prizes later. */
const RANKS_WAIT_MS = 10_000;
const AGAIN_MS_MIN = 60_000;
const AGAIN_MS_MAX = DAY_MS / 4;
/** A prize that has found no room by then is lost. */
const WAIT_MS_MAX = 366 * DAY_MS;

type Row<Part extends 'lists' | 'lines' | 'unpaid'> = ReturnType<SeasonState[Part]['put']>;

/** A loss may make the hub begin a season's list again. */
export function beginList({ board, lists, now }: SeasonState, { season }: { readonly season: number }): void {
  const { listed = 0, earlier = 0 } = lists.get(season) ?? {};
  const { listedAt = null, players = 0 } = numbered(board.rows, season) ?? {};
  lists.put({ season, listed: 0, earlier: listedAt === null ? Math.max(listed, earlier) : players, at: now });
}

export function listPrizes(state: SeasonState, list: Row<'lists'>, rules: SeasonRules, kinds: Kinds): void {
  const { board, lists, owed, realms, now } = state;
  const season = numbered(board.rows, list.season);
  if (season === undefined) return void lists.delete(list.season);
  const { beginsAt, number, players, listedAt } = season;
  const listed = Math.min(players, list.listed + LISTED_PER_STEP);
  for (const { rank, player, points } of resultsBetween(board.rows, beginsAt, list.listed, listed)) {
    const prize = rules.prizeOf(rank, players, kinds);
    if (prize === undefined || owed.get({ player, season: number })) continue;
    const realm = realms.of(player);
    owed.insert({ player, season: number, rank, points, ...prize, realm, isRepeat: rank <= list.earlier });
    openLine(state, realm);
  }
  if (listed < players) return void lists.update(list.season, { listed, at: now + LIST_EVERY_MS });
  lists.delete(list.season);
  board.rows.seasons.update(beginsAt, { listedAt: listedAt ?? now });
}

function openLine({ lines, now }: SeasonState, realm: string): void {
  if (!lines.get(realm)) lines.insert({ realm, at: now + HAND_EVERY_MS });
}

export function handOver(state: SeasonState, { realm }: Row<'lines'>): void {
  const { board, owed, lines, realms, status, unpaid, send, now } = state;
  const next = owed.range('line', { where: { realm }, max: HANDED_PER_STEP });
  const numbers = [...new Set(next.map(({ season }) => season))];
  const seasons = numbers.flatMap((number) => numbered(board.rows, number) ?? []);
  if (!seasons.every((season) => mayHandOver(board.rows, realm, season, momentOf(state))))
    return void lines.update(realm, { at: now + RANKS_WAIT_MS });
  if (next.length < HANDED_PER_STEP) lines.delete(realm);
  else lines.update(realm, { at: now + HAND_EVERY_MS });
  for (const prize of next) {
    const { player, season } = prize;
    const home = realms.of(player);
    if (home !== realm) {
      openLine(state, owed.update(prize, { realm: home }).realm);
      continue;
    }
    owed.delete(prize);
    const [isNew, { realm: _line, isRepeat, ...own }] = [takeReceipt(state, player, season), prize];
    if ((isRepeat && !isNew) || status.of(player, now) !== 'active') continue;
    if (isNew && own.gold + own.items.length + own.stacks.length > 0) unpaid.insert({ ...own, since: now, at: now });
    send('placed', { ...prize, lackedBy: isRepeat ? 'home' : isNew ? null : 'hub' });
    keepForHandlers(player);
  }
}

/** Returns `false` if the player has had this season's prize. */
function takeReceipt({ receipts }: SeasonState, player: number, season: number): boolean {
  const before = receipts.get(player)?.seasons ?? [];
  const seasons = [...before, season].toSorted((a, b) => a - b).slice(-SEASONS_MAX);
  if (before.includes(season) || !seasons.includes(season)) return false;
  receipts.put({ player, seasons });
  return true;
}

/** Gives a prize, or else sets the time of the next try. */
export function pay(state: SeasonState, prize: Row<'unpaid'>): void {
  const { goods, unpaid, status, tell, now } = state;
  const { player, gold, items, stacks, since } = prize;
  if (status.of(player, now) !== 'active' || now > since + WAIT_MS_MAX) return void unpaid.delete(prize);
  if (goods.room(player, { gold, items: items.length, ...(stacks.length > 0 && { stacks }) }) !== undefined) {
    // A player who never returns must cost next to nothing.
    const waitMs = Math.min(AGAIN_MS_MAX, Math.max(AGAIN_MS_MIN, Math.floor((now - since) / 10)));
    return void unpaid.update(prize, { at: now + waitMs });
  }
  let refused: string | undefined = gold > 0 ? goods.earn(player, gold) : undefined;
  for (const kind of items) goods.make(player, kind);
  for (const { kind, count } of stacks) refused ??= goods.give(player, kind, { count });
  if (refused !== undefined) throw new InvalidInputError(`the prize of player ${player} was refused with "${refused}"`);
  unpaid.delete(prize);
  tell(player, 'paid', prize);
}
