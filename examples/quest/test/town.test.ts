// Tests the vendor and the auction, in an economy of three shards.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { simulate } from 'bluemarble/test';
import world from '../world.ts';
import { goTo, type Hero, newHero, reasonOf } from './play.ts';

const goodsOf = (hero: Hero) => hero.holdings.mine().orThrow();

test('a hero buys a tunic beside the vendor, and the highest bidder gets it though the leader dies', async () => {
  const game = await simulate(world, { shards: 3 });
  const [ann, bob, cid] = [await newHero(game, 'ann'), await newHero(game, 'bob'), await newHero(game, 'cid')];

  assert.equal(reasonOf(await ann.vendor.buy({ kind: 'tunic', count: 1 })), 'not-at-vendor');
  goTo(ann, 'places.scenery', 'vendor');
  assert.equal(reasonOf(await ann.vendor.buy({ kind: 'runeblade', count: 1 })), 'not-for-sale');
  assert.equal(reasonOf(await ann.vendor.buy({ kind: 'leather', count: 1 })), 'not-enough-gold');
  await ann.vendor.buy({ kind: 'tunic', count: 1 }).orThrow();
  await ann.vendor.sellStack({ kind: 'flask', count: 1 }).orThrow();
  const { gold, items } = await goodsOf(ann);
  assert.equal(gold, 60 - 24 + 2);

  const tunic = items.find(({ kind }) => kind === 'tunic')?.id ?? 0;
  const { lot } = await ann.market.open({ item: tunic, buyout: 40 }).orThrow();
  assert.equal(reasonOf(await ann.vendor.sell({ item: tunic })), 'item-locked');
  await bob.market.bid({ lot, gold: 10 }).orThrow();
  game.kill('leader of economy');
  await cid.market.bid({ lot, gold: 55 }).orThrow();
  await game.pass('5 s');

  const after = [await goodsOf(ann), await goodsOf(bob), await goodsOf(cid)];
  assert.deepEqual(
    after.map((goods) => [goods.gold, goods.items.some(({ id }) => id === tunic)]),
    [
      [gold + 40, false],
      [60, false],
      [20, true],
    ],
  );
  game.check();
});
