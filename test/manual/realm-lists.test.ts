// The manual's bazaar, whose lots belong to their sellers.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, holdings, reject, t, table, takes, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';

const bazaar = feature('linearizable', {
  holdings,
  lots: table({ seller: t.player.key, item: t.int.key, price: t.int.index }).ownedBy('seller'),
})
  .commands({
    offer: takes({ item: t.int, price: t.int(1, 999) }, ({ holdings, lots, player }, { item, price }) => {
      const refused = holdings.hold(player, { items: [item] });
      return refused ? reject(refused) : lots.insert({ seller: player, item, price });
    }),
    buy: takes({ seller: t.player, item: t.int }, ({ holdings, lots, player }, { seller, item }) => {
      const lot = lots.get({ seller, item });
      if (!lot) return reject('no-such-lot');
      lots.delete(lot);
      const refused = holdings.pay(player, seller, lot.price) ?? holdings.pass(seller, player, { items: [item] });
      return refused && reject(refused);
    }),
  })
  .queries({ cheapest: ({ lots }) => lots.range('price', { max: 50 }) }, { perRealm: true });

test('a world without realms lists all lots, and a buyer gets the item', async () => {
  const game = await simulate(world({ bazaar }, { stock: [], newPlayers: { gold: 50, items: ['lantern'] } }));
  const [ann, bob] = [await game.player('ann'), await game.player('bob')];
  const lot = await ann.bazaar.offer({ item: 1, price: 20 }).orThrow();
  assert.deepEqual(await bob.bazaar.cheapest().orThrow(), [lot]);
  await bob.bazaar.buy({ seller: lot.seller, item: lot.item }).orThrow();
  const { gold, items } = await bob.holdings.mine().orThrow();
  assert.deepEqual([gold, items.length], [30, 2]);
});
