// `bluemarble world engines up` and `bluemarble world archive`: servers of somebody else's, and what a world keeps in them.
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Argument, type Command, Option } from 'commander';
import { readTlsFiles, parseOrFailStart } from '../adapters/node/keys/engine-tls.ts';
import { openTerminal } from '../adapters/node/terminal.ts';
import { engineFiles, enginesIn } from '../services/topology/engines.ts';
import { type AskOptions, askWorld, EXIT_HELP, folder, size, withData, withJson } from './options.ts';
import { refuseRemoteFile } from '../adapters/archive/open.ts';

const ENGINES = ['postgres', 'kafka', 'redis', 'etcd'] as const;

interface ArchiveOptions extends AskOptions {
  readonly in?: string;
  readonly rebuild: boolean;
  readonly trim?: true | number;
}

/**
 * What `up --engine` was given; `undefined` where it was not. Throws `StartError` for an address that is none, or names files
 * of no use, before the world remembers it.
 */
export function enginesOf(words: readonly string[]): Readonly<Record<string, string>> | undefined {
  if (words.length === 0) return undefined;
  const found = parseOrFailStart(() => enginesIn(words));
  parseOrFailStart(() => engineFiles(found)).forEach(readTlsFiles);
  Object.values(found).forEach(refuseRemoteFile);
  return found;
}

export function enginesCommand(program: Command): void {
  program
    .command('engines')
    .summary('start PostgreSQL, Redis, Kafka or etcd for a trial')
    .description('Starts real servers on 127.0.0.1 until Ctrl-C, and prints how a world uses them.')
    .addArgument(new Argument('<action>', 'what to do').choices(['up']))
    .addArgument(new Argument('[engine...]', 'which servers (default: all)').choices(ENGINES))
    .option('--data <folder>', 'where they store their data', folder, join(tmpdir(), 'bluemarble-engines'))
    .option('--json', 'print the part of the topology file as one line of JSON', false)
    .addHelpText(
      'after',
      `
Each server gets its own folder, a free port and no password. It keeps its data and its port for the next start, so
a world finds it again. If a server stops by itself, the command ends with exit code 1.

Examples:
  bluemarble world engines up                            then run what it prints in another terminal:
  bluemarble up --engine archive=postgres://...          the world remembers it
  bluemarble up --engine archive=none                    and forgets it
${EXIT_HELP}`,
    )
    .action(async (_up: string, names: readonly string[], options: AskOptions) => {
      const { runEngines } = await import('../host/engines/engines.ts');
      const settings = { names: names.length > 0 ? names : ENGINES, folder: options.data, isJson: options.json };
      process.exitCode = await runEngines(settings, openTerminal());
    });
}

export function archiveCommand(program: Command): void {
  const command = withData(program.command('archive'))
    .summary('update or rebuild the archive, or trim the audit logs')
    .description("Copies this machine's audit logs into the archive: tables that you query with SQL.")
    .option('--in <address>', 'use another archive: sqlite:FILE or postgres://USER@HOST:PORT/DATABASE')
    .option('--rebuild', 'empty the archive first, except for the rows of trimmed regions', false)
    .addOption(
      new Option(
        '--trim [size]',
        "remove what the archive has from this machine's audit logs; with a size, also the oldest part above it",
      )
        .argParser(size)
        .conflicts(['rebuild', 'in']),
    );
  withJson(command, 'print the progress of each log as one line of JSON')
    .addHelpText(
      'after',
      `
A world that uses an archive (\`bluemarble up --engine archive=sqlite:\`) keeps it up to date by itself. The world may
run or not. docs/reference/archive.md lists the tables.

Examples:
  bluemarble world archive --in sqlite:/tmp/world.db
  bluemarble world archive --rebuild
  bluemarble world archive --trim            removes what the archive has had for a day
  bluemarble world archive --trim 20GB       also removes the oldest part above 20 GB a node, archived or not
${EXIT_HELP}`,
    )
    .action(async ({ data, in: address, rebuild, json, trim }: ArchiveOptions) => {
      refuseRemoteFile(address ?? '');
      const { fillArchive } = await import('../host/archive/command.ts');
      const options = { folder: data, address, isRebuilt: rebuild, isJson: json, trims: trim };
      process.exitCode = await fillArchive(options, openTerminal());
    });
}

export function moveLogCommand(program: Command): void {
  withJson(withData(program.command('move-log')))
    .summary("move a group's log into etcd, or back")
    .description("Moves the log of a group to the world's etcd, or back to its members, while players play.")
    .argument('<group>', 'the group')
    .addArgument(new Argument('<to>', 'where to keep the log').choices(['etcd', 'embedded']))
    .addHelpText(
      'after',
      `
Calls wait for about a second, and nothing is lost. The world must know where etcd is: start it once with
--engine log=etcd://HOST:PORT,HOST:PORT. A world from a backup has embedded logs, until you move them.

Examples:
  bluemarble world move-log economy etcd
  bluemarble world move-log economy embedded
${EXIT_HELP}`,
    )
    .action((group: string, to: 'embedded' | 'etcd', options: AskOptions) =>
      askWorld({ kind: 'move-log', group, to }, options),
    );
}
