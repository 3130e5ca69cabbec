// Staff let one account buy in a store's sandbox, as Apple's reviewers must.
import assert from 'node:assert/strict';
import test from 'node:test';
import { openShop, reasonOf } from '../../support/open-shop.ts';
import { shopWorld } from '../../support/shop-world.ts';

const MINUTE_MS = 60_000;

async function openReview() {
  const shop = await openShop({ isReal: true, shards: 2 });
  const { game, stores, begin, redeem } = shop;
  const tryOut = async (buyer: typeof shop.ann, sku = 'gems') =>
    redeem(buyer, stores.app.sell(sku, { tag: (await begin(buyer, 'gems', 'app')).tag, isSandbox: true }));
  const { player } = shop.ann.session;
  const allow = () => game.call('purchases.allowSandbox', { player, forMs: 5 * MINUTE_MS }).orThrow();
  return { ...shop, tryOut, player, allow };
}

test("a sandbox delivers only a tester's untradeable goods, which are marked and earn nothing", async () => {
  const { game, ann, stores, redeem, gems, tryOut, player, allow } = await openReview();
  const bob = await game.player('bob');
  assert.equal(await tryOut(ann), 'sandbox');
  assert.partialDeepStrictEqual(await allow(), { refused: ['purse', 'mount'] });
  assert.deepEqual([await tryOut(ann), await tryOut(ann, 'purse'), await tryOut(bob)], ['paid', 'sandbox', 'sandbox']);
  assert.equal(await redeem(ann, stores.app.sell('gems', { isSandbox: true })), 'sandbox');
  assert.deepEqual([await gems(ann), (await ann.holdings.mine().orThrow()).gold, await gems(bob)], [550, 0, 0]);
  const hero = await ann.account.characters.play(await ann.account.characters.create().orThrow()).orThrow();
  assert.deepEqual([await tryOut(hero), await gems(hero)], ['paid', 550]);
  assert.partialDeepStrictEqual(await game.call('purchases.of', { player }).orThrow(), {
    orders: [{ state: 'delivered', isSandbox: true }],
  });
  assert.deepEqual(await game.call('purchases.revenue', { fromMs: 0, toMs: 2 ** 50 }).orThrow(), []);
});

test("a tester's time ends by itself or by staff, and their refunds still count", async () => {
  const { game, ann, stores, notify, gems, tryOut, player, allow } = await openReview();
  await allow();
  assert.equal(await tryOut(ann), 'paid');
  assert.partialDeepStrictEqual(await game.call('purchases.testers').orThrow(), [{ player }]);
  await game.pass('5 min');
  assert.deepEqual([await tryOut(ann), await game.call('purchases.testers').orThrow()], ['sandbox', []]);
  await allow();
  await game.call('purchases.endSandbox', { player }).orThrow();
  assert.equal(reasonOf(await game.call('purchases.endSandbox', { player })), 'no-tester');
  assert.deepEqual([await tryOut(ann), await gems(ann)], ['sandbox', 550]);
  const receipt = stores.app.all[0]?.id ?? '';
  stores.app.change(receipt, { state: 'refunded' });
  await notify('app', receipt);
  assert.equal(await gems(ann), 0);
});

test('only a lead with a second person makes a tester', () => {
  const { commands } = shopWorld().file.find(({ name }) => name === 'purchases') ?? assert.fail();
  assert.partialDeepStrictEqual(commands['allowSandbox'], { role: 'lead', needsSecond: true });
});
