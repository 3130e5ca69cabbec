// After a crash, a node has made up for its lost lines only once it has replayed its logs.
import assert from 'node:assert/strict';
import test from 'node:test';
import { waitForReplay } from '../../../src/host/audit/line-positions.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

/** Each state gives how far one group has applied, and where it ends. Returns whether the wait is over after each. */
async function replayed(...states: readonly (readonly [number, number])[]): Promise<readonly boolean[]> {
  const clock = new VirtualClock();
  const group = { group: 'economy', role: 'follower', applied: 0, last: 9 };
  let isOver = false;
  void waitForReplay(() => ({ groups: [group as never], copies: [] }), clock).then(() => (isOver = true));
  const found: boolean[] = [];
  for (const [applied, last] of states) {
    Object.assign(group, { applied, last });
    await clock.live(1_000);
    found.push(isOver);
  }
  return found;
}

test('the wait lasts until the former end is applied, although the log grows', async () => {
  assert.deepEqual(await replayed([0, 9], [8, 12], [9, 20]), [false, false, true]);
});

test('nobody waits for entries that a new leader has dropped', async () => {
  assert.deepEqual(await replayed([6, 9], [7, 7]), [false, true]);
});
