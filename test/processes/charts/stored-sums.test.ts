// The sums of a world's folder: without an archive and with one, through a trim and a restore.
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, rmSync } from 'node:fs';
import test, { type TestContext } from 'node:test';
import { systemClock as clock } from '../../../src/adapters/node/clock.ts';
import type { Terminal } from '../../../src/adapters/node/terminal.ts';
import { fillArchive } from '../../../src/host/archive/command.ts';
import { readDailySums } from '../../../src/host/archive/daily-sums.ts';
import { readChart } from '../../../src/host/charts/chart-reader.ts';
import { startChartUpkeep } from '../../../src/host/charts/chart-upkeep.ts';
import type { World } from '../../../src/host/core/world-folder.ts';
import { rewindByLoss } from '../../../src/services/topology/rewind.ts';
import type { Topology } from '../../../src/services/topology/topology.ts';
import { DAY_MS, dayOf } from '../../../src/wire/accounts/attendance-calls.ts';
import { type AuditLine, markOf, RESUMED } from '../../../src/wire/staff/audit-log.ts';
import type { EconomyChart } from '../../../src/wire/staff/charts.ts';
import { NO_DAYS } from '../../../src/wire/staff/daily-sums.ts';
import { loadOrCreateWorldKey } from '../../../src/adapters/node/keys/world-key.ts';
import { valueOf } from '../../support/archive-contract.ts';
import { saveChartedWorld, writeEconomyFile } from '../../support/charted-folder.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { folderOf } from '../../support/real-world.ts';
import { waitUntil } from '../../support/wait-until.ts';

const TODAY = dayOf(Date.now());
const QUIET = { print() {}, note() {} } as unknown as Terminal;

function made(order: number, daysAgo: number, gold: number): AuditLine {
  const moves = [{ from: 0, to: 1, isLocked: false, gold }];
  return { order, atMs: (TODAY - daysAgo) * DAY_MS + order, call: 'quests.claim', player: 1, commandId: '', moves };
}

async function worldOf(t: TestContext, more: Partial<Topology> = {}) {
  const [folder, port] = [folderOf(t), await freeBasePort()];
  mkdirSync(folder, { recursive: true });
  loadOrCreateWorldKey(`${folder}/world.key`);
  const save = (changes: Partial<Topology> = {}): World => saveChartedWorld(folder, port, { ...more, ...changes });
  const enter = (options: object = {}) =>
    fillArchive({ folder, address: undefined, isRebuilt: false, isJson: false, ...options }, QUIET);
  return { world: save(), save, enter };
}

async function economyOf(world: World): Promise<EconomyChart> {
  const question = { chart: 'economy', days: 7, earnersDay: null, rule: null } as const;
  const chart = await readChart(question, { world, clock, showsPlayers: false, countMs: Infinity });
  return chart.chart === 'economy' ? chart : assert.fail();
}

const supplyOf = async (world: World) => (await economyOf(world)).days.at(-1)?.supply;

test('a world without an archive keeps its supply through a trim, although nobody has looked before', async (t) => {
  const { world, enter } = await worldOf(t);
  const first = writeEconomyFile(world, [made(1, 3, 100), made(2, 2, 20)]);
  writeEconomyFile(world, [made(3, 1, 3)]);
  assert.equal(await enter({ trims: 1 }), 0);
  assert.equal(existsSync(first), false);
  const { days, notes } = await economyOf(world);
  assert.deepEqual([days.at(-1)?.supply, notes], [123, []]);
});

test('a trim by a file that is named only for the command keeps the sums too', async (t) => {
  const { world, enter } = await worldOf(t);
  const first = writeEconomyFile(world, [made(1, 3, 60), made(2, 3, 40)]);
  writeEconomyFile(world, [made(3, 1, 3)]);
  assert.equal(await enter({ address: 'sqlite:copy.db', trims: 1 }), 0);
  assert.deepEqual([existsSync(first), await supplyOf(world)], [false, 103]);
});

test('a loss after a trim costs the sums only its own gold, orders and refunds', async (t) => {
  const { world, save, enter } = await worldOf(t);
  const sold = (line: AuditLine, key: number, more = {}): AuditLine => {
    const row = { store: 'apple', product: 'gems', currency: 'EUR', amount: 499, isSandbox: 'false' };
    return { ...line, facts: [{ of: 'purchases.orders', key, row: { ...row, paidAtMs: line.atMs, ...more } }] };
  };
  const [old, kept] = [made(1, 6, 600), [made(3, 4, 100), made(4, 3, 20)]];
  const refund = { paidAtMs: old.atMs, refundedAtMs: made(6, 2, 1).atMs, refundedAmount: 499 };
  const first = writeEconomyFile(world, [sold(old, 1), made(2, 6, 400)]);
  const last = writeEconomyFile(world, [...kept, sold(made(5, 3, 5_000), 2), sold(made(6, 2, 1), 1, refund)]);
  await enter({ trims: 1 });
  assert.deepEqual([existsSync(first), await supplyOf(world)], [false, 6_121]);
  rmSync(last);
  writeEconomyFile(world, [...kept, made(5, 1, 3)]);
  const restored = save({ rewind: rewindByLoss(undefined, (TODAY - 1) * DAY_MS) });
  const { days, notes } = await economyOf(restored);
  assert.deepEqual([days.map(({ supply }) => supply), notes], [[1_000, 1_000, 1_100, 1_120, 1_120, 1_123, 1_123], []]);
  const { logs } = valueOf(
    await readDailySums(restored, { span: { ...NO_DAYS, toDay: TODAY, hasPayments: true }, countMs: 0 }),
  );
  assert.partialDeepStrictEqual(logs[0]?.payments, [{ day: TODAY - 6, orders: 1 }]);
  assert.equal(logs[0]?.payments.length, 1);
});

test('a question without time for counting says that it is behind, and any time gives the next one a step', async (t) => {
  const { world } = await worldOf(t);
  writeEconomyFile(world, [made(1, 3, 100)]);
  const behind = async (countMs: number) =>
    valueOf(await readDailySums(world, { span: NO_DAYS, countMs })).logs.map(({ isBehind }) => isBehind);
  assert.deepEqual([await behind(0), await behind(Number.MIN_VALUE)], [[true], [false]]);
});

test('a chart of a stopped world shows no supply after a gap, and says why', async (t) => {
  const { world } = await worldOf(t);
  writeEconomyFile(world, [made(1, 4, 100)]);
  writeEconomyFile(world, [made(2, 3, 1)]);
  writeEconomyFile(world, [markOf(RESUMED, 9, (TODAY - 2) * DAY_MS)]);
  const { days, notes } = await economyOf(world);
  const known = days.filter(({ day }) => day >= TODAY - 4 && day < TODAY);
  assert.deepEqual(
    known.map(({ supply, hasGap }) => `${supply} ${hasGap}`),
    ['100 false', 'null true', 'null true', 'null false'],
  );
  assert.match(notes.join(), /lacks entries.*supply after a gap is unknown/);
});

for (const archive of [undefined, 'sqlite:']) {
  test(`after a restore, no chart has lost gold: ${archive ? 'an archive' : "the world's own sums"}`, async (t) => {
    const { world, save, enter } = await worldOf(t, archive === undefined ? {} : { engines: { archive } });
    const file = writeEconomyFile(world, [made(1, 3, 100), made(2, 2, 5_000)]);
    if (archive !== undefined) await enter();
    assert.equal(await supplyOf(world), 5_100);
    rmSync(file);
    writeEconomyFile(world, [made(1, 3, 100), made(2, 1, 20), made(3, 1, 3)]);
    const restored = save({ rewind: rewindByLoss(undefined, (TODAY - 1) * DAY_MS) });
    if (archive !== undefined) {
      await assert.rejects(supplyOf(restored), /world archive --rebuild/);
      await enter({ isRebuilt: true });
    }
    assert.equal(await supplyOf(restored), 123);
  });
}

test("a day's counts of players outlive `charts.db`, because backups have their files", async (t) => {
  const { world } = await worldOf(t);
  const counts = { players: 9, newPlayers: 2, highest: 9, back1: null, back7: null, back30: null };
  const playerDays = [{ day: TODAY - 40, ...counts }];
  valueOf(await readDailySums(world, { span: NO_DAYS, playerDays, countMs: 0 }));
  const question = { chart: 'players', days: 41, earnersDay: null, rule: null } as const;
  for (let looks = 0; looks < 2; looks++) {
    const chart = await readChart(question, { world, clock, showsPlayers: false });
    assert.equal(chart.chart === 'players' && chart.days[0]?.players, 9);
    for (const end of ['', '-wal', '-shm']) rmSync(`${world.folder}/charts.db${end}`, { force: true });
  }
});

test('a real world leaves sandbox orders out of its revenue, and says so', async (t) => {
  const { world } = await worldOf(t);
  const row = { store: 'apple', product: 'gems', currency: 'EUR', amount: 499, paidAtMs: TODAY * DAY_MS };
  const facts = ['false', 'true'].map((isSandbox, key) => ({
    of: 'purchases.orders',
    key,
    row: { ...row, isSandbox },
  }));
  writeEconomyFile(world, [{ ...made(1, 0, 1), facts }]);
  const question = { chart: 'revenue', days: 7, earnersDay: null, rule: null } as const;
  const chart = await readChart(question, { world, clock, showsPlayers: false, countMs: Infinity });
  assert.deepEqual(chart.chart === 'revenue' && chart.sales.map(({ orders, paid }) => [orders, paid]), [[1, 499]]);
  assert.deepEqual(chart.notes, ['Sandbox orders are left out: 1.']);
});

test('a supervisor lets the sums catch up by itself, but only on an idle machine', async (t) => {
  const { world } = await worldOf(t);
  writeEconomyFile(world, [made(1, 3, 100)]);
  const isBehind = async () => valueOf(await readDailySums(world, { span: NO_DAYS, countMs: 0 })).logs[0]?.isBehind;
  const hurried = {
    wallMs: () => clock.wallMs(),
    monotonicMs: () => clock.monotonicMs(),
    wakeAt: (atMs: number, wake: () => void) => clock.wakeAt(Math.min(atMs, clock.monotonicMs() + 100), wake),
  };
  let [asked, isIdle] = [0, false];
  const upkeep = startChartUpkeep(() => world, {
    clock: hurried as typeof clock,
    isIdle: async () => ((asked += 1), isIdle),
    failed: (cause) => assert.fail(String(cause)),
  });
  t.after(() => upkeep.stop());
  await waitUntil('two rounds have passed', () => asked >= 2);
  assert.equal(await isBehind(), true);
  isIdle = true;
  await waitUntil('the sums have caught up', async () => !(await isBehind()));
  await upkeep.stop();
});
