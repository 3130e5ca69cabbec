// How soon players see what a creature does: from the time of the entry in which it decides, until a client has it.
//
// A world of real processes, whose disks and links are this machine's. Players look at larks (`larks.ts`) through the region's
// primary, and through another node. `creatures.ts` runs it for the word `delay`; each round takes ten seconds.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Client } from '../src/client/index.ts';
import { playerCalls } from '../src/world/core/named-calls.ts';
import { player, valueOf } from '../test/support/players.ts';
import { smallTopology } from '../test/support/small-topology.ts';
import features from './larks.ts';
import { prove } from './proof.ts';
import { type Row, table, tail } from './spread.ts';

const BASE_PORT = 26_100;
const LARKS = 40;
const ROUND_MS = 10_000;
/** Until everything that was there before has come. */
const SETTLE_MS = 2_000;
const PARIS = { lat: 488_566_000, lon: 23_522_000 };
const [MAIN, FEATURES] = ['../src/cli/main.ts', 'larks.ts'].map((file) => join(import.meta.dirname, file)) as [
  string,
  string,
];
/** Node 5 has the region of Paris at first, and node 6 a copy of it. */
const GATEWAYS = { 'the primary': 5, 'another node': 6 } as const;

export async function benchSightDelay(rounds: number): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'bluemarble-bench-'));
  const topology = join(folder, 'small.json');
  writeFileSync(topology, JSON.stringify(smallTopology({ basePort: BASE_PORT, gateways: 0 })));
  const words = ['up', '--data', join(folder, 'world'), '--topology', topology, '--world', FEATURES];
  const supervisor = spawn(process.execPath, [...process.execArgv, MAIN, ...words], {
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  const links: (() => void)[] = [];
  try {
    const rows: Row[] = [];
    for (const [name, id] of Object.entries(GATEWAYS)) {
      const viewer = await player(
        { after: (end) => void links.push(end) },
        { name: `viewer-${id}`, ports: [BASE_PORT + id], calls: playerCalls(features) },
      );
      valueOf(await viewer.enter(PARIS));
      if (rows.length === 0) await hatch(viewer);
      const delays = await seenBy(viewer, ROUND_MS * rounds);
      rows.push({
        'players are linked to': name,
        turns: String(delays.length),
        'ms until they see a turn, min / median / p99 / max': tail(delays),
      });
    }
    process.stdout.write(table(rows, `${LARKS} creatures turn twice a second`));
  } finally {
    for (const end of links) end();
    supervisor.kill('SIGTERM');
    await once(supervisor, 'exit');
    rmSync(folder, { recursive: true, force: true });
  }
}

async function hatch(viewer: Client): Promise<void> {
  for (let lark = 0; lark < LARKS; lark++)
    valueOf(await viewer.ask('larks.hatch', { place: { lat: PARIS.lat + lark * 100, lon: PARIS.lon } }));
}

async function seenBy(viewer: Client, forMs: number): Promise<readonly number[]> {
  const delays: number[] = [];
  const stop = viewer.onThing(({ kind, thing }) => {
    if (kind === 'changed') delays.push(Date.now() - Number(thing.row['turnedAt']));
  });
  await sleep(SETTLE_MS);
  delays.length = 0;
  await sleep(forMs);
  stop();
  // Each lark turns twice a second.
  prove(delays.length >= (LARKS * forMs) / 1_000, `the player saw only ${delays.length} turns, less than half of all`);
  return delays;
}
