// Shows whether memory stays level while the twelve bots of `examples/quest` play, and their game is published again.
//
// It never forces a collection, so its figures are those that an operator sees.
import assert from 'node:assert/strict';
import { cpSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import type quest from '../examples/quest/world.ts';
import { systemClock } from '../src/adapters/node/clock.ts';
import { connect, type Player } from '../src/client/index.ts';
import { TemporaryWorld } from '../src/host/load/temporary-world.ts';
import { runCommand } from '../test/support/program.ts';
import { studioFolder } from '../test/support/studio-folder.ts';
import { table } from './spread.ts';
import { programOf, ROOT } from './whole-game/sides.ts';

const OPTIONS = { topology: { type: 'string' }, port: { type: 'string', default: '28700' } } as const;
/** Each round has one publish and one row of figures. A short run has a round each minute. */
const ROUND_MINUTES = 5;
const SAMPLE_MS = 5_000;
/** Heaps grow until their first full collections, so a shorter run can't show that memory is level. */
const JUDGED_MINUTES_MIN = 30;
/** The last third of a run may take this much more memory than the middle third. Loaded versions take a part of that. */
const GROWTH_MAX = 0.05;

interface Play {
  readonly world: TemporaryWorld;
  /** The folder of the game's copy. */
  readonly game: string;
  readonly watcher: Player<typeof quest>;
}

export async function benchLongPlay(minutes: number, words: readonly string[]): Promise<void> {
  const { topology, port } = parseArgs({ args: [...words], options: OPTIONS }).values;
  // `main.ts` removes all temporary folders, and ends the world after a failure.
  const game = studioFolder({ after: () => {} });
  cpSync(join(ROOT, 'examples/quest'), game, { recursive: true });
  const files = { world: join(game, 'world.ts'), bots: join(game, 'bots/main.ts') };
  const world = new TemporaryWorld({ program: programOf(ROOT), ...files, port: Number(port), topology }, systemClock);
  const watcher = await connect<typeof quest>(await world.ready()).enter();
  const resident = await playRounds({ world, game, watcher }, minutes).finally(() => watcher.session.close());
  assert.deepEqual(await world.stop(), [], 'the world found problems when it stopped');
  if (minutes >= JUDGED_MINUTES_MIN) assertLevel(resident);
  else process.stdout.write(`\nOnly a run of ${JUDGED_MINUTES_MIN} minutes or more shows whether memory is level.\n`);
}

/** Prints a row after each round, and returns all samples of resident memory. */
async function playRounds(play: Play, minutes: number): Promise<readonly number[]> {
  const roundMinutes = minutes < JUDGED_MINUTES_MIN ? 1 : ROUND_MINUTES;
  const [startMs, resident]: [number, number[]] = [performance.now(), []];
  const pids = await pidsOf(play);
  let pointsBefore = 0;
  for (let round = 1; round * roundMinutes <= minutes; round++) {
    await publishChange(play, round);
    const samples: number[] = [];
    do {
      await sleep(SAMPLE_MS);
      const { processes } = await play.world.sample();
      samples.push(sumOf(processes.map(({ residentBytes }) => residentBytes)));
    } while (performance.now() < startMs + round * roundMinutes * 60_000);
    resident.push(...samples);
    assert.deepEqual(await pidsOf(play), pids, 'a node has restarted');
    const points = sumOf((await play.watcher.seasons.top({}).orThrow()).rows.map((row) => row.points));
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

async function pidsOf({ world }: Play): Promise<readonly number[]> {
  return (await world.statuses()).map(({ pid }) => pid);
}

async function figuresOf({ world }: Play, resident: readonly number[]): Promise<Record<string, string>> {
  const statuses = await world.statuses();
  const heaps = statuses.map(({ heapBytes = 0 }) => heapBytes);
  const { auditLogBytes = 0 } = await world.sample();
  const sizes = readdirSync(world.folder, { recursive: true, withFileTypes: true })
    .filter((each) => each.isFile())
    .map((each) => statSync(join(each.parentPath, each.name), { throwIfNoEntry: false })?.size ?? 0);
  return {
    players: String(sumOf(statuses.map(({ gateway }) => gateway?.players ?? 0))),
    'resident, mean': megabytes(meanOf(resident)),
    'resident, most': megabytes(Math.max(...resident)),
    "nodes' heaps at their last full collection": megabytes(sumOf(heaps)),
    'audit logs': megabytes(auditLogBytes),
    'other files': megabytes(sumOf(sizes) - auditLogBytes),
  };
}

function assertLevel(resident: readonly number[]): void {
  const third = Math.floor(resident.length / 3);
  const [middle, last] = [meanOf(resident.slice(third, -third)), meanOf(resident.slice(-third))];
  const means = `${megabytes(middle)} MB in the middle third, and ${megabytes(last)} MB in the last`;
  assert.ok(last <= middle * (1 + GROWTH_MAX), `Memory isn't level: ${means}.`);
  process.stdout.write(`\nMemory is level: ${means}.\n`);
}

const sumOf = (numbers: readonly number[]): number => numbers.reduce((sum, each) => sum + each, 0);
const meanOf = (numbers: readonly number[]): number => sumOf(numbers) / numbers.length;
const megabytes = (bytes: number): string => (bytes / 1e6).toFixed(1);
