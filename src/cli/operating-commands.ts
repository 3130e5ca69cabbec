// `bluemarble world topology`, `certs`, `shards`, `move` and `node`: how a world is laid out, and kept.
import { type Command, InvalidArgumentError, Option } from 'commander';
import { openTerminal } from '../adapters/node/terminal.ts';
import { nodeSubcommands } from './growth-commands.ts';
import {
  type AskOptions,
  askWorld,
  EXIT_HELP,
  folder,
  host,
  names,
  type NodeAtHost,
  nodeAtHost,
  sizeOrAll,
  topologyOption,
  wholeNumber,
  withData,
  withJson,
} from './options.ts';
import { BASE_PORT_MAX, withLinkOptions } from './world-commands.ts';
import type { TopologyName } from '../wire/topology/topology-names.ts';

/** Browsers and operating systems distrust longer ones; ours are renewed by a command. */
const CERTIFICATE_DAYS_MAX = 3_650;

/** No node takes this one of a world's 100 ports. */
const OPERATOR_ABOVE_WORLD = 50;

interface TopologyOptions {
  readonly topology?: TopologyName;
  readonly check?: string;
  readonly hosts?: readonly string[];
  readonly port?: number;
  readonly world?: string;
}

export function topologyCommand(program: Command): void {
  program
    .command('topology')
    .summary('print or check a topology file')
    .description('Prints the topology of a new world, as a start for your own.')
    .option('--check <file>', 'list every mistake in this file instead')
    .addOption(
      new Option('--hosts <addresses>', 'spread the nodes and copies over these machines')
        .argParser((text) => names(text).map(host))
        .conflicts('check'),
    )
    .option('--port <n>', 'the first of the 100 ports that the world uses', wholeNumber(1_024, BASE_PORT_MAX))
    .option('--world <file>', 'include your features', folder)
    .addOption(topologyOption().conflicts('check'))
    .addHelpText(
      'after',
      `
Example:
  bluemarble world topology > my.json
  bluemarble world topology --hosts 10.0.0.1,10.0.0.2,10.0.0.3 > my.json
  bluemarble world topology --check my.json
  bluemarble up --topology my.json --data my-world
${EXIT_HELP}`,
    )
    .action(async ({ world: file, port, check, hosts, topology: chosen }: TopologyOptions) => {
      const { printTopology, readPlaces, topologyFaults } = await import('../host/core/topology-file.ts');
      const { readWorldFile } = await import('../host/core/world-file.ts');
      const { firstTopology } = await import('../presets/world-topology.ts');
      const { foundedOn } = await import('../services/topology/spread-copies.ts');
      const { plannedRisks } = await import('../host/status/machine-risks.ts');
      const { note, print } = openTerminal();
      const own = file === undefined ? [] : (await readWorldFile(file)).features;
      if (check === undefined) {
        const ports = port === undefined ? {} : { basePort: port };
        const operator = port === undefined || hosts === undefined ? {} : { operatorPort: port + OPERATOR_ABOVE_WORLD };
        const first = firstTopology({ world: 'my-world', ...ports }, own, chosen);
        const topology = { ...foundedOn(first, hosts ?? []), ...operator };
        for (const at of hosts ?? []) {
          const here = topology.nodes.filter((node) => node.host === at).map(({ name }) => name);
          note(here.length === 0 ? `${at} gets no node.\n` : `Start ${at} with --only ${here.join()}\n`);
        }
        for (const risk of plannedRisks(topology)) note(`${risk}\n`);
        return print(printTopology(topology, own));
      }
      const faults = topologyFaults(check, own);
      if (faults.length === 0) print(`${check} describes a world that can be run.\n`);
      for (const line of faults.length === 0 ? plannedRisks(readPlaces(check)) : faults) note(`${line}\n`);
      process.exitCode = faults.length === 0 ? 0 : 2;
    });
}

interface CertsOptions {
  readonly topology: string;
  readonly out: string;
  readonly days: number;
  readonly all: boolean;
  readonly add?: readonly NodeAtHost[];
  readonly json: boolean;
}

export function certsCommand(program: Command): void {
  const command = program
    .command('certs')
    .summary('create or renew certificates for several machines')
    .description(
      'Creates or renews the keys and certificates of a world on several machines, in one folder for each machine.',
    )
    .requiredOption('--topology <file>', 'the topology file of the world')
    .option('--out <folder>', 'where to write them, with the key that signs them', folder, folder('keys'))
    .option('--days <n>', 'how many days they are valid', wholeNumber(1, CERTIFICATE_DAYS_MAX), 365)
    .option('--add <nodes>', "also for nodes that the world doesn't have yet: gate-1@10.0.0.4", (text) =>
      names(text).map(nodeAtHost),
    )
    .option('--all', 'renew all, also those that are valid for long enough', false);
  withJson(command)
    .addHelpText(
      'after',
      `
Copy the content of each folder into the world's folder on that machine. Running nodes use renewed
certificates for their next connections, without a restart.

Examples:
  bluemarble world certs --topology my.json
  bluemarble world certs --topology my.json --add global-6@10.0.0.4,eu-2@10.0.0.4
  rsync -a keys/10.0.0.1/ 10.0.0.1:/var/lib/bluemarble/
${EXIT_HELP}`,
    )
    .action(async ({ topology: topologyFile, out, days, all: renewsAll, json: isJson, add: added }: CertsOptions) => {
      const { makeCertificates } = await import('../host/machines/certs.ts');
      await makeCertificates({ topologyFile, out, days, renewsAll, isJson, added }, openTerminal());
    });
}

export function shardCommands(program: Command): void {
  withJson(withData(program.command('list')), 'print one line of JSON')
    .summary('list the shards of the economy')
    .description('Lists the shards of the economy with their players, gold and items. To add shards, use `shard add`.')
    .addHelpText('after', `\nExample:\n  bluemarble shard list\n${EXIT_HELP}`)
    .action((options: AskOptions) => askWorld({ kind: 'shards' }, options));
  withJson(withData(program.command('move')), 'print one line of JSON')
    .summary('move players to another shard')
    .description('Moves players with everything that they own to another shard of the economy, while they play.')
    .argument('<players>', 'a player number, or a range: 12, 1-500', players)
    .argument('<shard>', 'the name of the shard: see `bluemarble shard list`')
    .addHelpText('after', `\nExample:\n  bluemarble shard move 1-500 economy-2\n${EXIT_HELP}`)
    .action((span: Span, shard: string, options: AskOptions) => askWorld({ kind: 'move', ...span, shard }, options));
}

interface Span {
  readonly from: number;
  readonly upTo: number;
}

function players(text: string): Span {
  const [, first, last = first] = /^(\d+)(?:-(\d+))?$/.exec(text) ?? [];
  const [from, upTo] = [Number(first), Number(last)];
  if (from >= 1 && upTo >= from && Number.isSafeInteger(upTo)) return { from, upTo };
  throw new InvalidArgumentError('It must be a number such as 12, or a span such as 1-500.');
}

interface NodeOptions {
  readonly data: string;
  readonly topology: string;
  readonly name: string;
  readonly world?: string;
  readonly code?: string;
  readonly tap?: string;
  readonly openLinks: boolean;
  readonly playersPort?: number;
  readonly trustProxy?: readonly string[];
  readonly regionHistory?: number;
  readonly apart: boolean;
}

/** Commander would demand a required option of the subcommands, too. */
function requireOptions(command: Command, required: readonly string[]): void {
  const missing = command.options.find((option) => {
    return required.includes(option.name()) && command.getOptionValue(option.name()) === undefined;
  });
  if (missing !== undefined) command.error(`error: required option '${missing.flags}' not specified`);
}

/** Started by the supervisor, or by a service manager that does its work. */
export function nodeCommand(program: Command): Command {
  const node = program
    .command('node')
    .summary('add, drain, restart, replace or promote nodes, or run one')
    .description('Runs one node of a world, for a service manager that looks after each node by itself.')
    .usage('[options]')
    .enablePositionalOptions()
    .option('--topology <file>', 'the topology file, in the same folder as world.key')
    .option('--name <name>', "the node's name in that file")
    .option('--data <folder>', 'where the node stores its data', folder)
    .option('--world <file>', 'the module with your features', folder)
    .option('--region-history <size>', "how much of regions' audit logs it keeps (default: all)", sizeOrAll);
  nodeSubcommands(node);
  withLinkOptions(node)
    .addOption(new Option('--code <digest>', 'what that module and all that it imports must be').hideHelp())
    .addOption(new Option('--apart', 'other supervisors keep the rest of the world').default(false).hideHelp())
    .addOption(new Option('--tap <folder>', 'where what is applied is written down').argParser(folder).hideHelp())
    .addHelpText(
      'after',
      `
Example:
  bluemarble node --topology /etc/bluemarble/topology.json --name global-1 --data /var/lib/bluemarble/global-1

Exit codes: 0 it was stopped; 1 it didn't stop in order within 3 s; 2 it can't start until you fix what the
message says; 70 a failed disk or a bug: restart it.`,
    )
    .action(async ({ apart: isApart, openLinks, topology: topologyFile, world: worldFile, ...rest }: NodeOptions) => {
      requireOptions(node, ['topology', 'name', 'data']);
      const { runNode } = await import('./node.ts');
      await runNode({ ...rest, topologyFile, worldFile, isApart, letsOpenLinks: openLinks });
    });
  return node;
}
