// Lets the audit log attribute work done for another log to the player's original command.
//
// The sending feature puts the command into its event. `holdings` and `freight` name it when they handle the event.
import type { CommandId } from '../../wire/events/events.ts';
import type { EntryContext, EventContext } from '../core/feature.ts';
import { nestedContextOf } from '../core/nested-context.ts';

/** Returns the command that a log entry runs. */
export function commandIn(context: EntryContext): CommandId {
  const { session, number } = nestedContextOf(context);
  return { session, number };
}

/** Names the command that changed gold or items, for the audit log. */
export function bookedAs(
  context: EventContext,
  call: string,
  { player, command }: { readonly player: number; readonly command?: CommandId },
): void {
  nestedContextOf(context).sends({ session: 0, number: 0, ...command, player, call });
}
