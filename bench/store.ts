// Features without one order, as players meet them: `npm run bench -- store [ROUNDS] [calls|latency|cut]`.
//
// A world of real processes, and a player at each of its four region nodes, which all have a copy. Each round
// measures everything once, so that a busy moment of the machine falls on all of it; how much of it others took
// is told beside the figures. The same marks in one log for the world stand beside them.
// - `calls`: how many are answered a second while 64 callers ask one thing after the other.
// - `latency`: how long one takes from each node, on loopback and with the planet's distances. A quorum is three
//   of four copies: a write waits for the second nearest one, there and back, and for what a write takes there.
// - `cut`: 10,000 keys are changed on each side of a cut, half of them on both, and it heals: how long until
//   all copies are equal.
import { fdatasyncSync, mkdtempSync, openSync, rmSync, writeSync } from 'node:fs';
import { cpus, tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Client } from '../src/client/index.ts';
import { HEALTHY } from '../src/host/faults/network.ts';
import { wanDelays } from '../src/host/faults/wan.ts';
import { seedTopology } from '../src/services/topology/topology.ts';
import { type AckLevel, ackLevels } from '../src/wire/calls/levels.ts';
import { mustEqual, untilDone } from './proof.ts';
import { type Row, spread, table } from './spread.ts';
import { StoreWorld } from './store-world.ts';

const CALLERS = 64;
const WINDOW_MS = 2_000;
const KEYS = 10_000;
const SIDES: readonly (readonly [string, string])[] = [
  ['eu', 'asia'],
  ['na-east', 'na-west'],
];
const LINKS = [
  { name: 'loopback', words: [], calls: 100 },
  { name: '--wan', words: ['--wan'], calls: 5 },
] as const;
const RECORD_BYTES = 200;
/** Each scene writes a value of its own, so that a check can't mistake an earlier write for it. */
let lastValue = 0;

/** A call of a feature, at a level where it has levels. */
interface Scene {
  readonly name: string;
  readonly feature: 'convergent' | 'tunable' | 'linearizable';
  readonly call: 'set' | 'get';
  readonly ack?: AckLevel;
}

const SCENES: readonly Scene[] = (['set', 'get'] as const).flatMap((call) => [
  ...ackLevels.map((ack) => ({ name: `${call} at ${ack}`, feature: 'tunable', call, ack }) as const),
  { name: `${call}, linearizable`, feature: 'linearizable', call } as const,
]);

/** The figures of all rounds, by what they are of. */
class Figures {
  readonly #rounds = new Map<string, number[]>();

  add(of: string, figure: number): void {
    this.#rounds.set(of, [...(this.#rounds.get(of) ?? []), figure]);
  }

  of(of: string): string {
    return spread(this.#rounds.get(of) ?? []);
  }
}

const JOURNEYS: Readonly<Record<string, (rounds: number, figures: Figures) => Promise<readonly Row[]>>> = {
  calls: benchCalls,
  latency: benchLatency,
  cut: benchCut,
};

export async function benchStore(rounds: number, words: readonly string[]): Promise<void> {
  for (const [name, run] of Object.entries(JOURNEYS)) {
    if (words.length > 0 && !words.includes(name)) continue;
    const figures = new Figures();
    const rows = await run(rounds, figures);
    process.stdout.write(`\n${table(rows)}% of the machine that others took: ${figures.of('others')}\n`);
  }
}

async function benchCalls(rounds: number, figures: Figures): Promise<readonly Row[]> {
  const scenes: readonly Scene[] = [
    { name: 'set, convergent', feature: 'convergent', call: 'set' },
    { name: 'get, convergent', feature: 'convergent', call: 'get' },
    ...SCENES,
  ];
  await inRounds([], { rounds, figures }, async (world) => {
    for (const scene of scenes) {
      const beganMs = await world.processorMs();
      const value = ++lastValue;
      const { calls, tookMs } = await answered([...world.players.values()], scene, value);
      figures.add(scene.name, (1_000 * calls) / tookMs);
      figures.add(`${scene.name} us`, (1_000 * ((await world.processorMs()) - beganMs)) / calls);
      await mustBeStored(world, scene, value, CALLERS);
    }
  });
  return scenes.map(({ name }) => ({
    what: name,
    'calls a second': figures.of(name),
    'us of a core for a call, all nodes': figures.of(`${name} us`),
  }));
}

async function benchLatency(rounds: number, figures: Figures): Promise<readonly Row[]> {
  const rows: Row[] = [];
  for (const { name: links, words, calls } of LINKS) {
    const nodes = new Set<string>();
    await inRounds(words, { rounds, figures }, async (world) => {
      const { players } = world;
      figures.add('disk', median(await taken(calls, appending())));
      const ms = new Map<string, number>();
      for (const scene of SCENES) {
        const value = ++lastValue;
        const measure = async ([node, client]: readonly [string, Client]): Promise<void> => {
          nodes.add(node);
          ms.set(`${node} ${scene.name}`, median(await taken(calls, (key) => ask(client, scene, key, value))));
        };
        // Far away callers wait, and are in nobody's way.
        if (words.length > 0) await Promise.all([...players].map(measure));
        else for (const player of players) await measure(player);
        await mustBeStored(world, scene, value, calls);
      }
      for (const [of, figure] of ms) figures.add(`${links} ${of}`, figure);
      for (const node of nodes) figures.add(`${links} ${node} times`, timesTheSlower(node, ms, words.length > 0));
    });
    for (const node of nodes) {
      const cells = SCENES.map(({ name }) => [`${name}, ms`, figures.of(`${links} ${node} ${name}`)]);
      const times = figures.of(`${links} ${node} times`);
      rows.push({ links, from: node, ...Object.fromEntries(cells), 'set at quorum / slower of the two others': times });
    }
  }
  process.stdout.write(`\n${RECORD_BYTES} bytes to the disk and no more, ms: ${figures.of('disk')}\n`);
  return rows;
}

/** A write at a quorum beside what the second nearest copy takes: the way there and back, and a write of its own. */
function timesTheSlower(node: string, ms: ReadonlyMap<string, number>, isWan: boolean): number {
  const others = wanDelays(seedTopology({ world: 'any' })).flatMap(({ from, to, fault }) => {
    const own = ms.get(`${to} set at one`);
    return from !== node || own === undefined ? [] : own + (isWan ? 2 * fault.delayMs : 0);
  });
  const [, slower = Number.NaN] = others.sort((a, b) => a - b);
  return (ms.get(`${node} set at quorum`) ?? Number.NaN) / slower;
}

async function benchCut(rounds: number, figures: Figures): Promise<readonly Row[]> {
  for (const { name: links, words } of LINKS) {
    let value = 0;
    await inRounds(words, { rounds, figures }, async (world) => {
      const fault = { ...HEALTHY, cut: 'silent' } as const;
      await world.order({ kind: 'partition', sides: `${SIDES[0]?.join()} / rest`, fault });
      value += 1;
      await Promise.all(SIDES.map(([node], side) => changeAll(world.players.get(node), value, (side * KEYS) / 2)));
      await world.order({ kind: 'heal' });
      const healedMs = performance.now();
      await world.equal();
      figures.add(links, performance.now() - healedMs);
      const sums = await Promise.all([...world.players.values()].map((client) => client.ask('convergent.sum')));
      const values = sums.map((sum) => (sum.kind === 'done' ? sum.value : sum.kind));
      if (values.some((sum) => sum !== (value * KEYS * 3) / 2)) throw new Error(`the copies hold ${values.join()}`);
    });
  }
  return LINKS.map(({ name }) => ({ links: name, 'ms until all copies are equal': figures.of(name) }));
}

async function changeAll(client: Client | undefined, value: number, first: number): Promise<void> {
  let changed = 0;
  const caller = async (): Promise<void> => {
    while (changed < KEYS) await done(client, 'convergent.set', { key: first + changed++, value });
  };
  await Promise.all(Array.from({ length: CALLERS }, caller));
}

/** A fresh world, and in it one round after the other. */
async function inRounds(
  words: readonly string[],
  { rounds, figures }: { readonly rounds: number; readonly figures: Figures },
  run: (world: StoreWorld) => Promise<void>,
): Promise<void> {
  const world = await StoreWorld.start(words);
  try {
    for (let round = 1; round <= rounds; round++) {
      const others = await takenByOthers();
      process.stderr.write(`round ${round} of ${rounds}, others take ${others.toFixed(0)} % of the machine\n`);
      figures.add('others', others);
      await run(world);
    }
  } finally {
    await world.stop();
  }
}

/** Asks for a while, and until all is answered. */
async function answered(
  clients: readonly Client[],
  scene: Scene,
  value: number,
): Promise<{ readonly calls: number; readonly tookMs: number }> {
  const beganMs = performance.now();
  let calls = 0;
  const caller = async (_: unknown, place: number): Promise<void> => {
    for (let key = place; performance.now() < beganMs + WINDOW_MS; key += CALLERS) {
      await ask(clients[place % clients.length], scene, key, value);
      calls += 1;
    }
  };
  await Promise.all(Array.from({ length: CALLERS }, caller));
  return { calls, tookMs: performance.now() - beganMs };
}

/** How long each of so many took, one after the other. */
async function taken(count: number, run: (number: number) => unknown): Promise<readonly number[]> {
  const all: number[] = [];
  for (let number = 0; number < count; number++) {
    const beganMs = performance.now();
    await run(number);
    all.push(performance.now() - beganMs);
  }
  return all;
}

function ask(client: Client | undefined, { feature, call, ack }: Scene, number: number, value: number): Promise<void> {
  const key = number % KEYS;
  const args = call === 'set' ? { key, value } : { key };
  return done(client, `${feature}.${call}`, args, ack === undefined ? {} : { ack });
}

/** After a scene that writes, each node must have its value. It looks at both ends of the first `keys` keys. */
async function mustBeStored(world: StoreWorld, { feature, call }: Scene, value: number, keys: number): Promise<void> {
  if (call !== 'set') return;
  await world.equal();
  const readAt = async (client: Client, key: number): Promise<void> => {
    mustEqual(
      `key ${key} of ${feature}`,
      await untilDone(`${feature}.get`, () => client.ask(`${feature}.get`, { key })),
      value,
    );
  };
  for (const key of [0, keys - 1]) await Promise.all([...world.players.values()].map((client) => readAt(client, key)));
}

async function done(client: Client | undefined, call: string, args: object, options: object = {}): Promise<void> {
  const outcome = await client?.ask(call, args, options);
  if (outcome?.kind !== 'done') throw new Error(`${call}: ${JSON.stringify(outcome)}`);
}

function median(all: readonly number[]): number {
  return [...all].sort((a, b) => a - b)[Math.floor(all.length / 2)] ?? Number.NaN;
}

/** Writes a record as small as a change, and has the disk confirm it. */
function appending(): () => void {
  const folder = mkdtempSync(join(tmpdir(), 'bluemarble-bench-'));
  const file = openSync(join(folder, 'records'), 'w');
  rmSync(folder, { recursive: true, force: true });
  return () => {
    writeSync(file, new Uint8Array(RECORD_BYTES));
    fdatasyncSync(file);
  };
}

/** Percent of all cores while this world has nothing to do. */
async function takenByOthers(): Promise<number> {
  const idleAndAll = (): readonly [number, number] => {
    const times = cpus().map((core) => core.times);
    const sum = (numbers: readonly number[]): number => numbers.reduce((all, each) => all + each, 0);
    return [sum(times.map(({ idle }) => idle)), sum(times.flatMap((each) => Object.values(each)))];
  };
  const [idle, all] = idleAndAll();
  await sleep(WINDOW_MS);
  const [idleAfter, allAfter] = idleAndAll();
  return 100 * (1 - (idleAfter - idle) / (allAfter - all));
}
