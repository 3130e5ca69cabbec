// Checks a player's command against bans, mutes and ended sessions.
//
// `entry-work` calls it before the command's rule runs.
import { rejected } from '../base/errors.ts';
import type { Command } from './feature.ts';
import type { LocatedCall } from './rollback-scope.ts';
import { type Attempt, barredBy, hasEnded, mutedBy, type SanctionList, todaysName } from './sanctions.ts';

/** Why the player may not make the call now. A gateway's call for a player only needs a live session. */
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
