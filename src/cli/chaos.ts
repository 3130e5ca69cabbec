// `bluemarble fault chaos`: a world of real processes under load and faults, judged by what its clients saw.
//
// `main` registers it. Exit codes as of `verify`: a script must tell a broken promise from a check that
// could not be brought to an end.
import { type Command, InvalidArgumentError, Option } from 'commander';
import { StartError } from '../adapters/node/start-error.ts';
import { NEMESES, type NemesisName } from '../chaos/schedule.ts';
import { spanOf } from '../host/core/duration.ts';
import { duration, folder, SEED_MAX, SHARDS_MAX, topologyOption, wholeNumber } from './options.ts';
import { isClone } from './version.ts';
import type { TopologyName } from '../wire/topology/topology-names.ts';

const BASE_PORT_MAX = 65_435;
const CLIENTS_MAX = 256;
const OWN_PLAYERS_MAX = 1_000;
const TIMES_MAX = 10_000;
const FOR_MS = 60_000;

const HELP = `
Examples:
  bluemarble fault chaos --for 60s --seed 7
  bluemarble fault chaos --for 5m --nemesis kill,isolate,one-way --json
  bluemarble fault chaos --for 5m --each
  bluemarble fault chaos --for 60s --fight
  bluemarble fault chaos --for 3m --grow
  bluemarble fault chaos --for 62s --shards 3 --stop-hub
  bluemarble fault chaos --for 60s --world ./my-world.ts
  bluemarble fault chaos --for 60s --world ./my-world.ts --publish ./changed.ts,./my-world.ts --times 20

The same seed, time and kinds of faults give the same schedule, which is printed first.
Exit codes: 0 every guarantee was kept; 1 one was broken, or the world didn't recover by itself; 2 wrong usage,
or something on this machine needs a change first; 3 unknown, because some checks couldn't run or no fault was
injected; 130 stopped by Ctrl-C before a fault was found.`;

interface ChaosOptions {
  readonly for: number;
  readonly seed?: number;
  readonly nemesis?: readonly NemesisName[];
  readonly fight: boolean;
  readonly grow: boolean;
  readonly stopHub: boolean;
  readonly clients: number;
  readonly players?: number;
  readonly shards?: number;
  readonly topology?: TopologyName;
  readonly data?: string;
  readonly world?: string;
  readonly publish?: readonly string[];
  readonly times?: number;
  readonly out: string;
  readonly port?: number;
  readonly wan: boolean;
  readonly kernel: boolean;
  readonly each: boolean;
  readonly json: boolean;
}

/** `script` is the CLI's own: every node is one of its commands. */
export function chaosCommand(program: Command, script: string): void {
  program
    .command('chaos')
    .summary('break a real world on purpose, and check it')
    .description('Starts a world with players, injects random faults, and checks that every guarantee was kept.')
    .addOption(
      new Option('--for <span>', 'how long to inject faults: 30s, 5m')
        .argParser(duration)
        .default(FOR_MS, spanOf(FOR_MS)),
    )
    .option('--seed <n>', 'chooses the faults and the load (default: random)', wholeNumber(0, SEED_MAX))
    .addOption(
      new Option(
        '--nemesis <names>',
        `only these kinds of faults, separated by commas (default: all): ${NEMESES.join(', ')}`,
      ).argParser(nemeses),
    )
    .addOption(
      new Option(
        '--fight',
        'ten more players fight bears in one region, whose primary is killed every 10 s; other faults only with --nemesis',
      )
        .default(false)
        .conflicts('each'),
    )
    .addOption(
      new Option('--grow', 'meanwhile add and drain nodes, change members, add a shard and a site, split and merge')
        .default(false)
        .conflicts('fight'),
    )
    .addOption(stopHubOption())
    .option('--clients <n>', 'players who trade', wholeNumber(2, CLIENTS_MAX), 12)
    .option('--world <file>', 'also test your features: a module whose default export lists them', folder)
    .option(
      '--players <n>',
      'with --world: players who use your features (default: 6)',
      wholeNumber(1, OWN_PLAYERS_MAX),
    )
    .option('--publish <files>', 'publish these changed world files during the test, separated by commas', files)
    .option('--times <n>', 'publish so many times, in turn (default: each file once)', wholeNumber(1, TIMES_MAX))
    .option('--shards <n>', 'split the economy into this many logs', wholeNumber(1, SHARDS_MAX))
    .addOption(topologyOption())
    .option('--data <folder>', 'keep the world in this folder (default: delete it)', folder)
    .option('--out <folder>', 'where to write the histories and the picture', folder, folder('bluemarble-chaos'))
    .option('--port <n>', 'the first of the 100 ports that the world uses', wholeNumber(1_024, BASE_PORT_MAX))
    .option('--wan', 'delay messages as between continents', false)
    .option('--kernel', 'drop packets in the kernel, in a separate network namespace', false)
    .option('--each', 'test each kind of fault alone, then all together, and print a table', false)
    .option('--json', 'print the result as JSON in the last line, and everything else to stderr', false)
    .addHelpText('after', HELP)
    .action((options: ChaosOptions) => drill(options, script));
}

function stopHubOption(): Option {
  return new Option('--stop-hub', "with --shards: stop only the economy's hub, and check that the other shards go on")
    .default(false)
    .conflicts(['nemesis', 'fight', 'grow', 'each', 'publish']);
}

async function drill(options: ChaosOptions, script: string): Promise<void> {
  const { runChaos } = await import('../chaos/run.ts');
  const { runEach } = await import('../chaos/each.ts');
  const { openTerminal } = await import('../adapters/node/terminal.ts');
  const { systemClock } = await import('../adapters/node/clock.ts');
  const { systemEntropy } = await import('../adapters/node/keys/secrets.ts');
  const { readDrawnWorldFile } = await import('../host/core/world-file.ts');
  const { world: file, publish = [], times = publish.length } = options;
  if (publish.length > 0 && file === undefined)
    throw new StartError('Name the file that the world begins with: --world <file>.');
  if (publish.length === 0 && options.times !== undefined)
    throw new StartError('Name the files to publish: --publish <files>.');
  const run = options.each ? runEach : runChaos;
  process.exitCode = await run(
    {
      command: `${isClone() ? 'npm run bluemarble --' : 'npx bluemarble'} fault chaos`,
      forMs: options.for,
      seed: options.seed ?? Math.floor(Math.random() * 1_000_000),
      nemeses: options.nemesis ?? (options.fight || options.stopHub ? [] : NEMESES),
      isFight: options.fight,
      isGrowing: options.grow,
      stopsHub: options.stopHub,
      clients: options.clients,
      players: options.players,
      shards: options.shards,
      topologyName: options.topology,
      folder: options.data,
      world: file === undefined ? undefined : await readDrawnWorldFile(file),
      publish: publish.length === 0 ? undefined : { files: await Promise.all(publish.map(readDrawnWorldFile)), times },
      out: options.out,
      basePort: options.port,
      isWan: options.wan,
      isKernel: options.kernel,
      isJson: options.json,
    },
    {
      terminal: openTerminal(),
      clock: systemClock,
      entropy: systemEntropy,
      script,
    },
  );
}

function files(text: string): readonly string[] {
  return text.split(',').map((file) => folder(file.trim()));
}

function nemeses(text: string): readonly NemesisName[] {
  return text.split(',').map((word) => {
    const nemesis = NEMESES.find((each) => each === word.trim());
    if (nemesis !== undefined) return nemesis;
    throw new InvalidArgumentError(`There is no fault "${word}". Choose from ${NEMESES.join(', ')}.`);
  });
}
