// How long a world takes from the command to all nine nodes ready, and what an idle node weighs.
//
// Each round starts a new world in a folder of its own, lets it idle, asks every node for its resident
// memory, and ends it.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Report } from '../src/host/status/report.ts';
import { seedTopology } from '../src/services/topology/topology.ts';
import type { NodeStatus } from '../src/wire/status.ts';
import { mustEqual, prove } from './proof.ts';
import { spread, table } from './spread.ts';

const BASE_PORT = 17_600;
const IDLE_MS = 6_000;
const NODES = 9;
const READY_MS_MAX = 120_000;
const RUN = '10s';

interface Round {
  readonly startMs: number;
  readonly statuses: readonly NodeStatus[];
}

export async function benchStart(rounds: number): Promise<void> {
  const all: Round[] = [];
  for (let round = 1; round <= rounds; round++) {
    all.push(await startOnce());
    process.stderr.write(`start ${round} of ${rounds}: ${all.at(-1)?.startMs} ms\n`);
  }
  const megabytes = (kind: NodeStatus['kind']): number[] =>
    all.flatMap(({ statuses }) =>
      statuses.filter((status) => status.kind === kind).map((status) => status.residentBytes / 1e6),
    );
  const rows = [
    { what: 'start to ready, nine nodes, ms', figures: spread(all.map(({ startMs }) => startMs)) },
    { what: 'resident MB of an idle global node', figures: spread(megabytes('global')) },
    { what: 'resident MB of an idle region node', figures: spread(megabytes('region')) },
  ];
  process.stdout.write(table(rows));
}

async function startOnce(): Promise<Round> {
  const folder = mkdtempSync(join(tmpdir(), 'bluemarble-bench-'));
  try {
    // As users start it: built, not as its sources.
    const command = join(import.meta.dirname, '../bin/bluemarble.js');
    const words = ['up', '--for', RUN, '--json', '--port', String(BASE_PORT)];
    const data = ['--data', join(folder, 'world')];
    const child = spawn(process.execPath, [command, ...words, ...data], {
      stdio: ['ignore', 'pipe', 'ignore'],
    });
    const output = text(child.stdout);
    for (const untilMs = Date.now() + READY_MS_MAX; (await statusesOf()).filter(({ ready }) => ready).length < NODES;) {
      if (Date.now() > untilMs) throw new Error('the world did not get ready');
      await sleep(50);
    }
    await sleep(IDLE_MS);
    const statuses = await statusesOf();
    await once(child, 'exit');
    const report = JSON.parse((await output).trimEnd().split('\n').at(-1) ?? '') as Report;
    mustEqual('the number of idle nodes that are ready', statuses.filter(({ ready }) => ready).length, NODES);
    prove(report.ok, "the world's own checks failed");
    return { startMs: report.startMs, statuses };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Of those that answer. */
async function statusesOf(): Promise<readonly NodeStatus[]> {
  const asked = seedTopology({ world: 'any', basePort: BASE_PORT }).nodes.map(async ({ host, httpPort }) => {
    const response = await fetch(`http://${host}:${httpPort}/v1/status`);
    return (await response.json()) as NodeStatus;
  });
  const answers = await Promise.allSettled(asked);
  return answers.flatMap((answer) => (answer.status === 'fulfilled' ? [answer.value] : []));
}
