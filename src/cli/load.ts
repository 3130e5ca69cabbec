// `bluemarble world load`: a studio's bots play in a temporary world, and the command prints what they cost.
import { readFileSync, statSync } from 'node:fs';
import { type Command, InvalidArgumentError, Option } from 'commander';
import { StartError } from '../adapters/node/start-error.ts';
import { openTerminal } from '../adapters/node/terminal.ts';
import { duration, folder, SHARDS_MAX, wholeNumber, withJson } from './options.ts';
import { BASE_PORT_MAX, PLAYERS_MAX } from './world-commands.ts';

interface LoadOptions {
  readonly world: string;
  readonly bots: string;
  readonly players: readonly number[];
  readonly warmUp: number;
  readonly for: number;
  readonly p99?: number;
  readonly topology?: string;
  readonly shards?: number;
  readonly port?: number;
  readonly json: boolean;
  readonly asBots?: true;
}

const EXAMPLE = `  export async function startBot(entrance, number) {
    const me = await entrance.enter();
    setInterval(() => me.holdings.mine(), 1000);
    return me;
  }`;

/** `script` is the CLI's own. It runs the world and the bots. */
export function loadCommand(program: Command, script: string): void {
  const load = program
    .command('load')
    .summary('measure how many players your game carries')
    .description(
      'Runs your bots in steps, in a temporary world. Prints latency, the cost of a player, and the costliest rules.',
    )
    .addOption(new Option('--world <file>', 'your features').argParser(folder).default(folder('world.ts'), 'world.ts'))
    .addOption(
      new Option('--bots <file>', 'your bots').argParser(folder).default(folder('bots/main.ts'), 'bots/main.ts'),
    )
    .addOption(
      new Option('--players <list>', 'the players of each step')
        .argParser(risingPlayers)
        .default([25, 50, 100], '25,50,100'),
    )
    .addOption(
      new Option('--warm-up <span>', 'play so long before each measurement').argParser(duration).default(10_000, '10s'),
    )
    .addOption(new Option('--for <span>', 'measure each step so long').argParser(duration).default(20_000, '20s'))
    .option('--p99 <span>', 'fail at the first step in which over 1 % of calls take longer: 100ms', duration)
    .option('--topology <file>', "the world's nodes, as for `bluemarble up`")
    .option('--shards <n>', 'split the economy into this many logs', wholeNumber(1, SHARDS_MAX))
    .option('--port <n>', "the first of the world's 100 ports (default: free ones)", wholeNumber(1_024, BASE_PORT_MAX))
    .addOption(new Option('--as-bots').hideHelp());
  withJson(load)
    .addHelpText(
      'after',
      `
Your own world's data stays untouched. The bots' file exports a function that starts one bot:

${EXAMPLE}

See docs/scale/load.md.

Examples:
  bluemarble world load
  bluemarble world load --players 100,200,400 --p99 100ms   stops at the first step that is too slow
  bluemarble world load --players 50 --for 1m --json

Exit codes: 0 all steps passed; 1 a step, a bot or a check failed; 2 wrong usage, or the world can't start;
130 stopped by Ctrl-C.`,
    )
    .action(async (options: LoadOptions) => {
      if (options.asBots) (await import('./load-bots.ts')).runBots(options.bots, lacksStartBot(options.bots));
      else process.exitCode = await runLoad(options, [...process.execArgv, script]);
    });
}

/** Reads a list such as `50,100,200`. */
function risingPlayers(text: string): readonly number[] {
  const steps = text.split(',').map((word) => wholeNumber(1, PLAYERS_MAX)(word.trim()));
  if (steps.every((players, at) => players > (steps[at - 1] ?? 0))) return steps;
  throw new InvalidArgumentError('Each step must have more players than the one before: 50,100,200.');
}

function lacksStartBot(file: string): string {
  return `${file} doesn't export \`startBot\`, so \`world load\` can't add bots one by one. Add it:\n\n${EXAMPLE}`;
}

function checkFiles({ world, bots }: LoadOptions): void {
  const isFile = (path: string): boolean => statSync(path, { throwIfNoEntry: false })?.isFile() === true;
  if (!isFile(world)) throw new StartError(`There is no file ${world}. Name your world file with --world.`);
  if (!isFile(bots))
    throw new StartError(`There is no file ${bots}. Name your bots with --bots, or create that file:\n\n${EXAMPLE}`);
  // A plain program would play as soon as it's imported, maybe in a real world whose address it names.
  if (!/\bstartBot\b|\bexport \*/.test(readFileSync(bots, 'utf8'))) throw new StartError(lacksStartBot(bots));
}

async function runLoad(options: LoadOptions, program: readonly string[]): Promise<number> {
  checkFiles(options);
  const { systemClock: clock } = await import('../adapters/node/clock.ts');
  const { freeBasePort } = await import('../host/core/free-base-port.ts');
  const { printResult } = await import('../host/core/lines.ts');
  const { loadLines } = await import('../host/load/load-lines.ts');
  const { priceOf } = await import('../host/load/load-price.ts');
  const { runLoadSteps } = await import('../host/load/load-steps.ts');
  const { EXIT_STOPPED, TemporaryWorld } = await import('../host/load/temporary-world.ts');
  const { Stops } = await import('../host/core/stops.ts');
  const { bots, players, warmUp: warmUpMs, for: forMs, p99: p99MsMax, port = await freeBasePort() } = options;
  const terminal = openTerminal();
  const progress = (text: string): void => terminal.note(`${text}\n`);
  const stops = new Stops(terminal, clock);
  try {
    // `up` must not get the bots' file. It would run it as a program, whose players nobody counts.
    const world = new TemporaryWorld({ ...options, bots: undefined, program, port }, clock);
    stops.onSecond(() => world.askToStop());
    progress(`starting a temporary world in ${world.folder}`);
    const plan = { program, bots, players, warmUpMs, forMs, p99MsMax };
    const report = await runLoadSteps(world, plan, { clock, progress, stopped: stops.first });
    const ok = report.problems.length === 0;
    printResult(terminal, options.json, { ok, ...report, price: priceOf(report.steps) }, loadLines(report));
    return stops.isStopping ? EXIT_STOPPED : Number(!ok);
  } finally {
    stops.release();
  }
}
