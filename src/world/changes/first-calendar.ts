// Spares a running log the wait for the hub when a publish brings the world's first settings.
//
// `next-features.ts` calls it. The calendar begins without entries then, so the log's empty copy is a true one.
import { CALENDAR_COPY, type CalendarCopy } from '../../wire/settings/copy-calls.ts';
import type { Surroundings } from '../core/feature.ts';
import type { RunningFeature } from '../core/running-features.ts';
import { Ledger } from '../ledger/ledger.ts';

/** A new shard also gets its copy by a change of rules, perhaps during an event. It has no players yet, and must wait. */
export function beginCalendar(
  before: readonly RunningFeature[],
  next: readonly RunningFeature[],
  here: Surroundings | undefined,
): void {
  const isCopy = ({ feature }: RunningFeature): boolean => feature.name === CALENDAR_COPY;
  const copy = next.find(isCopy)?.state as CalendarCopy | undefined;
  if (copy === undefined || copy.isKnown() || before.some(isCopy)) return;
  const hasPlayers = before.some(({ state }) => state instanceof Ledger && state.occupancy.count > 0);
  if ((here?.shard ?? 0) === 0 || hasPlayers) copy.beginEmpty();
}
