// How long the economy's page takes with many moves: 90 days, 100,000 players and 40 rules, each move with the mint.
//
// "Page" is a supervisor's work while its thread runs. "Command" is `world charts`, which also starts a process and that
// thread, so a first page costs less. The processor time leaves PostgreSQL's own out.
import fs from 'node:fs';
import os from 'node:os';
import { join } from 'node:path';
import { systemClock } from '../src/adapters/node/clock.ts';
import { loadOrCreateWorldKey } from '../src/adapters/node/keys/world-key.ts';
import { postgres } from '../src/adapters/servers/postgres.ts';
import { Random } from '../src/base/random.ts';
import { readChart } from '../src/host/charts/chart-reader.ts';
import { KEY_FILE, type World } from '../src/host/core/world-folder.ts';
import { DAY_MS, dayOf } from '../src/wire/accounts/attendance-calls.ts';
import type { EconomyChart } from '../src/wire/staff/charts.ts';
import { saveChartedWorld, writeEconomyFile } from '../test/support/charted-folder.ts';
import { freeBasePort } from '../test/support/free-base-port.ts';
import { runCommand } from '../test/support/program.ts';
import { endedChildrenMs } from './processes.ts';
import { mustEqual, prove } from './proof.ts';
import { spread, table } from './spread.ts';

const [DAYS, PLAYERS, RULES] = [90, 100_000, 40];
const MOVES_A_FILE = 250_000;

/** `words` may have the millions of moves, and the kinds of archive to measure. */
export async function benchCharts(rounds: number, words: readonly string[]): Promise<void> {
  const moves = 1_000_000 * (words.map(Number).find((number) => number > 0) ?? 10);
  const all = ['none', 'sqlite', 'postgres'];
  const kinds = all.some((kind) => words.includes(kind)) ? all.filter((kind) => words.includes(kind)) : all;
  const home = fs.mkdtempSync(join(os.tmpdir(), 'bench-charts-'));
  fs.chmodSync(home, 0o711);
  const [folder, port] = [join(home, 'world'), await freeBasePort()];
  const server = kinds.includes('postgres') ? await postgres.start(join(home, 'postgres')) : undefined;
  try {
    const supply = writeMoves(saveChartedWorld(folder, port), moves);
    // The chart asks for the earners' names. No gateway runs, so it gets none.
    loadOrCreateWorldKey(join(folder, KEY_FILE));
    const rows: Record<string, string>[] = [];
    for (const kind of kinds) {
      const archive = kind === 'sqlite' ? 'sqlite:' : kind === 'postgres' ? server?.address : undefined;
      const world = saveChartedWorld(folder, port, { ...(archive && { engines: { archive } }) });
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
  const { folder, topology } = world;
  const chart = ['world', 'charts', '--days', String(DAYS), '--earners-on', '1d ago', '--json', '--data', folder];
  const first = await timed(topology.engines?.archive === undefined ? chart : ['world', 'archive', '--data', folder]);
  const pages: Timed[] = [];
  for (let round = 0; round < rounds; round++) pages.push(await timed(chart));
  for (const { out } of pages) mustEqual('the supply', (JSON.parse(out) as EconomyChart).days.at(-1)?.supply, supply);
  return {
    'first count, processor s': (first.processorMs / 1_000).toFixed(1),
    'command, ms': spread(pages.map(({ wallMs }) => wallMs)),
    'command, processor ms': spread(pages.map(({ processorMs }) => processorMs)),
    ...(await measurePage(world, rounds)),
  };
}

/** Leaves the first page out, whose thread would load the sources and not the built program. */
async function measurePage(world: World, rounds: number): Promise<Record<string, string>> {
  const question = { chart: 'economy', days: DAYS, earnersDay: dayOf(Date.now()) - 1, rule: null } as const;
  const [wall, processor]: [number[], number[]] = [[], []];
  for (let round = 0; round <= rounds; round++) {
    const [beganMs, before] = [performance.now(), process.cpuUsage()];
    JSON.stringify(await readChart(question, { world, clock: systemClock, showsPlayers: true }));
    const { user, system } = process.cpuUsage(before);
    wall.push(performance.now() - beganMs);
    processor.push((user + system) / 1_000);
  }
  return { 'page, ms': spread(wall.slice(1)), 'page, processor ms': spread(processor.slice(1)) };
}

interface Timed {
  readonly out: string;
  readonly wallMs: number;
  readonly processorMs: number;
}

async function timed(words: readonly string[]): Promise<Timed> {
  const [beganMs, beforeMs] = [performance.now(), endedChildrenMs()];
  const { code, out, err } = await runCommand(words);
  prove(code === 0, `\`bluemarble ${words.join(' ')}\` ended with ${code}: ${err}`);
  return { out, wallMs: performance.now() - beganMs, processorMs: endedChildrenMs() - beforeMs };
}
