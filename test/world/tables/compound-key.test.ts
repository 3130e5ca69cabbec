// Rows in the order of keys and columns, also where several columns make the key.
import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { ByteReader, ByteWriter } from '../../../src/base/bytes.ts';
import { atOnce } from '../../../src/base/slices.ts';
import { integer, nullable, text } from '../../../src/wire/schema.ts';
import { compoundKey, shownKey } from '../../../src/world/tables/compound-key.ts';
import { createTable } from '../../../src/world/tables/of-tables.ts';
import { UndoLog } from '../../../src/world/tables/undo-log.ts';

const keys = ['word', 'number'] as const;
type Pair = { readonly word: string; readonly number: number };
const word = fc.oneof(
  fc.string({ maxLength: 4 }),
  fc.constantFrom('', 'a', 'a\0', 'a\0b', 'ab', '\0', '\0\uffff', 'ä'),
);
const number = fc.oneof(fc.maxSafeInteger(), fc.integer({ min: -3, max: 3 }));
const pair: fc.Arbitrary<Pair> = fc.record({ word, number });
const inOrder = (a: Pair, b: Pair): number =>
  a.word === b.word ? Math.sign(a.number - b.number) : a.word < b.word ? -1 : 1;

test('keys of several columns are in the order of their values, and can be read', async () => {
  await fc.assert(
    fc.property(pair, pair, (a, b) => {
      const [one, other] = [compoundKey(a, keys), compoundKey(b, keys)];
      assert.equal(one === other ? 0 : one < other ? -1 : 1, inOrder(a, b));
      assert.equal(shownKey(one), `${a.word}/${a.number}`);
    }),
    { numRuns: 2_000 },
  );
});

const columns = { kind: text(0, 9), lot: integer(0, 1_000), gold: nullable(integer(0, 9)) };
const lots = () => {
  const undoLog = new UndoLog();
  return {
    undoLog,
    table: createTable({ name: 'lots', columns, key: ['kind', 'lot'], ordered: ['gold'], isOrdered: true }, undoLog),
  };
};
type Lot = { readonly kind: string; readonly lot: number; readonly gold: number | null };
const keyOf = (lot: Partial<Lot>): string => compoundKey(lot, ['kind', 'lot']);

test('a table is read in the order of keys and columns, from a row on, up and down, like a sorted list', async () => {
  const lot = fc.record({ kind: fc.constantFrom('a', 'b', 'c'), lot: fc.nat(300), gold: fc.option(fc.nat(9)) });
  const bounds = fc.record({
    from: fc.option(fc.nat(9), { nil: undefined }),
    below: fc.option(fc.nat(9), { nil: undefined }),
    max: fc.nat(12),
  });
  await fc.assert(
    fc.property(
      fc.array(lot, { maxLength: 700 }),
      fc.array(lot, { maxLength: 50 }),
      bounds,
      fc.boolean(),
      (rows, gone, { from, below, max }, isDescending) => {
        const { table, undoLog } = lots();
        for (const row of rows) table.put(row);
        undoLog.commit();
        const all = [...table].sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1));
        for (const row of gone) table.delete(keyOf(row));
        undoLog.undo();
        assert.deepEqual(table.inOrder(), all);
        const byGold = all.filter(({ gold }) => gold !== null && gold >= (from ?? 0) && gold < (below ?? 10));
        byGold.sort((a, b) => Number(a.gold) - Number(b.gold));
        const wanted = isDescending ? byGold.toReversed() : byGold;
        assert.deepEqual(table.inOrder('gold', { from, below, max, isDescending }), wanted.slice(0, max));
        const [middle] = byGold.slice(max);
        if (middle !== undefined && from !== undefined) {
          const next = table.inOrder('gold', { from: middle.gold, afterKey: keyOf(middle), below });
          assert.deepEqual(next, byGold.slice(max + 1));
        }
      },
    ),
    { numRuns: 100 },
  );
});

test('a row with a key of several columns is found, loaded, and named to the archive', () => {
  const { table, undoLog } = lots();
  undoLog.follow();
  table.insert({ kind: 'rope', lot: 5, gold: 1 });
  assert.throws(() => table.insert({ kind: 'rope', lot: 5, gold: 2 }), /lots has a row "rope\/5" already/);
  assert.throws(
    () => table.update(keyOf({ kind: 'rope', lot: 5 }), { lot: 6 }),
    /the key of a row of lots never changes/,
  );
  undoLog.commit();
  assert.deepEqual(
    undoLog.take().map(({ key, row }) => table.factOf(key, row)),
    [{ of: 'lots', key: 'rope/5', row: { gold: 1 } }],
  );
  const writer = new ByteWriter();
  table.save(writer);
  const other = lots().table;
  atOnce(other.load(new ByteReader(writer.finish())));
  assert.deepEqual(other.get(keyOf({ kind: 'rope', lot: 5 })), { kind: 'rope', lot: 5, gold: 1 });
});

test('rows go over to a plan that orders them by key, under other names', () => {
  const undoLog = new UndoLog();
  const former = createTable({ name: 'lots', columns, key: ['kind', 'lot'] }, undoLog);
  for (const lot of [3, 20, 1]) former.insert({ kind: 'rope', lot, gold: lot % 2 });
  undoLog.commit();
  const { lot, ...others } = columns;
  const plan = {
    name: 'lots',
    columns: { ...others, number: lot },
    key: ['kind', 'number'],
    was: { number: 'lot' },
    isOrdered: true,
    ordered: ['gold'],
  } as const;
  const next = createTable(plan, undoLog);
  next.takeOver(former as never);
  next.insert({ kind: 'rope', number: 5, gold: 0 });
  assert.deepEqual(
    next.inOrder().map(({ number: each }) => each),
    [1, 3, 5, 20],
  );
  assert.deepEqual(
    next.inOrder('gold').map(({ number: each }) => each),
    [5, 20, 1, 3],
  );
  const other = createTable({ ...plan, key: ['number', 'kind'] }, undoLog);
  assert.throws(() => other.takeOver(next as never), /had the key "kind\/number", and has the key "number\/kind" now/);
});

test('a key is shown as its values, whatever their kinds and order', () => {
  const values = ['', 'a\0b\0', '"+!', 0, -1, Number.MAX_SAFE_INTEGER, Number.MIN_SAFE_INTEGER, true, false, null];
  for (const a of values) {
    for (const b of values) assert.equal(shownKey(compoundKey({ a, b }, ['a', 'b'])), `${a}/${b}`);
  }
});
