// Shows whether memory stays level while the twelve bots of `examples/quest` play, and their game is published again.
//
// Linux only, because it reads /proc. It never forces a collection, so its figures are those that an operator sees.
import assert from 'node:assert/strict';
import { cpSync, mkdirSync, readdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import type quest from '../examples/quest/world.ts';
import { AUDIT_FILE } from '../src/adapters/node/audit/audit-log-file.ts';
import { connect, type Player } from '../src/client/index.ts';
import type { WorldView } from '../src/host/status/view.ts';
import { findWorld } from '../src/host/world-folder.ts';
import type { NodePlan } from '../src/services/topology/topology.ts';
import type { NodeStatus } from '../src/wire/status/status.ts';
import { runCommand } from '../test/support/program.ts';
import { allUp, end, folderOf, pidsOf, until, type Up, up } from '../test/support/real-world.ts';
import { table } from './spread.ts';

const ROOT = fileURLToPath(new URL('..', import.meta.url));
const BASE_PORT = 28_700;
const BOTS = 12;
/** Each round has one publish and one row of figures. A short run has a round each minute. */
const ROUND_MINUTES = 5;
const SAMPLE_MS = 5_000;
/** Heaps grow until their first full collections, so a shorter run can't show that memory is level. */
const JUDGED_MINUTES_MIN = 30;
/** The last third of a run may take this much more memory than the middle third. Loaded versions take a part of that. */
const GROWTH_MAX = 0.05;

interface Play {
  readonly world: Up;
  /** The folder of the game's copy. */
  readonly game: string;
  readonly nodes: readonly NodePlan[];
  /** The nodes' processes, then the supervisor's. */
  readonly pids: readonly number[];
  readonly watcher: Player<typeof quest>;
}

/** `words` go to `bluemarble up`. */
export async function benchLongPlay(minutes: number, words: readonly string[]): Promise<void> {
  const cleanUps: (() => unknown)[] = [];
  const ending = { after: (cleanUp: () => unknown): void => void cleanUps.push(cleanUp) };
  try {
    const folder = folderOf(ending);
    const game = copyGame(join(folder, '..', 'game'));
    const files = ['--world', join(game, 'world.ts'), '--bots', join(game, 'bots/main.ts')];
    const world = up(ending, folder, ...files, '--port', String(BASE_PORT), ...words);
    const first = await until(world, hasAllBots);
    const nodes = findWorld(folder)?.topology.nodes ?? [];
    const urls = nodes.filter(({ kind }) => kind !== 'global').map(({ host, httpPort }) => `ws://${host}:${httpPort}`);
    const watcher = await connect<typeof quest>(urls).enter({ name: 'watcher', password: 'a long password' });
    ending.after(() => watcher.session.close());
    const pids = [...pidsOf(first), world.process.pid ?? 0];
    const resident = await playRounds({ world, game, nodes, pids, watcher }, minutes);
    assert.equal(await end(world, 'SIGTERM'), 0, 'the world found problems when it stopped');
    if (minutes >= JUDGED_MINUTES_MIN) assertLevel(resident);
    else process.stdout.write(`\nOnly a run of ${JUDGED_MINUTES_MIN} minutes or more shows whether memory is level.\n`);
  } finally {
    for (const cleanUp of cleanUps.reverse()) await cleanUp();
  }
}

function copyGame(game: string): string {
  cpSync(join(ROOT, 'examples/quest'), game, { recursive: true });
  writeFileSync(join(game, 'package.json'), '{ "type": "module" }');
  mkdirSync(join(game, 'node_modules'));
  symlinkSync(ROOT, join(game, 'node_modules/bluemarble'));
  return game;
}

function hasAllBots(view: WorldView): boolean {
  return allUp(view) && view.regions.reduce((sum, { players = 0 }) => sum + players, 0) >= BOTS;
}

/** Prints a row after each round, and returns all samples of resident memory. */
async function playRounds(play: Play, minutes: number): Promise<readonly number[]> {
  const roundMinutes = minutes < JUDGED_MINUTES_MIN ? 1 : ROUND_MINUTES;
  const [startMs, resident]: [number, number[]] = [performance.now(), []];
  let pointsBefore = 0;
  for (let round = 1; round * roundMinutes <= minutes; round++) {
    await publishChange(play, round);
    const samples: number[] = [];
    do {
      await sleep(SAMPLE_MS);
      samples.push(sumOf(play.pids.map(residentBytesOf)));
    } while (performance.now() < startMs + round * roundMinutes * 60_000);
    resident.push(...samples);
    assert.deepEqual(pidsOf(await until(play.world, hasAllBots)), play.pids.slice(0, -1), 'a node has restarted');
    const points = sumOf((await play.watcher.ladder.best().orThrow()).rows.map((row) => row.points));
    // A new season starts at 0, so the sum may also fall.
    assert.notEqual(points, pointsBefore, 'the bots slew nothing in this round');
    pointsBefore = points;
    const row = { minute: String(round * roundMinutes), points: String(points), ...(await figuresOf(play, samples)) };
    const figures = 'MB of all nodes and their supervisor, with one publish in each row';
    process.stdout.write(round === 1 ? table([row], figures) : `| ${Object.values(row).join(' | ')} |\n`);
  }
  return resident;
}

/** Gives the boss other health in each round, so no two versions of the game are alike. */
async function publishChange({ world, game }: Play, round: number): Promise<void> {
  const file = join(game, 'data/monsters.csv');
  const before = readFileSync(file, 'utf8');
  const after = before.replace(/^warden,\d+/m, `warden,${700 + round}`);
  assert.notEqual(after, before, "the boss's health didn't change");
  writeFileSync(file, after);
  const words = ['publish', join(game, 'world.ts'), '--data', world.folder, '--no-tests', '--no-simulation'];
  const { code, out, err } = await runCommand(words);
  assert.equal(code, 0, `${out}\n${err}`);
}

async function figuresOf({ world, nodes }: Play, resident: readonly number[]): Promise<Record<string, string>> {
  const heaps = nodes.map(async ({ host, httpPort }) => {
    const status = (await (await fetch(`http://${host}:${httpPort}/v1/status`)).json()) as NodeStatus;
    return status.heapBytes ?? 0;
  });
  const files = readdirSync(world.folder, { recursive: true, withFileTypes: true }).filter((each) => each.isFile());
  const bytesOf = (some: typeof files): number =>
    sumOf(some.map((each) => statSync(join(each.parentPath, each.name), { throwIfNoEntry: false })?.size ?? 0));
  return {
    'resident, mean': megabytes(meanOf(resident)),
    'resident, most': megabytes(Math.max(...resident)),
    "nodes' heaps at their last full collection": megabytes(sumOf(await Promise.all(heaps))),
    'audit logs': megabytes(bytesOf(files.filter(({ name }) => AUDIT_FILE.test(name)))),
    'other files': megabytes(bytesOf(files.filter(({ name }) => !AUDIT_FILE.test(name)))),
  };
}

function assertLevel(resident: readonly number[]): void {
  const third = Math.floor(resident.length / 3);
  const [middle, last] = [meanOf(resident.slice(third, -third)), meanOf(resident.slice(-third))];
  const means = `${megabytes(middle)} MB in the middle third, and ${megabytes(last)} MB in the last`;
  assert.ok(last <= middle * (1 + GROWTH_MAX), `Memory isn't level: ${means}.`);
  process.stdout.write(`\nMemory is level: ${means}.\n`);
}

function residentBytesOf(pid: number): number {
  return 1_024 * Number(/^VmRSS:\s*(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]);
}

const sumOf = (numbers: readonly number[]): number => numbers.reduce((sum, each) => sum + each, 0);
const meanOf = (numbers: readonly number[]): number => sumOf(numbers) / numbers.length;
const megabytes = (bytes: number): string => (bytes / 1e6).toFixed(1);
