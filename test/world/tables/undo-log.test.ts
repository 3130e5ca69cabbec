// What an undo log takes back, and which changed rows it returns.
import assert from 'node:assert/strict';
import test from 'node:test';
import { Random } from '../../../src/base/random.ts';
import { integer } from '../../../src/wire/schema.ts';
import { createTable } from '../../../src/world/tables/of-tables.ts';
import { SingleRow } from '../../../src/world/tables/single-row.ts';
import { CHANGES_MAX, UndoLog } from '../../../src/world/tables/undo-log.ts';
import {
  changeThings,
  drawnThing,
  mustBeLike,
  savedThings,
  type Thing,
  thingsTable,
} from '../../support/things-table.ts';

test('an exception in the middle of a change, as of an endless recursion, leaves nothing behind', () => {
  for (let round = 0; round < 6; round++) {
    const random = new Random(`recursion ${round}`);
    const undoLog = new UndoLog();
    const table = thingsTable(undoLog);
    let rows: readonly Thing[] = [];
    for (let step = 0; step < 10; step++) rows = changeThings(random, table, rows);
    undoLog.commit();
    const saved = savedThings(table);
    let id = 1_000;
    const deeper = (words: readonly number[]): number => {
      id += 1;
      if (id % 3 === 0) table.insert({ id, code: `d${id}`, ...drawnThing(random) });
      else if (id % 3 === 1 && table.has(id - 1)) table.update(id - 1, drawnThing(random));
      else table.delete(id - 2);
      return deeper([...words.slice(0, round), id]) + 1;
    };
    assert.throws(() => deeper([]), RangeError);
    undoLog.undo();
    mustBeLike(table, rows);
    assert.deepEqual(savedThings(table), saved);
    rows = changeThings(random, table, rows);
    undoLog.commit();
    mustBeLike(table, rows);
  }
});

test('after an interrupted change nothing else can be changed until it is undone', () => {
  const undoLog = new UndoLog();
  undoLog.begin({ undo() {} }, 0, undefined);
  const table = thingsTable(undoLog);
  const row = { id: 1, code: 'a', ...drawnThing(new Random(1)) };
  assert.throws(() => table.insert(row), /a change was interrupted/);
  undoLog.undo();
  table.insert(row);
  mustBeLike(table, [row]);
});

test('each changed row is returned once, as it is now, without those that were undone', () => {
  const undoLog = new UndoLog();
  undoLog.follow();
  const table = thingsTable(undoLog);
  const random = new Random(3);
  const row = (id: number): Thing => ({ id, code: `c${id}`, ...drawnThing(random), owner: 1 });
  const [one, two] = [row(1), row(2)];
  table.insert(one);
  table.insert(two);
  undoLog.commit();
  table.update(1, { owner: 2 });
  undoLog.commit();
  table.delete(2);
  undoLog.commit();
  table.insert(row(3));
  undoLog.undo();
  const changed = [
    { table: 'things', key: 1, row: { ...one, owner: 2 } },
    { table: 'things', key: 2, row: undefined },
  ];
  assert.deepEqual(undoLog.take(new Set(['others'])), []);
  assert.deepEqual(undoLog.take(), changed);
  assert.deepEqual(undoLog.take(), []);
});

test('single values are undone with the tables', () => {
  const undoLog = new UndoLog();
  const minted = new SingleRow(
    { name: 'minted', columns: { gold: integer(0, 99), items: integer(0, 99) }, first: { gold: 0, items: 0 } },
    undoLog,
  );
  minted.update({ gold: 5 });
  undoLog.commit();
  minted.update({ gold: 7 });
  minted.update({ items: 1 });
  undoLog.undo();
  assert.deepEqual(minted.get(), { gold: 5, items: 0 });
});

test('an undo to a mark leaves what was changed before it, also after an interrupted change', () => {
  for (let seed = 1; seed <= 100; seed++) {
    const random = new Random(`marks ${seed}`);
    const undoLog = new UndoLog();
    const table = thingsTable(undoLog);
    let kept = changeThings(random, table, []);
    undoLog.commit();
    for (let entry = 0; entry < 10; entry++) {
      let rows = changeThings(random, table, kept);
      for (let call = 0; call < 3; call++) {
        const mark = undoLog.mark();
        const changed = changeThings(random, table, rows);
        const isInterrupted = random.chance(1, 4);
        if (isInterrupted) undoLog.begin({ undo() {} }, 0, undefined);
        if (isInterrupted || random.chance(1, 2)) undoLog.undo(mark);
        else rows = changed;
        mustBeLike(table, rows);
      }
      if (random.chance(1, 3)) undoLog.undo();
      else {
        undoLog.commit();
        kept = rows;
      }
      mustBeLike(table, kept);
    }
  }
});

test('a call that changes too many rows is refused with a sentence, and can be undone', () => {
  const undoLog = new UndoLog();
  const counts = createTable({ name: 'counts', columns: { id: integer(0, 1e9) }, key: 'id' }, undoLog);
  counts.insert({ id: 0 });
  undoLog.commit();
  const insertAll = (): void => {
    for (let id = 1; id <= CHANGES_MAX + 1; id++) counts.insert({ id });
  };
  assert.throws(insertAll, /one call can change 100000 rows, because everybody waits for it/);
  undoLog.undo();
  assert.deepEqual([...counts], [{ id: 0 }]);
  assert.equal(undoLog.commits, 1);
});
