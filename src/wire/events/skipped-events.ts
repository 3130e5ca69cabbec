// Calls about the events that a log has skipped and keeps, because a handler threw or no rule could read them.
//
// `world/core/skipped-events.ts` answers them, `status` shows the counts, and staff make the commands with
// `bluemarble feature call`.
import { type Shape, shape } from '../calls/call-shape.ts';
import { EVENT_NAME_MAX } from './events.ts';
import { integer, list, nothing, object, text } from '../schema.ts';

export const SKIPPED_EVENTS = 'events.skipped';
export const WAITING_EVENTS = 'events.waiting';
export const RETRY_EVENTS = 'events.retry';
export const DROP_EVENTS = 'events.drop';

/** A log keeps at most this many: 8 MB, if each has the largest size. */
export const SKIPPED_EVENTS_MAX = 4_096;
/** Players can cause rejections. So a rejected event joins only a list below this size, and otherwise waits. */
export const REJECTED_EVENTS_MAX = 1_024;
/** A log keeps this many events that wait because goods were refused. Further ones are skipped. */
export const WAITING_EVENTS_MAX = 65_536;
/** Beyond this many for one player, or half of all room, each new waiting event costs its senders storage. */
export const PLAYER_WAITING_EVENTS_MAX = 2_048;
export const EXCESS_EVENT_BYTES = 65_536;

export interface SkippedCount {
  readonly event: string;
  readonly count: number;
}

export interface RetriedEvents {
  readonly taken: number;
  /** The log still keeps so many. */
  readonly left: number;
  /** The `after` of the next call, or 0 if this call has reached the last event. */
  readonly next: number;
}

const count = integer(0, Number.MAX_SAFE_INTEGER);
const event = text(0, EVENT_NAME_MAX);

export const skippedEvents: Shape<null, readonly SkippedCount[], never> = shape(
  nothing,
  list(object({ event, count }), SKIPPED_EVENTS_MAX),
  [],
);

/** Counts the events that the log tries again by itself. */
export const waitingEvents: Shape<null, number, never> = shape(nothing, count, []);

/** Hands the events to their takers again, oldest first. The first call has `after: 0`. */
export const retryEvents: Shape<{ readonly after: number }, RetriedEvents, 'unknown-call'> = shape(
  object({ after: count }),
  object({ taken: count, left: count, next: count }),
  ['unknown-call'],
);

/** Deletes the events of one name for good. */
export const dropEvents: Shape<{ readonly event: string }, { readonly dropped: number }, 'unknown-call'> = shape(
  object({ event }),
  object({ dropped: count }),
  ['unknown-call'],
);
