// Lines of a region's copy, before and after they are safe.
import assert from 'node:assert/strict';
import test from 'node:test';
import { HeldLines } from '../../src/services/region-copies.ts';
import { type AuditLine, markOf, RESUMED } from '../../src/wire/staff/audit-log.ts';

const line = (order: number): AuditLine => ({
  order,
  atMs: order,
  call: 'chat.say',
  player: 1,
  commandId: '',
  moves: [],
});

test("a line is written once its entry can't be undone", () => {
  const written: number[] = [];
  const held = new HeldLines(({ order }) => written.push(order));
  for (const order of [1, 2, 4]) held.hold(line(order));
  held.release(() => ({ role: 'primary', committed: 0 }));
  assert.deepEqual(written, []);
  held.release(() => ({ role: 'primary', committed: 3 }));
  assert.deepEqual(written, [1, 2]);
  held.release(() => ({ role: 'replica', committed: 4 }));
  assert.deepEqual(written, [1, 2, 4]);
});

test('lines of entries that the log has lost are never written', () => {
  const written: (readonly [number, string])[] = [];
  const held = new HeldLines(({ order, call }) => written.push([order, call]));
  for (const order of [1, 2, 3]) held.hold(line(order));
  // Another primary's log is at 5; this copy had entries that are not in it, and is given the state.
  held.release(() => ({ role: 'catching-up', committed: 5 }));
  held.hold(markOf(RESUMED, 5, 5));
  held.hold(line(6));
  held.release(() => ({ role: 'replica', committed: 6 }));
  assert.deepEqual(written, [
    [5, RESUMED],
    [6, 'chat.say'],
  ]);
});
