// What queries get of a table with more rows than an answer has room for.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, takes, world } from 'bluemarble';
import { plain } from '../../../src/authoring/core/answer.ts';
import { longList } from '../../../src/authoring/core/rows.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { AuthoredGroup } from '../../support/authored-group.ts';

test('an answer that is too long is refused once its first rows have been read', () => {
  const read: (number | undefined)[] = [];
  const rows = Array.from({ length: 1_000 }, () => 'x'.repeat(100));
  const list = longList(700, (max) => {
    read.push(max);
    return rows.slice(0, max);
  });
  assert.throws(() => plain(list), /an answer has more than 60000 characters: return a part of it/);
  assert.deepEqual(read, [700]);
});

test('for all else it is an array', () => {
  const rows = Array.from({ length: 50 }, (_, place) => place * 3);
  const list = longList(7, (max) => rows.slice(0, max));
  const uses: readonly ((of: readonly number[]) => unknown)[] = [
    (of) => [...of],
    (of) => [of.length, of[0], of[49], of[50], of.at(-1), 49 in of, 50 in of, 'toJSON' in of],
    (of) => of.map((row, place, all) => row + place + all.length),
    (of) => of.filter((row) => row % 2 === 0).concat(of),
    (of) => of.toSorted((a, b) => b - a),
    (of) => [Array.isArray(of), Object.keys(of).length, JSON.stringify(of)],
    (of) => [1].concat(of),
    (of) => plain(of),
  ];
  for (const use of uses) assert.deepEqual(use(list), use(rows), String(use));
  assert.deepEqual([...list].length, 50, 'also after it has been read');
});

test('a query counts, filters and pages a large table, and its players get a page of it', () => {
  const notes = feature('linearizable', { pages: table({ page: t.id, gold: t.int.index }) })
    .commands({
      fill: ({ pages }) => {
        for (let gold = 0; gold < 10_050; gold++) pages.insert({ gold });
        // A command may change the rows that it goes through.
        for (const { page, gold } of pages.all()) if (gold >= 10_040) pages.delete(page);
      },
    })
    .queries({
      all: ({ pages }) => pages.all(),
      counts: ({ pages }) => [
        pages.count,
        pages.all().length,
        [...pages].length,
        pages.all().filter(({ gold }) => gold > 10_030).length,
      ],
      richest: takes({ max: t.int }, ({ pages }, { max }) =>
        pages.range('gold', { max, descending: true }).map(({ gold }) => gold),
      ),
      last: ({ pages }) => pages.all(10_038),
    });
  const ann = new AuthoredGroup(world({ notes }) as readonly Feature[]).player(1);
  ann('notes.fill');
  assert.equal(ann('notes.all'), 'answer-too-long');
  assert.deepEqual(ann('notes.counts'), [10_040, 10_040, 10_040, 9]);
  assert.deepEqual(ann('notes.richest', { max: 2 }), [10_039, 10_038]);
  assert.deepEqual(ann('notes.last'), [
    { page: 10_039, gold: 10_038 },
    { page: 10_040, gold: 10_039 },
  ]);
});

test('a row with several keys is changed by all of them', () => {
  const board = feature('linearizable', {
    fields: table({ x: t.int.key, y: t.int.key, stones: t.counter, note: t.text(9) }),
  })
    .commands({
      lay: takes({ x: t.int, y: t.int }, ({ fields }, { x, y }) => void fields.put({ x, y, note: 'new' })),
      name: takes(
        { x: t.int, y: t.int, note: t.text(9) },
        ({ fields }, { note, ...at }) => fields.update(at, { note }).note,
      ),
      add: takes({ x: t.int, y: t.int }, ({ fields }, at) => fields.add(at, { stones: 2, note: 'more' }).stones),
    })
    .queries({ all: ({ fields }) => fields.all() });
  const ann = new AuthoredGroup(world({ board }) as readonly Feature[]).player(1);
  ann('board.lay', { x: 1, y: 2 });
  assert.equal(ann('board.name', { x: 1, y: 2, note: 'home' }), 'home');
  assert.deepEqual(
    [ann('board.add', { x: 1, y: 2 }), ann('board.add', { x: 2, y: 1 }), ann('board.add', { x: 2, y: 1 })],
    [2, 2, 4],
  );
  assert.deepEqual(ann('board.all'), [
    { x: 1, y: 2, stones: 2, note: 'more' },
    { x: 2, y: 1, stones: 4, note: 'more' },
  ]);
});
