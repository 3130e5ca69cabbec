// Gives an event that repairs a loss only to the handlers whose own rows lack it.
//
// `logged-calls.ts` uses it for the events of a sender with `repairsEvents`. After an accepted loss, the hub and a player's
// home may remember different events. A handler belongs to the home if it uses a player's slot, and else to the hub.
import { InvalidInputError } from '../../base/errors.ts';
import { t } from '../../wire/columns.ts';
import type { EntryContext, EventContext } from '../../world/core/feature.ts';
import { nestedContextOf } from '../../world/core/nested-context.ts';
import { homeHooksOf } from '../../world/division/home-hooks.ts';
import { reach } from '../../world/findings/rule-reach.ts';

/** The hub keeps shared rows, and a player's home keeps their goods and owned rows. */
export type Keeper = 'hub' | 'home';

/** Only the handlers of this side get the event. It's `null` unless the event repairs a loss. */
export const lackedBy = t.word('hub', 'home').optional;

export interface RepairedEvent {
  readonly player: number;
  readonly lackedBy: Keeper | null;
}

/** Call it after `send`. The handlers' changes then reach the home with the sender's record, so no loss parts the two. */
export function keepForHandlers(player: number): void {
  homeHooksOf({ here: reach.log as EntryContext['here'] })?.keepForEvents(player);
}

/** Runs a handler, and takes it back unless its side lacks the event. A log without homes counts as a player's. */
export function handleIfLacked<Result>(
  news: RepairedEvent,
  context: EventContext,
  handle: () => Result,
): Result | undefined {
  const homes = homeHooksOf(context);
  if (homes === undefined) return news.lackedBy === 'hub' ? undefined : handle();
  // A restored hub may still have the event, although the slot has taken its handlers' changes home.
  if (homes.isEventAtHome && news.lackedBy === 'home') return undefined;
  const lacking = homes.isEventAtHome ? 'hub' : news.lackedBy;
  if (lacking === null) return handle();
  const takeBack = nestedContextOf(context).mark();
  const isLacked = (): boolean => homes.usesSlots === (lacking === 'home');
  try {
    const result = handle();
    if (isLacked()) return result;
  } catch (cause) {
    // A handler that has had the event may insert its row a second time.
    if (isLacked() || !(cause instanceof InvalidInputError)) throw cause;
  }
  takeBack();
  return undefined;
}
