// How much processor time a world without players takes: the small world and the standard one, started as users start them.
//
// Linux only, because it reads /proc. The figures count only if no process or leader changed, and the world answers afterwards.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { connect } from '../src/client/index.ts';
import { ALERT_POLLS } from '../src/host/status/poll-pace.ts';
import type { WorldView } from '../src/host/status/view.ts';
import { seedTopology } from '../src/services/topology/topology.ts';
import { allUp, end, folderOf, pidsOf, until, up } from '../test/support/real-world.ts';
import { startBareHeartbeats } from './bare-heartbeats.ts';
import { spread, table } from './spread.ts';

const QUEST = fileURLToPath(new URL('../examples/quest/world.ts', import.meta.url));
const WORLDS: ReadonlyMap<string, readonly string[]> = new Map([
  ['small', ['--topology', 'small', '--world', QUEST]],
  ['standard', []],
]);
const BASE_PORT = 18_700;
/** By then the nodes have collected the garbage of their start, and compiled their periodic work. */
const SETTLE_MS = 180_000;
const BARE_SETTLE_MS = 40_000;
const WINDOW_MS = 10_000;

interface Use {
  readonly processorMs: number;
  /** Counts how often a thread went to sleep by itself. */
  readonly wakeUps: number;
  /** Calls of the system that write, mostly to sockets. A busy machine hardly changes their number. */
  readonly writes: number;
}

type Row = Record<string, string>;

/** Each round is a window of ten seconds in the same world. Words name one of the worlds, or another port. */
export async function benchIdle(rounds: number, words: readonly string[]): Promise<void> {
  const basePort = Number(words.find((word) => !WORLDS.has(word)) ?? BASE_PORT);
  const named = [...WORLDS].filter(([name]) => words.includes(name));
  for (const [name, flags] of named.length > 0 ? named : WORLDS) {
    const { view, rows } = await measureWorld(flags, basePort, rounds);
    const leaders = new Set(view.groups.map(({ leader }) => leader)).size;
    process.stdout.write(`${name}: the leaders of ${view.groups.length} groups are on ${leaders} of the nodes\n`);
    process.stdout.write(table([...rows, await measureBare(view, rounds)]));
  }
}

async function measureWorld(
  flags: readonly string[],
  basePort: number,
  rounds: number,
): Promise<{ readonly view: WorldView; readonly rows: readonly Row[] }> {
  const cleanUps: (() => unknown)[] = [];
  const ending = { after: (cleanUp: () => unknown): void => void cleanUps.push(cleanUp) };
  try {
    const world = up(ending, folderOf(ending), '--port', String(basePort), ...flags);
    await until(world, allUp);
    await sleep(SETTLE_MS);
    const view = await until(world, allUp);
    // That question has made the supervisor poll each second for a while.
    await sleep(ALERT_POLLS * 1_000);
    const nodes = pidsOf(view);
    const supervisor = [world.process.pid ?? assert.fail('the supervisor has no process')];
    const parts = { [`${nodes.length} nodes`]: nodes, supervisor, all: [...nodes, ...supervisor] };
    const rows = await Promise.all(Object.entries(parts).map(([what, pids]) => measure(what, pids, rounds)));
    assert.deepEqual(rolesIn(await until(world, allUp)), rolesIn(view), 'a process or a leader changed');
    await logIn(basePort);
    assert.equal(await end(world, 'SIGTERM'), 0, 'the world found problems when it stopped');
    return { view, rows };
  } finally {
    for (const cleanUp of cleanUps.reverse()) await cleanUp();
  }
}

async function measureBare(view: WorldView, rounds: number): Promise<Row> {
  const children = await startBareHeartbeats(view);
  try {
    await sleep(BARE_SETTLE_MS);
    return await measure(
      'bare heartbeats',
      children.flatMap(({ pid }) => pid ?? []),
      rounds,
    );
  } finally {
    for (const child of children) child.kill();
  }
}

async function measure(what: string, pids: readonly number[], rounds: number): Promise<Row> {
  const [shares, wakeUps, writes]: [number[], number[], number[]] = [[], [], []];
  for (let round = 0; round < rounds; round++) {
    const [from, fromMs] = [useOf(pids), performance.now()];
    await sleep(WINDOW_MS);
    const [to, ms] = [useOf(pids), performance.now() - fromMs];
    shares.push((100 * (to.processorMs - from.processorMs)) / ms);
    wakeUps.push((1_000 * (to.wakeUps - from.wakeUps)) / ms);
    writes.push((1_000 * (to.writes - from.writes)) / ms);
  }
  return {
    what,
    '% of a core': spread(shares),
    'wake-ups a second': spread(wakeUps),
    'writes a second': spread(writes),
  };
}

/** Sums up all threads of these processes. */
function useOf(pids: readonly number[]): Use {
  let [processorMs, wakeUps, writes] = [0, 0, 0];
  for (const pid of pids) {
    writes += Number(/^syscw: (\d+)/m.exec(readFileSync(`/proc/${pid}/io`, 'utf8'))?.[1]);
    for (const thread of readdirSync(`/proc/${pid}/task`)) {
      const [ranNs] = readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'utf8').split(' ');
      processorMs += Number(ranNs) / 1e6;
      const status = readFileSync(`/proc/${pid}/task/${thread}/status`, 'utf8');
      wakeUps += Number(/^voluntary_ctxt_switches:\s+(\d+)/m.exec(status)?.[1]);
    }
  }
  return { processorMs, wakeUps, writes };
}

function rolesIn(view: WorldView): unknown {
  return {
    pids: pidsOf(view),
    leaders: view.groups.map(({ leader }) => leader),
    primaries: view.regions.map(({ primary }) => primary),
  };
}

/** A new account needs a gateway and a commit. */
async function logIn(basePort: number): Promise<void> {
  const { nodes } = seedTopology({ world: 'any', basePort });
  const gateway = nodes.find(({ kind }) => kind === 'region') ?? assert.fail('the world has no gateway');
  const player = await connect(`ws://${gateway.host}:${gateway.httpPort}`).enter({
    name: 'mia',
    password: 'a long password',
  });
  player.session.close();
}
