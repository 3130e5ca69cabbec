// A convergent table answers from its indexes: with the results of a scan, and without its cost.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, reject, t, table, takes, world } from 'bluemarble';
import { MergedIndex } from '../../../src/authoring/merging/merged-index.ts';
import { StoredRows } from '../../../src/authoring/merging/stored-rows.ts';
import { Random } from '../../../src/base/random.ts';
import { OrderedIndex } from '../../../src/world/tables/ordered-index.ts';
import type { ConvergentFeature } from '../../../src/world/convergent/feature.ts';
import { drawId } from '../../support/live/every-read.ts';
import { MERGED_READS } from '../../support/live/merged-reads.ts';
import { liveSeeds } from '../../support/live/property.ts';
import { convergentOf, drawDeed, mergedFile, WatchedCopies } from '../../support/live/watched-copies.ts';

const ROWS = 600;

function withoutIndexes(features: readonly ConvergentFeature[]): readonly ConvergentFeature[] {
  return features.map(({ observerOf: _, ...scanning }) => scanning);
}

function wallFile(): readonly ConvergentFeature[] {
  const notes = table({ id: t.int.key, owner: t.int.index, kind: t.int.index, at: t.time });
  const put = { id: t.int, count: t.int };
  const wall = feature('tunable', { notes })
    .commands({
      put: takes(put, (c, { id: from, count }) => {
        for (let id = from; id < from + count; id++) c.notes.put({ id, owner: Math.floor(id / 10), kind: 0, at: id });
      }),
      drop: takes(put, (c, { id }) => void c.notes.delete(id)),
      regret: takes(put, (c, { id }) => (c.notes.delete(id), c.notes.by('owner', 1), reject('undone'))),
    })
    .queries({
      by: (c) => c.notes.by('owner', 10).length,
      byPage: (c) => c.notes.by('kind', 0, { from: ({ id }) => id >= 300, max: 10 }).length,
      all: (c) => c.notes.all(99, 10).length,
      range: (c) => c.notes.range('at', { max: 10, descending: true }).length,
      counts: (c) => 10 + c.notes.countBy('kind', 0) - c.notes.count,
      loop: (c) => Iterator.from(c.notes).take(10).toArray().length,
    });
  return convergentOf(world({ wall }, { stock: [] }));
}

test('indexes give the results of a scan, through writes, merges, rollbacks, restarts and publishes', () => {
  for (const seed of liveSeeds(1)) {
    const random = new Random(seed);
    const stores = [mergedFile, (edition: number) => withoutIndexes(mergedFile(edition))].map(
      (fileOf) => new WatchedCopies(fileOf),
    );
    for (let step = 0; step < 300; step++) {
      stores.forEach(drawDeed(random));
      for (const call of MERGED_READS.filter(() => random.chance(1, 4))) {
        const args = { id: drawId(random) };
        const [indexed, scanned] = stores.map(({ asked }) => asked.value(0, 1, `merged.${call}`, args));
        assert.deepEqual(indexed, scanned, `LIVE_SEEDS=${seed}: ${call} ${args.id} at step ${step}`);
      }
    }
  }
});

test('a query for ten rows reads few others, whatever has happened just before', ({ mock }) => {
  const store = new WatchedCopies(wallFile);
  store.write(0, 'wall.put', { id: 0, count: ROWS });
  const spies = (['rowAt', 'placementOf'] as const).map((name) => mock.method(StoredRows.prototype, name).mock);
  const workOf = (work: () => void): number => {
    for (const spy of spies) spy.resetCalls();
    work();
    return spies.reduce((sum, spy) => sum + spy.callCount(), 0);
  };
  const smallDeeds = {
    write: () => store.write(0, 'wall.put', { id: 105, count: 1 }),
    removal: () => store.write(0, 'wall.drop', { id: 7, count: 1 }),
    rollback: () => store.write(0, 'wall.regret', { id: 105, count: 1 }),
    publish: () => store.publish(1),
  };
  const merge = (): void => (store.write(1, 'wall.put', { id: ROWS, count: ROWS }), store.merge(1, 0));
  for (const [deed, happen] of Object.entries({ ...smallDeeds, merge, restart: () => store.restart() })) {
    const work = workOf(happen);
    assert.ok(work < 40 || !(deed in smallDeeds), `a ${deed} reads ${work} rows`);
    for (const call of ['by', 'byPage', 'all', 'range', 'counts', 'loop']) {
      const read = workOf(() => assert.equal(store.asked.value(0, 1, `wall.${call}`), 10));
      assert.ok(read < 40, `${call} reads ${read} rows after a ${deed}`);
    }
  }
});

test("a query's loop over a long table gets each row once, in key order", () => {
  const many = feature('convergent', { rows: table({ id: t.int.key }) })
    .commands({ put: takes({ id: t.int }, (c, row) => void c.rows.put(row)) })
    .queries({ ids: (c) => Array.from(c.rows, ({ id }) => id) });
  const store = new WatchedCopies(() => convergentOf(world({ many }, { stock: [] })));
  const ids: number[] = [];
  for (let id = 70; id > 0; id--) {
    store.write(0, 'many.put', { id });
    ids.unshift(id);
    assert.deepEqual(store.asked.value(0, 1, 'many.ids'), ids);
  }
});

test('rows whose columns had other types break no merge, and give the results of a scan', () => {
  const fileOf = (edition: number): readonly ConvergentFeature[] => {
    const [key, value] = [
      [t.text(9), t.text(9)],
      [t.text(9), t.int],
      [t.text(9), t.decimal(1)],
      [t.int, t.text(9)],
    ][edition] as unknown as [typeof t.int, typeof t.int];
    const odd = feature('convergent', { rows: table({ id: key.key, value: value.index }) })
      .commands({
        put: takes({ id: t.text(9), value: t.text(9) }, (c, row) => void c.rows.put(row as never)),
        five: (c) => void c.rows.put({ id: edition === 3 ? 5 : 'five', value: edition === 3 ? '5' : 5 } as never),
      })
      .queries({
        read: (c) => {
          try {
            return [
              c.rows.range('value', { from: (edition === 3 ? '1' : 1) as never }),
              c.rows.by('value', 5),
              c.rows.all(undefined, 2),
            ];
          } catch (cause) {
            return String(cause);
          }
        },
      });
    return convergentOf(world({ odd }, { stock: [] }));
  };
  for (const edition of [1, 2, 3]) {
    const [indexed, scanned] = [fileOf, (each: number) => withoutIndexes(fileOf(each))].map((file) => {
      const store = new WatchedCopies(file);
      store.publish(edition);
      store.write(0, 'odd.five', null);
      return ['5', 'no json'].map((text) => {
        store.write(1, 'odd.put', { id: text, value: text });
        store.merge(1, 0);
        return store.asked.value(0, 1, 'odd.read');
      });
    });
    assert.deepEqual(indexed, scanned);
  }
});

test('a computed index that throws fails its query, and no write or merge', () => {
  const rows = table({ id: t.int.key }).foundBy({ tag: ({ id }) => (id === 13 ? assert.fail('unlucky') : [id % 2]) });
  const tags = feature('convergent', { rows })
    .commands({
      put: takes({ id: t.int }, (c, row) => void c.rows.put(row)),
      drop: takes({ id: t.int }, (c, { id }) => void c.rows.delete(id)),
    })
    .queries({ odd: (c) => c.rows.countBy('tag', 1) });
  const store = new WatchedCopies(() => convergentOf(world({ tags }, { stock: [] })));
  store.write(0, 'tags.put', { id: 1 });
  assert.equal(store.asked.value(0, 1, 'tags.odd'), 1);
  for (const id of [13, 15]) store.write(1, 'tags.put', { id });
  store.merge(1, 0);
  assert.throws(() => store.asked.value(0, 1, 'tags.odd'), /unlucky/);
  store.write(0, 'tags.drop', { id: 13 });
  assert.equal(store.asked.value(0, 1, 'tags.odd'), 2);
});

test('an index that a time limit has interrupted is built again', ({ mock }) => {
  const values = new Map([1, 2, 3].map((id) => [id, 10 * id]));
  const rows = {
    ids: () => values.keys(),
    has: (id: unknown) => values.has(id as number),
    placementOf: (id: unknown) => ({ keyOrder: String(id), values: [values.get(id as number) ?? 0] }),
  };
  const index = new MergedIndex('value');
  index.refresh(rows);
  values.set(1, 25);
  index.mark(1);
  mock.method(OrderedIndex.prototype, 'add', () => assert.fail('interrupted'), { times: 1 });
  assert.throws(() => index.refresh(rows), /interrupted/);
  index.refresh(rows);
  assert.deepEqual(index.idsWithin({}), [2, 1, 3]);
});

test('a build that a limit has ended goes on with the next read, also after a write', () => {
  const ids = Array.from({ length: 3_000 }, (_, id) => id);
  let rowsLeft = 500;
  const rows = {
    ids: () => ids,
    has: () => true,
    placementOf(id: unknown) {
      assert.ok(rowsLeft-- > 0, 'out of steps');
      return { keyOrder: String(id), values: [0] };
    },
  };
  const index = new MergedIndex('value');
  assert.throws(() => index.refresh(rows), /out of steps/);
  index.mark(0);
  rowsLeft = 2_501;
  index.refresh(rows);
  assert.equal(index.count(0), 3_000);
});
