// One player can't take all places for commands that wait for their costs.
import assert from 'node:assert/strict';
import test from 'node:test';
import { OrdersState } from '../../../src/authoring/region-goods/orders-state.ts';
import { OrderAlerts } from '../../../src/world/findings/order-alerts.ts';

test('a player has a share of the open costs, and others keep theirs', () => {
  const orders = new OrdersState(new OrderAlerts());
  let number = 0;
  while (orders.hasRoomFor(1)) {
    const by = { player: 1, session: 1, number: ++number, call: 'forge.craft' };
    orders.costs.insert({ id: String(number), player: 1, by, stage: 'reserving', kept: '', dueMs: 1 });
  }
  assert.deepEqual([number, orders.hasRoomFor(2)], [64, true]);
});
