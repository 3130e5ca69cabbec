// `bluemarble fault sim`: simulated worlds under faults, one after the other, each out of its seed.
//
// `main` registers it. Exit codes tell a broken promise from a world that did not recover.
import { type Command, InvalidArgumentError, Option } from 'commander';
import type { Terminal } from '../adapters/node/terminal.ts';
import { isClone } from './version.ts';
import { duration, folder, SEED_MAX, SHARDS_MAX, topologyOption, wholeNumber } from './options.ts';
import type { TopologyName } from '../wire/topology/topology-names.ts';

const SEEDS_MAX = 10_000_000;
const SEEDS = 1_000;
const PLANTED_SEEDS = 250;
const CHAOS_MS_MIN = 3_000;
const CHAOS_MS_MAX = 3_600_000;
const SEEDS_HELP = `how many worlds (default: ${SEEDS}, or ${PLANTED_SEEDS} for each planted fault)`;

export interface PlantedOptions {
  /** By name; none: all. */
  readonly names: readonly string[];
  readonly seedsMax: number;
  /** Whether the seeds that find them are written down, and are looked for without those that are. */
  readonly records: boolean;
  readonly isJson: boolean;
}

interface SimOptions {
  readonly seeds?: number;
  readonly from: number;
  readonly seed?: number;
  readonly world?: string;
  readonly before?: string;
  readonly shards?: number;
  readonly topology?: TopologyName;
  readonly realms: boolean;
  readonly loseSites: boolean;
  readonly minutes?: number;
  readonly chaos?: number;
  /** The names of some, or all. */
  readonly planted: readonly string[] | boolean;
  readonly record: boolean;
  readonly out: string;
  readonly json: boolean;
}

/** Faults need time to begin and to end in, or what they leave behind counts as a promise broken. */
function chaosSpan(text: string): number {
  const spanMs = duration(text);
  if (spanMs >= CHAOS_MS_MIN && spanMs <= CHAOS_MS_MAX) return spanMs;
  throw new InvalidArgumentError('It must be a span from 3s to 1h.');
}

export function simCommand(program: Command): void {
  program
    .command('sim')
    .summary('simulate many worlds with random faults')
    .description('Simulates whole worlds with random faults, much faster than real time, and checks every guarantee.')
    .option('--seeds <n>', SEEDS_HELP, wholeNumber(1, SEEDS_MAX))
    .option('--from <n>', 'the first seed', wholeNumber(0, SEED_MAX), 1)
    .addOption(
      new Option('--seed <n>', 'run only this seed, and print every event')
        .argParser(wholeNumber(0, SEED_MAX))
        .conflicts(['seeds', 'from', 'minutes']),
    )
    .option('--world <file>', 'your features: a module whose default export lists them', folder)
    .option('--before <file>', 'with --world: the earlier file; each run changes from it to the new one', folder)
    .option('--shards <n>', 'with --world: split the economy into this many logs', wholeNumber(1, SHARDS_MAX))
    .addOption(topologyOption())
    .addOption(
      new Option('--realms', 'simulate our own world with realms, travel, auctions and merges')
        .default(false)
        .conflicts(['world', 'topology', 'planted']),
    )
    .addOption(
      new Option('--lose-sites', "like --realms, but each run loses one realm's site, and restores it")
        .default(false)
        .conflicts(['world', 'topology', 'planted', 'chaos']),
    )
    .option('--minutes <n>', 'start no new seed after this many minutes', wholeNumber(1, 100_000))
    .option('--chaos <span>', 'how long to inject faults in each run (default: chosen by the seed)', chaosSpan)
    .addOption(
      new Option('--planted [names...]', 'add known bugs to the code, and check that seeds find them')
        .default(false)
        .conflicts(['seed', 'from', 'minutes', 'world', 'before', 'shards', 'topology', 'chaos', 'out']),
    )
    .option('--record', 'with --planted: search again, and record the seeds that find them', false)
    .option('--out <folder>', 'where to write pictures of failing seeds', folder, folder('bluemarble-sim'))
    .option('--json', 'print the result as JSON in the last line, and everything else to stderr', false)
    .addHelpText(
      'after',
      `
Examples:
  bluemarble fault sim --seeds 5000
  bluemarble fault sim --seed 4711                    one seed, with every event
  bluemarble fault sim --world ./my-world.ts --seeds 200
  bluemarble fault sim --world ./my-world.ts --before ./my-world-of-last-week.ts
  bluemarble fault sim --planted
  bluemarble fault sim --planted vote-not-synced always-truncate

docs/reference/simulate.md shows how to test your own features and read the output.
The same seed gives the same run on every machine. Exit codes: 0 every guarantee was kept (with --planted: every
bug was found); 1 a guarantee was broken (or a bug was not found); 2 wrong usage, or something needs a change
first, or no simulated player called one of your features; 3 a world didn't recover, but gave no wrong answer;
130 stopped by Ctrl-C.`,
    )
    .action(act);
}

/** They change the sources, and no package has them. */
async function plantedFaults(): Promise<{ runPlanted(options: PlantedOptions, terminal: Terminal): Promise<number> }> {
  if (isClone()) return import(new URL('../../tools/planted/search.ts', import.meta.url).href);
  const { StartError } = await import('../adapters/node/start-error.ts');
  throw new StartError('planted faults change the sources: run this in a clone of the repository');
}

async function act(options: SimOptions, command: Command): Promise<void> {
  if (options.record && options.planted === false) {
    command.error('error: --record goes with --planted');
  }
  if (options.before !== undefined && options.world === undefined) {
    command.error('error: --before goes with --world');
  }
  if (options.shards !== undefined && options.world === undefined) {
    command.error('error: --shards goes with --world');
  }
  const { openTerminal } = await import('../adapters/node/terminal.ts');
  const terminal = openTerminal();
  const { planted, record, seeds, json } = options;
  if (planted !== false) {
    const { runPlanted } = await plantedFaults();
    const names = planted === true ? [] : planted;
    const settings = { names, seedsMax: seeds ?? PLANTED_SEEDS, records: record, isJson: json };
    process.exitCode = await runPlanted(settings, terminal);
    return;
  }
  const { runSeeds } = await import('./sim-seeds.ts');
  process.exitCode = await runSeeds(
    {
      from: options.seed ?? options.from,
      count: options.seed === undefined ? (options.seeds ?? SEEDS) : 1,
      isTold: options.seed !== undefined,
      worldFile: options.world,
      beforeFile: options.before,
      shards: options.shards,
      topologyName: options.topology,
      hasRealms: options.realms || options.loseSites,
      losesSite: options.loseSites,
      endsAfterMs: options.minutes === undefined ? Infinity : options.minutes * 60_000,
      chaosMs: options.chaos,
      out: options.out,
      isJson: options.json,
    },
    terminal,
  );
}
