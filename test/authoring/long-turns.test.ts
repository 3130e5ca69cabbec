// The entry that changes the rules, and the first read of a table, do no work for each row. These tests count that work.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, world } from 'bluemarble';
import type { FeatureState } from '../../src/authoring/core/feature-state.ts';
import { MOVED_RETRIES_MAX } from '../../src/authoring/core/hidden-names.ts';
import { Random } from '../../src/base/random.ts';
import { atOnce } from '../../src/base/slices.ts';
import { integer } from '../../src/wire/schema.ts';
import { findFeature, logBackedFeatures } from '../../src/presets/registry.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { handedOver } from '../../src/world/changes/handed-over.ts';
import { isScanned } from '../../src/world/personal/naming-columns.ts';
import { markedTablesOf } from '../../src/world/personal/declared-rows.ts';
import { type Fields, keyName, ordersOf, type Plan } from '../../src/world/tables/plan.ts';
import { Table } from '../../src/world/tables/table.ts';
import { UndoLog } from '../../src/world/tables/undo-log.ts';

interface Lot {
  readonly lot: number;
  readonly gold: number;
}

const number = integer(0, 1_000_000);
const ROWS = 2_000;

function lots(plan: object): { readonly table: Table; readonly log: UndoLog } {
  const log = new UndoLog();
  const whole = { name: 'lots', key: 'lot', columns: { lot: number, gold: number }, ...plan };
  return { table: new Table(whole as Plan<Fields>, log), log };
}

function filled(): ReturnType<typeof lots> {
  const former = lots({ many: { digit: ({ gold }: Lot) => [gold % 3] } });
  for (let lot = 0; lot < ROWS; lot++) former.table.insert({ lot, gold: lot });
  former.log.commit();
  return former;
}

test('a new function that finds rows reads them in slices, and none in the entry that changes the rules', () => {
  const { table: former, log } = filled();
  const random = new Random('found rows');
  let calls = 0;
  const digit = ({ price }: { readonly price: number }): number[] => {
    calls += 1;
    return [price % 7, price % 5];
  };
  const plan = { columns: { lot: number, price: number }, was: { price: 'gold' }, many: { digit } };
  const preparing = former.preparing(lots(plan).table) ?? assert.fail();
  for (let isDone = false; !isDone;) {
    calls = 0;
    isDone = preparing.next().done === true;
    assert.ok(calls <= ROWS / 4, `${calls} rows in a slice`);
    for (let changes = 0; changes < 200; changes++) {
      const [lot, gold] = [random.integer(0, ROWS), random.integer(0, 100)];
      if (random.chance(1, 3)) former.delete(lot);
      else if (former.has(lot) && random.chance(1, 2)) former.updateLast(lot, { gold });
      else former.put({ lot, gold });
      if (random.chance(1, 3)) log.undo();
      else log.commit();
    }
  }
  calls = 0;
  const next = lots(plan).table;
  next.takeOver(former);
  assert.equal(calls, 0);
  for (let value = 0; value < 7; value++) {
    const expected = [...next].filter((row) => digit(row as never).includes(value));
    assert.deepEqual(next.by('digit', value), expected);
  }
});

test('a new function that throws at a row fails no call, and fails the change only while that row exists', () => {
  const { table: former, log } = filled();
  const digit = ({ gold }: Lot): number[] => (gold === 999_999 ? assert.fail('too much') : [gold % 7]);
  const plan = { many: { digit } };
  atOnce(former.preparing(lots(plan).table) ?? assert.fail());
  former.update(7, { gold: 999_999 });
  log.commit();
  assert.throws(() => lots(plan).table.takeOver(former), /too much/);
  former.update(7, { gold: 1 });
  log.commit();
  const next = lots(plan).table;
  next.takeOver(former);
  assert.equal(next.count('digit', 0), Math.ceil(ROWS / 7) - 1);
});

test('the functions of a file that was prepared and never published find no rows of the next file', () => {
  const { table: former } = filled();
  atOnce(former.preparing(lots({ many: { digit: () => [1] } }).table) ?? assert.fail());
  const next = lots({ many: { digit: () => [2] } }).table;
  next.takeOver(former);
  assert.deepEqual([next.count('digit', 1), next.count('digit', 2)], [0, ROWS]);
});

function stateOf({ create, needs }: Feature): unknown {
  return create(new Map(needs.map((name) => [name, stateOf(findFeature(name) ?? assert.fail(name))])));
}

test('each stock table that is read page by page keeps its keys in order, so that no read sorts it', () => {
  const tables = logBackedFeatures.flatMap((each) => markedTablesOf({ feature: each, state: stateOf(each) }));
  const paged = tables.filter(({ table, marks }) => isScanned(table.plan, marks)).map(({ table }) => table);
  assert.ok(paged.length > 1);
  const unordered = paged.filter(({ plan }) => !ordersOf(plan).includes(keyName(plan)));
  assert.deepEqual(
    unordered.map(({ name }) => name),
    [],
  );
});

function debts(time: string, gold: string): Feature {
  const rows = table({
    id: t.id,
    [time as 'endsAt']: time === 'endsAt' ? t.time : t.time.was('endsAt'),
    [gold as 'gold']: gold === 'gold' ? t.int : t.int.was('gold'),
  });
  const timed = feature('linearizable', { rows }).at(`rows.${time as 'endsAt'}`, () => {});
  return world({ debts: timed })[0] ?? assert.fail();
}

test('a rename copies overdue rows only if it concerns their timer, and refuses to copy too many', () => {
  const first = debts('endsAt', 'gold');
  const state = stateOf(first) as FeatureState;
  for (let key = 0; key <= MOVED_RETRIES_MAX; key++) {
    state.hidden?.again.insert({ at: 'rows.endsAt', key: String(key), atMs: 5, forMs: 5 });
  }
  state.undoLog.commit();
  const handOver = { needed: new Map(), former: { feature: first, state } };
  assert.throws(() => handedOver(debts('dueAt', 'gold'), handOver), /overdue .* Publish without the rename/);
  const next = handedOver(debts('endsAt', 'price'), handOver) as FeatureState;
  assert.equal(next.hidden?.again.size, MOVED_RETRIES_MAX + 1);
  assert.equal(next.hidden.again.oldest, state.hidden?.again.oldest, 'the very same row');
});
