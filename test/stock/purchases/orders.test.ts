// Players buy for real money, and each store's answer decides what they get.
import assert from 'node:assert/strict';
import test from 'node:test';
import { world } from 'bluemarble';
import { purchases } from 'bluemarble/stock';
import { simulate } from 'bluemarble/test';
import { VirtualAuditLogs } from '../../../src/sim/cluster/virtual-audit-logs.ts';
import { openShop, reasonOf } from '../../support/open-shop.ts';
import { shopWorld } from '../../support/shop-world.ts';
import { WITH_KEY } from '../../support/test-store.ts';

const HOLD = { reason: 'fraud', by: 'mia', forMs: 86_400_000 };

test('a paid order is delivered once, however often its news arrives, and a watch shows each step', async () => {
  const { game, ann, stores, begin, news, notify, redeem, gems } = await openShop({ shards: 3, pingMs: 150 });
  const seen = new Set<string>();
  ann.purchases.mine.watch(([order]) => void (order && seen.add(`${order.state} ${order.address !== null}`)));
  const { receipt, order } = await begin(ann, 'gems');
  await notify('web', receipt);
  assert.equal(await redeem(ann, receipt, 'web'), 'pending');
  assert.equal(await gems(ann), 0);
  await news(receipt, { state: 'paid' });
  await notify('web', receipt);
  assert.equal(await redeem(ann, receipt, 'web'), 'paid');
  assert.equal(await redeem(await game.player('bob'), receipt, 'web'), 'not-yours');
  await game.pass('20 min');
  assert.equal(await gems(ann), 550);
  assert.deepEqual(await ann.game.heard().orThrow(), ['paid:gems:1']);
  assert.ok(seen.has('begun true') && seen.has('delivered false'), [...seen].join());
  for (const id of [receipt, stores.web.all[0]?.payment, String(order)])
    assert.partialDeepStrictEqual(await game.call('purchases.find', { id }).orThrow(), [
      { order, amount: 499, currency: 'USD' },
    ]);
  assert.deepEqual(await game.call('purchases.find', { id: 'nothing' }).orThrow(), []);
  game.check();
});

test('without any webhook, timers find a payment within a minute and a refund within 20 minutes', async () => {
  const { game, ann, stores, begin, gems, states } = await openShop();
  const { receipt } = await begin(ann, 'gems');
  stores.web.change(receipt, { state: 'paid' });
  await game.pass('1 min');
  assert.equal(await gems(ann), 550);
  await game.pass('80 min');
  stores.web.change(receipt, { state: 'refunded' });
  await game.pass('20 min');
  assert.deepEqual([await gems(ann), await states(ann)], [0, ['refunded']]);
  const revenue = await game.call('purchases.revenue', { fromMs: 0, toMs: ann.session.now + 1 }).orThrow();
  assert.partialDeepStrictEqual(revenue, [
    { store: 'web', currency: 'USD', orders: 1, amount: 499, refunds: 1, refundedAmount: 499 },
  ]);
});

test('a forged webhook asks the store nothing, and an unknown receipt buys nothing', async () => {
  const { game, ann, stores, redeem, states } = await openShop();
  const body = stores.web.sell('gems');
  await game.webhook('purchases.web', { body, headers: { signature: 'wrong' }, ...WITH_KEY.purchases });
  await game.pass('5 s');
  assert.equal(stores.web.asks, 0);
  assert.equal(await redeem(ann, '../made-up'), 'not-bought');
  assert.deepEqual(await states(ann), []);
});

test('a chargeback under a hold takes what is left, and later goods pay the debt', async () => {
  const { game, ann, buy, news, gems, states } = await openShop({ shards: 3 });
  const { player } = ann.session;
  const { receipt } = await buy(ann, 'gems');
  await ann.game.spend({ gems: 400 }).orThrow();
  await game.call('moderation.hold', { player, ...HOLD }).orThrow();
  await news(receipt, { state: 'disputed' });
  assert.deepEqual([await gems(ann), await states(ann)], [0, ['refunded disputed']]);
  assert.partialDeepStrictEqual(await game.call('purchases.of', { player }).orThrow(), {
    debts: [{ kind: 'gems', count: 400 }],
  });
  await game.call('moderation.release', { player }).orThrow();
  await ann.game.find({ kind: 'gems', count: 100 }).orThrow();
  await game.pass('3 s');
  assert.deepEqual([await gems(ann), await ann.purchases.owed().orThrow()], [0, [{ kind: 'gems', count: 300 }]]);
  await buy(ann, 'gems');
  assert.deepEqual([await gems(ann), await ann.purchases.owed().orThrow()], [250, []]);
  assert.deepEqual(await ann.game.heard().orThrow(), ['paid:gems:1', 'disputed:gems:owed', 'paid:gems:1']);
});

test("an old debt takes an absent player's goods, unless staff have forgiven it", async () => {
  const { game, ann, buy, news, gems } = await openShop({ shards: 2 });
  const { player } = ann.session;
  const { receipt } = await buy(ann, 'gems');
  await ann.game.spend({ gems: 550 }).orThrow();
  await news(receipt, { state: 'refunded' });
  ann.session.close();
  await game.pass('2 h');
  await game.call('holdings.give', { player, stacks: [{ kind: 'gems', count: 50 }] }).orThrow();
  const back = await game.player('ann');
  await game.pass('3 s');
  assert.equal(await gems(back), 0);
  assert.deepEqual(await game.call('purchases.forgive', { player, kind: 'gems' }).orThrow(), { count: 500 });
  assert.equal(reasonOf(await game.call('purchases.forgive', { player, kind: 'gems' })), 'no-debt');
  await back.game.find({ kind: 'gems', count: 5 }).orThrow();
  await game.pass('5 min');
  assert.equal(await gems(back), 5);
});

test('a won dispute returns only the goods that were taken back or collected', async () => {
  const { game, ann, buy, news, gems } = await openShop({ shards: 2 });
  const [first, second, third] = [await buy(ann, 'gems'), await buy(ann, 'gems'), await buy(ann, 'gems')];
  await ann.game.spend({ gems: 1_000 }).orThrow();
  for (const { receipt } of [first, second, third]) await news(receipt, { state: 'disputed' });
  await ann.game.find({ kind: 'gems', count: 50 }).orThrow();
  await game.pass('3 s');
  await game.call('purchases.forgive', { player: ann.session.player, kind: 'gems' }).orThrow();
  const counts = [];
  for (const { receipt } of [third, second, first]) {
    await news(receipt, { state: 'reinstated' });
    counts.push(await gems(ann));
  }
  assert.deepEqual(counts, [0, 150, 700]);
  await buy(ann, 'gems');
  assert.equal(await gems(ann), 1_250);
});

test('a full bag or a hold delays a delivery, and a refund takes the very item that was bought', async () => {
  const { game, ann, buy, news, states } = await openShop();
  const { player } = ann.session;
  const items = async () => (await ann.holdings.mine().orThrow()).items;
  await ann.game.find({ kind: 'rock', count: 3 }).orThrow();
  const { receipt } = await buy(ann, 'mount');
  await game.pass('20 min');
  assert.deepEqual(await states(ann), ['paid bag-full']);
  for (const { id } of await items()) await ann.game.drop({ item: id }).orThrow();
  await game.call('moderation.hold', { player, ...HOLD }).orThrow();
  await ann.purchases.collect().orThrow();
  await game.pass('1 s');
  assert.deepEqual(await states(ann), ['paid goods-held']);
  await game.call('moderation.release', { player }).orThrow();
  await game.pass('5 min');
  assert.deepEqual(await states(ann), ['delivered']);
  await ann.game.find({ kind: 'mount', count: 1 }).orThrow();
  const [, found] = await items();
  await news(receipt, { state: 'refunded' });
  assert.deepEqual(await items(), [found]);
});

test('a refund that comes before its receipt stops it, and only a won dispute undoes a refund', async () => {
  const { ann, stores, begin, notify, redeem, gems } = await openShop();
  const receipt = stores.app.sell('gems', { tag: (await begin(ann, 'gems', 'app')).tag, state: 'disputed' });
  await notify('app', receipt);
  stores.app.change(receipt, { state: 'paid' });
  assert.deepEqual([await redeem(ann, receipt), await gems(ann)], ['refunded', 0]);
  assert.deepEqual(await ann.game.heard().orThrow(), []);
  stores.app.change(receipt, { state: 'reinstated' });
  await notify('app', receipt);
  await notify('app', receipt);
  assert.equal(await gems(ann), 550);
});

test("the store says what an app has bought, a tag says for whom, and another world's tag buys nothing", async () => {
  const { game, ann, stores, begin, redeem, gems } = await openShop();
  const bob = await game.player('bob');
  const { tag } = await begin(ann, 'gems', 'app');
  assert.equal(await redeem(bob, stores.app.sell('purse', { tag })), 'not-yours');
  assert.deepEqual([await gems(ann), (await ann.holdings.mine().orThrow()).gold], [0, 100]);
  const twice = stores.app.sell('gems', { tag: tag.toUpperCase(), quantity: 3 });
  assert.deepEqual([await redeem(ann, twice), await gems(ann)], ['paid', 1_650]);
  stores.app.change(twice, { refundedQuantity: 1, refundedAmount: 100 });
  await game.pass('20 min');
  assert.equal(await gems(ann), 1_100);
  assert.ok(stores.app.all.every(({ isFinished }) => isFinished));
  const forBob = tag.replace(/.(.{8})$/, `${bob.session.player}$1`);
  assert.equal(await redeem(bob, stores.app.sell('gems', { tag: forBob })), 'not-yours');
  assert.equal(await gems(bob), 0);
});

test('an order without a tag goes to the first player with its secret receipt, and otherwise waits for staff', async () => {
  const { game, ann, stores, redeem, gems } = await openShop();
  const bob = await game.player('bob');
  const promo = stores.app.sell('gems');
  assert.deepEqual([await redeem(ann, promo), await redeem(bob, promo)], ['paid', 'not-yours']);
  assert.equal(await redeem(bob, stores.web.sell('gems'), 'web'), 'ask-support');
  const byId = stores.app.sell('gems', { receipt: 'its-secret-token' });
  assert.equal(await redeem(bob, byId), 'ask-support');
  const consumed = stores.app.sell('gems', { isFinished: true });
  assert.equal(await redeem(bob, consumed), 'ask-support');
  stores.web.sell('a mug of the studio');
  await game.pass('20 min');
  const unclaimed = (await game.call('purchases.unclaimed').orThrow()) as readonly { order: number }[];
  assert.deepEqual([unclaimed.length, await gems(bob)], [3, 0]);
  const order = unclaimed[0]?.order;
  for (const _twice of [1, 2]) await game.call('purchases.assign', { order, player: bob.session.player }).orThrow();
  await game.pass('1 s');
  assert.equal(reasonOf(await game.call('purchases.assign', { order, player: ann.session.player })), 'has-player');
  for (const _twice of [1, 2])
    await game.call('purchases.recover', { store: 'app', receipt: consumed, buyer: bob.session.player }).orThrow();
  await game.pass('5 s');
  assert.deepEqual([await gems(ann), await gems(bob)], [550, 1_100]);
});

test('a player has ten open orders at most, unpaid ones expire, and a late payment still counts', async () => {
  const { game, ann, stores, begin, redeem, gems, states } = await openShop();
  const { tag } = await begin(ann, 'gems', 'app');
  for (let count = 1; count < 10; count++) await begin(ann, 'gems', 'app');
  assert.equal(reasonOf(await ann.purchases.begin({ product: 'gems', store: 'web' })), 'too-many-orders');
  assert.equal(reasonOf(await ann.purchases.begin({ product: 'mount', store: 'app' })), 'not-sold-there');
  // @ts-expect-error -- the options name the products
  await assert.rejects(async () => ann.purchases.begin({ product: 'crown', store: 'web' }), /one of gems, purse/);
  await game.pass('61 min');
  assert.deepEqual(new Set(await states(ann)), new Set(['failed expired']));
  assert.deepEqual([await redeem(ann, stores.app.sell('gems', { tag })), await gems(ann)], ['paid', 550]);
  await begin(ann, 'gems');
});

test('a delayed payment in an app is delivered without a further receipt or webhook', async () => {
  const { game, ann, stores, begin, redeem, gems } = await openShop();
  const receipt = stores.app.sell('gems', { tag: (await begin(ann, 'gems', 'app')).tag, state: 'open' });
  assert.equal(await redeem(ann, receipt), 'pending');
  await game.pass('2 h');
  stores.app.change(receipt, { state: 'paid' });
  await game.pass('40 min');
  assert.equal(await gems(ann), 550);
});

test("a store with a log-in gets the buyer's linked ID, and a character gets what it has bought", async () => {
  const { game, ann, stores, begin, redeem, gems, states } = await openShop();
  await begin(ann, 'gems', 'overlay');
  assert.deepEqual([await states(ann), stores.overlay.begun], [['failed link-first'], []]);
  const identity = { issuer: 'steam', subject: '76561197960287930' };
  await game.call('proofs.link', { player: ann.session.player, session: 2 ** 40, ...identity }).orThrow();
  const hero = await ann.account.characters.play(await ann.account.characters.create().orThrow()).orThrow();
  const { receipt } = await begin(hero, 'gems', 'overlay');
  assert.equal(stores.overlay.begun[0]?.account, identity.subject);
  stores.overlay.approve(receipt);
  assert.deepEqual([await redeem(hero, receipt, 'overlay'), await gems(hero), await gems(ann)], ['paid', 550, 0]);
  // The world has no row for these numbers, as after a restore.
  const tag = (step: bigint) => String(BigInt(stores.overlay.begun[0]?.number ?? 0) ^ step);
  stores.overlay.sell('gems', { tag: tag(64n), account: identity.subject });
  stores.overlay.sell('gems', { tag: tag(128n), account: '76561197960287931' });
  await game.pass('20 min');
  assert.equal(await gems(hero), 1_100);
  assert.equal(((await game.call('purchases.unclaimed').orThrow()) as unknown[]).length, 1);
});

test("a store that shows a won dispute as paid returns the goods, and no store's `paid` undoes a refund", async () => {
  const { game, ann, stores, begin, buy, gems } = await openShop();
  const link = { player: ann.session.player, session: 2 ** 40, issuer: 'steam', subject: 'ann' };
  await game.call('proofs.link', link).orThrow();
  const [web, { receipt }] = [await buy(ann, 'gems'), await begin(ann, 'gems', 'overlay')];
  const counts = [];
  for (const state of ['paid', 'disputed', 'paid', 'refunded', 'paid'] as const) {
    stores.overlay.change(receipt, { state });
    stores.web.change(web.receipt, { state });
    await game.call('purchases.reread', { sinceMs: 0 }).orThrow();
    await game.pass('3 s');
    counts.push(await gems(ann));
  }
  assert.deepEqual(counts, [1_100, 0, 550, 0, 0]);
});

test('an order keeps its goods through a publish, and a store that is down delays no other', async () => {
  const { game, ann, stores, begin, redeem, gems } = await openShop();
  const { receipt } = await begin(ann, 'gems');
  stores.web.fails = () => true;
  stores.web.change(receipt, { state: 'paid' });
  await game.publish(shopWorld(stores, 600).file);
  assert.deepEqual([await redeem(ann, stores.app.sell('gems')), await gems(ann)], ['paid', 600]);
  await game.pass('65 min');
  stores.web.fails = () => false;
  await game.pass('3 min');
  assert.equal(await gems(ann), 1_150);
});

test("a saved tag buys today's goods, and a late receipt brings those of its purchase", async () => {
  const { game, ann, stores, begin, redeem, gems } = await openShop();
  const [saved, pinned, used] = [
    await begin(ann, 'gems', 'app'),
    await begin(ann, 'gems', 'app'),
    await begin(ann, 'gems', 'app'),
  ];
  assert.equal(await redeem(ann, stores.app.sell('gems', { tag: pinned.tag, state: 'open' })), 'pending');
  const late = stores.app.sell('gems', { tag: used.tag, boughtAtMs: ann.session.now });
  await game.publish(shopWorld(stores, 10).file);
  await game.pass('61 min');
  await redeem(ann, stores.app.sell('gems', { tag: saved.tag }));
  await redeem(ann, stores.app.sell('gems', { tag: pinned.tag, boughtAtMs: ann.session.now }));
  assert.equal(await gems(ann), 20);
  await redeem(ann, late);
  assert.equal(await gems(ann), 570);
});

test('a player whose orders fail at once keeps only the newest twenty', async () => {
  const { ann, begin, states } = await openShop();
  for (let count = 0; count < 25; count++) await begin(ann, 'gems', 'overlay');
  assert.deepEqual(
    await states(ann),
    Array.from({ length: 20 }, () => 'failed link-first'),
  );
});

test('a reversed refund of a part returns that part', async () => {
  const { ann, stores, redeem, notify, gems } = await openShop();
  const receipt = stores.app.sell('gems', { quantity: 3, refundedQuantity: 2 });
  assert.deepEqual([await redeem(ann, receipt), await gems(ann)], ['paid', 550]);
  stores.app.change(receipt, { state: 'reinstated', refundedQuantity: 0 });
  await notify('app', receipt);
  assert.equal(await gems(ann), 1_650);
});

test("the world reads an added store's list before anybody has bought there", async () => {
  const { file, stores } = shopWorld();
  const products = { purse: { gives: { gold: 100 }, web: 'purse' } };
  const first = world({}, { stock: [purchases({ stores: { web: stores.web.store }, products })], characters: 2 });
  const game = await (await simulate(first, { effects: WITH_KEY })).publish(file);
  const ann = await game.player('ann');
  stores.overlay.now = () => ann.session.now;
  stores.overlay.sell('gems');
  await game.pass('16 min');
  assert.partialDeepStrictEqual(await game.call('purchases.unclaimed').orThrow(), [{ store: 'overlay' }]);
});

test("the audit log has an order's ID, but no secret receipt, checkout address or key of tags", async (t) => {
  const lines: unknown[] = [];
  t.mock.method(VirtualAuditLogs.prototype, 'open', () => (line: unknown) => void lines.push(line));
  const { ann, stores, begin, notify } = await openShop();
  const id = stores.app.sell('gems', { receipt: 'its-secret-token' });
  await notify('app', id);
  await notify('app', 'another-secret-token');
  await begin(ann, 'gems');
  const written = JSON.stringify(lines);
  assert.ok(written.includes(id));
  assert.doesNotMatch(written, /secret-token|pay\.example|purchases\.seals/);
});

test("an erased player's receipt never pays again, and their refund still ends", async () => {
  const { game, ann, stores, redeem, notify } = await openShop();
  const { player } = ann.session;
  const receipt = stores.app.sell('gems');
  await redeem(ann, receipt);
  await game.call('erasures.erase', { player, by: 'mia', days: 0 }).orThrow();
  await game.pass('2 min');
  assert.equal(await redeem(await game.player('bob'), receipt), 'not-yours');
  stores.app.change(receipt, { state: 'refunded' });
  await notify('app', receipt);
  assert.partialDeepStrictEqual(await game.call('purchases.of', { player }).orThrow(), {
    orders: [{ id: receipt, state: 'refunded' }],
  });
  assert.partialDeepStrictEqual(await game.call('holdings.of', { player }).orThrow(), { gold: 0 });
});

test('without keys, the pretend store pays, refunds and disputes, and it never touches a real order', async () => {
  const { file, stores } = shopWorld();
  const game = await simulate(file);
  const ann = await game.player('ann');
  const { order } = await ann.purchases.begin({ product: 'purse', store: 'web' }).orThrow();
  const gold = [];
  for (const news of ['pay', 'pay', 'dispute', 'pay', 'reinstate', 'refund', 'reinstate', 'dispute', 'reinstate']) {
    await game.pass('1 s');
    await game.call('purchases.pretend', { order, news }).orThrow();
    await game.pass('1 s');
    gold.push((await ann.holdings.mine().orThrow()).gold);
  }
  assert.deepEqual([gold, stores.web.begun], [[100, 100, 0, 0, 100, 0, 0, 0, 0], []]);
  assert.deepEqual(await game.call('purchases.revenue', { fromMs: 0, toMs: ann.session.now }).orThrow(), []);
  const real = await openShop();
  const begun = await real.begin(real.ann, 'gems');
  assert.equal(reasonOf(await real.game.call('purchases.pretend', { order: begun.order, news: 'pay' })), 'not-pretend');
});

test('a running world can begin to sell, and a divided world then behaves like a whole one', async () => {
  const selling = world({}, { stock: [purchases({ products: { purse: { gives: { gold: 100 } } } })] });
  const before = await simulate(world({}, { stock: [] }), { shards: 2 });
  for (const game of [await before.publish(selling), await simulate(selling, { twin: true })]) {
    const ann = await game.player('ann');
    const { order } = await ann.purchases.begin({ product: 'purse', store: 'pretend' }).orThrow();
    for (const [news, gold] of [
      ['pay', 100],
      ['refund', 0],
    ] as const) {
      await game.pass('2 s');
      await game.call('purchases.pretend', { order, news }).orThrow();
      await game.pass('2 s');
      assert.equal((await ann.holdings.mine().orThrow()).gold, gold);
    }
  }
});
