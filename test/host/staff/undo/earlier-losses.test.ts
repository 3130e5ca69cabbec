// A new plan leaves out the items and refunds that an earlier plan has seen to.
import assert from 'node:assert/strict';
import test from 'node:test';
import { EarlierLosses } from '../../../../src/host/staff/undo/earlier-losses.ts';
import type { Loss, PlannedLoss } from '../../../../src/system/undo.ts';

const cause = { fromMs: 0, toMs: 100, call: 'shop.buy', rightful: 0 };
const planned = (items: readonly number[]): PlannedLoss => ({
  player: 1,
  verdict: 'guilty',
  gold: 0,
  items,
  refund: 30 * items.length,
  evidence: '',
});

test('an item is taken once, and its price is refunded once', () => {
  const taken = {
    state: 'waiting',
    tries: 1,
    goldLeft: 0,
    goldTaken: 0,
    itemsLeft: [8],
    itemsTaken: [{ id: 7, kind: 'crown' }],
  } as const;
  const loss: Loss = { ...planned([7, 8]), ...taken };
  const earlier = new EarlierLosses(cause, [{ plan: 1, shared: cause, losses: [loss] }]);
  const { items, refund, gold } = earlier.remainderOf(planned([6, 7, 8])) ?? {};
  assert.deepEqual({ items, refund, gold }, { items: [6], refund: 30, gold: 0 });
  assert.equal(earlier.remainderOf(planned([7, 8])), undefined);
});
