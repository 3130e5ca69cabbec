// `bluemarble world calendar` and its commands: the settings of a running game, and their planned values.
import { type Command, InvalidArgumentError } from 'commander';
import { systemClock as clock } from '../adapters/node/clock.ts';
import { openTerminal } from '../adapters/node/terminal.ts';
import type { CalendarChange } from '../host/staff/calendar.ts';
import { type AskOptions, EXIT_HELP, names, wholeNumber, withData, withJson } from './options.ts';

export interface Changing extends AskOptions {
  readonly why: string;
  readonly preview?: boolean;
  /** Prints only a failure. */
  readonly isQuiet?: boolean;
}

interface Planning extends Changing {
  readonly from?: string;
  readonly until?: string;
  readonly local?: boolean;
  readonly realms?: readonly string[];
  readonly title?: string;
}

const load = () => import('../host/staff/calendar-lists.ts');
const ports = () => ({ terminal: openTerminal(), clock });

export function calendarCommands(world: Command): void {
  const calendar = world
    .command('calendar')
    .summary('change and plan settings, without a publish')
    .description("Commands to read and plan the values of the game's settings(). See docs/build/settings.md.")
    .addHelpText('after', helpOf('show'));
  command(calendar, 'show', 'show the settings, the entries, and the logs that lack the latest change')
    .option('--past', 'list the entries that no longer count')
    .action(async ({ data: folder, json: isJson, past }: AskOptions & { readonly past?: boolean }) => {
      process.exitCode = await (await load()).showCalendar({ folder, isJson, isPast: past === true }, ports());
    });
  command(calendar, 'cells', "list a sheet's cells that you can override", 'tuning.wares medkit')
    .argument('<sheet>', 'its name, as `show` lists it')
    .argument('[text]', 'list only the cells with this in their names', '')
    .action(async (sheet: string, find: string, { data: folder, json: isJson }: AskOptions) => {
      process.exitCode = await (await load()).showCells({ sheet, find }, { folder, isJson }, ports());
    });
  const weekend = 'tuning.lootTimes=2 --from "2027-03-05 18:00" --until "2027-03-07 24:00" --local';
  changing(calendar, 'plan', 'give settings other values, now or later', weekend)
    .argument('<name=value...>', "a setting or a sheet's cell, and its value as JSON or as a plain text", withValue)
    .option('--from <time>', 'the start, in UTC unless it has an offset. The default is now')
    .option('--until <time>', 'the end. Without one, the values stay')
    .option('--local', 'each realm reads both times on its own clock')
    .option('--realms <names>', 'only these realms. The default is all, also later ones', names)
    .option('--title <text>', "the entry's name in lists")
    .action((pairs: readonly Pair[], { from, until, local, realms, title, ...options }: Planning) => {
      const args = { values: Object.fromEntries(pairs), from, until, isLocal: local === true, realms, title };
      return changeCalendar({ call: '$calendar.plan', args }, options);
    });
  changing(calendar, 'end', 'cancel a planned entry, or end a running one', '7')
    .argument('<entry>', 'its number, as `show` lists it', wholeNumber(1, Number.MAX_SAFE_INTEGER))
    .action((entry: number, options: Changing) => changeCalendar({ call: '$calendar.end', args: { entry } }, options));
  changing(calendar, 'time-zone', 'set the time zone of the world, and of each realm without one', 'Europe/Berlin')
    .argument('<zone>', 'a name such as Europe/Berlin')
    .action((timeZone: string, options: Changing) => changeCalendar(zoneChange(timeZone, null), options));
}

export function zoneChange(timeZone: string, realm: string | null, isComing = false): CalendarChange {
  return { call: '$calendar.setTimeZone', args: { realm, timeZone, isComing, offsets: undefined } };
}

/** Makes the change, and sets the exit code. */
export async function changeCalendar(change: CalendarChange, options: Changing): Promise<void> {
  const { data: folder, json: isJson, why, preview, isQuiet } = options;
  const terminal = { ...openTerminal(), ...(isQuiet === true && { print() {} }) };
  const { makeChange } = await import('../host/staff/calendar.ts');
  process.exitCode = await makeChange(
    change,
    { folder, isJson, why, isPreview: preview === true },
    { terminal, clock },
  );
}

function command(calendar: Command, name: string, summary: string, example = ''): Command {
  return withJson(withData(calendar.command(name)))
    .summary(summary)
    .description(`Use it to ${summary}.`)
    .addHelpText('after', helpOf(`${name} ${example}`.trim()));
}

function changing(calendar: Command, name: string, summary: string, example: string): Command {
  return command(calendar, name, summary, `${example} --why "spring event"`)
    .requiredOption('--why <reason>', 'the reason, for the audit log')
    .option('--preview', 'say what would happen, and change nothing');
}

function helpOf(example: string): string {
  return `\nExample:\n  bluemarble world calendar ${example}\n${EXIT_HELP}`;
}

type Pair = readonly [name: string, value: unknown];

function withValue(text: string, before: readonly Pair[] = []): readonly Pair[] {
  const [, name, value = ''] = /^([^=]+)=(.*)$/s.exec(text) ?? [];
  if (name === undefined) throw new InvalidArgumentError('Write a name and a value, such as tuning.lootTimes=2.');
  if (before.some(([other]) => other === name)) throw new InvalidArgumentError(`It gives ${name} a second value.`);
  try {
    return [...before, [name, JSON.parse(value)]];
  } catch (cause) {
    if (cause instanceof SyntaxError) return [...before, [name, value]];
    throw cause;
  }
}
