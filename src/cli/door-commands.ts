// `bluemarble world door` and its commands: the announcement, maintenance and the lowest version.
import { type Command, InvalidArgumentError, Option } from 'commander';
import { systemClock as clock } from '../adapters/node/clock.ts';
import { openTerminal } from '../adapters/node/terminal.ts';
import type { DoorChange } from '../host/staff/door.ts';
import { type AskOptions, duration, EXIT_HELP, withData, withJson } from './options.ts';

interface Changing extends AskOptions {
  readonly why: string;
  readonly preview?: boolean;
  readonly for?: number;
  readonly in?: number;
  readonly at?: number;
  readonly force?: boolean;
}

export function doorCommands(world: Command): void {
  const door = world
    .command('door')
    .summary('announce a text, start maintenance, or turn old games away')
    .description('Commands to say who may play, and what players read. See docs/operate/door.md.')
    .addHelpText('after', helpOf('show'));
  withJson(withData(door.command('show')))
    .summary('show the announcement, maintenance and the lowest version')
    .description('Shows the door, and the versions with which players have lately logged in.')
    .addHelpText('after', helpOf('show'))
    .action(async ({ data: folder, json: isJson }: AskOptions) => {
      const { showDoor } = await import('../host/staff/door.ts');
      process.exitCode = await showDoor({ folder, isJson }, { terminal: openTerminal(), clock });
    });
  changing(door, 'announce', 'show a text to all players', '"Double drops tonight" --for 6h')
    .argument('<text>', 'up to 200 characters. It replaces the former announcement')
    .option('--for <time>', 'take it down after this time, such as 6h', duration)
    .action((text: string, o: Changing) =>
      change({ call: 'moderation.announce', args: { text, untilMs: later(clock.wallMs(), o.for) } }, o),
    );
  changing(door, 'end-announcement', 'take the announcement down').action((o: Changing) =>
    change({ call: 'moderation.endAnnouncement', args: null }, o),
  );
  changing(door, 'maintenance', 'admit only staff, until `open`', '"New lands" --in 15m --for 1h')
    .argument('<text>', 'what players read, up to 200 characters')
    .option('--in <time>', 'begin after this time, such as 15m. The default is at once', duration)
    .addOption(new Option('--at <date>', 'begin at a time such as 2027-01-15T18:00Z').argParser(date).conflicts('in'))
    .option('--for <time>', 'how long you expect it to take. Players see it, and it opens nothing', duration)
    .action((text: string, o: Changing) => {
      const startsAtMs = o.at ?? later(clock.wallMs(), o.in);
      const expectedEndMs = later(startsAtMs ?? clock.wallMs(), o.for);
      return change({ call: 'moderation.startMaintenance', args: { text, startsAtMs, expectedEndMs } }, o);
    });
  changing(door, 'open', 'end maintenance, or cancel a planned one').action((o: Changing) =>
    change({ call: 'moderation.endMaintenance', args: null }, o),
  );
  changing(door, 'require-version', 'admit only games of a version or a later one', '1.4.2')
    .argument('<version>', 'one to four numbers with dots between them')
    .option('--force', 'take a version with which nobody has logged in')
    .action((version: string, o: Changing) =>
      change({ call: 'moderation.requireVersion', args: { version, force: o.force === true } }, o),
    );
  changing(door, 'allow-all-versions', 'admit games of any version').action((o: Changing) =>
    change({ call: 'moderation.allowAllVersions', args: null }, o),
  );
}

function changing(door: Command, name: string, summary: string, example = ''): Command {
  return withJson(withData(door.command(name)))
    .summary(summary)
    .description(`Changes the door of all realms: ${summary}.`)
    .requiredOption('--why <reason>', 'the reason, for the audit log')
    .option('--preview', 'show the door as it would be, and change nothing')
    .addHelpText('after', helpOf(`${`${name} ${example}`.trim()} --why "update 1.4"`));
}

async function change(asked: DoorChange, { data: folder, json: isJson, why, preview }: Changing): Promise<void> {
  const { changeDoor } = await import('../host/staff/door.ts');
  const options = { folder, isJson, why, isPreview: preview === true };
  process.exitCode = await changeDoor(asked, options, { terminal: openTerminal(), clock });
}

function helpOf(example: string): string {
  return `\nExample:\n  bluemarble world door ${example}\n${EXIT_HELP}`;
}

function later(fromMs: number, spanMs: number | undefined): number | null {
  return spanMs === undefined ? null : Math.round(fromMs + spanMs);
}

/** A time without a zone would mean another moment on each machine. */
function date(text: string): number {
  const [, day = ''] = /^(\d{4}-\d\d-\d\d)[T ]\d\d:\d\d(?::\d\d)?(?:Z|[+-]\d\d:\d\d)$/.exec(text) ?? [];
  const atMs = Date.parse(text.replace(' ', 'T'));
  if (day !== '' && atMs > 0 && new Date(day).toISOString().startsWith(day)) return atMs;
  throw new InvalidArgumentError(
    'It must be a date with its zone, such as 2027-01-15T18:00Z or 2027-01-15T18:00+01:00.',
  );
}
