// A player pays nothing for a command that can't succeed.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, takes, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import { CAMP_OPTIONS, wares as goods } from '../../support/camp-world.ts';

const costs = () => ({ gold: 3 });
const bank = feature('linearizable', { goods });
const forge = feature('regional', { goods }).commands({
  craft: takes({}, (it) => it.goods.give(it.player, 'axe', { count: 99 }), { costs }),
});

test('a command with costs that returns an order fails, and costs nothing', async () => {
  const game = await simulate(world({ forge, bank }, CAMP_OPTIONS), { seed: 1 });
  const ann = await game.player('ann');
  await assert.rejects(async () => ann.forge.craft({}).orThrow(), /can't return an order/);
  await game.pass('1 s');
  assert.equal((await ann.holdings.mine().orThrow()).gold, 10);
});
