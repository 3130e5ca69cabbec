// A reader fetches ahead within its limits, and gets values and failures in their order.
import assert from 'node:assert/strict';
import test from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { fetchAhead, type FetchWindow } from '../../../src/services/backup/fetch-ahead.ts';

/** Returns how many items were held at each turn. */
async function heldWith(items: readonly number[], window: FetchWindow<number>): Promise<readonly number[]> {
  const [held, got]: [number[], number[]] = [[], []];
  let begun = 0;
  for await (const item of fetchAhead(items, window, async (each) => (begun++, each))) {
    held.push(begun - got.length);
    got.push(item);
  }
  assert.deepEqual(got, items);
  return held;
}

test('a reader holds no more objects or bytes than its limits, but one large object always fits', async () => {
  assert.deepEqual(await heldWith([1, 2, 3, 4, 5], { countMax: 3 }), [3, 3, 3, 2, 1]);
  const window = { countMax: 9, bytesMax: 10, bytesOf: (bytes: number) => bytes };
  assert.deepEqual(await heldWith([4, 5, 3, 50, 1], window), [2, 2, 1, 1, 1]);
});

test('a failure counts only in its turn, and no fetch outlasts the loop', async () => {
  const [got, ended]: [number[], number[]] = [[], []];
  const fetch = async (item: number): Promise<number> => {
    if (item === 2) throw new Error('damaged');
    for (let turn = 0; turn < item; turn++) await nextTurn();
    ended.push(item);
    return item;
  };
  await assert.rejects(async () => {
    for await (const item of fetchAhead([1, 2, 3], { countMax: 3 }, fetch)) got.push(item);
  }, /damaged/);
  assert.deepEqual({ got, ended }, { got: [1], ended: [1, 3] });
});
