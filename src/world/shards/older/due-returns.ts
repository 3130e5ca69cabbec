// Takes the stored event `returnDue`, which sends home the goods of players who live in another shard.
//
// The former engine begins that work when it raises a log from revision 0. A state may still have the event for the rest.
import type { EntryContext } from '../../core/feature.ts';
import { nestedContextOf } from '../../core/nested-context.ts';
import { returnDue } from '../events.ts';
import type { Shards } from '../state.ts';
import { returnGoods } from './transfers.ts';

/** One entry returns the goods of this many players. An event to the log itself goes on with the others. */
export const RETURNED_AT_ONCE = 1_000;

/** Also tells each player's home what is locked here. */
export function returnStranded(state: Shards, { after }: { readonly after: number }, context: EntryContext): void {
  const { homes, reported } = state.tables;
  const due = Array.from(homes)
    .filter(({ player }) => player > after && (state.ledger.hasGoods(player) || reported.has(player)))
    .sort((one, other) => one.player - other.player);
  for (const { player, log: home } of due.slice(0, RETURNED_AT_ONCE)) {
    returnGoods(state, player, { home, isMoving: false }, context);
  }
  const next = due[RETURNED_AT_ONCE];
  if (next !== undefined)
    nestedContextOf(context).emitSurely(returnDue, { after: next.player - 1 }, context.here.number);
}
