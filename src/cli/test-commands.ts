// `bluemarble world players`, `partition`, `heal` and `maelstrom`: simulated players, and faults on the links of a running world.
import { type Command, InvalidArgumentError, Option } from 'commander';
import { openTerminal } from '../adapters/node/terminal.ts';
import { DELAY_MS_MAX, type LinkFault } from '../wire/peers/link-faults.ts';
import { type AskOptions, askWorld, duration, EXIT_HELP, folder, wholeNumber, withData, withJson } from './options.ts';
import { PLAYERS_MAX, SEED_MAX } from './world-commands.ts';

interface PlayersOptions extends AskOptions {
  readonly players: number;
  readonly for?: number;
  readonly seed: number;
}

export function playersCommand(program: Command): void {
  withData(program.command('players'))
    .summary('add simulated players to the running world')
    .description('Adds simulated players to the running world, and checks every answer that they get.')
    .option('--players <n>', 'how many players', wholeNumber(1, PLAYERS_MAX), 50)
    .option('--for <span>', 'stop after this time: 30s, 5m', duration)
    .option('--json', 'print the report as JSON in the last line', false)
    .option('--seed <n>', 'different seeds make different test players', wholeNumber(0, SEED_MAX), 1)
    .addHelpText('after', `\nExamples:\n  bluemarble world players --players 50 --for 20s --seed 2\n${EXIT_HELP}`)
    .action(async ({ data, for: forMs, json: isJson, players, seed }: PlayersOptions) => {
      const { runPlayers } = await import('../host/bots/players.ts');
      const { openParentLink } = await import('../adapters/node/processes/children.ts');
      const ports = { terminal: openTerminal(), parent: openParentLink() };
      process.exitCode = await runPlayers({ folder: data, players, seed, forMs, isJson }, ports);
    });
}

interface PartitionOptions extends AskOptions {
  readonly reset: boolean;
  readonly delay?: number;
  readonly jitter?: number;
  readonly loss?: number;
}

export function partitionCommands(program: Command): void {
  const partition = withData(program.command('partition'))
    .summary('cut or slow down links between nodes')
    .description('Cuts the links between nodes, or makes them slow or lossy with --delay and --loss.')
    .argument('<sides...>', 'A,B / C,D, or "A > B" for one direction')
    .addOption(
      new Option('--reset', 'close the connections instead of dropping messages silently')
        .default(false)
        .conflicts(['delay', 'jitter', 'loss']),
    )
    .option('--delay <span>', 'delay every message, up to 10s', delay)
    .option('--jitter <span>', 'with --delay: vary the delay at random by up to this time', delay)
    .option('--loss <percent>', 'drop this percentage of messages', percent);
  withJson(partition)
    .addHelpText(
      'after',
      `
Name nodes, or use leader:GROUP, follower:GROUP, primary:REGION, replica:REGION (one) or replicas:REGION (all).
realm:NAME means all nodes of a realm.
\`rest\` is every node that you didn't name. Without \`rest\`, other nodes still reach everybody.
Faults add up until \`bluemarble fault heal\` removes them.

Examples:
  bluemarble fault partition global-1,global-2 / rest
  bluemarble fault partition global-1,global-2 / global-4,global-5     global-3 is the bridge
  bluemarble fault partition 'leader:economy > rest'                   in quotes because of the >
  bluemarble fault partition primary:eu / replicas:eu                  its copies no longer hear it
  bluemarble fault partition eu / rest --delay 120ms --loss 5
${EXIT_HELP}`,
    )
    .action((words: readonly string[], options: PartitionOptions, command: Command) => {
      // Without a delay there is nothing that could vary: the links would be cut instead.
      if (options.jitter !== undefined && options.delay === undefined) {
        command.error('error: --jitter goes with --delay');
      }
      return askWorld({ kind: 'partition', sides: words.join(' '), fault: faultOf(options) }, options);
    });
  withJson(withData(program.command('heal')))
    .summary('remove all link faults')
    .description('Removes all faults from the links between nodes.')
    .addHelpText('after', `\nExample:\n  bluemarble fault heal\n${EXIT_HELP}`)
    .action((options: AskOptions) => askWorld({ kind: 'heal' }, options));
}

function faultOf({ reset, delay: delayMs, jitter: jitterMs = 0, loss }: PartitionOptions): LinkFault {
  const isCut = delayMs === undefined && loss === undefined;
  return {
    cut: reset ? 'reset' : isCut ? 'silent' : 'no',
    delayMs: delayMs ?? 0,
    jitterMs,
    lossPerMille: Math.round((loss ?? 0) * 10),
  };
}

function delay(text: string): number {
  const delayMs = duration(text);
  if (delayMs <= DELAY_MS_MAX) return delayMs;
  throw new InvalidArgumentError('It must be at most 10s.');
}

function percent(text: string): number {
  const value = Number(text);
  if (/^\d+(?:\.\d)?$/.test(text) && value > 0 && value <= 100) return value;
  throw new InvalidArgumentError('It must be a number from 0.1 to 100, with one decimal place at most.');
}

export function maelstromCommand(program: Command): void {
  program
    .command('maelstrom')
    .summary('run as a node of a Maelstrom test')
    .description('Runs as one node of a Maelstrom test, which talks to it by standard input and output.')
    .argument('<workload>', 'echo, unique-ids, lin-kv, broadcast, g-set, g-counter or pn-counter')
    .option('--data <folder>', 'where nodes store their data (default: a temporary folder)', folder)
    .addHelpText(
      'after',
      `
Examples:
  bluemarble fault maelstrom lin-kv
  bluemarble fault maelstrom lin-kv --data /tmp/lin-kv

Exit codes: 0 the input ended, or it was stopped; 1 it didn't stop in order within 3 s; 2 wrong usage, or
something on this machine needs a change first; 70 a bug, or a failed disk.`,
    )
    .action(async (workload: string, options: { readonly data?: string }) => {
      const { runMaelstrom } = await import('./maelstrom.ts');
      runMaelstrom({ workload, ...options });
    });
}
