// Shows whether real processes free the code that publishes replace. It publishes `examples/quest` again and again.
//
// `rules-change.ts` runs it for the word `heaps`. The game's twelve bots play meanwhile. One more player checks that each
// version is in force.
import assert from 'node:assert/strict';
import { appendFileSync, cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import type quest from '../examples/quest/world.ts';
import { systemClock } from '../src/adapters/node/clock.ts';
import { askControl } from '../src/adapters/node/processes/control.ts';
import { StartError } from '../src/adapters/node/start-error.ts';
import { connect, type Player } from '../src/client/index.ts';
import { keepCode } from '../src/host/core/kept-code.ts';
import { readWorldFile } from '../src/host/core/world-file.ts';
import { TemporaryWorld } from '../src/host/load/temporary-world.ts';
import type { Answer } from '../src/host/supervisor/questions.ts';
import { studioFolder } from '../test/support/studio-folder.ts';
import { waitUntil } from '../test/support/wait-until.ts';
import type { ProbedMemory } from './heap-probe.ts';
import { table } from './spread.ts';
import { programOf, ROOT } from './whole-game/sides.ts';

const { SUPERVISOR_FLAGS }: { SUPERVISOR_FLAGS: string[] } = createRequire(import.meta.url)('../bin/new-node.cjs');
const OPTIONS = { with: { type: 'string' }, port: { type: 'string', default: '28700' } } as const;
/** Only the second half counts. Before it, processes gather their newest versions. */
const PUBLISHES_MIN = 16;
/** In a shorter run, V8 still compiles the engine, so only the heap can be level. */
const WARM_PUBLISHES_MIN = 200;
/** For each publish. A version that stays takes over a megabyte. Resident memory swings by 30 MB between samples. */
const GROWTH_BYTES_MAX = { heap: 200_000, compiled: 100_000, resident: 500_000 } as const;
const KINDS = ['heap', 'compiled', 'resident'] as const;
const SHOP = 'rules/shop.ts';
/** `--with` adds one of these to the game's rules. */
const ADDITIONS = new Map([
  ['commonjs', "import { parse } from 'yaml';\nparse('1');"],
  ['import', "void import('node:path');"],
  ['reads', "import { readFile } from 'node:fs/promises';\nvoid readFile(new URL('../README.md', import.meta.url));"],
]);

interface Play {
  readonly world: TemporaryWorld;
  /** The folder of the game's copy. */
  readonly game: string;
  readonly me: Player<typeof quest>;
}

/** Has the memory of each process after so many publishes. */
interface Sample {
  readonly publishes: number;
  readonly memories: readonly ProbedMemory[];
}

export async function benchReplacedCode(publishes: number, words: readonly string[]): Promise<void> {
  const { with: addition, port } = parseArgs({ args: [...words], options: OPTIONS }).values;
  if (publishes < PUBLISHES_MIN) throw new StartError(`Name at least ${PUBLISHES_MIN} publishes.`);
  const game = copyGame(addition);
  const folder = join(game, '.heaps');
  mkdirSync(folder);
  const probe = `--import=${import.meta.resolve('./heap-probe.ts')}?${new URLSearchParams({ folder })}`;
  const program = [...SUPERVISOR_FLAGS, probe, ...programOf(ROOT)];
  const files = { world: join(game, 'world.ts'), bots: join(game, 'bots/main.ts') };
  // `main.ts` removes all temporary folders, and ends the world after a failure.
  const world = new TemporaryWorld({ program, ...files, port: Number(port), topology: 'small' }, systemClock);
  const play = { world, game, me: await connect<typeof quest>(await world.ready()).enter() };
  const { processes } = await world.sample();
  const sampleAfter = async (quarters: number): Promise<Sample> => {
    const [done = 0, last = 0] = [quarters - 1, quarters].map((each) => Math.floor((publishes * each) / 4));
    for (let version = done + 1; version <= last; version++) await publish(play, version);
    return { publishes: last, memories: await Promise.all(processes.map(({ pid }) => memoryOf(pid, folder))) };
  };
  const samples = [await sampleAfter(1), await sampleAfter(2), await sampleAfter(3), await sampleAfter(4)] as const;
  const { rows: scores } = await play.me.seasons.top({}).orThrow();
  play.me.session.close();
  assert.deepEqual(await world.stop(), [], 'the world found problems when it stopped');
  const [, half, , end] = samples;
  const growthOf = (kind: keyof ProbedMemory, at: number): number =>
    ((end.memories[at]?.[kind] ?? 0) - (half.memories[at]?.[kind] ?? 0)) / (end.publishes - half.publishes);
  const rows = KINDS.flatMap((kind) =>
    processes.map(({ name }, at) => ({
      memory: `${kind}, ${name}`,
      ...Object.fromEntries(samples.map((each) => [`after ${each.publishes}`, kilobytes(each.memories[at]?.[kind])])),
      'growth for each publish of the second half': kilobytes(growthOf(kind, at)),
    })),
  );
  process.stdout.write(table(rows, 'kB after a full collection'));
  const isWarm = publishes >= WARM_PUBLISHES_MIN;
  if (isWarm) assert.ok(scores.length > 0, 'the bots slew nothing');
  for (const kind of isWarm ? KINDS : KINDS.slice(0, 1))
    for (const [at, { name }] of processes.entries())
      assert.ok(growthOf(kind, at) <= GROWTH_BYTES_MAX[kind], `The ${kind} memory of ${name} grows with each publish.`);
}

function copyGame(addition: string | undefined): string {
  const added = addition === undefined ? '' : ADDITIONS.get(addition);
  if (added === undefined) throw new StartError(`--with takes one of: ${[...ADDITIONS.keys()].join(', ')}.`);
  const game = studioFolder({ after: () => {} });
  cpSync(join(ROOT, 'examples/quest'), game, { recursive: true });
  cpSync(join(ROOT, 'node_modules/yaml'), join(game, 'node_modules/yaml'), { recursive: true });
  appendFileSync(join(game, SHOP), added);
  return game;
}

/**
 * Asks the supervisor as `bluemarble publish` does. It leaves out that command's trials, which take most of its time and
 * run in its own process. The catalogue of the new code shows the version's number.
 */
async function publish({ world: { folder }, game, me }: Play, version: number): Promise<void> {
  const [shop, file] = [join(game, SHOP), join(game, 'world.ts')];
  writeFileSync(shop, readFileSync(shop, 'utf8').replace(/sellsFor: \S+/, `sellsFor: ${version}`));
  const read = await readWorldFile(file);
  keepCode(folder, read);
  await waitUntil(`version ${version} is published`, async () => {
    const asked = await askControl(folder, { kind: 'publish', file, digest: read.digest });
    const answer = asked.kind === 'answered' ? (asked.answer as Answer) : undefined;
    if (answer?.kind !== 'published') return false;
    assert.notEqual(answer.published.kind, 'refused', answer.published.text);
    return answer.published.kind === 'in-force';
  });
  const [ware] = await me.shop.catalogue().orThrow();
  assert.equal(ware?.sellsFor, version, "the published rule isn't in force");
}

/** Throws if the process has ended. */
async function memoryOf(pid: number, folder: string): Promise<ProbedMemory> {
  const file = join(folder, String(pid));
  rmSync(file, { force: true });
  process.kill(pid, 'SIGUSR2');
  await waitUntil(`process ${pid} reports its memory`, () => existsSync(file));
  return JSON.parse(readFileSync(file, 'utf8')) as ProbedMemory;
}

const kilobytes = (bytes: number = 0): string => Math.round(bytes / 1e3).toLocaleString('en');
