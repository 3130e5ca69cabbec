// The tables in which each log keeps its copy of the calendar.
//
// `calendar/copy-feature.ts` writes them, and `settings-reader.ts` reads them.
import { t } from '../../wire/columns.ts';
import {
  type CalendarCopy,
  type CopiedEntry,
  copiedEntry,
  type CopiedZone,
  copiedZone,
} from '../../wire/settings/copy-calls.ts';
import { table } from '../core/table.ts';
import { OTHER_REALMS, type RealmClock } from './timeline.ts';

/** The key of the head's only row. */
export const HEAD = 0;

export const copyTables = {
  /** `realm` is the log's own. A log that serves all realms has the first. */
  head: table({ id: t.int.key, mark: t.int, change: t.int.optional, realm: t.text(32) }),
  entries: table({ ...copiedEntry, stamp: t.int.key, turnsAtMs: t.time.optional }),
  zones: table({ ...copiedZone, stamp: t.int.key }),
};

/** The state of `$settings` has these methods. They take no steps from a rule. */
export interface CopiedCalendar extends CalendarCopy {
  /** Each lesson replaces this row. */
  head(): { readonly realm: string } | undefined;
  entries(): readonly CopiedEntry[];
  zones(): readonly CopiedZone[];
}

/** While a change arrives, a realm may have two zones. The later one counts. */
export function clockOf(zones: readonly CopiedZone[], realm: string): RealmClock {
  const zoneOf = (name: string): CopiedZone | undefined => zones.findLast((zone) => zone.realm === name);
  return { realm, offsets: (zoneOf(realm) ?? zoneOf(OTHER_REALMS))?.offsets ?? [] };
}
