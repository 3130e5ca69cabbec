// Describes how the calendar of settings reaches each log.
//
// `services/settings/calendar-outbox.ts` makes these calls. Each version of an entry or a time zone has a stamp of its
// own. So a copy is a set of stamps, and the difference of two sets says what to send, whichever side has gone back.
import type { ServiceCall } from '../calls/command.ts';
import { type Columns, type ObjectOf, schemaOf, t } from '../columns.ts';
import { REALMS_MAX } from '../topology/realms.ts';
import { CALENDAR, ENTRY_BYTES_MAX, OPEN_ENTRIES_MAX, realmNames, zoneOffsets } from './calendar-calls.ts';

/** Every log of a world with `settings()` has this feature. */
export const CALENDAR_COPY = '$settings';
/** Each realm may have a zone, and the world has one. */
export const ZONES_MAX: number = REALMS_MAX + 1;
/** A copy keeps this many old rows beside the new ones, until the last lesson of a change. */
export const OUTDATED_MAX: number = OPEN_ENTRIES_MAX + ZONES_MAX;
const STAMPS_MAX: number = 2 * OUTDATED_MAX;

/** Says where and when an entry applies. */
export const timing = {
  entry: t.int(1),
  realms: realmNames.optional,
  isLocal: t.flag,
  /** Both count milliseconds since 1970. A local entry counts them on its realm's clock. */
  from: t.int.optional,
  until: t.int.optional,
  plannedAtMs: t.int,
  /** It has begun in all realms, so it also counts in a log whose clock is a little behind. */
  hasBegun: t.flag,
};
export type Timing = ObjectOf<typeof timing>;

/** `values` is JSON. */
export const copiedEntry = { stamp: t.int, ...timing, values: t.text(ENTRY_BYTES_MAX) };
export type CopiedEntry = ObjectOf<typeof copiedEntry>;
/** The world's own zone has an empty `realm`. */
export const copiedZone = { stamp: t.int, realm: t.text(32), offsets: zoneOffsets };
export type CopiedZone = ObjectOf<typeof copiedZone>;

const stamps = t.list(t.int, STAMPS_MAX);
const rows = {
  entries: t.list(t.object(copiedEntry), OPEN_ENTRIES_MAX),
  zones: t.list(t.object(copiedZone), ZONES_MAX),
};
/** Numbers the calendar's changes. It rises with the time, so a restored calendar repeats no number. */
const change = t.int;
/** Names a copy's state. Each lesson raises it. */
const mark = t.int;

/** The calendar answers these. */
export const ownerCalls = {
  latest: { takes: {}, returns: { change } },
  stamps: { takes: {}, returns: { stamps } },
  /** Returns the first of these rows, as many as fit into a lesson. */
  rows: { takes: { stamps }, returns: rows },
  /** Raises the calendar's number above that of a copy, after the calendar has gone back. */
  overtake: { takes: { change }, returns: {} },
} as const;

/** Each copy answers these. */
export const copyCalls = {
  /** `change` is `null` before the copy was first complete. `stamps` come only for a `mark` that is outdated. */
  known: { takes: { mark: mark.optional }, returns: { mark, change: change.optional, stamps: stamps.optional } },
  /** The copy must still have `mark`. Only a change's last lesson has `change` and `dropped`. */
  learn: {
    takes: { mark, ...rows, dropped: stamps, change: change.optional },
    returns: { mark },
    refuses: ['outdated'],
  },
} as const;
export type Lesson = ObjectOf<typeof copyCalls.learn.takes>;

function served<Takes extends Columns, Returns extends Columns>(
  name: string,
  { takes, returns }: { readonly takes: Takes; readonly returns: Returns },
): ServiceCall<ObjectOf<Takes>, ObjectOf<Returns>> {
  return { name, shape: { args: schemaOf(takes), value: schemaOf(returns), refusals: [] } };
}

export const LATEST_CHANGE = served(`${CALENDAR}.latest`, ownerCalls.latest);
export const LATEST_STAMPS = served(`${CALENDAR}.stamps`, ownerCalls.stamps);
export const STAMPED_ROWS = served(`${CALENDAR}.rows`, ownerCalls.rows);
export const OVERTAKE = served(`${CALENDAR}.overtake`, ownerCalls.overtake);
export const KNOWN_CALENDAR = served(`${CALENDAR_COPY}.known`, copyCalls.known);
export const LEARN_CALENDAR = served(`${CALENDAR_COPY}.learn`, copyCalls.learn);

/** The state of `$settings` has these methods, for the log itself. */
export interface CalendarCopy {
  /** Returns whether the log has had the whole calendar once. */
  isKnown(): boolean;
  /** Makes the copy that of a calendar without entries. Call it between two entries. */
  beginEmpty(): void;
}
