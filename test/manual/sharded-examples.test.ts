// The manual's features that spend gold keep working when the economy gets more shards.
import assert from 'node:assert/strict';
import test from 'node:test';
import { simulate } from 'bluemarble/test';
import auction from '../../examples/auction.ts';
import bank from '../../examples/bank.ts';
import potions from '../../examples/potions.ts';
import trainer from '../../examples/trainer.ts';
import { missingSpends } from '../../src/world/shards/missing-spends.ts';
import shop from './shop.ts';

const NAMES = ['ann', 'bob', 'cid', 'dan'];

test("`shard add` names no rule of the manual's features", () => {
  for (const world of [auction, bank, potions, trainer, shop]) assert.deepEqual(missingSpends(world), []);
});

test("players of every shard buy in the README's shop", () =>
  simulate(shop, { shards: 3 }, async (game) => {
    for (const name of NAMES) {
      const me = await game.player(name);
      await me.shop.buyTorch().orThrow();
      assert.equal((await me.holdings.mine().orThrow()).gold, 95);
    }
  }));

test('players of every shard bid and raise their own bids, but not beyond their gold', () =>
  simulate(auction, { shards: 3 }, async (game) => {
    const seller = await game.player('seller');
    const { lot } = await seller.auction.open({ title: 'a rope' }).orThrow();
    let gold = 900;
    for (const name of NAMES) {
      const me = await game.player(name);
      await me.auction.bid({ lot, gold: ++gold }).orThrow();
      await me.auction.bid({ lot, gold: ++gold }).orThrow();
      const beyond = await me.auction.bid({ lot, gold: 1_001 });
      assert.equal(beyond.kind === 'rejected' && beyond.reason, 'not-enough-gold');
    }
    await game.pass('2 h');
    assert.equal((await seller.holdings.mine().orThrow()).gold, 1_000 + gold);
  }));
