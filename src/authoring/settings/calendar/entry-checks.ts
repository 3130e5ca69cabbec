// Decides whether the calendar can take an entry, and whether its entries fit a publish.
//
// `calendar-changes.ts` asks. Each refusal has a sentence for the designer.
import { InvalidInputError } from '../../../base/errors.ts';
import { listed } from '../../../base/listed.ts';
import { isMisspelling } from '../../../base/misspelling.ts';
import { shortened } from '../../../base/shortened.ts';
import type { Rejection } from '../../../wire/calls/offer.ts';
import { type Plan, SETTING_NAME_MAX, type SettingValues } from '../../../wire/settings/calendar-calls.ts';
import type { Timing } from '../../../wire/settings/copy-calls.ts';
import { reject } from '../../core/reject.ts';
import { quoted } from '../../data/given-rows.ts';
import { isFor, momentOf, OTHER_REALMS, spanOf } from '../timeline.ts';
import { tunableNamed, valueFor, type WorldSettings } from '../tunables.ts';
import { entryName } from './calendar-sentences.ts';
import {
  type CalendarCode,
  clockNamed,
  liveValues,
  type NamedClock,
  type OpenEntry,
  type ReadCalendar,
  realmClocks,
} from './calendar-tables.ts';
import { dayAndTime, readTime } from './calendar-times.ts';

/** A start may lie this far back, because a form takes time. An earlier one is probably a wrong date. */
const LATE_MS_MAX = 15 * 60_000;
const YEARS_AHEAD_MAX = 5;
const YEAR_MS = 366 * 86_400_000;
/** A refused publish names this many entries. */
const NAMED_MAX = 5;

export function valuesRefusal(
  values: SettingValues,
  all: WorldSettings,
): Rejection<'no-such-setting'> | Rejection<'bad-value'> | undefined {
  for (const [name, given] of Object.entries(values)) {
    const tunable = tunableNamed(all, name);
    const shown = shortened(name, SETTING_NAME_MAX);
    if (tunable === undefined)
      return reject('no-such-setting', `The game has no setting ${shown}.${advice(all, name)}`);
    const value = valueFor(tunable, given);
    if (value instanceof InvalidInputError)
      return reject('bad-value', `${name} can't be ${quoted(given)}: ${value.message}.`);
  }
  return undefined;
}

function advice(all: WorldSettings, name: string): string {
  const [part = '', own = ''] = name.split('.');
  const columns = all.get(part)?.sheets.get(own)?.overridable;
  if (columns !== undefined)
    return ` Write ${part}.${own}.KEY.COLUMN, with a row's key and one of: ${listed(columns)}.`;
  const names = [...all].flatMap(([each, declared]) => Array.from(declared.columns.keys(), (key) => `${each}.${key}`));
  const near = names.find((each) => isMisspelling(name.toLowerCase(), each.toLowerCase()) || each.endsWith(`.${name}`));
  return near === undefined ? '' : ` Did you mean ${near}?`;
}

export function realmsRefusal(
  calendar: ReadCalendar,
  realms: readonly string[],
  { hasRealms }: Pick<CalendarCode, 'hasRealms'>,
): Rejection<'no-such-realm'> | undefined {
  if (!hasRealms) return reject('no-such-realm', 'This world has no realms, and all its regions share their values.');
  const known = realmClocks(calendar).map(({ realm }) => realm);
  if (realms.length === 0) return reject('no-such-realm', 'Name a realm, or leave the list out for all realms.');
  const unknown = realms.find((realm) => !known.includes(realm));
  if (unknown === undefined) return undefined;
  return reject('no-such-realm', `The world has no realm ${unknown}. It has ${listed(known)}.`);
}

/** Returns a plan's start and end, or a sentence that says what is wrong. */
export function timesOf(calendar: ReadCalendar, plan: Plan): Pick<Timing, 'from' | 'until'> | string {
  const [from = null, until = null] = [plan.from, plan.until].map((text) => text && readTime(text, plan.isLocal));
  if (typeof from === 'string') return from;
  if (typeof until === 'string') return until;
  const { now } = calendar;
  const clocks = realmClocks(calendar, plan);
  const lastMs = (time: number): number =>
    plan.isLocal ? Math.max(...clocks.map(({ offsets }) => momentOf(time, offsets))) : time;
  const today = `It's ${dayAndTime(now)} UTC now.`;
  if (from !== null && until !== null && until <= from) return 'The end must come after the start.';
  if (until !== null && lastMs(until) <= now) return `The end has passed already. ${today}`;
  if (from !== null && lastMs(from) < now - LATE_MS_MAX)
    return `The start has passed already. ${today} Leave the start out to begin at once.`;
  if (Math.max(from ?? 0, until ?? 0) > now + YEARS_AHEAD_MAX * YEAR_MS)
    return `The calendar reaches ${YEARS_AHEAD_MAX} years ahead. ${today}`;
  return { from, until };
}

/** Returns a sentence if the event shares a moment and a value with another, in any present or later realm. */
export function overlapOf(calendar: ReadCalendar, event: OpenEntry, { hasRealms }: CalendarCode): string | undefined {
  if (event.until === null) return undefined;
  const realms = [...realmClocks(calendar), ...calendar.zones.all(), { realm: OTHER_REALMS }].map(({ realm }) => realm);
  const own = [...new Set(realms)].filter((realm) => isFor(event, realm)).map((realm) => clockNamed(calendar, realm));
  const compared = new Set([event.entry]);
  for (const name of event.names) {
    for (const other of calendar.open.by('name', name)) {
      if (other.until === null || compared.has(other.entry)) continue;
      compared.add(other.entry);
      for (const clock of own.filter(({ realm }) => isFor(other, realm))) {
        const [one, two] = [spanOf(event, clock), spanOf(other, clock)];
        const fromMs = Math.max(one.fromMs, two.fromMs, calendar.now);
        if (fromMs < Math.min(one.untilMs, two.untilMs))
          return `${entryName(other)} also sets ${name} on ${dayAndTime(fromMs)} UTC${hasRealms ? placeOf(clock, [event, other]) : ''}`;
      }
    }
  }
  return undefined;
}

function placeOf({ realm, timeZone }: NamedClock, both: readonly Timing[]): string {
  if (both.every(({ realms, isLocal }) => realms === null && !isLocal)) return '';
  return realm === OTHER_REALMS ? `, in later realms with the time zone ${timeZone}` : `, in ${realm}`;
}

/** Returns why the open entries don't fit this code, if they don't. */
export function misfitOf({ open }: Pick<ReadCalendar, 'open'>, all: WorldSettings): string | undefined {
  const misfits = open.all().flatMap((entry) =>
    Object.entries(liveValues(entry)).flatMap(([name, given]) => {
      const tunable = tunableNamed(all, name);
      const value = tunable && valueFor(tunable, given);
      if (tunable !== undefined && !(value instanceof InvalidInputError)) return [];
      const why = value instanceof InvalidInputError ? `but now ${value.message}` : 'which this code lacks';
      return [{ entry: entry.entry, text: `${entryName(entry)} sets ${name} to ${quoted(given)}, ${why}` }];
    }),
  );
  const [first] = misfits;
  if (first === undefined) return undefined;
  const more = misfits.length > NAMED_MAX ? `, and ${misfits.length - NAMED_MAX} more values don't fit` : '';
  const texts = misfits.slice(0, NAMED_MAX).map(({ text }) => text);
  return (
    `the calendar's ${texts.join(', and ')}${more}. ` +
    `Keep the setting as it was, or first run \`bluemarble world calendar end ${first.entry} --why REASON\``
  );
}
