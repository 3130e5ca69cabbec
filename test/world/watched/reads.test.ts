// A log's news touches each query whose result has changed, and leaves the others alone.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, holdings, t, table, takes, world } from 'bluemarble';
import { Random } from '../../../src/base/random.ts';
import { overlaps } from '../../../src/services/gateway/live-overlap.ts';
import {
  CHANGED_VALUES_MAX,
  type News,
  READ_RANGES_MAX,
  READ_VALUES_MAX,
  type RunResult,
} from '../../../src/wire/clients/live-news.ts';
import { integer } from '../../../src/wire/schema.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { createTable } from '../../../src/world/tables/of-tables.ts';
import { UndoLog } from '../../../src/world/tables/undo-log.ts';
import { changesIn, UNASKED_ROWS_MAX } from '../../../src/world/watched/table-changes.ts';
import { AuthoredGroup } from '../../support/authored-group.ts';
import { drawId, drawWrite, READS, scores } from '../../support/live/every-read.ts';
import { liveSeeds } from '../../support/live/property.ts';

const id = { id: t.int };
const upTo = (count: number): number[] => Array.from({ length: count }, (_, place) => place);
const bulk = feature('linearizable', { holdings, scores, cells: table({ id: t.int.key, at: t.int.index }) })
  .commands({
    fill: takes({ from: t.int, count: t.int }, ({ cells }, { from, count }) => {
      for (const each of upTo(count)) cells.put({ id: from + each, at: from + each });
    }),
  })
  .queries({
    keys: takes(id, ({ cells }, args) => upTo(args.id).filter((each) => cells.get(each)).length),
    ranges: takes(id, ({ cells }, args) =>
      upTo(args.id).flatMap((at) => cells.range('at', { from: at, below: at + 1 })),
    ),
    last: takes(id, ({ cells }) => cells.all().at(-1)),
    gold: takes(id, (c, args) => c.holdings.of(args.id)?.gold),
    beside: takes(id, (c, args) => c.scores.rows.get(args.id)),
  });

function opened() {
  const group = new AuthoredGroup(world({ scores, bulk }) as readonly Feature[]);
  const valueOf = (call: string, args: unknown): unknown => {
    const answer = group.query(0, call, args);
    assert.ok(answer.kind === 'done', `${JSON.stringify(answer)} ${group.faults.join()}`);
    return answer.value;
  };
  const run = (name: string, key: number) => {
    const [of, call] = name.split('.');
    const { reads, rows } = valueOf(`${of}.$run`, {
      player: 1,
      call,
      args: group.argsOf(name, { id: key }),
    }) as RunResult;
    const after = group.index;
    const isTouched = (): boolean => {
      const { beganAt, topics } = valueOf(`${of}.$news`, { after, topics: reads.map(({ topic }) => topic) }) as News;
      return beganAt > after || reads.some((read, place) => overlaps(read, topics[place] ?? assert.fail(), after));
    };
    return { name, key, rows, isTouched };
  };
  return { group, run, ann: group.player(1) };
}

test('a result that no news has touched is still what its query returns, however it reads its table', () => {
  for (const seed of liveSeeds(1)) {
    const random = new Random(seed);
    const { group, run, ann } = opened();
    const spared = new Set<string>();
    let results = [...READS, 'near', 'near', 'around'].map((call) => run(`scores.${call}`, drawId(random)));
    for (let step = 0; step < 300; step++) {
      const { call, args } = drawWrite(random);
      ann(`scores.${call}`, args);
      if (random.chance(1, 60)) group.restart();
      if (random.chance(1, 4)) continue;
      results = results.map((result) => {
        const { name, key, rows } = result;
        if (result.isTouched()) return run(name, drawId(random));
        assert.deepEqual(run(name, key).rows, rows, `LIVE_SEEDS=${seed}: ${name} ${key} at step ${step}`);
        spared.add(name);
        return random.chance(1, 10) ? run(name, drawId(random)) : result;
      });
    }
    assert.equal(spared.size, READS.length);
  }
});

test('a write touches only the queries that have read its row, its range or its missing key', () => {
  const { run, ann } = opened();
  const write = (call: string, key: number, team: number, points: number): unknown =>
    ann(`scores.${call}`, { id: key, team, points, name: '', note: 0 });
  for (const key of [1, 2, 3, 4, 5, 6]) write('put', key, 1, 10 * key);
  const watched = { get: 9, count: 0, page: 0, by: 1, top: 1, around: 5, rank: 50, newest: 1 };
  const touchedBy = (...words: Parameters<typeof write>): string => {
    const results = Object.entries(watched).map(([call, key]) => [call, run(`scores.${call}`, key)] as const);
    write(...words);
    return results.flatMap(([call, result]) => (result.isTouched() ? call : [])).join(' ');
  };
  assert.equal(touchedBy('regret', 9, 1, 99), '');
  assert.equal(touchedBy('pair', 9, 1, 99), '');
  assert.equal(touchedBy('put', 3, 1, 31), 'by');
  assert.equal(touchedBy('put', 2, 1, 45), 'page by around rank');
  assert.equal(touchedBy('put', 3, 1, 99), 'by top around rank');
  assert.equal(touchedBy('put', 9, 2, 99), 'get count newest');
  assert.equal(touchedBy('put', 9, 2, 1), 'get newest');
});

test("a query depends on single rows of the ledger and of another feature's table", () => {
  const { group, run, ann } = opened();
  for (const player of [2, 3]) group.player(player);
  const results = [run('bulk.gold', 2), run('bulk.gold', 3), run('bulk.beside', 2), run('bulk.beside', 3)];
  ann('trade.give', { to: 2, gold: 1, items: [] });
  ann('scores.put', { id: 2, team: 0, points: 0, name: '', note: 0 });
  assert.deepEqual(
    results.map((each) => each.isTouched()),
    [true, false, true, false],
  );
});

test('a query with too many reads depends on its whole table, and on no other', () => {
  const { run, ann } = opened();
  ann('bulk.fill', { from: 0, count: 1 });
  for (const [call, max] of [
    ['bulk.keys', READ_VALUES_MAX],
    ['bulk.ranges', READ_RANGES_MAX],
  ] as const) {
    const [within, beyond] = [run(call, max), run(call, max + 1)];
    ann('scores.put', { id: 2, team: 0, points: 0, name: '', note: 0 });
    assert.equal(beyond.isTouched(), false);
    ann('bulk.fill', { from: 99_999, count: 1 });
    assert.deepEqual([within.isTouched(), beyond.isTouched()], [false, true]);
  }
});

test('a change among more than a log remembers still touches its query, and so does a row behind a very long list', () => {
  const { run, ann } = opened();
  const first = run('bulk.keys', 1);
  ann('bulk.fill', { from: 0, count: 3 * CHANGED_VALUES_MAX });
  assert.ok(first.isTouched());
  const last = run('bulk.last', 0);
  ann('bulk.fill', { from: 99_999, count: 1 });
  assert.ok(last.isTouched());
});

test('a log records moved rows too, and stops recording when nobody asks', () => {
  const undoLog = new UndoLog();
  const rows = createTable({ name: 'rows', columns: { id: integer(0, 1e6) }, key: 'id' }, undoLog);
  const askAt = (order: number) => changesIn(undoLog, ['rows', 'value', 'id'], order - 1, order);
  for (const each of [1, 2]) rows.put({ id: each });
  undoLog.commit();
  assert.equal(askAt(5).allAt, 5);
  rows.updateLast(1, {});
  undoLog.commit();
  assert.deepEqual(askAt(6), { allAt: 5, digests: [{ value: 1, order: 6 }], marks: [] });
  for (const each of upTo(UNASKED_ROWS_MAX)) rows.put({ id: each });
  undoLog.commit();
  assert.equal(undoLog.onKeptChange, undefined);
  assert.deepEqual(askAt(7), { allAt: 7, digests: [], marks: [] });
});
