// A flood hides its own rows first.
import assert from 'node:assert/strict';
import test from 'node:test';
import { fairlyListed } from '../../src/system/sender-shares.ts';

const listed = (senders: readonly number[], max: number, rankOf?: (sender: number) => number) => {
  const rows = senders.map((from) => ({ from }));
  return fairlyListed(rows, max, ({ from }) => from, rankOf && (({ from }) => rankOf(from))).map(({ from }) => from);
};

test('senders with few rows are listed before a flood, in their order', () => {
  assert.deepEqual(listed([9, 9, 1, 9, 2, 2, 9], 3), [1, 2, 2]);
});

test('single rows of many senders hide neither the first rows nor the last', () => {
  assert.deepEqual(listed([1, 2, 3, 4, 5, 6, 7], 4), [1, 2, 6, 7]);
});

test('a lower rank comes before all that', () => {
  assert.deepEqual(
    listed([1, 2, 9, 9, 3, 4], 3, (from) => Number(from !== 9)),
    [1, 9, 9],
  );
});
