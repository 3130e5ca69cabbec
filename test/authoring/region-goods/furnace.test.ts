// A world file needs no option to be safe: a furnace makes one ingot of one ore, however it's asked.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, holdings, t, table, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';

const goods = holdings.with({ kinds: ['ore', 'ingot'].map((kind) => ({ kind, stack: 10 })) });
const ORE = { stacks: { ore: 1 } };

const forge = feature('regional', { goods, ovens: table({ player: t.player.key, bag: goods.bag(2) }) })
  .commands({
    load: (it) => void it.goods.give(it.ovens.put({ player: it.player }).bag, 'ore'),
    dig: (it) => void it.goods.give(it.player, 'ore'),
    smeltInOven(it) {
      const { bag } = it.ovens.get(it.player) ?? assert.fail();
      it.goods.take(bag, ORE);
      it.goods.give(bag, 'ingot');
    },
    smeltByHand(it) {
      it.goods.take(it.player, ORE);
      it.goods.give(it.player, 'ingot');
    },
  })
  .queries({ oven: (it) => it.goods.of((it.ovens.get(it.player) ?? assert.fail()).bag)?.stacks });

test('eight clicks at once make one ingot of one ore, in an oven and in a bag', () =>
  simulate(world({ forge }), {}, async (game) => {
    const ann = await game.player('ann');
    await ann.forge.load().orThrow();
    await ann.forge.dig().orThrow();
    for (const call of ['smeltInOven', 'smeltByHand'] as const) {
      const outcomes = await Promise.all(Array.from({ length: 8 }, () => ann.forge[call]()));
      assert.equal(outcomes.filter(({ kind }) => kind === 'done').length, 1, call);
    }
    await game.pass('1 s');
    assert.deepEqual(await ann.forge.oven().orThrow(), { ingot: 1 });
    assert.deepEqual((await ann.holdings.mine().orThrow()).stacks, [{ kind: 'ingot', count: 1, locked: 0 }]);
  }));
