// News finds the watched results that it may touch, and passes all others without a look.
import assert from 'node:assert/strict';
import test from 'node:test';
import { Random } from '../../../src/base/random.ts';
import { overlaps } from '../../../src/services/gateway/live-overlap.ts';
import { QuietResults, type ReadResult } from '../../../src/services/gateway/quiet-results.ts';

function changes(topic: string, values: readonly number[], order: number) {
  return { topic, allAt: 0, digests: values.map((value) => ({ value, order })), marks: [] };
}

test('one changed row among 10,000 watched ones finds one result, and the others move on', () => {
  const quiet = new QuietResults<ReadResult>();
  const results = Array.from({ length: 10_000 }, (_, key) => ({
    order: 0,
    reads: [{ topic: 'bags', digests: [key], ranges: [] }],
  }));
  for (const result of results) quiet.add(result);
  assert.deepEqual(quiet.pass({ after: 0, topics: new Map([['bags', changes('bags', [7], 5)]]) }, 5), [results[7]]);
  quiet.delete(results[8] ?? assert.fail());
  assert.deepEqual([results[7]?.order, results[8]?.order], [0, 5]);
  assert.equal(quiet.add(results[7] ?? assert.fail()), false);
});

test('no result stays that the news touches or leaves uncovered', () => {
  const random = new Random('quiet results');
  const some = <Item>(items: readonly Item[], oneIn: number) => items.filter(() => random.chance(1, oneIn));
  const values = Array.from({ length: 40 }, (_, value) => value);
  const quiet = new QuietResults<ReadResult>();
  const kept = new Set<ReadResult>();
  let passed = 0;
  for (let order = 1; order <= 2_000; order++) {
    const reads = some(['a', 'b', 'ranks'], 2).map((topic) =>
      topic === 'ranks'
        ? { topic, digests: [], ranges: [{ from: 'c', to: 'f' }] }
        : { topic, digests: some(values, random.pick([2, 30]) ?? 1), ranges: [] },
    );
    const result = { order: order - 1, reads };
    assert.ok(quiet.add(result));
    kept.add(result);
    const ranks = { ...changes('ranks', [], order), marks: some([{ value: 'd', order }], 9) };
    const news = [changes('a', some(values, 60), order), changes('b', some(values, 60), order), ranks]
      .filter(() => random.chance(19, 20))
      .map((each) => ({ ...each, allAt: random.chance(1, 30) ? order : 0 }));
    const topics = new Map(news.map((each) => [each.topic, each]));
    const after = random.chance(1, 30) ? order : order - 1;
    for (const taken of quiet.pass({ after, topics }, order)) assert.ok(kept.delete(taken) && taken.order < order);
    for (const read of [...kept].flatMap((each) => each.reads)) {
      assert.ok(after < order && !overlaps(read, topics.get(read.topic) ?? assert.fail('uncovered'), order - 1));
      passed += 1;
    }
  }
  assert.ok(passed > 2_000);
});
