// Tables refuse bad values with a sentence.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, takes, world } from 'bluemarble';
import type { AnyColumn } from '../../src/wire/columns.ts';
import type { ConvergentFeature } from '../../src/world/convergent/feature.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { AskedCopies } from '../support/asked-copies.ts';
import { AuthoredGroup } from '../support/authored-group.ts';
import { asKeptCode } from '../support/kept-code.ts';

test('add begins no row of a table with t.id, and a written null stays in a column with a default', () => {
  const lots = feature('linearizable', {
    rows: table({ id: t.id, bids: t.counter, limit: t.int.optional.default(5) }),
  }).commands({
    addNext: ({ rows }) => rows.add(1, { bids: 1 }).id,
    add: ({ rows }) => rows.add(7, { bids: 1 }).id,
    unlimited: ({ rows }) => rows.insert({ limit: null }).limit,
  });
  const ask = new AuthoredGroup(world({ lots })).player(1);
  assert.deepEqual([ask('lots.addNext'), ask('lots.add'), ask('lots.unlimited')], ['faulty-call', 'faulty-call', null]);
});

test('kept code may have long texts and optional sets in a convergent table', () => {
  const rows = table({ player: t.player.key, text: t.text(5_000), seen: t.set(t.int).optional });
  const notes = feature('convergent', { rows }).commands({
    write: takes({ length: t.int }, ({ rows, player }, { length }) => rows.put({ player, text: 'x'.repeat(length) })),
    see: ({ rows, player }) => rows.add(player, { seen: 7 } as never).seen,
  });
  const features: readonly Feature[] = asKeptCode(() => world({ notes }));
  const copies = new AskedCopies(features as readonly ConvergentFeature[]);
  assert.deepEqual(copies.value(0, 1, 'notes.write', { length: 2 }), { player: 1, text: 'xx', seen: [] });
  assert.deepEqual(copies.value(0, 2, 'notes.see'), [7]);
  assert.throws(() => copies.ask(0, 1, 'notes.write', { length: 5_000 }), /holds 4096/);
});

test("a new file with a convergent column that copies can't merge doesn't load, and kept code still does", () => {
  const refused: readonly (readonly [AnyColumn, RegExp])[] = [
    [t.text(15_000), /notes.rows.value allows 15000 characters, and a convergent column holds 4096/],
    [t.object({ lines: t.list(t.text(5_000), 2) }).optional, /allows 5000 characters/],
    [t.counter.default(5), /begins at 0/],
    [t.set(t.player).optional, /can't be null/],
  ];
  for (const [column, sentence] of refused) {
    const value = column as typeof t.flag;
    const load = () => world({ notes: feature('convergent', { rows: table({ player: t.player.key, value }) }) });
    assert.throws(load, sentence);
    assert.equal(asKeptCode(load).length, 1);
  }
});

test('a convergent list or set that grows too large names its column and the limit', () => {
  const columns = { player: t.player.key, lines: t.list(t.text(99), 99).default([]), seen: t.set(t.int) };
  const notes = feature('convergent', { rows: table(columns) }).commands({
    write: ({ rows, player }) => void rows.put({ player, lines: Array.from({ length: 99 }, () => 'x'.repeat(99)) }),
    see: takes({ count: t.int }, ({ rows, player }, { count }) => {
      rows.put({ player, seen: Array.from({ length: count - 1 }, (_, place) => place) });
      return rows.add(player, { seen: count }).seen.length;
    }),
  });
  const features: readonly Feature[] = world({ notes });
  const copies = new AskedCopies(features as readonly ConvergentFeature[]);
  assert.throws(() => copies.ask(0, 1, 'notes.write'), /rows.lines takes 10099 characters as JSON.* holds 4096/);
  assert.equal(copies.value(0, 1, 'notes.see', { count: 1_000 }), 1_000);
  assert.throws(() => copies.ask(0, 1, 'notes.see', { count: 1_001 }), /rows.seen has 1000 members/);
});
