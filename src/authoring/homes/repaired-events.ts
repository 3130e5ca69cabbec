// Gives an event that repairs a loss only to the handlers whose own rows lack it.
//
// `logged-calls.ts` uses it for the events of a sender with `repairsEvents`. After an accepted loss, the hub and a player's
// home may remember different events. A handler belongs to the home if it uses a player's slot, and else to the hub.
import { t } from '../../wire/columns.ts';
import type { EntryContext, EventContext } from '../../world/core/feature.ts';
import { nestedContextOf } from '../../world/core/nested-context.ts';
import { homeHooksOf } from '../../world/division/home-hooks.ts';
import { reach } from '../../world/findings/rule-reach.ts';

/** The hub keeps shared rows, and a player's home keeps their goods and owned rows. */
export type Keeper = 'hub' | 'home';

/** An event needs these columns, and `player`. */
export const repairColumns = {
  /** Only the handlers of this side get the event. It's `null` unless the event repairs a loss. */
  lackedBy: t.word('hub', 'home').optional,
  /** Names the copy of the player's slot that has the sender's record. */
  slotTicket: t.int,
};

export interface Repair {
  readonly player: number;
  readonly lackedBy: Keeper | null;
  readonly slotTicket: number;
}

/** Calls `send`, and keeps the slot. The handlers' changes then reach the home with the sender's record. */
export function sendRepaired(player: number, lackedBy: Keeper | null, send: (repair: Repair) => void): void {
  const homes = homeHooksOf({ here: reach.log as EntryContext['here'] });
  send({ player, lackedBy, slotTicket: homes?.ticketOf(player) ?? 0 });
  if (lackedBy !== 'hub') homes?.keepForEvents(player);
}

/** Runs a handler, and takes it back unless its side lacks the event. A log without homes counts as a player's. */
export function handleIfLacked<Result>(
  { player, lackedBy, slotTicket }: Repair,
  context: EventContext,
  handle: () => Result,
): Result | undefined {
  const homes = homeHooksOf(context);
  if (homes === undefined) return lackedBy === 'hub' ? undefined : handle();
  // A restored hub may still have the event, although the slot has taken its handlers' changes home.
  const isAtHome = homes.isClaimedAfter(player, slotTicket);
  if (isAtHome && lackedBy === 'home') return undefined;
  const lacking = isAtHome ? 'hub' : lackedBy;
  if (lacking === null) return handle();
  const takeBack = nestedContextOf(context).mark();
  const result = handle();
  if (homes.usesSlots === (lacking === 'home')) return result;
  takeBack();
  return undefined;
}
