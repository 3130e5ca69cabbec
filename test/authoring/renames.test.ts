// A studio renames tables, columns and fields, and takes the change back: no value is lost and no timer runs twice.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, removed, t, table, world } from 'bluemarble';
import { winsFile } from '../sim/worlds/wins.ts';
import type { Columns } from '../../src/wire/columns.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { ChangingLog } from '../support/changing-log.ts';

const ANN = 7;

function heroes(columns: Columns, row: object = {}): readonly Feature[] {
  const rows = table({ player: t.player.key, ...(columns as Record<never, never>) });
  return world({
    hero: feature('linearizable', { heroes: rows })
      .commands({ begin: ({ heroes: all, player }) => void all.insert({ player, ...row }) })
      .queries({ mine: ({ heroes: all, player }) => all.get(player) }),
  });
}

function begun(columns: Columns, row: object): ChangingLog {
  const log = new ChangingLog(heroes(columns, row));
  log.ask(ANN, 'hero.begin');
  return log;
}

/** Compares the order of fields too, before and after a restart. */
function assertRow(log: ChangingLog, row: object): void {
  const expected = JSON.stringify({ player: ANN, ...row });
  assert.equal(JSON.stringify(log.ask(ANN, 'hero.mine')), expected);
  log.restart();
  assert.equal(JSON.stringify(log.ask(ANN, 'hero.mine')), expected);
}

function assertChange(log: ChangingLog, file: readonly Feature[], row: object): void {
  assert.equal(log.publish(file), undefined);
  assert.deepEqual(log.lost, []);
  assertRow(log, row);
}

test('the previous file gets the values of a renamed column', () => {
  const log = begun({ xp: t.counter }, { xp: 500 });
  const renamed = heroes({ experience: t.counter.was('xp') });
  assert.equal(log.publish(renamed), undefined);
  assertChange(log, heroes({ xp: t.counter }), { xp: 500 });
});

test('a renamed table keeps its numbers and timers in a file without .was', () => {
  const log = new ChangingLog(winsFile({ table: 'wins', time: 'paysAt' }));
  const paid = (): unknown => log.ask(ANN, 'lottery.paid');
  log.ask(ANN, 'lottery.win', { inMs: 10 });
  log.pass(100);
  const renamed = winsFile({ table: 'prizes', tableWas: 'wins', time: 'dueAt', timeWas: 'paysAt' });
  // This one lies before the last timer that ran, so it waits among the rows to try again.
  log.ask(ANN, 'lottery.win', { inMs: -500 });
  assert.equal(log.publish(renamed), undefined);
  assert.equal(log.publish(winsFile({ table: 'prizes', time: 'dueAt' })), undefined);
  log.pass(100);
  assert.deepEqual(paid(), [1, 1]);
  assert.equal(log.ask(ANN, 'lottery.win', { inMs: 10 }), 3);
  assert.equal(log.publish(winsFile({ table: 'wins', time: 'paysAt' })), undefined);
  log.restart();
  log.pass(100);
  assert.deepEqual(paid(), [1, 1, 1]);
});

test('an older file gets its values back over several renames whose .was is gone', () => {
  const log = begun({ xp: t.counter }, { xp: 500 });
  assertChange(log, heroes({ experience: t.counter.was('xp') }), { experience: 500 });
  assertChange(log, heroes({ points: t.counter.was('experience') }), { points: 500 });
  assertChange(log, heroes({ points: t.counter }), { points: 500 });
  assertChange(log, heroes({ xp: t.counter }), { xp: 500 });
});

test('a column takes the name that another gives up, once, and the previous file takes both back', () => {
  const first = { level: t.int, xp: t.int.index };
  const second = { rank: t.int.was('level'), level: t.int.index.was('xp') };
  const log = begun(first, { level: 7, xp: 900 });
  for (const columns of [second, second, { rank: t.int, level: t.int }, second]) {
    assertChange(log, heroes(columns), { rank: 7, level: 900 });
  }
  assertChange(log, heroes(first), { level: 7, xp: 900 });
  assertChange(log, heroes(second), { rank: 7, level: 900 });
});

test('a new column may have a name that another had before', () => {
  const log = begun({ xp: t.counter }, { xp: 500 });
  const experience = t.counter.was('xp');
  assertChange(log, heroes({ experience }), { experience: 500 });
  for (let again = 0; again < 2; again++) {
    assertChange(log, heroes({ experience, xp: t.counter }), { experience: 500, xp: 0 });
  }
});

test('a .was that could mean two things is refused with the way to go on', () => {
  const log = begun({ a: t.int, b: t.int }, { a: 1, b: 2 });
  const refused: readonly (readonly [Columns, RegExp])[] = [
    [{ a: t.int.was('b'), b: t.int.was('a') }, /^hero\.heroes\.a has \.was\('b'\).*third name/],
    [{ a: t.int.was('b') }, /both exist.*publish a file without "a" first$/],
    [{ a: t.int, b: t.int, c: t.int.default(0).was('a') }, /Publish the rename alone first/],
  ];
  for (const [columns, sentence] of refused) assert.match(log.publish(heroes(columns)) ?? '', sentence);
  assertRow(log, { a: 1, b: 2 });
});

test('a change names each column, field and table whose values go', () => {
  const log = begun({ xp: t.int, stats: t.object({ wit: t.int, luck: t.int }) }, { xp: 1, stats: { wit: 2, luck: 3 } });
  log.publish(heroes({ stats: t.object({ wit: t.int }) }));
  assert.deepEqual(log.lost, [
    { kind: 'hidden', name: 'hero.heroes.xp', rows: 1 },
    { kind: 'hidden', name: 'hero.heroes.stats.luck', rows: 1 },
  ]);
  assertRow(log, { stats: { wit: 2 } });
  log.publish(world({ hero: feature('linearizable', { heroes: removed }) }));
  assert.deepEqual(log.lost, [{ kind: 'table', name: 'hero.heroes', rows: 1 }]);
});

test('objects gain, reorder and rename fields, also within lists and optional columns', () => {
  const pets = (fields: Columns): Columns => ({
    pets: t.list(t.object({ stats: t.object(fields).optional }), 5),
    none: t.object(fields).optional,
  });
  const row = (stats: object): object => ({ pets: [{ stats }, { stats: null }], none: null });
  const first = pets({ might: t.int, wit: t.int });
  const log = begun(first, row({ might: 1, wit: 2 }));
  assertChange(log, heroes(pets({ wit: t.int, might: t.int })), row({ wit: 2, might: 1 }));
  assertChange(log, heroes(pets({ wit: t.int, power: t.int.was('might') })), row({ wit: 2, power: 1 }));
  assertChange(log, heroes(first), row({ might: 1, wit: 2 }));
  const more = pets({ might: t.int, luck: t.int.default(5), wit: t.int, name: t.text(9).optional });
  assertChange(log, heroes(more), row({ might: 1, luck: 5, wit: 2, name: null }));
});

test('a field that the values do not fit is refused', () => {
  const log = begun({ stats: t.object({ wit: t.int }) }, { stats: { wit: 2 } });
  const refusalOf = (fields: Columns): string => log.publish(heroes({ stats: t.object(fields) })) ?? '';
  assert.match(refusalOf({ wit: t.int, luck: t.int }), /^hero\.heroes\.stats\.luck is new.*\.default\(value\)$/);
  for (const wit of [t.flag, t.int(0, 1), t.text(9)]) assert.match(refusalOf({ wit }), /doesn't take any more/);
  assertRow(log, { stats: { wit: 2 } });
});
