// How long the economy's page takes with many moves: 90 days, 100,000 players and 40 rules, each move with the mint.
//
// It measures all that a supervisor does for the page, with the start of its thread. Processor time leaves PostgreSQL's out.
import fs from 'node:fs';
import os from 'node:os';
import { join } from 'node:path';
import { systemClock as clock } from '../src/adapters/node/clock.ts';
import type { Terminal } from '../src/adapters/node/terminal.ts';
import { postgres } from '../src/adapters/servers/postgres.ts';
import { Random } from '../src/base/random.ts';
import { fillArchive } from '../src/host/archive/command.ts';
import { readChart } from '../src/host/charts/chart-reader.ts';
import type { World } from '../src/host/core/world-folder.ts';
import { seedTopology } from '../src/services/topology/topology.ts';
import { DAY_MS } from '../src/wire/accounts/attendance-calls.ts';
import { saveChartedWorld, writeEconomyFile } from '../test/support/charted-folder.ts';
import { freeBasePort } from '../test/support/free-base-port.ts';
import { mustEqual } from './proof.ts';
import { spread, table } from './spread.ts';

const [DAYS, PLAYERS, RULES] = [90, 100_000, 40];
const MOVES_A_FILE = 250_000;
const QUIET = { print() {}, note() {} } as unknown as Terminal;

/** `words` may have the millions of moves, and the kinds of archive to measure. */
export async function benchCharts(rounds: number, words: readonly string[]): Promise<void> {
  const moves = 1_000_000 * (words.map(Number).find((number) => number > 0) ?? 10);
  const all = ['none', 'sqlite', 'postgres'];
  const kinds = all.some((kind) => words.includes(kind)) ? all.filter((kind) => words.includes(kind)) : all;
  const home = fs.mkdtempSync(join(os.tmpdir(), 'bench-charts-'));
  fs.chmodSync(home, 0o711);
  const [folder, port] = [join(home, 'world'), await freeBasePort()];
  // No gateway runs, so the chart must not ask for names.
  const groups = seedTopology({ world: 'charted' }).groups.map((group) => {
    return { ...group, features: group.features.filter((name) => name !== 'names') };
  });
  const server = kinds.includes('postgres') ? await postgres.start(join(home, 'postgres')) : undefined;
  try {
    const supply = writeMoves(saveChartedWorld(folder, port), moves);
    const rows: Record<string, string>[] = [];
    for (const kind of kinds) {
      const archive = kind === 'sqlite' ? 'sqlite:' : kind === 'postgres' ? server?.address : undefined;
      const world = saveChartedWorld(folder, port, { groups, ...(archive && { engines: { archive } }) });
      rows.push({ archive: kind, moves: String(moves), ...(await measure(world, supply, rounds)) });
      fs.rmSync(join(folder, 'charts.db'), { force: true });
    }
    console.log(table(rows));
  } finally {
    await server?.stop();
    fs.rmSync(home, { recursive: true, force: true });
  }
}

/** Returns the gold that they leave in the world. */
function writeMoves(world: World, count: number): number {
  const [random, firstMs] = [new Random('charts'), Date.now() - DAYS * DAY_MS];
  let supply = 0;
  for (let first = 1; first <= count; first += MOVES_A_FILE) {
    const lines = Array.from({ length: Math.min(MOVES_A_FILE, count - first + 1) }, (_, later) => {
      const [order, player, rule] = [first + later, random.integer(1, PLAYERS), random.integer(1, RULES)];
      const [from, to, gold] = rule % 4 === 0 ? [player, 0, 5] : [0, player, random.integer(1, 50)];
      supply += from === 0 ? gold : -gold;
      const atMs = firstMs + Math.floor((order / count) * DAYS * DAY_MS);
      return {
        order,
        atMs,
        call: `game.rule${rule}`,
        player,
        commandId: '',
        moves: [{ from, to, isLocked: false, gold }],
      };
    });
    writeEconomyFile(world, lines);
  }
  return supply;
}

async function measure(world: World, supply: number, rounds: number): Promise<Record<string, string>> {
  const earnersDay = Math.floor(Date.now() / DAY_MS) - 1;
  const question = { chart: 'economy', days: DAYS, earnersDay, rule: null } as const;
  const setting = { world, clock, showsPlayers: true };
  const [, fillMs] = await timed(async () => {
    if (world.topology.engines === undefined) await readChart(question, { ...setting, countMs: Infinity });
    else await fillArchive({ folder: world.folder, address: undefined, isRebuilt: false, isJson: false }, QUIET);
  });
  const pages: (readonly [number, number])[] = [];
  const open = async (): Promise<void> => {
    const chart = await readChart(question, setting);
    mustEqual('the supply', chart.chart === 'economy' && chart.days.at(-1)?.supply, supply);
  };
  for (let round = 0; round < rounds; round++) pages.push(await timed(open));
  return {
    'first count, processor s': (fillMs / 1_000).toFixed(1),
    'page, ms': spread(pages.map(([wallMs]) => wallMs)),
    'page, processor ms': spread(pages.map(([, processorMs]) => processorMs)),
  };
}

async function timed(work: () => Promise<void>): Promise<readonly [wallMs: number, processorMs: number]> {
  const [beganMs, before] = [performance.now(), process.cpuUsage()];
  await work();
  const { user, system } = process.cpuUsage(before);
  return [performance.now() - beganMs, (user + system) / 1_000];
}
