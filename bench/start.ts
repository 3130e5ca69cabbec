// Measures how long a world of nine nodes takes to start, what an idle node weighs, and the size of its C# types.
//
// The sides take turns. Each round starts a new world, lets it idle, asks every node for its memory, and ends it.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Report } from '../src/host/status/report.ts';
import { seedTopology } from '../src/services/topology/topology.ts';
import type { NodeStatus } from '../src/wire/status/status.ts';
import { mustEqual, prove } from './proof.ts';
import { type Row, spread, table } from './spread.ts';

const BASE_PORT = 17_600;
const IDLE_MS = 6_000;
const NODES = 9;
const READY_MS_MAX = 120_000;
const RUN = '12s';
const ROOT = join(import.meta.dirname, '..');
/** Every release has this world with one feature. */
const COUNTER = 'examples/waves.ts';

interface Side {
  readonly name: string;
  /** The checkout whose built program runs. */
  readonly root: string;
  /** Without a file, the world has all stock features. */
  readonly file?: string;
}

interface Round {
  readonly side: Side;
  readonly startMs: number;
  readonly statuses: readonly NodeStatus[];
  readonly csharpLines: number;
}

export async function benchStart(rounds: number, words: readonly string[]): Promise<void> {
  const sides = (words.length > 0 ? words : ['counter', 'stock']).map(sideOf);
  const all: Round[] = [];
  for (let round = 1; round <= rounds; round++) {
    for (const side of sides) {
      all.push(await startOnce(side));
      process.stderr.write(`${side.name}, round ${round} of ${rounds}: ${all.at(-1)?.startMs} ms\n`);
    }
  }
  process.stdout.write(table(sides.map((side) => rowOf(side, all))));
}

function sideOf(word: string): Side {
  if (word === 'counter') return { name: word, root: ROOT, file: join(ROOT, COUNTER) };
  if (word === 'stock') return { name: word, root: ROOT };
  const file = resolve(word, COUNTER);
  if (existsSync(file)) return { name: `counter of ${basename(word)}`, root: resolve(word), file };
  throw new Error(`"${word}" can't be measured. Name counter, stock, or the folder of another checkout.`);
}

function rowOf(side: Side, all: readonly Round[]): Row {
  const rounds = all.filter((round) => round.side === side);
  const nodes = rounds.flatMap(({ statuses }) => statuses);
  const megabytes = (kind: NodeStatus['kind']): string =>
    spread(nodes.filter((node) => node.kind === kind).map((node) => node.residentBytes / 1e6));
  return {
    world: side.name,
    'start to ready, ms': spread(rounds.map(({ startMs }) => startMs)),
    'idle global node, MB': megabytes('global'),
    'idle region node, MB': megabytes('region'),
    'lines of C#': String(rounds[0]?.csharpLines),
  };
}

async function startOnce(side: Side): Promise<Round> {
  const folder = mkdtempSync(join(tmpdir(), 'bluemarble-bench-'));
  try {
    // Users start the built program, so the benchmark does too.
    const program = join(side.root, 'bin/bluemarble.js');
    const data = ['--data', join(folder, 'world')];
    const world = side.file === undefined ? [] : ['--world', side.file];
    const up = ['up', '--for', RUN, '--json', '--port', String(BASE_PORT), ...world, ...data];
    const child = spawn(process.execPath, [program, ...up], { stdio: ['ignore', 'pipe', 'ignore'] });
    const [output, exited] = [text(child.stdout), once(child, 'exit')];
    await untilReady();
    await sleep(IDLE_MS);
    const statuses = await statusesOf();
    const types = join(folder, 'World.cs');
    execFileSync(process.execPath, [program, 'feature', 'types', '--csharp', '--out', types, ...data], {
      stdio: 'ignore',
    });
    await exited;
    const report = JSON.parse((await output).trimEnd().split('\n').at(-1) ?? '') as Report;
    mustEqual('the number of idle nodes that are ready', statuses.filter(({ ready }) => ready).length, NODES);
    prove(report.ok, "the world's own checks failed");
    const csharpLines = readFileSync(types, 'utf8').trimEnd().split('\n').length;
    return { side, startMs: report.startMs, statuses, csharpLines };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

async function untilReady(): Promise<void> {
  const untilMs = Date.now() + READY_MS_MAX;
  while ((await statusesOf()).filter(({ ready }) => ready).length < NODES) {
    if (Date.now() > untilMs) throw new Error('the world did not get ready');
    await sleep(50);
  }
}

/** Leaves out the nodes that don't answer. */
async function statusesOf(): Promise<readonly NodeStatus[]> {
  const asked = seedTopology({ world: 'any', basePort: BASE_PORT }).nodes.map(async ({ host, httpPort }) => {
    const response = await fetch(`http://${host}:${httpPort}/v1/status`);
    return (await response.json()) as NodeStatus;
  });
  const answers = await Promise.allSettled(asked);
  return answers.flatMap((answer) => (answer.status === 'fulfilled' ? [answer.value] : []));
}
