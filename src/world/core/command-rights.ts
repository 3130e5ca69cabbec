// Decides whether a caller may make a command.
//
// `entry-work.ts` asks before it runs the rule.
import { rejected } from '../../base/errors.ts';
import type { Command } from './feature.ts';
import type { LocatedCall } from './rollback-scope.ts';
import { mayCommand } from './replies.ts';
import { type Attempt, barredBy, hasEnded, mutedBy, type SanctionList, todaysName } from './sanctions.ts';
import type { NestedCommand } from './nested-context.ts';

/** Only another log may make a request. */
export function isAllowed({ call }: LocatedCall<Command>, command: NestedCommand): boolean {
  return mayCommand(call.by, command) && !call.isRequest;
}

/** Returns whether the call acts for no player. */
export function isForOthers(by: Command['by']): boolean {
  return by === 'service' || by === 'operator';
}

/** Returns why the player may not make the call now. A gateway's call for a player only needs a live session. */
export function refusalBySanctions(
  list: SanctionList,
  { part, call }: LocatedCall<Command>,
  asked: Attempt,
  args: unknown,
): ReturnType<typeof barredBy> {
  if (call.by !== 'player') return hasEnded(list, asked) ? rejected('session-expired') : undefined;
  const isExempt = call.forMuted === true || call.forBanned === true;
  const named = todaysName(asked.call, part.feature);
  return (
    barredBy(list, { ...asked, call: named, forBanned: call.forBanned }) ??
    mutedBy(list, asked, { schema: call.args, args, isExempt })
  );
}
