// Answers the queries by which staff read the calendar: its settings, the cells of a sheet, and its entries.
//
// `calendar-features.ts` makes them the queries of `$calendar`. They show no player, so every role may ask.
import { listed } from '../../../base/listed.ts';
import type { Rejection } from '../../../wire/calls/offer.ts';
import { formOf } from '../../../wire/schema.ts';
import {
  CELLS_PER_PAGE,
  type CellsPage,
  ENTRIES_PER_PAGE,
  type EntriesPage,
  type ListedEntry,
  type ListedSetting,
  type SettingsList,
  type SettingValues,
} from '../../../wire/settings/calendar-calls.ts';
import { reject } from '../../core/reject.ts';
import { OTHER_REALMS, spanOf, winnerAmong } from '../timeline.ts';
import { cellNames, type Tunable, tunableNamed } from '../tunables.ts';
import { hasStarted } from './calendar-changes.ts';
import { whenSentence } from './calendar-sentences.ts';
import {
  type CalendarCode,
  clockNamed,
  liveValues,
  type NamedClock,
  type OpenEntry,
  type PastEntry,
  type ReadCalendar,
  realmClocks,
} from './calendar-tables.ts';
import { timeText } from './calendar-times.ts';

export function listSettings(calendar: ReadCalendar, code: CalendarCode): SettingsList {
  const clocks = realmClocks(calendar);
  const names = [...code.settings].flatMap(([part, { columns }]) =>
    Array.from(columns.keys(), (own) => `${part}.${own}`),
  );
  return {
    nowMs: calendar.now,
    timeZone: clockNamed(calendar, OTHER_REALMS).timeZone,
    realms: clocks.map(({ realm, timeZone, hasOwnZone }) => ({ name: realm, timeZone, hasOwnZone })),
    settings: names.map((name) => listedSetting(calendar, code, { name, clocks })),
    sheets: sheetsIn(code).map(({ name, sheet }) => ({ name, rows: sheet.places.size, columns: sheet.overridable })),
  };
}

export function listCells(
  calendar: ReadCalendar,
  { sheet: name, find, after }: { readonly sheet: string; readonly find: string; readonly after: number },
  code: CalendarCode,
): CellsPage | Rejection<'no-such-sheet'> {
  const sheets = sheetsIn(code);
  const sheet = sheets.find((each) => each.name === name)?.sheet;
  if (sheet === undefined) {
    const known = sheets.length === 0 ? 'none' : listed(sheets.map((each) => each.name));
    return reject('no-such-sheet', `The game has no sheet ${name}. It has ${known}.`);
  }
  const [clocks, sought] = [realmClocks(calendar), find.toLowerCase()];
  const found = cellNames(name, sheet).filter((cell) => cell.slice(name.length).toLowerCase().includes(sought));
  const names = found
    .drop(after)
    .take(CELLS_PER_PAGE + 1)
    .toArray();
  return {
    cells: names.slice(0, CELLS_PER_PAGE).map((cell) => listedSetting(calendar, code, { name: cell, clocks })),
    next: names.length > CELLS_PER_PAGE ? after + CELLS_PER_PAGE : null,
  };
}

export function listEntries(
  calendar: ReadCalendar,
  { past, before }: { readonly past: boolean; readonly before: number | null },
  code: CalendarCode,
): EntriesPage {
  const page = { descending: true, max: ENTRIES_PER_PAGE + 1, ...(before !== null && { below: before }) };
  const rows = past ? calendar.past.range('entry', page) : calendar.open.range('entry', page);
  const entries = rows.slice(0, ENTRIES_PER_PAGE).map((row) => listedEntry(calendar, row, code));
  return { entries, next: rows.length > ENTRIES_PER_PAGE ? (entries.at(-1)?.entry ?? null) : null };
}

function sheetsIn({ settings }: CalendarCode) {
  return [...settings].flatMap(([part, { sheets }]) =>
    Array.from(sheets, ([own, sheet]) => ({ name: `${part}.${own}`, sheet })),
  );
}

function listedSetting(
  { open, now }: ReadCalendar,
  { settings }: CalendarCode,
  { name, clocks }: { readonly name: string; readonly clocks: readonly NamedClock[] },
): ListedSetting {
  const { column, initial, cell } = tunableNamed(settings, name) as Tunable;
  const entries = open.by('name', name);
  const byWinner = Map.groupBy(clocks, (clock) => winnerAmong(entries, clock, now));
  return {
    name,
    form: formOf(column['~column'].schema),
    default: initial,
    isSeen: cell === undefined && column['~column'].traits.includes('seen'),
    present: Array.from(byWinner, ([winner, own]) => ({
      realms: own.map(({ realm }) => realm),
      value: winner === undefined ? initial : liveValues(winner)[name],
      entry: winner?.entry ?? null,
    })),
  };
}

function listedEntry(calendar: ReadCalendar, row: OpenEntry | PastEntry, code: CalendarCode): ListedEntry {
  const { entry, title, realms, from, until, isLocal, by, plannedAtMs } = row;
  const bySpan = Map.groupBy(realmClocks(calendar, row), (clock) => JSON.stringify(spanOf(row, clock)));
  const spans = Array.from(bySpan.values(), (own) => {
    const { fromMs, untilMs } = spanOf(row, own[0] as NamedClock);
    return { realms: own.map(({ realm }) => realm), fromMs, untilMs: until === null ? null : untilMs };
  });
  const isPast = 'state' in row;
  return {
    ...{ entry, title, realms, isLocal, by, plannedAtMs, spans },
    values: isPast ? (JSON.parse(row.values) as SettingValues) : liveValues(row),
    from: from === null ? null : timeText(from),
    until: until === null ? null : timeText(until),
    state: isPast ? row.state : hasStarted(calendar, row) ? 'running' : 'planned',
    endedBy: isPast ? row.endedBy : null,
    endedAtMs: isPast ? row.endedAtMs : null,
    when: whenSentence(row, code),
  };
}
