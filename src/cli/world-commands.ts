// `bluemarble up`, `status`, `dashboard`, `replay` and `down`: a world is started, shown and stopped.
import { existsSync, statSync } from 'node:fs';
import { type Command, Option } from 'commander';
import { bucketAddress } from '../adapters/buckets/address.ts';
import { StartError } from '../adapters/node/start-error.ts';
import type { WorldFile } from '../host/core/world-file.ts';
import { openTerminal } from '../adapters/node/terminal.ts';
import type { JoinOptions } from '../host/growth/join-world.ts';
import type { ConsolePlan } from '../host/console/open-console.ts';
import type { PastTime } from '../host/core/past-time.ts';
import type { AddNodes } from '../services/changes/added-nodes.ts';
import { besidePage, type PageOptions } from './beside-page.ts';
import { enginesOf } from './engines.ts';
import {
  type AskOptions,
  askWorld,
  collected,
  duration,
  EXIT_HELP,
  folder,
  names,
  type NodeAtHost,
  nodeAtHost,
  pastTime,
  SHARDS_MAX,
  sizeOrAll,
  wholeNumber,
  withData,
  withJson,
} from './options.ts';
import { isTopologyName, type TopologyName } from '../wire/topology/topology-names.ts';

export const PLAYERS_MAX = 10_000;
export const SEED_MAX = 1_000_000;
/** The ports of a world reach a hundred above its first. */
export const BASE_PORT_MAX = 65_435;
export const PORT_MAX = 65_535;
const PORT_MIN = 1_024;
/** Reads the value of `--port`. */
export const portNumber: (text: string) => number = wholeNumber(PORT_MIN, PORT_MAX);

interface UpOptions extends AskOptions, PageOptions {
  readonly players: number;
  readonly seed: number;
  readonly port?: number;
  readonly bots?: string;
  readonly backup?: string;
  readonly at?: PastTime;
  readonly again?: string;
  readonly trial: boolean;
  readonly replace: boolean;
  readonly topology?: string;
  readonly only?: readonly string[];
  readonly join?: readonly string[];
  readonly token?: string;
  readonly gateway?: NodeAtHost;
  readonly site?: string;
  readonly url?: string;
  readonly playersMax?: number;
  readonly openLinks: boolean;
  readonly playersPort?: number;
  readonly trustProxy?: readonly string[];
  readonly console?: string;
  readonly consoleListen?: string;
  readonly staging: boolean;
  readonly world?: string;
  readonly defaultWorld?: string;
  readonly keepPublished?: true;
  readonly realms?: readonly string[];
  readonly shards?: number;
  readonly acceptMissingSpends?: true;
  readonly for?: number;
  readonly acceptLoss?: readonly string[];
  readonly wan: boolean;
  readonly dryRun: boolean;
  readonly engine: readonly string[];
  readonly service: boolean;
  readonly existing: boolean;
  readonly together: boolean;
  readonly revertAccess: boolean;
  readonly trialLimit?: number;
  readonly startLimit?: number;
  readonly regionHistory?: number;
}

/** Adds the options that say who may connect to a node. `condition` begins the help of `--open-links`. */
export function withLinkOptions(command: Command, condition: string = ''): Command {
  return command
    .option('--open-links', `${condition}also accept nodes without certificates`, false)
    .option(
      '--players-port <n>',
      'let players connect at this port, the only one that may be public',
      wholeNumber(1, PORT_MAX),
    )
    .option(
      '--trust-proxy <addresses>',
      'proxies on other machines, which send X-Forwarded-For and X-Forwarded-Proto',
      names,
    );
}

/** `script` is the CLI's own: every node is one of its commands. */
export function upCommand(program: Command, script: string): void {
  const up = withConsoleOptions(withBackupOptions(withData(program.command('up'))))
    .summary('start a world')
    .description('Starts a new world, or the one in the folder, and shows its state until Ctrl-C.')
    .option('--page <folder>', "serve your game's web page from this folder, on --port minus 10", folder)
    .option('--kill-button', "with --page: let the page kill a region's primary, or cut a realm off")
    .option('--bots <file>', 'run this program of yours while the world runs, as `bluemarble run` does', folder)
    .option('--players <n>', 'simulated players who walk and trade', wholeNumber(0, PLAYERS_MAX), 0)
    .option('--for <span>', 'stop after this time and print a report: 30s, 5m', duration)
    .option('--json', 'print the report as JSON in the last line, and everything else to stderr', false)
    .option('--port <n>', 'the first of the 100 ports that the world uses', wholeNumber(PORT_MIN, BASE_PORT_MAX))
    .option('--topology <file>', 'create the world as `one` node, `small` (3), `standard` (9), or from your file')
    .option('--only <nodes>', 'the nodes that run on this machine, if there are several machines: global-1,eu', names);
  withLinkOptions(withJoinOptions(up), 'with --only: ')
    .option('--world <file>', 'your features: a module whose default export lists them', folder)
    .option('--keep-published', 'after a publish, let later starts ignore an older --world, as on several machines')
    // `npm start` in a clone names the demo this way.
    .addOption(new Option('--default-world <file>').argParser(folder).hideHelp())
    .option(
      '--engine <door=address>',
      'use your own PostgreSQL, Redis, Kafka or etcd: see `bluemarble world engines`',
      collected,
      [],
    )
    .option('--realms <names>', 'create the world with these realms: eu,asia', names)
    .option('--shards <n>', 'split the economy into this many logs', wholeNumber(1, SHARDS_MAX))
    .option('--accept-missing-spends', 'with --shards: add older ones although rules without `spends` may fail')
    .option('--accept-loss <nodes>', "give these nodes up if they can't start, with all data that only they had", names)
    .option(
      '--region-history <size>',
      "how much of regions' audit logs a node keeps, or all (new worlds: 2GB)",
      sizeOrAll,
    )
    .option('--seed <n>', 'different seeds make different test players', wholeNumber(0, SEED_MAX), 1)
    .option('--wan', 'delay messages as between continents', false)
    .option('--dry-run', 'show what would change, test it on a copy of the data, and stop', false)
    .option('--start-limit <span>', 'how long a world on one machine may take to start (default: 1m)', duration)
    .option('--trial-limit <span>', 'how long a feature may take to convert its data (default: 1m)', duration)
    .addHelpText(
      'after',
      `
Examples:
  bluemarble up                                a world without test players
  bluemarble up --players 200 --for 30s        200 players for half a minute, then a report
  bluemarble up --players 50 --for 10s --json  the same for scripts
  bluemarble up --data /tmp/other --port 8400  a second world beside the first
  bluemarble up --topology small               a new world of three nodes
  bluemarble up --topology my.json --data mine  a new world with your own nodes and regions
  bluemarble up --world my-world.ts --data mine  a new world with your own features: docs/build/features.md
  bluemarble up --topology my.json --only global-1,eu  this machine's nodes of a world on several machines
  bluemarble up --join 10.0.0.1 --data mine    a further machine of a running world: docs/operate/grow.md
  bluemarble up --backup /backups/monday --replace --data mine  replace the world with Monday's backup
  bluemarble up --service --backup /mnt/backup  continue the world, or restore it on an empty disk
  bluemarble up --console https://staff.example.com  with the staff's console: docs/operate/console.md
  bluemarble up --dry-run                      what a changed file or a new release would change
${EXIT_HELP}`,
    )
    .action((options: UpOptions) => start(options, script));
}

async function start(options: UpOptions, script: string): Promise<void> {
  const { systemClock: clock } = await import('../adapters/node/clock.ts');
  const { proxiesAt } = await import('../adapters/node/http/http-calls.ts');
  const { systemEntropy: entropy } = await import('../adapters/node/keys/secrets.ts');
  const { dryRun } = await import('../host/up.ts');
  const { backup, bots, data, only, players, playersPort, seed, trustProxy } = options;
  const { dryRun: isDryRun, for: forMs, json: isJson, wan: isWan } = options;
  const settings = {
    folder: data,
    ...topologyOf(options.topology),
    worldFile: options.world,
    checkNewFile,
    defaultFile: options.defaultWorld,
    basePort: options.port,
    realms: options.realms,
    shards: options.shards,
    acceptsMissingSpends: options.acceptMissingSpends,
    only,
    ...joinOptionsOf(options),
    isJson,
    trialMs: options.trialLimit,
    regionHistoryBytes: options.regionHistory,
    engines: enginesOf(options.engine),
    isService: options.service,
    isFromBackup: backup !== undefined,
  };
  const ports = { terminal: openTerminal(), clock, entropy, script };
  // A node would say so, and again at each start.
  proxiesAt(trustProxy ?? []);
  if (bots !== undefined && !existsSync(bots)) throw new StartError(`There is no file ${bots}. Correct --bots.`);
  if (options.killButton && options.page === undefined) throw new StartError('--kill-button needs a page. Add --page.');
  checkBackupOptions(options);
  const consolePlan = await consolePlanOf(options);
  const { at, again, trial: isSealed, replace: replaces, existing: isExisting, together: isTogether } = options;
  const from = { ...settings, address: backup, at, again, isSealed, replaces, isExisting, isDryRun, isTogether };
  const { fillFolder, runFilled } = await import('./restore-options.ts');
  const run = {
    ...settings,
    bots,
    players,
    seed,
    forMs,
    startMs: options.startLimit,
    isWan,
    letsOpenLinks: options.openLinks,
    playersPort,
    trustProxy,
    acceptsLossOf: options.acceptLoss,
    keepsPublished: options.keepPublished,
    console: consolePlan,
  };
  const tryPage = (basePort: number | undefined): Promise<number> =>
    besidePage(options, async (servePage) => {
      await servePage?.(basePort);
      return 0;
    });
  const filled = await fillFolder({ ...from, revertsAccess: options.revertAccess, start: { ...run, tryPage } }, ports);
  if (isDryRun) process.exitCode = await dryRun(settings, ports);
  else process.exitCode = await besidePage(options, (servePage) => runFilled({ ...run, servePage }, filled, ports));
}

function withConsoleOptions(up: Command): Command {
  return up
    .option('--console <address>', "serve the staff's console, which they open here: https://staff.example.com")
    .option('--console-listen <host:port>', 'where it listens (default: on loopback, at --port minus 9)')
    .option('--staging', 'with --console: show staff that this world has no real players', false);
}

async function consolePlanOf(options: UpOptions): Promise<ConsolePlan | undefined> {
  const { console: address, consoleListen, staging: isStaging, trustProxy = [] } = options;
  if (address === undefined) {
    if (consoleListen === undefined && !isStaging) return undefined;
    throw new StartError('--console-listen and --staging are options of the console. Add --console ADDRESS.');
  }
  const { readConsoleAddress } = await import('../host/console/console-address.ts');
  const { providerInEnvironment } = await import('../adapters/issuers/staff-provider.ts');
  return {
    ...readConsoleAddress(address, consoleListen),
    provider: await providerInEnvironment(),
    isStaging,
    trustProxy,
  };
}

async function checkNewFile(read: WorldFile): Promise<void> {
  const { compareIfInDoubt } = await import('../dev/two-processes.ts');
  const found = await compareIfInDoubt(read);
  if (found?.isRefused === true) throw new StartError(`Nothing was started. ${found.text}`);
  if (found !== undefined) openTerminal().note(`${found.text}\n`);
}

/** If a file has a topology's name, such as `small`, the option means that file. */
function topologyOf(given: string | undefined): { topologyFile: string | undefined; topologyName?: TopologyName } {
  const isName = isTopologyName(given) && statSync(given, { throwIfNoEntry: false })?.isFile() !== true;
  return isName ? { topologyFile: undefined, topologyName: given } : { topologyFile: given };
}

function withBackupOptions(up: Command): Command {
  return up
    .option(
      '--backup <folder>',
      'create the world from a backup in this folder, or in s3://BUCKET/PREFIX',
      bucketAddress,
    )
    .option('--at <time>', 'with --backup: go back to this time in UTC, such as 14:05 or "10m ago"', pastTime)
    .option('--again <name>', 'with --backup: repeat an earlier restore, and give up the play since')
    .option('--trial', 'with --backup: make only a copy, which calls nothing outside and has no backup', false)
    .option('--replace', 'with --backup: take the place of the old world, which then lets nobody play', false)
    .option('--revert-access', 'with --at: leave out later sanctions, passwords and ways to log in', false)
    .option('--service', 'run only published code, and use --world or --backup only if the folder has no world', false)
    .option('--existing', 'with --service: never found a world, even if the folder has the file .found', false)
    .option(
      '--together',
      'with --service, --backup and --only: restore the world together with its other machines',
      false,
    );
}

/** Throws `StartError` for options that don't go together. */
function checkBackupOptions(options: UpOptions): void {
  const { backup, at, trial, replace, dryRun, service, existing, together, only } = options;
  if (together && !(service && backup && only?.length === 1 && topologyOf(options.topology).topologyFile))
    throw new StartError('--together needs --service, --backup ADDRESS, --topology FILE, and --only with one node.');
  if (together && (trial || dryRun || existing))
    throw new StartError("--together doesn't go with --trial, --dry-run or --existing. Leave them out.");
  if (existing && !service) throw new StartError('--existing is an option of a service. Add --service.');
  if (options.revertAccess && at === undefined)
    throw new StartError('--revert-access is for a restore to an earlier time. Add --at TIME, or leave it out.');
  if (trial && replace) throw new StartError('A trial replaces no world. Leave --trial or --replace out.');
  if (at === undefined && !trial && !replace) return;
  if (backup === undefined) throw new StartError('--at, --trial and --replace need a backup. Add --backup ADDRESS.');
  if (dryRun) throw new StartError("--dry-run doesn't read a backup. To try a restore, use --trial without it.");
}

function withJoinOptions(up: Command): Command {
  return up
    .option('--join <machines>', 'join a running world: ask these machines which nodes run here', names)
    .option('--token <token>', 'with --join: the token that `bluemarble world invite` has printed for this machine')
    .option('--gateway <name@host>', 'with --join: add this gateway at the start, and drain it at the end', nodeAtHost)
    .option('--site <name>', 'with --gateway: its site')
    .option('--url <address>', 'with --gateway: the address at which players reach it')
    .option(
      '--players-max <n>',
      'with --gateway: above this, it sends new players elsewhere',
      wholeNumber(1, 1_000_000),
    );
}

/** Throws `StartError` for options that don't go together. */
function joinOptionsOf(options: UpOptions): Omit<JoinOptions, 'folder'> {
  const { join, gateway, site, url, playersMax, topology, only, backup, dryRun } = options;
  if (gateway === undefined && (site ?? url ?? playersMax) !== undefined)
    throw new StartError('--site, --url and --players-max describe a gateway. Add --gateway, or leave them out.');
  if (gateway !== undefined && join === undefined) throw new StartError('--gateway needs a world. Add --join MACHINE.');
  // All machines share one service file, whose `--topology small` counts only for a new world.
  if (join !== undefined && (dryRun || (topologyOf(topology).topologyFile ?? only ?? backup) !== undefined))
    throw new StartError(
      '--join gets everything from the world. Leave --topology, --only, --backup and --dry-run out.',
    );
  const { token } = options;
  if (token !== undefined && (join === undefined || gateway !== undefined))
    throw new StartError(
      '--token needs --join, and no --gateway. Copy the line that `bluemarble world invite` has printed.',
    );
  return { join, token, gateway: gatewayOf(options) };
}

function gatewayOf({ gateway, site, url, playersMax }: UpOptions): AddNodes | undefined {
  if (gateway === undefined) return undefined;
  const settings = { site: site ?? null, url: url ?? null, playersMax: playersMax ?? null };
  const place = { host: gateway.host, httpPort: null, peerPort: null };
  return { kind: 'add-nodes', nodes: [gateway.name], role: 'gateway', joins: [], ...place, ...settings };
}

export function statusCommand(program: Command): void {
  withJson(withData(program.command('status')), 'print one line of JSON')
    .option('--realm <name>', 'among many realms, show the logs of this one')
    .summary('show whether all is well')
    .description(
      'Shows the state of the running world. The first line says whether all is well. Exits with 1 if it reports a problem, also with --json.',
    )
    .addHelpText('after', `\nExamples:\n  bluemarble status\n  bluemarble status --json\n${EXIT_HELP}`)
    .action((options: AskOptions & { readonly realm?: string }) =>
      askWorld({ kind: 'status', realm: options.realm }, options),
    );
}

export function downCommand(program: Command): void {
  withJson(withData(program.command('down')).option('--all', 'stop it on all machines, not only on this one', false))
    .summary('stop the world')
    .description('Stops the running world, also if the terminal that started it is gone.')
    .addHelpText(
      'after',
      `
It returns when all processes have stopped. Test players first finish their trades, which can take a minute.
A second \`bluemarble down\` stops them immediately.

Examples:
  bluemarble down
  bluemarble down --data /tmp/other
${EXIT_HELP}`,
    )
    .action(async ({ data, json: isJson, all: isEverywhere }: AskOptions & { readonly all: boolean }) => {
      const { endWorld } = await import('../host/control/down.ts');
      const { systemClock: clock } = await import('../adapters/node/clock.ts');
      process.exitCode = await endWorld({ folder: data, isJson, isEverywhere }, { terminal: openTerminal(), clock });
    });
}

export function dashboardCommand(program: Command): void {
  withJson(withData(program.command('dashboard')), 'print one line of JSON')
    .summary('print the URL of the dashboard')
    .description("Prints the URL of the dashboard. It contains the operator's key, so don't share it.")
    .option('--game', "print the URL of your game's page instead, with the key of --kill-button", false)
    .addHelpText(
      'after',
      `
Without the part after the #, the dashboard shows the world and can't change it.

Examples:
  bluemarble world dashboard
  xdg-open "$(bluemarble world dashboard)"
${EXIT_HELP}`,
    )
    .action((options: AskOptions & { game: boolean }) =>
      askWorld({ kind: options.game ? 'game-page' : 'page' }, options),
    );
}
