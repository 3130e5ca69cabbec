// `bluemarble node add`, `node set`, `node drain`, `members` and `shard`: a running world gets other nodes and logs.
//
// Each command sends one change (`services/changes/changes.ts`), and waits until the nodes have carried it out.
import { type Command, InvalidArgumentError, Option } from 'commander';
import { openTerminal } from '../adapters/node/terminal.ts';
import type { ChangeOptions } from '../host/growth/change-command.ts';
import type { AddNodes } from '../services/changes/added-nodes.ts';
import type { TopologyChange } from '../services/changes/changes.ts';
import { ADDRESS_MAX, GATEWAY_URL } from '../wire/clients/gateway-list.ts';
import { type AskOptions, duration, host, names, wholeNumber, withData, withJson } from './options.ts';
import { PORT_MAX } from './world-commands.ts';
import { ADDED_KINDS } from '../wire/topology/node-kinds.ts';

export const WAIT_MS = 600_000;
/** One change of the topology must fit into one entry of its log. */
const COUNT_MAX = 200;
export const PLAYERS_MAX = 1_000_000;

export const CHANGE_HELP = `
The nodes do the work, so it goes on if you stop this command. It's safe to run the command again.

Exit codes: 0 finished, or begun with --no-wait; 1 refused, or not finished in time; 2 wrong usage.`;

export interface ChangeCommandOptions extends AskOptions {
  readonly wait: boolean;
  readonly timeout?: number;
  /** Only commands with `withTwinOptions` have these. */
  readonly simulation?: boolean;
  readonly accept?: readonly string[];
}

/** Makes a command run the twin test before it sends its change. */
export function withTwinOptions(command: Command): Command {
  return command
    .option('--accept <rules>', 'these rules may differ in the twin test', names)
    .option('--no-simulation', "don't run the twin test first");
}

/** Adds the options that every command has that changes the topology. */
export function withChangeOptions(command: Command): Command {
  return withJson(withData(command))
    .option('--no-wait', 'return as soon as the change has begun')
    .option('--timeout <span>', 'stop waiting after this time (default: 10m)', duration);
}

/** Sends the change, waits as the options say, and sets the exit code. `finished` is the sentence for its end. */
export async function sendChange(
  change: TopologyChange,
  options: ChangeCommandOptions &
    Pick<ChangeOptions, 'first'> & { readonly keepKeys?: boolean; readonly acceptFindings?: boolean },
  finished: ChangeOptions['finished'],
): Promise<void> {
  const { runChange } = await import('../host/growth/change-command.ts');
  const { systemClock: clock } = await import('../adapters/node/clock.ts');
  const { data: folder, json: isJson, wait, timeout = WAIT_MS, keepKeys: keepsKeys } = options;
  const waitMs = wait ? timeout : 0;
  const terminal = openTerminal();
  const trial = options.simulation === true ? await import('../dev/division-trial.ts') : undefined;
  const note = (text: string): void => terminal.note(`${text}\n`);
  const refusal = await trial?.tryChange(folder, change, { accept: options.accept, note });
  process.exitCode = await runChange(
    change,
    {
      folder,
      isJson,
      waitMs,
      finished,
      keepsKeys,
      refusal,
      first: options.first,
      acceptsFindings: options.acceptFindings,
    },
    { terminal, clock },
  );
}

interface GatewayOptions extends ChangeCommandOptions {
  readonly url?: string;
  readonly playersMax?: number;
}

interface AddOptions extends GatewayOptions {
  readonly kind: AddNodes['role'];
  readonly host?: string;
  readonly site?: string;
  readonly httpPort?: number;
  readonly peerPort?: number;
  readonly join?: readonly string[];
  readonly count?: number;
}

/** Adds the subcommands of `bluemarble node`. */
export function nodeSubcommands(node: Command): void {
  addCommand(node);
  drainCommand(node);
  withChangeOptions(withGatewayOptions(node.command('set')))
    .summary("change a gateway's public address or its limit")
    .description('Changes what a region node or a gateway tells clients. The node keeps running.')
    .argument('<name>', 'the node', plainName)
    .addHelpText('after', `\nExample:\n  bluemarble node set eu --url wss://eu.example.com\n${CHANGE_HELP}`)
    .action((name: string, options: GatewayOptions, command: Command) => {
      const { url = null, playersMax = null } = options;
      if (url === null && playersMax === null) command.error('error: give --url or --players-max');
      return sendChange({ kind: 'set-node', node: name, url, playersMax }, options, `${name} has its new settings.`);
    });
}

export function plainName(text: string): string {
  if (/^[a-z0-9-]{1,32}$/.test(text)) return text;
  throw new InvalidArgumentError('A name has 1 to 32 characters: a to z, digits and hyphens.');
}

function gatewayUrl(text: string): string {
  if (text.length <= ADDRESS_MAX && GATEWAY_URL.test(text)) return text;
  throw new InvalidArgumentError('Write a WebSocket address, such as wss://eu1.example.com.');
}

function withGatewayOptions(command: Command): Command {
  return command
    .option('--url <address>', 'the address at which players reach it: wss://eu1.example.com', gatewayUrl)
    .option('--players-max <n>', 'above this number, it sends new players elsewhere', wholeNumber(1, PLAYERS_MAX));
}

function addCommand(node: Command): void {
  const kind = new Option('--kind <kind>', 'a gateway only serves players; a combined node is both region and global');
  const add = node
    .command('add')
    .summary('add nodes while players play')
    .description("Adds a node to the running world. The supervisor of the node's machine starts it.")
    .argument('<name>', 'the name of the new node', plainName)
    .addOption(kind.choices(ADDED_KINDS).makeOptionMandatory())
    .option('--host <address>', 'its machine, if the world has several', host)
    .option('--site <name>', "its site (default: that of the machine's other nodes)", plainName)
    .option('--join <logs>', 'groups or regions that get it as a further member: auth,guild', names)
    .option('--count <n>', 'add so many nodes, called NAME-1, NAME-2 and so on', wholeNumber(1, COUNT_MAX))
    .option('--http-port <n>', 'its port for players and operators (default: a free one)', wholeNumber(1, PORT_MAX))
    .option('--peer-port <n>', 'its port for other nodes (default: a free one)', wholeNumber(1, PORT_MAX));
  withChangeOptions(withGatewayOptions(add))
    .addHelpText(
      'after',
      `
On several machines, the node needs a certificate: see docs/operate/grow.md.

Examples:
  bluemarble node add gate --kind gateway --count 3
  bluemarble node add global-6 --kind global --host 10.0.0.4 --join auth,guild
${CHANGE_HELP}`,
    )
    .action((name: string, options: AddOptions) => {
      const { kind: role, count, join: joins = [], site = null, url = null, playersMax = null } = options;
      const { host: at = null, httpPort = null, peerPort = null } = options;
      const nodes = count === undefined ? [name] : Array.from({ length: count }, (_, place) => `${name}-${place + 1}`);
      const who = nodes.length === 1 ? `${nodes[0]} runs` : `${nodes[0]} to ${nodes.at(-1)} run`;
      const change = { nodes, role, host: at, site, httpPort, peerPort, joins, url, playersMax };
      const finished = joins.length === 0 ? `${who}.` : `${who}, and joined ${joins.join(', ')}.`;
      const known = `${finished} Nothing was added, because the world had ${nodes.length === 1 ? 'it' : 'them'} already.`;
      return sendChange({ kind: 'add-nodes', ...change }, options, ({ isChanged }) => (isChanged ? finished : known));
    });
}

function drainCommand(node: Command): void {
  withChangeOptions(node.command('drain').option('--cancel', 'keep the nodes. Logs that have moved stay moved', false))
    .option('--keep-keys', 'end no tokens or keys. You must then wipe the drained folder')
    .summary('remove nodes while players play')
    .description('Moves the logs and players of nodes to other nodes, and then removes the nodes from the world.')
    .argument('<name...>', 'the nodes')
    .addHelpText(
      'after',
      `
Each log gets a free running node instead. If there is none, a log with more than three nodes shrinks.
Otherwise the command refuses, and nothing changes. The node's folder is renamed, and never deleted.

When a machine's last node leaves, the tokens and keys that its folder could forge end. Players stay connected.
Recorded keys keep working, but renew the others first: docs/operate/security.md

Examples:
  bluemarble node drain gate-3
  bluemarble node drain global-2 eu
${CHANGE_HELP}`,
    )
    .action((named: readonly string[], options: ChangeCommandOptions & { readonly cancel: boolean }) => {
      const nodes = [...new Set(named)];
      const [who, isOne] = [nodes.join(', '), nodes.length === 1];
      return options.cancel
        ? sendChange({ kind: 'cancel-drain', nodes }, options, `${who} ${isOne ? 'stays' : 'stay'} in the world.`)
        : sendChange({ kind: 'drain-nodes', nodes }, options, `${who} ${isOne ? 'has' : 'have'} left the world.`);
    });
}

export function membersCommand(program: Command): void {
  withChangeOptions(program.command('members').option('--cancel', "undo the log's unfinished change instead", false))
    .option('--spread', 'with all as the log: move copies until the world survives the loss of any one machine', false)
    .summary('choose the nodes of a group or a region')
    .description("Changes a group's members or a region's copies while players play.")
    .argument('<log>', 'the group, region or zone')
    .argument('[nodes]', "all its nodes from now on. A region's first node is its preferred primary", names)
    .addHelpText(
      'after',
      `
Examples:
  bluemarble world members auth global-1,global-2,global-3,global-4,global-5
  bluemarble world members eu eu,asia,na-west
  bluemarble world members eu --cancel
  bluemarble world members all --spread
${CHANGE_HELP}`,
    )
    .action(
      (
        log: string,
        nodes: readonly string[] | undefined,
        options: ChangeCommandOptions & { readonly cancel: boolean; readonly spread: boolean },
        command: Command,
      ) => {
        if (options.spread && log === 'all' && !options.cancel)
          return sendChange({ kind: 'spread-logs' }, options, 'All copies are spread over the machines.');
        if (options.spread)
          command.error('error: --spread moves all logs: write `bluemarble world members all --spread`');
        if (options.cancel === (nodes !== undefined)) command.error('error: either name the nodes, or give --cancel');
        const finished =
          nodes === undefined ? `${log} has no unfinished change.` : `${log} runs on ${nodes.join(', ')}.`;
        return sendChange({ kind: 'set-members', log, nodes: nodes ?? null }, options, finished);
      },
    );
}

interface ShardOptions extends ChangeCommandOptions {
  readonly members?: readonly string[];
  readonly site?: string;
  readonly acceptMissingSpends?: true;
}

export function shardCommand(program: Command): Command {
  const shard = program
    .command('shard')
    .summary("list, add or drain the economy's shards, and move players")
    .description('Changes the shards of the economy while players play. `bluemarble shard list` lists them.')
    .addHelpText('after', `\nExample:\n  bluemarble shard add economy-2\n${CHANGE_HELP}`);
  withChangeOptions(
    withTwinOptions(shard.command('add')).option(
      '--members <nodes>',
      "its global nodes (default: the first shard's)",
      names,
    ),
  )
    .option('--accept-missing-spends', 'add it although rules without `spends` may fail for its players')
    .option('--accept-findings', 'add it although `status` lists rules that shards would break')
    .addOption(
      new Option('--site <name>', "put it on this site's global nodes, for the site's players").conflicts('members'),
    )
    .summary('add a shard while players play')
    .description('Adds a shard to the economy. It takes new players, and `bluemarble shard move` gives it others.')
    .argument('[name]', 'the name of the next shard: economy-2, economy-3 and so on')
    .addHelpText(
      'after',
      `
A shard can be drained, but not removed. Without a name, the command adds none while the newest one has no players.
In scripts, give the name: a second run then never adds a second shard.
Under the older protocol, the command refuses rules that may use players' goods without \`spends\`.

Examples:
  bluemarble shard add
  bluemarble shard add economy-3 --members global-6,global-7,global-8
  bluemarble shard add economy-4 --site asia
${CHANGE_HELP}`,
    )
    .action(async (given: string | undefined, options: ShardOptions) => {
      const { nextShardName } = await import('../host/growth/change-command.ts');
      const name = given ?? (await nextShardName({ folder: options.data, isJson: options.json }, openTerminal()));
      if (name === undefined) process.exitCode = 1;
      else
        await sendChange(
          {
            kind: 'add-shard',
            shard: name,
            acceptsMissingSpends: options.acceptMissingSpends ?? null,
            nodes: options.members ?? null,
            ...(options.site !== undefined && { site: options.site }),
          },
          options,
          `${name} takes players.`,
        );
    });
  drainShardCommand(shard);
  switchShardsCommand(shard);
  return shard;
}

function drainShardCommand(shard: Command): void {
  withChangeOptions(shard.command('drain').option('--cancel', 'let the shard take players again'))
    .summary("move a shard's players to the other shards")
    .description("Moves a shard's players to the other shards of its site, or else to all others. It gets no new ones.")
    .argument('<name>', 'the shard, such as economy-2')
    .addHelpText(
      'after',
      `
The shard keeps running, because older sessions and regions still send their calls through it.

Examples:
  bluemarble shard drain economy-3
  bluemarble shard drain economy-3 --cancel
${CHANGE_HELP}`,
    )
    .action((name: string, options: ChangeCommandOptions & { readonly cancel?: true }) => {
      const isCancelled = options.cancel === true;
      const finished = isCancelled ? `${name} takes players.` : `${name} has no players, and gets none.`;
      return sendChange({ kind: 'drain-shard', shard: name, isCancelled }, options, finished);
    });
}

function switchShardsCommand(shard: Command): void {
  withChangeOptions(withTwinOptions(shard.command('switch')))
    .option('--accept-findings', 'switch although `status` lists rules that shards would break')
    .summary("let older shards decide their players' calls")
    .description('Switches shards of the older protocol while players play. No rule needs `spends` afterwards.')
    .addHelpText(
      'after',
      `
All nodes must be upgraded, and there is no way back. Calls about goods wait during the switch.
Open offers between players of different shards expire.

Example:
  bluemarble shard switch
${CHANGE_HELP}`,
    )
    .action((options: ChangeCommandOptions) =>
      sendChange({ kind: 'switch-shards' }, options, 'No shard uses the older protocol.'),
    );
}
