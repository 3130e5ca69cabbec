// Shows whether real processes free the code that publishes replace. It publishes `examples/homestead` again and again.
//
// `rules-change.ts` runs it for the word `heaps`. One player stays connected, and checks that each version is in force.
import assert from 'node:assert/strict';
import { appendFileSync, cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import type homestead from '../examples/homestead/world.ts';
import { systemClock } from '../src/adapters/node/clock.ts';
import { StartError } from '../src/adapters/node/start-error.ts';
import { connect } from '../src/client/index.ts';
import { TemporaryWorld } from '../src/host/load/temporary-world.ts';
import { runCommand } from '../test/support/program.ts';
import { studioFolder } from '../test/support/studio-folder.ts';
import { waitUntil } from '../test/support/wait-until.ts';
import { table } from './spread.ts';
import { programOf, ROOT } from './whole-game/sides.ts';

const OPTIONS = { with: { type: 'string' }, port: { type: 'string', default: '28700' } } as const;
/** Only the second half counts. Before it, processes gather their newest versions, and V8 compiles the engine. */
const PUBLISHES_MIN = 16;
/** For each publish. A version that stays takes over twice as much. */
const GROWTH_BYTES_MAX = 200_000;
/** `--with` adds one of these to the game's rules. */
const ADDITIONS = new Map([
  ['commonjs', "import { parse } from 'yaml';\nparse('1');"],
  ['import', "void import('node:path');"],
  ['reads', "import { readFile } from 'node:fs/promises';\nvoid readFile(new URL('../README.md', import.meta.url));"],
]);

export async function benchReplacedCode(publishes: number, words: readonly string[]): Promise<void> {
  const { with: addition, port } = parseArgs({ args: [...words], options: OPTIONS }).values;
  if (publishes < PUBLISHES_MIN) throw new StartError(`Name at least ${PUBLISHES_MIN} publishes.`);
  const game = copyGame(addition);
  const folder = join(game, '.heaps');
  mkdirSync(folder);
  const probe = `--import=${import.meta.resolve('./heap-probe.ts')}?${new URLSearchParams({ folder })}`;
  // The launcher passes the first flag to a supervisor.
  const program = ['--experimental-vm-modules', probe, ...programOf(ROOT)];
  const options = { program, world: join(game, 'world.ts'), port: Number(port), topology: 'small' };
  // `main.ts` removes all temporary folders, and ends the world after a failure.
  const world = new TemporaryWorld(options, systemClock);
  const me = await connect<typeof homestead>(await world.ready()).enter();
  await me.position.enter().orThrow();
  const { processes } = await world.sample();
  const heapsAfter = async (first: number, last: number): Promise<readonly number[]> => {
    for (let version = first; version <= last; version++) {
      await publish(world, game, version);
      assert.equal((await me.isle.me().orThrow()).hearts, version, "the published rule isn't in force");
      await me.isle.eat({});
    }
    return Promise.all(processes.map(({ pid }) => heapOf(pid, folder)));
  };
  const half = Math.floor(publishes / 2);
  const before = await heapsAfter(1, half);
  const after = await heapsAfter(half + 1, publishes);
  me.session.close();
  assert.deepEqual(await world.stop(), [], 'the world found problems when it stopped');
  const growths = after.map((bytes, at) => (bytes - (before[at] ?? 0)) / (publishes - half));
  const rows = processes.map(({ name }, at) => ({
    process: name,
    [`after ${half} publishes`]: kilobytes(before[at]),
    [`after ${publishes}`]: kilobytes(after[at]),
    'growth for each publish': kilobytes(growths[at]),
  }));
  process.stdout.write(table(rows, 'kB of heap after a full collection, without compiled code'));
  assert.ok(Math.max(...growths) <= GROWTH_BYTES_MAX, 'A process keeps the code that publishes have replaced.');
}

function copyGame(addition: string | undefined): string {
  const added = addition === undefined ? '' : ADDITIONS.get(addition);
  if (added === undefined) throw new StartError(`--with takes one of: ${[...ADDITIONS.keys()].join(', ')}.`);
  const game = studioFolder({ after: () => {} });
  cpSync(join(ROOT, 'examples/homestead'), game, { recursive: true });
  cpSync(join(ROOT, 'node_modules/yaml'), join(game, 'node_modules/yaml'), { recursive: true });
  appendFileSync(join(game, 'rules/isle.ts'), added);
  return game;
}

/** The query `isle.me` of the new code answers with the version's number. */
async function publish({ folder }: TemporaryWorld, game: string, version: number): Promise<void> {
  const file = join(game, 'rules/isle.ts');
  writeFileSync(file, readFileSync(file, 'utf8').replace(/^ +hearts: .+$/m, `    hearts: ${version},`));
  const words = ['publish', join(game, 'world.ts'), '--data', folder, '--no-tests', '--no-simulation'];
  const { code, out, err } = await runCommand(words);
  assert.equal(code, 0, `${out}\n${err}`);
}

/** Throws if the process has ended. */
async function heapOf(pid: number, folder: string): Promise<number> {
  const file = join(folder, String(pid));
  rmSync(file, { force: true });
  process.kill(pid, 'SIGUSR2');
  await waitUntil(`process ${pid} reports its heap`, () => existsSync(file));
  return Number(readFileSync(file, 'utf8'));
}

const kilobytes = (bytes: number = 0): string => Math.round(bytes / 1e3).toLocaleString('en');
