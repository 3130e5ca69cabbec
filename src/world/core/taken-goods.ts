// Refuses a player's command if it takes away gold or items that must stay.
//
// `entry-work.ts` asks before and after it runs the command, and rolls a refused command back. Staff hold a player's
// goods while they investigate. Guests can't give theirs away, because anybody can create guests for free.
import { type Decision, rejected } from '../../base/errors.ts';
import type { Move } from '../../wire/staff/audit-log.ts';
import { isBoundSession } from '../../wire/calls/command.ts';
import type { SanctionRefusal } from '../../wire/staff/sanction-calls.ts';
import { isOwnFeature, traitsOf } from './stock-mark.ts';
import type { Feature } from './feature.ts';
import { inForce, type SanctionList } from './sanctions.ts';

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

/** Returns whether any player's goods may have to stay. */
export function mayHaveToStay({ list, session }: GoodsAsked): boolean {
  return isBoundSession(session) || (list !== undefined && list.countOf('hold') > 0);
}

/** `isUndone` says whether the command can be rolled back. If it can't and may move goods, it's refused now. */
export function refusedBefore(asked: GoodsAsked, feature: Feature, isUndone: boolean): Refusal | undefined {
  const isGiving = traitsOf(feature).giving?.includes(asked.call) === true;
  const own = holdOn(asked, asked.player);
  if (own !== undefined && (isOwnFeature(feature) ? !isUndone : isGiving)) return rejected('goods-held', own.reason);
  const mayGive =
    !isBoundSession(asked.session) || (isOwnFeature(feature) ? isUndone || feature.needs.length === 0 : !isGiving);
  return mayGive ? undefined : BOUND;
}

/** `asksEconomy`: the command sent the economy an event whose handlers ignore holds. Earlier bids and letters go on. */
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

/** Returns whether the goods leave the player's holdings, or are locked in them. */
function isTaken(move: Move): boolean {
  return move.from > 0 && (isGiven(move) || (move.to === 0 && !move.isLocked));
}

/** Returns whether another player gets the goods, or can take them out of the lock. */
function isGiven({ from, to, isLocked }: Move): boolean {
  return to === from ? isLocked : to !== 0;
}
