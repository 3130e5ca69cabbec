// Says whether an outbox has room for events that can wait in a table, such as news that a later event replaces.
//
// The features that `world()` adds ask here. Their events then never fill the queue that players' calls need.
import { eventStateIn } from '../core/events.ts';
import type { EntryContext } from '../core/feature.ts';
import { runningFeaturesOf } from '../core/log-features.ts';
import { ALWAYS_EVENTS_MAX } from '../core/outboxes.ts';

const SPARE_EVENTS_MAX: number = ALWAYS_EVENTS_MAX / 4;
/** A feature that found no room tries again after this time. */
export const NO_ROOM_MS = 1_000;

export function hasSpareRoom(context: Pick<EntryContext, 'here'>, to: number): boolean {
  return eventStateIn(runningFeaturesOf(context))?.outboxes.hasRoom(to, SPARE_EVENTS_MAX) === true;
}
