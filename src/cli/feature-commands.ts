// `bluemarble test`, `run`, `describe` and `publish`: what a studio does with the code of its own features.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import Module from 'node:module';
import { resolve } from 'node:path';
import { type Command, Option } from 'commander';
import { StartError } from '../adapters/node/start-error.ts';
import { openTerminal } from '../adapters/node/terminal.ts';
import type { BegunSimulation, RehearsalOptions } from '../dev/rehearsal.ts';
import type { PublishOptions as PublishSteps } from '../host/publish/publish.ts';
import {
  type AskOptions,
  duration,
  EXIT_HELP,
  EXIT_INTERRUPTED,
  folder,
  names,
  SEED_MAX,
  SHARDS_MAX,
  wholeNumber,
  withData,
  withJson,
} from './options.ts';
import type { TwinTestOptions } from './twin-test.ts';

const PUBLISH_BEGUN =
  'Stopped after the trials had passed. The publish has begun, so the world may run the file already. Run the same command to finish it.';

/** As `client/world-addresses.ts` reads it. */
const VARIABLE = 'BLUEMARBLE_URL';
/** Options of Node whose value is a path, and no pattern. */
const TAKES_FILE = /^(?:-r|--require|--import|--env-file[\w-]*|--test-(?:reporter[\w-]*|global-setup|rerun-failures))$/;

/** The tests are found, run and reported by Node's own runner, on the Node that the world runs on. */
export function testCommand(program: Command): void {
  program
    .command('test')
    .summary('run your tests')
    .description(
      'Runs the named test files, or every *.test.ts in this folder, with the same version of Node.js as the world.',
    )
    .argument('[words...]', 'files, and options of `node --test`')
    .option('--twin', 'run the twin test instead: do your rules behave alike with shards and zones?')
    .option('--world <file>', 'your world file', 'world.ts')
    .option('--seeds <n>', 'with --twin: how many seeds to play', wholeNumber(1, SEED_MAX), 10)
    .option('--from <n>', 'with --twin: the first seed', wholeNumber(0, SEED_MAX), 1)
    .option('--calls <n>', 'with --twin: about how many calls each seed makes (default: 300)', wholeNumber(30, 10_000))
    .option('--shards <n>', "with --twin: the economy's shards (default: 3, or two realms)", wholeNumber(1, SHARDS_MAX))
    .option('--zones <n>', 'with --twin: the zones (default: 1 or 2, if your features can have any)', wholeNumber(0, 8))
    .option('--accept <rules>', 'with --twin: these rules may differ', names)
    .option('--json', 'with --twin: print the result as JSON', false)
    .passThroughOptions()
    .allowUnknownOption()
    .addHelpText(
      'after',
      `
Examples:
  bluemarble test
  bluemarble test --watch auction.test.ts
  bluemarble test --twin --seeds 100

A test file without tests gets a warning, and passes.
If all tests pass, two processes play your world file. The command fails if they disagree.

Exit codes: 0 all passed; 1 some failed, or the twin test found a difference; 2 wrong usage of --twin.`,
    )
    .action(async (words: readonly string[], options: TwinTestOptions & { twin?: true }, command: Command) => {
      if (options.twin === true) {
        if (words.length > 0)
          command.error(`error: --twin doesn't take ${words[0]}. Name your world file with --world`);
        const { runTwinTest } = await import('./twin-test.ts');
        process.exitCode = await runTwinTest({ ...options, world: folder(options.world) }, openTerminal());
        return;
      }
      const stray = Object.keys(options).find(
        (name) => name !== 'world' && command.getOptionValueSource(name) === 'cli',
      );
      if (stray !== undefined) command.error(`error: --${stray} goes with --twin`);
      const { asTestPattern, WITH_DATA_IMPORTS } = await import('../adapters/node/code/studio-project.ts');
      const patterns = words.map((word, place) =>
        TAKES_FILE.test(words[place - 1] ?? '') ? word : asTestPattern(word),
      );
      const isWatching = words.includes('--watch');
      const code = await runTests([WITH_DATA_IMPORTS, '--test', ...patterns], isWatching);
      process.exitCode = code === 0 && !isWatching ? await compareWorld(options.world) : code;
    });
}

/** Returns the exit code. Node's runner crashes if a reader such as `head` leaves early, so a pipe goes through here. */
async function runTests(words: readonly string[], isWatching: boolean): Promise<number> {
  const runner = spawn(process.execPath, words, {
    stdio: ['inherit', process.stdout.isTTY ? 'inherit' : 'pipe', 'inherit'],
  });
  runner.stdout?.pipe(process.stdout, { end: false });
  // The tests go on, so that the exit code still gives their result. A watch would never end.
  process.stdout.on('error', () => (isWatching ? runner.kill() : runner.stdout?.unpipe().resume()));
  const [code] = (await once(runner, 'close')) as [number | null];
  return code ?? 1;
}

/** Returns the exit code. */
async function compareWorld(file: string): Promise<number> {
  if (!existsSync(file)) return 0;
  const { compareProcesses } = await import('../dev/two-processes.ts');
  const found = await compareProcesses(file);
  if (found !== undefined) openTerminal().note(`${found.text}\n`);
  return found?.isRefused === true ? 1 : 0;
}

interface RunOptions {
  readonly data: string;
  readonly endWithParent?: boolean;
}

/**
 * In the program, `connect()` of `bluemarble/client` finds the world of the folder, whatever ports it has.
 * What follows the file belongs to the program, options too.
 */
export function runCommand(program: Command): void {
  withData(program.command('run'), 'the world that connect() finds')
    .summary('run a JavaScript or TypeScript file')
    .description('Runs your program with the same version of Node.js as the world.')
    .argument('<file>', 'the program')
    .argument('[words...]', 'its arguments')
    // `up --bots` passes it, so that the program doesn't outlive a world that was killed.
    .addOption(new Option('--end-with-parent').hideHelp())
    .passThroughOptions()
    .addHelpText(
      'after',
      `
Example:
  bluemarble run play.ts
  bluemarble run --data other play.ts   connects to the world in the folder \`other\`

Exit codes: 0 or what the program ends with; 2 there is no such file.`,
    )
    .action(async (file: string, _words: readonly string[], { data, endWithParent }: RunOptions, command: Command) => {
      if (endWithParent === true) endOnDisconnect();
      const path = resolve(file);
      if (!existsSync(path)) throw new StartError(`There is no file ${path}.`);
      const { gatewaysOf } = await import('./folder-gateways.ts');
      process.env[VARIABLE] ??= gatewaysOf(data);
      if (process.env[VARIABLE] === '' && command.getOptionValueSource('data') === 'cli')
        openTerminal().note(`${data} holds no world, so connect() tries the default ports. Check --data.\n`);
      process.argv.splice(1, process.argv.indexOf(file, 2), path);
      const { registerStudioImports } = await import('../adapters/node/code/studio-imports.ts');
      registerStudioImports();
      Module.runMain();
    });
}

function endOnDisconnect(): void {
  if (!process.connected) process.exit();
  process.once('disconnect', () => process.exit());
  process.channel?.unref();
}

export function describeCommand(program: Command): void {
  program
    .command('describe')
    .summary('write a JSON description of your calls')
    .description(
      'Writes the arguments, results and refusals of your calls into a JSON file, for clients in other languages.',
    )
    .argument('[file]', 'the module whose default export lists your features', folder, folder('world.ts'))
    .addHelpText(
      'after',
      `
For world.ts, it writes world.calls.json beside it. Your project needs TypeScript.
Run it before \`bluemarble up\` or \`bluemarble publish\`. Then servers return the same at /v1/calls.

Example:
  bluemarble feature describe
${EXIT_HELP}`,
    )
    .action(async (file: string) => {
      const { readWorldFile } = await import('../host/core/world-file.ts');
      const { describeFile } = await import('../host/code/call-answers.ts');
      openTerminal().print(`${await describeFile(await readWorldFile(file))}\n`);
    });
}

interface PublishOptions extends AskOptions {
  readonly dryRun: boolean;
  readonly trialLimit?: number;
  readonly tests: boolean;
  readonly simulation: boolean;
  readonly accept?: readonly string[];
}

export function publishCommand(program: Command): void {
  const command = withData(program.command('publish'))
    .summary('change the features of a running world')
    .description('Updates the features of the running world from a changed file, without a restart.')
    .argument('<file>', 'the module whose default export lists your features', folder)
    .option('--dry-run', 'test the change on a copy of the data, and publish nothing', false)
    .option('--trial-limit <span>', 'stop a test that makes no progress for so long (default: 60s)', duration)
    .option('--no-tests', "publish without your project's tests")
    .option('--accept <rules>', 'with shards or zones: these rules may differ in the twin test', names)
    .option('--no-simulation', 'publish without the simulator');
  withJson(command)
    .addHelpText(
      'after',
      `
The change is first tried on a copy of the world's state. Then your project's \`npm test\` runs. Last, simulated
players use the change while simulated servers fail. If anything fails, nothing is published. Players stay connected.
To take a change back, publish the former file. If the command is cut off, run it again.
Nodes that restart load what was published. On one machine, the next \`bluemarble up\` reads the published file again, unless a
publish has refused it. On several machines, run the command once, on any of them or with --data keys/operator.
It goes on without a node that is down or a realm that is cut off, and names the logs that it hasn't reached.
To remove a feature, add \`export const retired = ['name']\` to the file. Its data is kept.

Examples:
  bluemarble publish world.ts --dry-run
  bluemarble publish world.ts
${EXIT_HELP}`,
    )
    .action(
      async (file: string, { data, dryRun: isDryRun, json: isJson, trialLimit: trialMs, ...words }: PublishOptions) => {
        const { publishFile } = await import('../host/publish/publish.ts');
        const { systemClock: clock } = await import('../adapters/node/clock.ts');
        const terminal = openTerminal();
        const note = (text: string): void => terminal.note(`${text}\n`);
        const trials = {
          hasTests: words.tests,
          hasSimulation: words.simulation,
          accept: words.accept,
          limitMs: trialMs,
          note,
        };
        const rehearsal = await rehearsalWith(trials);
        const { withWorldState } = await import('../host/publish/far-publish.ts');
        // Other listeners first end the project's tests, and delete copies of the state.
        const ports = { terminal, clock, exit: () => queueMicrotask(() => process.exit(EXIT_INTERRUPTED)) };
        let interrupted = 'Stopped. Nothing was published.';
        const begins = (): void => void (interrupted = PUBLISH_BEGUN);
        const stopListening = terminal.onStop(() => {
          note(interrupted);
          ports.exit();
        });
        process.exitCode = await withWorldState(data, ports, (state, send) =>
          publishFile({ folder: state, file, isDryRun, isJson, trialMs, ...rehearsal, send, begins }, ports),
        ).finally(stopListening);
      },
    );
}

/** On a small or busy machine the trials take turns, so that the world keeps its memory and a core. */
async function rehearsalWith(trials: RehearsalOptions): Promise<Pick<PublishSteps, 'beginRehearsal' | 'rehearse'>> {
  const { beginSimulation, rehearseChange, SIDE_BY_SIDE_MB } = await import('../dev/rehearsal.ts');
  const { hasSpareRoom } = await import('../adapters/node/processes/spare-room.ts');
  const isSideBySide = trials.hasSimulation && (await hasSpareRoom(SIDE_BY_SIDE_MB));
  let begun: BegunSimulation | undefined;
  return {
    beginRehearsal: (change) => (begun = isSideBySide ? beginSimulation(change, trials.limitMs) : undefined),
    rehearse: (change, read) => rehearseChange(change, { ...trials, begun }, read),
  };
}
