// What pages that are open cost a world: processor time of its nodes and its supervisor, with none, one and ten.
//
// A world of nine nodes and 100 test players. A page is a link that answers each look and follows one player, as those in
// browsers do. Processor time is what the system has counted for each process, so that other work on the machine matters
// little. Linux alone tells it.
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { WebSocket } from 'ws';
import { askControl } from '../src/adapters/node/processes/control.ts';
import type { Answer } from '../src/host/supervisor/questions.ts';
import type { WorldView } from '../src/wire/status/world-view.ts';
import { processorMsOf } from './processes.ts';
import { prove } from './proof.ts';
import { type Row, spread, table } from './spread.ts';

const BASE_PORT = 17_700;
const PLAYERS = 100;
const MEASURED_MS = 10_000;
const PAGES = [0, 1, 10] as const;

export async function benchPageWatchers(rounds: number): Promise<void> {
  const parent = mkdtempSync(join(tmpdir(), 'bluemarble-bench-'));
  const folder = join(parent, 'world');
  const main = join(import.meta.dirname, '../src/cli/main.ts');
  const words = ['up', '--port', `${BASE_PORT}`, '--players', `${PLAYERS}`, '--data', folder];
  const world = spawn(process.execPath, [...process.execArgv, main, ...words], { stdio: 'ignore' });
  const ended = once(world, 'exit');
  try {
    const view = await settled(folder, world);
    const pids = (kind: string): number[] =>
      view.nodes.filter((node) => node.kind === kind).flatMap(({ pid }) => pid ?? []);
    const processes = {
      supervisor: [world.pid ?? 0],
      'a region node': pids('region'),
      'a global node': pids('global'),
    };
    const rows: Row[] = [];
    for (const pages of PAGES) rows.push({ pages: `${pages}`, ...(await measure(pages, { rounds, processes })) });
    process.stdout.write(
      table(rows, `ms of a core each second, ${rounds} times ${MEASURED_MS / 1_000} s: min / median / max`),
    );
  } finally {
    world.kill('SIGINT');
    await ended;
    rmSync(parent, { recursive: true, force: true });
  }
}

/** Once everybody is in. */
async function settled(folder: string, world: ChildProcess): Promise<WorldView> {
  for (;;) {
    await sleep(1_000);
    prove(world.exitCode === null, "the world didn't start");
    const reply = await askControl(folder, { kind: 'status' });
    const answer = reply.kind === 'answered' ? (reply.answer as Answer) : undefined;
    if (answer?.kind === 'status' && answer.view.crowd?.joined === PLAYERS) return answer.view;
  }
}

async function measure(
  pages: number,
  { rounds, processes }: { readonly rounds: number; readonly processes: Readonly<Record<string, readonly number[]>> },
): Promise<Row> {
  let bytes = 0;
  const links = Array.from({ length: pages }, (_, place) => open(place + 1, (length) => (bytes += length)));
  await sleep(MEASURED_MS);
  bytes = 0;
  const kinds = Object.keys(processes);
  const runs: Record<string, number>[] = [];
  for (let round = 0; round < rounds; round++) {
    const before = kinds.map((kind) => usedMs(processes[kind] ?? []));
    await sleep(MEASURED_MS);
    runs.push(
      Object.fromEntries(
        kinds.map((kind, at) => [kind, (usedMs(processes[kind] ?? []) - (before[at] ?? 0)) / (MEASURED_MS / 1_000)]),
      ),
    );
  }
  prove(
    links.every(({ readyState }) => readyState === WebSocket.OPEN),
    'a page lost its connection',
  );
  prove(pages === 0 || bytes > 0, 'the pages were sent nothing');
  const sent = pages === 0 ? '' : (bytes / pages / rounds / MEASURED_MS).toFixed(1);
  for (const link of links) link.close();
  return {
    ...Object.fromEntries(kinds.map((kind) => [kind, spread(runs.map((run) => run[kind] ?? 0))])),
    'KB a second to a page': sent,
  };
}

function open(near: number, got: (bytes: number) => void): WebSocket {
  const link = new WebSocket(`ws://127.0.0.1:${BASE_PORT}/v1/watch`);
  link.on('open', () => link.send(JSON.stringify({ near })));
  link.on('message', (data: Buffer, isBinary) => {
    got(data.length);
    if (isBinary) return;
    const frame = JSON.parse(data.toString()) as { readonly kind: string; readonly number: number };
    if (frame.kind === 'look') link.send(JSON.stringify({ seen: frame.number }));
  });
  return link;
}

/** Of one of them, on average, since they began. */
function usedMs(pids: readonly number[]): number {
  prove(pids.length > 0, 'the world lacks a kind of node');
  return processorMsOf(pids) / pids.length;
}
