// Convergent types beside plain structures and document engines: `npm run bench -- crdt [ROUNDS] [WORDS]`.
//
// Replicas change their copies in transactions. Then all join what the others sent, as bytes, and go on. An
// engine that is slow does as many operations as it can within a limit; the table says how many. Words choose
// what is measured: `set`, `Loro`.
import { Random } from '../src/base/random.ts';
import type { Contender, Copy, Job } from './crdt-contenders.ts';
import { type Row, spread, table } from './spread.ts';

interface Scene {
  readonly what: string;
  readonly job: Job;
  readonly replicas: number;
  readonly keys: number;
  readonly operations: number;
  /** Operations in a transaction. */
  readonly turn: number;
}

const SCENES: readonly Scene[] = [
  { what: 'set of 10,000 members', job: 'set', replicas: 3, keys: 10_000, operations: 100_000, turn: 100 },
  { what: 'the same set, each change alone', job: 'set', replicas: 3, keys: 10_000, operations: 100_000, turn: 1 },
  { what: 'counter of 100 replicas', job: 'counter', replicas: 100, keys: 1, operations: 100_000, turn: 100 },
  { what: 'map of 100,000 keys', job: 'map', replicas: 3, keys: 100_000, operations: 1_000_000, turn: 100 },
];
/** Of processor time, for one contender in one round. */
const LIMIT_MS = 5_000;
/** Transactions of all replicas between two exchanges. */
const TURNS = 30;
/** So many copies join what is sent. */
const HEARERS = 3;

interface Run {
  readonly operations: number;
  /** For the operations themselves, with their deltas. */
  readonly actMs: number;
  /** For others to join what they were told of so many operations. */
  readonly joinMs: number;
  readonly joined: number;
  readonly bytes: number;
}

export async function benchCrdt(rounds: number, words: readonly string[]): Promise<void> {
  // This import installs the other engines, which no other benchmark needs.
  const { CONTENDERS } = await import('./crdt-contenders.ts');
  const rows: Row[] = [];
  for (const scene of SCENES) {
    let plainMs = 0;
    for (const [i, { name, open }] of CONTENDERS[scene.job].entries()) {
      if (!words.every((word) => `${scene.what}: ${name}`.includes(word)) && i > 0) continue;
      process.stderr.write(`${scene.what}: ${name}\n`);
      // The first round only warms up.
      const runs = Array.from({ length: rounds + 1 }, () => play(scene, open)).slice(1);
      const best = Math.min(...runs.map(({ actMs, operations }) => actMs / operations));
      if (i === 0) plainMs = best;
      rows.push({
        what: scene.what,
        type: name,
        operations: `${runs[0]?.operations}`,
        'operations/s': spread(runs.map(({ operations, actMs }) => (1_000 * operations) / actMs)),
        'times the plain one': (best / plainMs).toFixed(1),
        'merge, µs an operation': i === 0 ? '' : spread(runs.map(({ joinMs, joined }) => (joinMs * 1_000) / joined)),
        'bytes an operation': i === 0 ? '' : ((runs[0]?.bytes ?? 0) / (runs[0]?.operations ?? 1)).toFixed(2),
      });
    }
  }
  process.stdout.write(table(rows));
}

function play(scene: Scene, open: Contender['open']): Run {
  const { replicas, keys, turn } = scene;
  const random = new Random('crdt');
  const drawn = Array.from({ length: scene.operations }, () => random.integer(0, keys - 1));
  const copies = Array.from({ length: replicas }, (_, i) => open(i + 1));
  const hearers = copies.slice(0, HEARERS);
  const run = { operations: 0, actMs: 0, joinMs: 0, joined: 0, bytes: 0 };
  for (let from = 0; run.operations < scene.operations && run.actMs + run.joinMs < LIMIT_MS; from += TURNS) {
    const sent: { readonly copy: Copy; readonly delta: Uint8Array }[] = [];
    const beganMs = processorMs();
    for (let i = from; i < from + TURNS && run.operations < scene.operations; i++) {
      const copy = copies[i % replicas] as Copy;
      const first = run.operations;
      run.operations += turn;
      const delta = copy.transact(() => {
        for (let number = first; number < first + turn; number++) copy.act(drawn[number] as number, number);
      });
      if (delta.length > 0) sent.push({ copy, delta });
    }
    const tookMs = processorMs();
    for (const { copy, delta } of sent) {
      for (const hearer of hearers) if (hearer !== copy) hearer.join(delta);
    }
    run.actMs += tookMs - beganMs;
    run.joinMs += processorMs() - tookMs;
    for (const { copy, delta } of sent) {
      run.joined += turn * (hearers.includes(copy) ? HEARERS - 1 : HEARERS);
      run.bytes += delta.length;
    }
  }
  const [first, ...others] = hearers.map((copy) => copy.sum());
  if (run.bytes > 0 && others.some((sum) => sum !== first)) throw new Error('the copies differ');
  return run;
}

function processorMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
}
