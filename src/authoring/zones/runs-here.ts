// Tries a rule in a zoned log, for an event that must first be changed before it can go to another log.
//
// `replies-feature.ts` uses it. Other events leave all this to `$zones`.
import type { EntryContext } from '../../world/core/feature.ts';
import { OutOfReachError } from '../../world/findings/rule-reach.ts';
import { nestedContextOf } from '../../world/core/nested-context.ts';
import type { ZoneGuard } from '../../world/partitions/zoning.ts';

/** Returns `false`, and leaves nothing of the work, if it needed something that another log has. */
export function runsHere(guard: ZoneGuard, context: EntryContext, work: () => void): boolean {
  const takeBack = nestedContextOf(context).mark();
  try {
    work();
    if (!guard.wasAbsent()) return true;
  } catch (cause) {
    if (!guard.wasAbsent() && !(cause instanceof OutOfReachError)) throw cause;
  }
  takeBack();
  return false;
}
