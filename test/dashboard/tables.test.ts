// What the page shows of a feature's tables.
import assert from 'node:assert/strict';
import test from 'node:test';
import { countsIn, foundAfter, fullestRegion, keyOf, rowsAfter, searchIn, timeIn } from '../../src/dashboard/tables.ts';
import type { ShownTable } from '../../src/wire/calls/world-description.ts';

const number = { kind: 'integer', min: 0, max: 9 } as const;
const counts: ShownTable = {
  columns: { player: number, count: number },
  key: ['player'],
  indexes: [],
  unique: [],
  readBy: 'operator',
};
const seats: ShownTable = { ...counts, columns: { room: number, seat: number, player: number }, key: ['room', 'seat'] };
const done = (...value: readonly object[]) => ({ kind: 'done', value }) as const;

test('rows that came or changed are marked once, and none of the first answer', () => {
  const [ann, ben] = [
    { player: 1, count: 4 },
    { player: 2, count: 1 },
  ];
  const first = rowsAfter(undefined, done(ann), counts);
  assert.deepEqual([first.rows, [...first.fresh]], [[ann], []]);
  const second = rowsAfter(first, done({ ...ann, count: 5 }, ben), counts);
  assert.deepEqual([...second.fresh], [keyOf(ann, counts), keyOf(ben, counts)]);
  assert.equal(rowsAfter(second, done(...second.rows), counts).fresh.size, 0);
});

test('rows stay while nobody can read them, with a sentence', () => {
  const first = rowsAfter(undefined, done({ player: 1, count: 4 }), counts);
  const later = rowsAfter(first, { kind: 'unavailable', retryAfterMs: 9 }, counts);
  assert.deepEqual([later.rows, later.trouble], [first.rows, 'Nobody can read it at the moment.']);
  assert.equal(
    rowsAfter(first, { kind: 'rejected', reason: 'no-such-table', detail: 'there are counts' }, counts).trouble,
    'there are counts',
  );
});

test('times are readable, and a time that never comes is a number', () => {
  assert.equal(timeIn('endsAtMs', Date.parse('2026-12-24T10:00Z')), '2026-12-24 10:00');
  assert.deepEqual(
    [timeIn('endsAtMs', Number.MAX_SAFE_INTEGER), timeIn('endsAtMs', 0), timeIn('gold', 5)],
    [undefined, undefined, undefined],
  );
});

test('a search names columns, or gives a value of the key', () => {
  assert.deepEqual(searchIn(' 7 name=Old Tom seat:=null', seats), { room: '7', name: 'Old Tom', seat: null });
  assert.deepEqual(searchIn(' ', seats), {});
});

test('a table opens on the region that has the rows, and names a silent log', () => {
  const rows = ['eu', 'asia', 'asia'].map((region, key) => ({ key, row: { player: key }, region, log: region }));
  const found = { rows, next: null, absent: [{ log: 'af', why: 'it sleeps' }], isMoving: false, texts: [] };
  assert.deepEqual([fullestRegion(found), fullestRegion({ ...found, rows: [] })], ['asia', undefined]);
  assert.equal(foundAfter(undefined, found, counts).trouble, 'Rows of af are missing, because it sleeps.');
});

test('rows of all regions are counted together', () => {
  const audit = (log: string, call: string, value: unknown) => ({ log, call, value });
  const found = countsIn([
    audit('eu', 'inn.row-counts', { seats: 2 }),
    audit('asia', 'inn.row-counts', { seats: 3 }),
    audit('world', 'trade.totals', { gold: 1 }),
  ]);
  assert.deepEqual([...found], [['inn.seats', 5]]);
});
