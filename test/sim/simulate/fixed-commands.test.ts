// A publish that fixes a rule helps its players at once.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';

for (const guarantee of ['linearizable', 'regional', 'convergent', 'tunable'] as const) {
  test(`a ${guarantee} command that kept throwing runs at once after the publish that fixes it`, () => {
    const parts = feature(guarantee, { fed: table({ player: t.player.key, times: t.counter }) });
    const broken = parts.commands({ feed: ({ fed, player }) => fed.update(player, {}).times });
    const fixed = parts.commands({ feed: ({ fed, player }) => fed.add(player, { times: 1 }).times });
    return simulate(world({ pets: broken }, { stock: [] }), {}, async (game) => {
      const ann = await game.player('ann', 'eu');
      for (let tries = 0; tries < 5; tries++) await assert.rejects(ann.pets.feed(), /has no row|threw several times/);
      await game.publish(world({ pets: fixed }, { stock: [] }));
      assert.equal(await ann.pets.feed().orThrow(), 1);
    });
  });
}
