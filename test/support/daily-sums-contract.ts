// What the daily sums of every archive must do, whatever database it is.
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { OLDER_MOVES_AT_ONCE } from '../../src/adapters/archive/daily-writes.ts';
import { earnersOf, economyOf } from '../../src/host/charts/economy-chart.ts';
import type { Archive } from '../../src/runtime/ports.ts';
import { DAY_MS, dayOf } from '../../src/wire/accounts/attendance-calls.ts';
import { ERASED } from '../../src/wire/personal.ts';
import type { AuditLine, Fact } from '../../src/wire/staff/audit-log.ts';
import { type ArchiveBench, batchOf, valueOf } from './archive-contract.ts';
import { linesOf, playedWithSkew, totalsOf } from './home-books.ts';

export const DAY = 20_800;
const SPAN = { fromDay: DAY, toDay: DAY + 5, earnersDay: DAY, hasPayments: true };

/** A line of `DAY` plus `later`. */
export function goldLine(
  order: number,
  later: number,
  call: string,
  ...moves: readonly (readonly number[])[]
): AuditLine {
  const moved = moves.map(([from = 0, to = 0, gold = 0]) => ({ from, to, isLocked: false, gold }));
  return { order, atMs: (DAY + later) * DAY_MS + order, call, player: 1, commandId: '', moves: moved };
}

const LINES: readonly AuditLine[] = [
  goldLine(1, 0, 'quests.claim', [0, 1, 100], [0, 2, 30]),
  goldLine(2, 0, 'trade.give', [1, 2, 40]),
  goldLine(3, 0, 'guilds.deposit', [1, 0, 10]),
  {
    ...goldLine(4, 1, 'two calls', [2, 0, 5], [0, 2, 7]),
    shares: [
      { upTo: 1, call: 'shop.buy', player: 2, commandId: '' },
      { upTo: 2, call: 'time', player: 0, commandId: '' },
    ],
  },
];

async function economyIn(archive: Archive, span = SPAN) {
  const { logs } = valueOf(await archive.sums(span));
  const { days, rules } = economyOf(logs, { ...span, hasTreasuries: true });
  return { logs, days, rules: rules.map(({ rule, made, destroyed }) => [rule, made, destroyed]) };
}

type Open = (t: TestContext) => Promise<Archive>;

export function testSumsContract(database: string, bench: () => ArchiveBench): void {
  const opened: Open = async (t) => {
    const archive = await bench().open('a-world');
    t.after(() => archive.close());
    return archive;
  };
  const fresh: Open = async (t) => (await bench().reset(), opened(t));
  testGold(database, fresh);
  testMigration(database, bench, { fresh, opened });
  testOthers(database, fresh);
}

function testGold(database: string, fresh: Open): void {
  test(`${database}: gold counts once, for its rule and its day, and trades and treasuries don't count`, async (t) => {
    const archive = await fresh(t);
    assert.equal(valueOf(await archive.take(batchOf(LINES, 0))), true);
    assert.equal(valueOf(await archive.take(batchOf(LINES, 0))), false);
    const { logs, days, rules } = await economyIn(archive);
    assert.deepEqual(rules, [
      ['quests.claim', 130, 0],
      ['time', 7, 0],
      ['shop.buy', 0, 5],
    ]);
    assert.deepEqual(
      days.map(({ supply }) => supply),
      [130, 132, 132, 132, 132, 132],
    );
    assert.deepEqual(earnersOf(logs), [
      { player: 1, gold: 100 },
      { player: 2, gold: 30 },
    ]);
    assert.equal((await economyIn(archive, { ...SPAN, fromDay: DAY + 3 })).days[0]?.supply, 132);
  });

  test(`${database}: with shards, the supply equals the audit, in any order of entering`, async (t) => {
    const [archive, homes] = [await fresh(t), playedWithSkew()];
    for (const log of homes.shards.toReversed()) valueOf(await archive.take(batchOf(linesOf(log), 0, log.here.name)));
    const today = dayOf(homes.shards[1].timeMs);
    const { days, rules } = await economyIn(archive, { ...SPAN, fromDay: today - 1, toDay: today });
    assert.equal(days.at(-1)?.supply, totalsOf(homes).goldMinted);
    assert.equal(rules.length, 2, 'only new players and the forge make gold');
    assert.equal(Number(rules.find(([rule]) => rule === 'forge.make')?.[1]), totalsOf(homes).goldMinted - 60);
  });

  test(`${database}: a gap marks the days from its last line to its end`, async (t) => {
    const archive = await fresh(t);
    valueOf(await archive.take(batchOf(LINES, 0)));
    const atMs = (DAY + 3) * DAY_MS;
    valueOf(await archive.take({ log: 'economy', after: 4, upTo: 9, atMs, lines: [], hasGap: true }));
    valueOf(await archive.take(batchOf([goldLine(10, 4, 'quests.claim', [0, 1, 8])], 9)));
    const { logs, days } = await economyIn(archive);
    assert.deepEqual(
      days.map(({ hasGap }) => hasGap),
      [false, true, true, true, false, false],
    );
    const anchored = economyOf(logs, { ...SPAN, hasTreasuries: true, ledgerGold: 1_008 });
    assert.deepEqual(
      anchored.days.map(({ supply }) => supply),
      [130, null, null, 1_000, 1_008, 1_008],
    );
  });
}

function testMigration(database: string, bench: () => ArchiveBench, open: { fresh: Open; opened: Open }): void {
  const forget = async (): Promise<void> => {
    for (const table of ['gold_days', 'earnings', 'summed_days', 'payments', 'player_days'])
      await bench().ask(`drop table ${table}`);
  };

  test(`${database}: an archive without sums gets them in steps, while new lines arrive`, async (t) => {
    const count = 2.5 * OLDER_MOVES_AT_ONCE;
    const many = Array.from({ length: count }, (_, at) => goldLine(5 + at, 2, 'hunt.kill', [0, 3, 2]));
    const former = await open.fresh(t);
    valueOf(await former.take(batchOf([...LINES, ...many], 0)));
    const expected = await economyIn(former);
    await former.close();
    await forget();

    const archive = await open.opened(t);
    assert.equal(valueOf(await archive.sumOlder()), true);
    valueOf(await archive.take(batchOf([goldLine(count + 5, 3, 'late', [0, 3, 1])], count + 4)));
    assert.equal((await economyIn(archive)).logs[0]?.isBehind, true);
    while (valueOf(await archive.sumOlder()));
    const { logs, rules } = await economyIn(archive);
    assert.deepEqual(rules, [...expected.rules, ['late', 1, 0]]);
    assert.deepEqual(earnersOf(logs), earnersOf(expected.logs));
    assert.equal(logs[0]?.isBehind, false);
    assert.deepEqual(await bench().ask('select version from archive'), [{ version: 1 }], 'the last release can write');
  });

  test(`${database}: the sums follow a rebuild, also one by the previous release`, async (t) => {
    const archive = await open.fresh(t);
    const other = [goldLine(2, 0, 'other.history', [0, 1, 9])];
    const byPrevious = async (): Promise<void> => {
      for (const table of ['moves', 'balances', 'places']) await bench().ask(`delete from ${table}`);
    };
    for (const clear of [() => archive.clear(), byPrevious]) {
      valueOf(await archive.clear());
      valueOf(await archive.take(batchOf(LINES, 0)));
      await clear();
      valueOf(await archive.take(batchOf(other, 0)));
      assert.deepEqual((await economyIn(archive)).rules, [['other.history', 9, 0]]);
    }
  });
}

function testOthers(database: string, fresh: Open): void {
  const factLine = (order: number, ...facts: readonly Fact[]): AuditLine => ({ ...goldLine(order, 2, ''), facts });

  test(`${database}: an erased player leaves the earners, and the sums stay`, async (t) => {
    const archive = await fresh(t);
    valueOf(await archive.take(batchOf(LINES, 0)));
    valueOf(await archive.take(batchOf([factLine(1, { of: ERASED, key: 1, row: {} })], 0, 'accounts')));
    const { logs, days } = await economyIn(archive);
    assert.deepEqual(earnersOf(logs), [{ player: 2, gold: 30 }]);
    assert.equal(days[0]?.made, 130);
  });

  test(`${database}: an order counts once by its last row, and its refund on the refund's day`, async (t) => {
    const archive = await fresh(t);
    const paid = { store: 'stripe', product: 'gems', currency: 'usd', amount: 499, isSandbox: 'false', player: 7 };
    const order = (key: number, row: Fact['row']): Fact => ({ of: 'purchases.orders', key, row });
    const row = { ...paid, paidAtMs: DAY * DAY_MS, refundedAmount: 0 };
    const others = [order(2, paid), order(3, { ...row, isSandbox: 'true' }), order(4, { paidAtMs: 'never' })];
    valueOf(await archive.take(batchOf([factLine(1, order(1, row), ...others)], 0)));
    const refunded = { ...row, refundedAtMs: (DAY + 2) * DAY_MS, refundedAmount: 200 };
    valueOf(await archive.take(batchOf([factLine(2, order(1, refunded), order(2, null))], 1)));
    const sale = { currency: 'USD', store: 'stripe', product: 'gems', refunds: 0, refunded: 0 };
    assert.deepEqual(
      new Set(valueOf(await archive.sums(SPAN)).logs[0]?.payments),
      new Set([
        { ...sale, day: DAY, isSandbox: false, orders: 1, paid: 499 },
        { ...sale, day: DAY, isSandbox: true, orders: 1, paid: 499 },
        { ...sale, day: DAY + 2, isSandbox: false, orders: 0, paid: 0, refunds: 1, refunded: 200 },
      ]),
    );
  });

  test(`${database}: the counts of players outlast a rebuild`, async (t) => {
    const archive = await fresh(t);
    const day = { day: DAY, players: 5, newPlayers: null, highest: 9, back1: 2, back7: null, back30: 0 };
    valueOf(await archive.keepPlayerDays([{ ...day, players: 4 }]));
    valueOf(await archive.keepPlayerDays([day]));
    valueOf(await archive.clear());
    assert.deepEqual(valueOf(await archive.sums(SPAN)).playerDays, [day]);
  });
}
