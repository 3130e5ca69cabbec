// The vaults and the corpse of the manual.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, world } from 'bluemarble';
import vaults from '../../examples/vaults.ts';
import { bankOptions, goods } from '../support/bank-world.ts';
import { LinkedHomes } from '../support/linked-homes.ts';

test('a player stores a sword, and gets it back by closing the vault', () => {
  const homes = new LinkedHomes(vaults, 1);
  homes.enter(1);
  homes.play(1, 'bank.store', { items: [1] });
  assert.equal(homes.hub.query(1, 'bank.mine').value.items[0].id, 1);
  homes.play(1, 'bank.close');
  assert.deepEqual([homes.goodsOf(1).items[0].id, homes.hub.query(1, 'bank.mine').reason], [1, 'no-vault']);
});

test('a corpse gets the goods of its player', () => {
  const parts = { goods, corpses: table({ id: t.id, player: t.player, bag: goods.bag(9) }) };
  const life = feature('linearizable', parts).commands({
    die({ goods, corpses, player }) {
      const corpse = corpses.insert({ player });
      const refused = goods.try.move(player, corpse.bag, 'all');
      if (refused === 'may-not-give') goods.take(player, 'all');
      return goods.of(corpse.bag)?.gold;
    },
  });
  const homes = new LinkedHomes(world({ life }, bankOptions), 1);
  homes.enter(1);
  assert.deepEqual([homes.play(1, 'life.die').value, homes.goodsOf(1).gold], [100, 0]);
});
