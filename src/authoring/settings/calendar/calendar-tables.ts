// The tables of the calendar, and what all its calls need of them: the realms' clocks, and the number of a change.
//
// Only the economy's hub fills them. Each write that copies must learn takes a new stamp.
import { t } from '../../../wire/columns.ts';
import {
  ENTRY_BYTES_MAX,
  ENTRY_VALUES_MAX,
  SETTING_NAME_MAX,
  type SettingValues,
  TITLE_MAX,
} from '../../../wire/settings/calendar-calls.ts';
import { copiedZone, timing } from '../../../wire/settings/copy-calls.ts';
import { staffName } from '../../../wire/staff/staff-calls.ts';
import type { Surroundings } from '../../../world/core/feature.ts';
import { realmsIn } from '../../../world/realms/realms-feature.ts';
import type { ReadParts } from '../../builder/context.ts';
import { type ContextOf, helperFeature } from '../../builder/feature.ts';
import { table } from '../../core/table.ts';
import { HEAD } from '../copy-tables.ts';
import { isFor, OTHER_REALMS, type RealmClock } from '../timeline.ts';
import type { WorldSettings } from '../tunables.ts';

/** `values` is JSON. */
const planned = { ...timing, title: t.text(TITLE_MAX), values: t.text(ENTRY_BYTES_MAX), by: staffName };

const calendarTables = {
  /** `bytes` counts the values of the open entries. */
  head: table({ id: t.int.key, change: t.int, bytes: t.int }),
  /** Has the entries that are planned or running. */
  open: table({
    ...planned,
    entry: t.id.index,
    stamp: t.int.unique,
    /** Names the values that no later entry has replaced. */
    names: t.list(t.text(SETTING_NAME_MAX), ENTRY_VALUES_MAX),
    /** An event is over in all realms by then. Any other entry has begun in all. */
    reviewAtMs: t.time.optional,
  }).foundBy({ name: ({ names }) => names }),
  past: table({
    ...planned,
    entry: t.int(1).key.index,
    state: t.word('over', 'ended', 'cancelled'),
    endedBy: staffName.optional,
    endedAtMs: t.int,
  }),
  zones: table({ ...copiedZone, realm: copiedZone.realm.key, stamp: t.int.unique, timeZone: t.text(64) }),
};

export const emptyCalendar = helperFeature(calendarTables);
export type Calendar = Pick<ContextOf<typeof emptyCalendar>, keyof typeof calendarTables | 'now' | 'here'>;
export type OpenEntry = ReturnType<Calendar['open']['insert']>;
export type PastEntry = ReturnType<Calendar['past']['insert']>;

/** The calendar as a query has it. */
export interface ReadCalendar {
  readonly open: Pick<ReadParts<typeof calendarTables>['open'], 'get' | 'by' | 'range' | 'all'>;
  readonly past: Pick<ReadParts<typeof calendarTables>['past'], 'range'>;
  readonly zones: Pick<ReadParts<typeof calendarTables>['zones'], 'get' | 'all'>;
  readonly now: number;
  readonly here?: Surroundings;
}

/** What the world's code says. */
export interface CalendarCode {
  readonly settings: WorldSettings;
  /** Whether the world can have realms. Otherwise all its regions have the same values. */
  readonly hasRealms: boolean;
}

export interface NamedClock extends RealmClock {
  readonly timeZone: string;
  readonly hasOwnZone: boolean;
}

export function clockNamed({ zones }: Pick<ReadCalendar, 'zones'>, realm: string): NamedClock {
  const own = zones.get(realm);
  const { offsets = [], timeZone = 'UTC' } = own ?? zones.get(OTHER_REALMS) ?? {};
  return { realm, offsets, timeZone, hasOwnZone: own !== undefined };
}

/** Returns the clocks of the realms that have players. With an entry, it returns only those that the entry is for. */
export function realmClocks(
  calendar: Pick<ReadCalendar, 'zones' | 'here'>,
  entry: Pick<OpenEntry, 'realms'> = { realms: null },
): readonly NamedClock[] {
  const known = realmsIn(calendar.here).filter(({ state }) => state !== 'merged');
  const names = known.length > 0 ? known.map(({ name }) => name) : [calendar.here?.firstRealm ?? 'world'];
  return names.filter((realm) => isFor(entry, realm)).map((realm) => clockNamed(calendar, realm));
}

/** Raises the calendar's number above `least`, and returns it. `bytes` is what the open entries gain. */
export function nextStamp({ head, now }: Calendar, { bytes = 0, least = 0 } = {}): number {
  const former = head.get(HEAD) ?? { change: 0, bytes: 0 };
  const change = Math.max(former.change + 1, least + 1, now);
  head.put({ id: HEAD, change, bytes: former.bytes + bytes });
  return change;
}

/** Returns those of an entry's values that still count. */
export function liveValues({ values, names }: Pick<OpenEntry, 'values' | 'names'>): SettingValues {
  const all = JSON.parse(values) as SettingValues;
  return Object.fromEntries(names.map((name) => [name, all[name]]));
}

export function bytesOf(text: string): number {
  return new TextEncoder().encode(text).length;
}
