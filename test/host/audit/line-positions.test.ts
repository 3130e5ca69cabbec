// After a crash, a node has made up for its lost lines only once it has replayed its logs.
import assert from 'node:assert/strict';
import test from 'node:test';
import { ReplayWatch } from '../../../src/host/audit/line-positions.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

/** Each state gives how far one group has applied, and where it ends. The node stops right after the last one. */
async function isReplayed(...states: readonly (readonly [number, number])[]): Promise<boolean> {
  const clock = new VirtualClock();
  const group = { group: 'economy', role: 'follower', applied: 0, last: 9 };
  const watch = new ReplayWatch({ isNeeded: true });
  void watch.begin(() => ({ groups: [group as never], copies: [] }), clock);
  for (const [applied, last] of states) {
    await clock.live(1_000);
    Object.assign(group, { applied, last });
  }
  return watch.end();
}

test('the replay is done as soon as the former end is applied, although the log grows', async () => {
  assert.equal(await isReplayed([0, 9], [8, 12]), false);
  assert.equal(await isReplayed([8, 12], [9, 20]), true);
});

test('nobody waits for entries that a new leader has dropped', async () => {
  assert.equal(await isReplayed([6, 9], [7, 7]), true);
});

test('a node that stops before it is ready has all its lines only if it had them before', () => {
  for (const isNeeded of [false, true]) assert.equal(new ReplayWatch({ isNeeded }).end(), !isNeeded);
});
