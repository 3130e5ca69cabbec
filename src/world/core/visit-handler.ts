// Runs a feature's `joined` or `left` within the current entry, for the features that track players.
import { waitsForRows } from '../../wire/calls/under-way.ts';
import { encodeWith } from '../../wire/schema.ts';
import { visitor, VISITS } from '../../wire/accounts/visit-calls.ts';
import type { EntryContext } from './feature.ts';
import type { NestedCommandContext } from './nested-context.ts';
import type { RunningFeature } from './running-features.ts';

export type HandlerEnd = 'done' | 'absent' | 'unpaid';

/**
 * Calls one feature's handler. If it throws, only that call rolls back, and the log continues. Returns `absent` if
 * it needed a player whom another log has, and the caller must undo it. With `unpaid`, it has done nothing, and must
 * run again.
 */
export function callHandler(
  within: NestedCommandContext,
  call: string,
  player: number,
  guard?: { wasAbsent(): boolean },
): HandlerEnd {
  const takeBack = within.mark();
  let waits = false;
  try {
    waits = waitsForRows(
      within.decide({ session: 0, number: 0, player: 0, call, args: encodeWith(visitor, { player }) }),
    );
  } catch (cause) {
    takeBack();
    if (guard?.wasAbsent() === true) return 'absent';
    within.failed(call, cause);
  }
  if (guard?.wasAbsent() === true) return 'absent';
  return waits ? 'unpaid' : 'done';
}

/** The state of the feature that tracks who is online. */
export interface AwaitingHoldings {
  /** Runs the player's `joined`, if it has waited for their holdings. */
  readonly endWait: (player: number, context: EntryContext) => void;
}

/** Call it after a player's `holdings.open`. A welcome gift is then there when the player gets the answer. */
export function welcomeOwner(parts: readonly RunningFeature[], player: number, context: EntryContext): void {
  const visits = parts.find(({ feature }) => feature.name === VISITS)?.state as AwaitingHoldings | undefined;
  visits?.endWait(player, context);
}
