// Shipped nodes turn homes on in every shard, and keep the homes' features in step with the hub's.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, holdings, t, takes, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import type { Outcome } from '../../../src/base/errors.ts';

function valueOf<Value>(outcome: Outcome<Value>): Value {
  assert.ok(outcome.kind === 'done', JSON.stringify(outcome));
  return outcome.value;
}

/** No rule declares `spends`, so it works only where its player's whole slot is. */
function shopAt(price: number) {
  const shop = feature('linearizable', { holdings }).commands({
    buy: takes({ count: t.int }, ({ holdings: goods, player }, { count }) => {
      goods.spend(player, count * price);
      return goods.of(player)?.gold ?? -1;
    }),
  });
  return world({ shop });
}

for (const shards of [1, 3]) {
  test(`a world that begins with ${shards} shards needs no \`spends\` in an added one, also after a publish`, async () => {
    const game = await simulate(shopAt(1), { shards });
    const ann = await game.player('ann');
    const gold = valueOf(await ann.shop.buy({ count: 1 }));
    await game.moveToShard(ann, await game.addShard({ name: `economy-${shards + 1}` }));
    assert.equal(valueOf(await ann.shop.buy({ count: 2 })), gold - 2);
    await game.publish(shopAt(10));
    assert.equal(valueOf(await ann.shop.buy({ count: 1 })), gold - 12);
  });
}
