// Whose gold and items a player's command takes away, and why that may not be now.
//
// `entry-work.ts` asks before and after it has done the command, which it then takes back. Staff hold players' goods while they look.
// Players whose session is bound, such as guests, keep their own: each guest begins with some, and costs nothing.
import { type Decision, rejected } from '../base/errors.ts';
import type { Move } from '../wire/audit-log.ts';
import { isBoundSession } from '../wire/command.ts';
import type { SanctionRefusal } from '../wire/sanction-calls.ts';
import { isOwnFeature } from './stock-mark.ts';
import type { Feature } from './feature.ts';
import { inForce, type SanctionList } from './sanctions.ts';

/** Stock calls by which a player gives something away that is no move of the economy: land, and gold that the economy sends on. */
const GIVING: readonly string[] = ['land.give', 'land.sell', 'guilds.deposit'];
const BOUND = rejected('may-not-give', 'guests link their account first, and a code of support takes a day');

/** A player's command under way. */
export interface GoodsAsked {
  /** `undefined` while there are no sanctions. */
  readonly list: SanctionList | undefined;
  readonly player: number;
  readonly session: number;
  readonly call: string;
  readonly nowMs: number;
}
type Refusal = Extract<Decision<never, SanctionRefusal>, { readonly kind: 'rejected' }>;

/** Whether somebody's goods may have to stay. */
export function mayHaveToStay({ list, session }: GoodsAsked): boolean {
  return isBoundSession(session) || (list !== undefined && list.countOf('hold') > 0);
}

/** `isUndone`: whether the command can be taken back. What can't is refused before, where it may be about goods. */
export function refusedBefore(asked: GoodsAsked, feature: Feature, isUndone: boolean): Refusal | undefined {
  const own = holdOn(asked, asked.player);
  if (own !== undefined && (isOwnFeature(feature) ? !isUndone : GIVING.includes(asked.call)))
    return rejected('goods-held', own.reason);
  const mayGive =
    !isBoundSession(asked.session) ||
    (isOwnFeature(feature) ? isUndone || feature.needs.length === 0 : !GIVING.includes(asked.call));
  return mayGive ? undefined : BOUND;
}

/** `asksEconomy`: the command asks it for something, by an event. What was bid or sent before goes on, since nobody asks for that now. */
export function refusedAfter(asked: GoodsAsked, moves: readonly Move[], asksEconomy: boolean): Refusal | undefined {
  const { player, session } = asked;
  const own = asksEconomy ? holdOn(asked, player) : undefined;
  const held =
    own ??
    moves
      .filter(isTaken)
      .map(({ from }) => holdOn(asked, from))
      .find((each) => each !== undefined);
  if (held !== undefined)
    return rejected(
      'goods-held',
      held.player === player ? held.reason : 'staff look at the holdings of the other player',
    );
  return isBoundSession(session) && moves.some((move) => move.from === player && isGiven(move)) ? BOUND : undefined;
}

function holdOn({ list, nowMs }: GoodsAsked, player: number): ReturnType<typeof inForce> {
  return list && inForce(list.of(player), 'hold', nowMs);
}

/** It leaves holdings, or is locked in them. */
function isTaken(move: Move): boolean {
  return move.from > 0 && (isGiven(move) || (move.to === 0 && !move.isLocked));
}

/** Another player has it, or can get it out of the lock. */
function isGiven({ from, to, isLocked }: Move): boolean {
  return to === from ? isLocked : to !== 0;
}
