// Random rules order goods while leaders die, nodes are cut off and rows change zones. `ORDER_SEEDS=20` plays more.
import assert from 'node:assert/strict';
import test from 'node:test';
import { playOrders } from '../../support/drawn-orders.ts';

const SEEDS = Number(process.env['ORDER_SEEDS'] ?? 1);

test("each rule's goods move wholly or not at all, and its answer and rows say which", async () => {
  const [done, refused] = [new Array<string>(), new Array<string>()];
  for (let seed = 1; seed <= SEEDS; seed++) {
    const played = await playOrders({ seed, isDivided: seed % 4 > 0, rounds: 3 });
    assert.deepEqual(played.faults, [], `seed ${seed}`);
    done.push(...played.done);
    refused.push(...played.refused);
  }
  assert.deepEqual(new Set([...done, ...refused]), new Set(['command', 'cost', 'timer', 'turn', 'handler', 'met']));
  assert.ok(done.length >= 10 && refused.length >= 10, `${done.length} rules were done, and ${refused.length} refused`);
});

test('the same holds in a realm whose players travel with orders and costs under way', async () => {
  for (let seed = 1; seed <= SEEDS; seed++) {
    const realms = seed % 2 === 1 ? 'founded' : 'grown';
    const { faults, done } = await playOrders({ seed, isDivided: true, rounds: 3, realms });
    assert.deepEqual(faults, [], `seed ${seed}`);
    assert.ok(done.length >= 6, `seed ${seed} has only ${done.length} rules that were done`);
  }
});
