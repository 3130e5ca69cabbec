// `bluemarble world calendar show` and `cells`: lists settings with their present values, and the calendar's entries.
import { listed } from '../../base/listed.ts';
import { shortened } from '../../base/shortened.ts';
import type { Form } from '../../wire/form.ts';
import {
  LIST_CELLS,
  LIST_ENTRIES,
  LIST_SETTINGS,
  type ListedEntry,
  type ListedSetting,
  type SettingsList,
} from '../../wire/settings/calendar-calls.ts';
import { type AskOptions, type CommandPorts, EXIT_NOT_DONE } from '../core/commands.ts';
import { count, plainText, printResult } from '../core/lines.ts';
import { explainRefusal, reachLine, reachOf } from './calendar.ts';
import { callOrReport, worldIn } from './calls.ts';

/** A line shows this much of a value. `--json` has all of it. */
const VALUE_MAX = 60;

export async function showCalendar(
  { folder, isJson, isPast }: AskOptions & { readonly isPast: boolean },
  ports: CommandPorts,
): Promise<number> {
  const world = worldIn(folder, ports.terminal);
  const list = world && (await callOrReport(world, { call: LIST_SETTINGS, args: {} }, ports, explainRefusal))?.value;
  if (world === undefined || list === undefined) return EXIT_NOT_DONE;
  const entries: ListedEntry[] = [];
  let before: number | null = null;
  do {
    const args: { past: boolean; before: number | null } = { past: isPast, before };
    const page = await callOrReport(world, { call: LIST_ENTRIES, args }, ports);
    if (page === undefined) return EXIT_NOT_DONE;
    entries.push(...page.value.entries);
    before = page.value.next;
  } while (before !== null);
  const logs = await reachOf(world, ports);
  const none = isPast ? 'No entry is over yet.' : 'Nothing is planned or running.';
  const lines = [
    ...settingLines(list.settings),
    ...list.sheets.map(
      ({ name, rows, columns }) => `${name}: a sheet with ${count(rows, 'row')}, and the cells ${listed(columns)}`,
    ),
    '',
    ...(entries.length === 0 ? [none] : entries.flatMap(entryLines)),
    '',
    zonesLine(list),
    reachLine(logs),
  ];
  printResult(ports.terminal, isJson, { ...list, entries, logs }, lines.map(plainText));
  return 0;
}

export async function showCells(
  asked: { readonly sheet: string; readonly find: string },
  { folder, isJson }: AskOptions,
  ports: CommandPorts,
): Promise<number> {
  const world = worldIn(folder, ports.terminal);
  if (world === undefined) return EXIT_NOT_DONE;
  const cells: ListedSetting[] = [];
  for (let after: number | null = 0; after !== null;) {
    const args: typeof asked & { after: number } = { ...asked, after };
    const page = await callOrReport(world, { call: LIST_CELLS, args }, ports, explainRefusal);
    if (page === undefined) return EXIT_NOT_DONE;
    cells.push(...page.value.cells);
    after = page.value.next;
  }
  const lines = cells.length === 0 ? ['No cell has that in its name.'] : settingLines(cells);
  printResult(ports.terminal, isJson, cells, lines.map(plainText));
  return 0;
}

function settingLines(settings: readonly ListedSetting[]): readonly string[] {
  return settings.map(({ name, form, default: initial, isSeen, present }) => {
    const values = present.map(({ realms, value, entry }) => {
      const where = present.length === 1 ? '' : ` in ${listed(realms)}`;
      return `${valueText(value)}${where}${entry === null ? '' : ` (entry ${entry})`}`;
    });
    const isChanged = present.some(({ entry }) => entry !== null);
    const notes = [allowed(form), isChanged && `default ${valueText(initial)}`, isSeen && 'clients see it'];
    return `${name} = ${values.join(', ')}  [${notes.filter((note) => note !== false).join('; ')}]`;
  });
}

function allowed(form: Form): string {
  switch (form.kind) {
    case 'integer':
    case 'decimal':
      return form.max >= Number.MAX_SAFE_INTEGER ? `from ${form.min}` : `${form.min} to ${form.max}`;
    case 'flag':
      return 'true or false';
    case 'word':
      return listed(form.words);
    case 'text':
      return `up to ${form.max} characters`;
    case 'optional':
      return `${allowed(form.of)}, or null`;
    case 'list':
      return `a list of up to ${form.max}`;
    case 'object':
    case 'nothing':
    case 'any':
      return 'JSON';
  }
}

function entryLines({ entry, title, state, by, endedBy, values, when }: ListedEntry): readonly string[] {
  const named = title === '' ? '' : ` ${JSON.stringify(title)}`;
  return [
    `Entry ${entry}${named}, by ${by}: ${state}${endedBy === null ? '' : ` by ${endedBy}`}`,
    ...Object.entries(values).map(([name, value]) => `  ${name} = ${valueText(value)}`),
    `  ${when}`,
  ];
}

function zonesLine({ realms, timeZone }: SettingsList): string {
  const own = realms.filter(({ hasOwnZone }) => hasOwnZone).map((realm) => `${realm.timeZone} in ${realm.name}`);
  return own.length === 0
    ? `Local time is ${timeZone}.`
    : `Local time is ${own.join(', ')}, and elsewhere ${timeZone}.`;
}

function valueText(value: unknown): string {
  return shortened(JSON.stringify(value), VALUE_MAX);
}
