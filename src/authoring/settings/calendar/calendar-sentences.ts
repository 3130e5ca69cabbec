// Says in plain words what an entry does. Staff read these sentences in previews, answers and lists.
import { listed } from '../../../base/listed.ts';
import type { Timing } from '../../../wire/settings/copy-calls.ts';
import { quoted } from '../../data/given-rows.ts';
import { spanOf, winnerAmong } from '../timeline.ts';
import { tunableNamed } from '../tunables.ts';
import {
  type CalendarCode,
  liveValues,
  type NamedClock,
  type OpenEntry,
  type ReadCalendar,
  realmClocks,
} from './calendar-tables.ts';
import { dayAndTime } from './calendar-times.ts';

/** An answer names this many values, and as many zones. It counts the rest. */
const SHOWN_MAX = 12;

export function entryName({ entry, title }: Pick<OpenEntry, 'entry' | 'title'>): string {
  return title === '' ? `entry ${entry}` : `entry ${entry} (${JSON.stringify(title)})`;
}

/** Says where and when an entry applies. */
export function whenSentence({ realms, from, until, isLocal }: Timing, { hasRealms }: CalendarCode): string {
  const where = hasRealms ? ` in ${realms === null ? 'all realms' : listed(realms)}` : '';
  const start = from === null ? 'at once' : `from ${dayAndTime(from)}`;
  const clock = isLocal ? (hasRealms ? ", in each realm's local time" : ', in local time') : ' UTC';
  if (until !== null) return `It applies${where} ${start} until ${dayAndTime(until)}${clock}.`;
  return `It applies${where} ${start}${from === null ? '' : clock}, and has no end.`;
}

/** Describes a new entry, before it's in the table. */
export function plannedSentences(calendar: ReadCalendar, entry: OpenEntry, code: CalendarCode): readonly string[] {
  const clocks = realmClocks(calendar, entry);
  const values = Object.entries(liveValues(entry)).map(([name, value]) => {
    const before = valuesOf(calendar, code, { name, clocks, atMs: (clock) => spanOf(entry, clock).fromMs, entry });
    return `${name} becomes ${quoted(value)}, in place of ${before}.`;
  });
  return [
    ...withRest(values, 'values'),
    whenSentence(entry, code),
    ...(entry.isLocal ? withRest(zoneSentences(entry, clocks, code), 'time zones') : []),
    ...(entry.until === null ? coveringSentences(calendar, entry, clocks) : []),
  ];
}

/** Describes the end of an entry, after it has left the table. */
export function endedSentences(
  calendar: ReadCalendar,
  entry: OpenEntry,
  code: CalendarCode,
  isRunning: boolean,
): readonly string[] {
  if (!isRunning) return [`The calendar drops ${entryName(entry)}, which hasn't begun.`];
  const clocks = realmClocks(calendar, entry);
  const values = entry.names.map(
    (name) => `${name} is then ${valuesOf(calendar, code, { name, clocks, atMs: () => calendar.now })}.`,
  );
  return [`The calendar ends ${entryName(entry)} at once.`, ...withRest(values, 'values')];
}

interface AskedValue {
  readonly name: string;
  readonly clocks: readonly NamedClock[];
  atMs(clock: NamedClock): number;
  /** An entry without an end replaces only the usual value. */
  readonly entry?: Timing;
}

/** Writes a setting's value, or its values in each realm if they differ. */
function valuesOf(calendar: ReadCalendar, code: CalendarCode, { name, clocks, atMs, entry }: AskedValue): string {
  const others = calendar.open.by('name', name).filter(({ until }) => entry?.until !== null || until === null);
  const groups = Map.groupBy(clocks, (clock) => {
    const winner = winnerAmong(others, clock, atMs(clock));
    return quoted(winner === undefined ? tunableNamed(code.settings, name)?.initial : liveValues(winner)[name]);
  });
  const texts = Array.from(groups, ([value, own]) => (groups.size === 1 ? value : `${value} in ${namesOf(own, 2)}`));
  return listed(texts, 4);
}

function zoneSentences(entry: Timing, clocks: readonly NamedClock[], { hasRealms }: CalendarCode): readonly string[] {
  return Array.from(
    Map.groupBy(clocks, ({ timeZone }) => timeZone),
    ([timeZone, own]) => {
      const { fromMs, untilMs } = spanOf(entry, own[0] as NamedClock);
      const place = hasRealms ? `${namesOf(own)} (${timeZone})` : timeZone;
      if (untilMs <= fromMs) return `In ${place}, that time is over already.`;
      const start = fromMs === entry.plannedAtMs ? 'now' : dayAndTime(fromMs);
      const span = untilMs === Infinity ? start : `${start} to ${dayAndTime(untilMs)}`;
      return `In ${place}, that is ${span}${span === 'now' ? '' : ' UTC'}.`;
    },
  );
}

/** A designer would wonder why players don't get a new usual value. */
function coveringSentences(calendar: ReadCalendar, entry: OpenEntry, clocks: readonly NamedClock[]): readonly string[] {
  const events = entry.names.flatMap((name) => calendar.open.by('name', name)).filter(({ until }) => until !== null);
  const covering = clocks.flatMap((clock) => winnerAmong(events, clock, spanOf(entry, clock).fromMs) ?? []);
  return covering.slice(0, 1).map((event) => `The event in ${entryName(event)} lies on top of it, until that ends.`);
}

function namesOf(clocks: readonly NamedClock[], max?: number): string {
  const names = clocks.map(({ realm }) => realm);
  return listed(names, max);
}

function withRest(sentences: readonly string[], what: string): readonly string[] {
  const more = sentences.length - SHOWN_MAX;
  return more <= 1 ? sentences : [...sentences.slice(0, SHOWN_MAX), `It concerns ${more} more ${what}.`];
}
