// Ends the locks whose outcome a loss may have taken. Any other lock lasts until its outcome.
//
// `$orders` and `$replies` call it after a restore or an accepted loss. Neither says which outcomes are lost. So the
// locks of that moment get some more minutes, in which the other outcomes arrive.
import type { EventShape } from '../../wire/events/events.ts';
import { nothing } from '../../wire/schema.ts';
import { type EventState, eventStateIn } from '../../world/core/events.ts';
import { type EntryContext, type EventTaker, taker } from '../../world/core/feature.ts';
import { runningFeaturesOf } from '../../world/core/log-features.ts';
import { nestedContextOf } from '../../world/core/nested-context.ts';
import { isRevised } from '../../world/core/revision.ts';
import { zoneHooksOf } from '../../world/division/zone-guard.ts';
import type { Zone } from '../../world/zones/zone.ts';
import type { PendingRows, WithPending } from './pending-rows.ts';

/** A log that runs takes an event well within this time. */
const TAKEN_MS_MAX = 20_000;

const doubtedOf = (feature: string): EventShape<null> => ({ name: `${feature}.doubted`, args: nothing });

/** The region's other logs hear of it too, because they may have locks of a record that this log has lost. */
export function doubtOutcomes({ pending }: WithPending, context: EntryContext): void {
  pending.doubt(context.nowMs);
  const zone = zoneHooksOf(context)?.zone as Zone | undefined;
  if (zone === undefined || !isRevised(context.here, 'rows-taken-back')) return;
  for (const log of new Set([zone.region, ...zone.owners.all.map((owner) => owner.log)]))
    if (log !== zone.number) nestedContextOf(context).emitSurely(doubtedOf(pending.feature), null, log);
}

export function doubtTaker<State extends WithPending>(feature: string): EventTaker<State> {
  return taker(doubtedOf(feature), ({ pending }: State, _none, { nowMs }) => pending.doubt(nowMs));
}

/** Returns a taker whose event counts as lost if an operator drops it. */
export function lostIfDropped<State extends WithPending>(taking: EventTaker<State>): EventTaker<State> {
  return { ...taking, dropped: (state, _args, context) => doubtOutcomes(state, context) };
}

/** Names the feature that decides the outcomes, and the events that bring them. */
export interface OutcomeSource {
  readonly decider: string;
  readonly events: readonly string[];
}

/** Ends the rows that are due. A lock stays while this log sees that its outcome may only be late. */
export function expirePending(pending: PendingRows, { decider, events }: OutcomeSource, context: EntryContext): void {
  const { here, nowMs } = context;
  pending.expire(nowMs, () => {
    const { outboxes, skipped } = eventStateIn(runningFeaturesOf(context)) as EventState;
    const isAway = (log: number | undefined): boolean =>
      log !== undefined && outboxes.waitsSince(log, nowMs - TAKEN_MS_MAX);
    return (
      [here.realm?.shard, here.homeOf(decider)].some(isAway) ||
      skipped.counts().some(({ event }) => events.includes(event))
    );
  });
}
