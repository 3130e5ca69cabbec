// Runs a feature's `joined` or `left` within the current entry, for the features that track players.
import { encodeWith } from '../wire/schema.ts';
import { visitor } from '../wire/accounts/visit-calls.ts';
import type { NestedCommandContext } from './nested-context.ts';
import type { ZoneGuard } from './zones/zoning.ts';

/**
 * Calls one feature's handler. If it throws, only that call rolls back, and the log continues. Returns `false` if it
 * needed a player whom another zone has. The caller must then undo it.
 */
export function callHandler(within: NestedCommandContext, call: string, player: number, guard?: ZoneGuard): boolean {
  const takeBack = within.mark();
  try {
    within.decide({ session: 0, number: 0, player: 0, call, args: encodeWith(visitor, { player }) });
  } catch (cause) {
    takeBack();
    if (guard?.wasAbsent() === true) return false;
    within.failed(call, cause);
  }
  return guard?.wasAbsent() !== true;
}
