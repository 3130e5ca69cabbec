// A site is lost just after a delivery or a refund, and its backup lacks that. The other site has its own half.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, tilemaps, world } from 'bluemarble';
import type { Game } from 'bluemarble/test';
import { MOMENT_EVERY_MS } from '../../../src/base/moment.ts';
import { SiteLoss } from '../../../src/sim/realms/site-loss.ts';
import { SimulatedGame } from '../../../src/sim/simulate/game.ts';
import { firstChanged } from '../../support/home-answers.ts';
import { shopParts } from '../../support/shop-world.ts';
import { WITH_KEY } from '../../support/test-store.ts';

const town = { rows: ['....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };

/** Counts a player's orders twice: in a shared row, and in a row of their own. */
function counting(shop: ReturnType<typeof shopParts>['shop']) {
  const columns = { player: t.player.key, orders: t.int };
  type Counts = {
    get(player: number): { orders: number } | undefined;
    put(row: { player: number; orders: number }): unknown;
  };
  const add = (counts: Counts, player: number, more: number) =>
    void counts.put({ player, orders: (counts.get(player)?.orders ?? 0) + more });
  const shared = feature('linearizable', { counts: table(columns) })
    .on(shop, 'paid', ({ counts }, { player }) => add(counts, player, 1))
    .on(shop, 'refunded', ({ counts }, { player }) => add(counts, player, -1))
    .queries({ orders: ({ counts, player }) => counts.get(player)?.orders ?? 0 });
  const owned = feature('linearizable', { counts: table(columns).ownedBy('player') })
    .on(shop, 'paid', ({ counts }, { player }) => add(counts, player, 1))
    .on(shop, 'refunded', ({ counts }, { player }) => add(counts, player, -1))
    .queries({ orders: ({ counts, player }) => counts.get(player)?.orders ?? 0 });
  return { shared, owned };
}

// The hub is in `eu`, and the buyer lives in `asia`.
for (const realm of ['eu', 'asia']) {
  for (const [state, left] of [
    ['paid', 1_100],
    ['refunded', 550],
  ] as const) {
    test(`${realm} is lost just after an order is ${state}, and its buyer then has the right goods and rows`, async (t) => {
      const { shop, game: rules, stores } = shopParts();
      const land = feature('regional', { maps: tilemaps({ town }, { start: 'town', realms: true }) });
      const file = world({ game: rules, land, ...counting(shop) }, { stock: [shop] });
      const simulated = new SimulatedGame(file, { seed: 1, regions: true, realms: ['eu', 'asia'], effects: WITH_KEY });
      t.after(() => simulated.end());
      const loss = new SiteLoss(simulated, { realm, atMs: 1, forMs: 3_000, bootMs: [] }, () => {});
      const game = simulated as unknown as Game<typeof file>;
      await simulated.start();
      const bao = await game.player('bao', 'asia');
      const { player } = bao.session;
      stores.web.now = () => bao.session.now;
      await loss.startBackup();
      const gems = async () => (await bao.holdings.mine().orThrow()).stacks[0]?.count ?? 0;
      const change = async (receipt: string, to: typeof state, count: number) => {
        stores.web.change(receipt, { state: to });
        await bao.purchases.redeem({ store: 'web', receipt }).orThrow();
        while ((await gems()) !== count) await game.pass('5 ms');
      };
      const begin = async () => {
        const { tag } = await bao.purchases.begin({ product: 'gems', store: 'web' }).orThrow();
        await game.pass('5 s');
        return stores.web.receiptOf(tag) ?? '';
      };
      await change(await begin(), 'paid', 550);
      const receipt = await begin();
      if (state === 'refunded') await change(receipt, 'paid', 1_100).then(() => game.pass('5 s'));
      // The change must fall between two moments of the backup.
      await simulated.wait(MOMENT_EVERY_MS + 100 - (bao.session.now % MOMENT_EVERY_MS));
      await change(receipt, state, left);
      // The handlers of its event run before the loss.
      await game.pass('200 ms');
      await loss.happen([]);
      await game.heal();
      await game.pass('70 s');
      // Only a loss that the two sites disagree about holds the buyer.
      assert.match(JSON.stringify(await game.call('moderation.list', { player }).orThrow()), /"hold"/);
      await game.call('moderation.release', { player }).orThrow();
      // The world would read the lists by itself within 15 minutes.
      await game.call('purchases.reread', { sinceMs: bao.session.now }).orThrow();
      await game.pass('40 s');
      assert.deepEqual([await gems(), await bao.purchases.owed().orThrow()], [left, []]);
      const orders = [await bao.shared.orders().orThrow(), await bao.owned.orders().orThrow()];
      assert.deepEqual(orders, [left / 550, left / 550]);
      const states = (await bao.purchases.mine().orThrow()).map((order) => order.state);
      assert.deepEqual(states, [state === 'paid' ? 'delivered' : state, 'delivered']);
    });
  }
}

test("a delivery and a refund reach the buyer's home with the rows of their handlers, so no loss parts them", async (t) => {
  const { shop, game: rules, stores } = shopParts();
  const land = feature('regional', { maps: tilemaps({ town }, { start: 'town', realms: true }) });
  const file = world({ game: rules, land, ...counting(shop) }, { stock: [shop] });
  const simulated = new SimulatedGame(file, { seed: 1, regions: true, realms: ['eu', 'asia'], effects: WITH_KEY });
  t.after(() => simulated.end());
  await simulated.start();
  const bao = await (simulated as unknown as Game<typeof file>).player('bao', 'asia');
  stores.web.now = () => bao.session.now;
  const { tag } = await bao.purchases.begin({ product: 'gems', store: 'web' }).orThrow();
  const [home, calls] = [{ realm: 'asia', player: bao.session.player }, ['holdings.mine', 'owned.orders']];
  for (const state of ['paid', 'refunded'] as const) {
    await simulated.wait(5_000);
    const receipt = stores.web.receiptOf(tag) ?? '';
    stores.web.change(receipt, { state });
    const changed = firstChanged(simulated, home, calls);
    await bao.purchases.redeem({ store: 'web', receipt }).orThrow();
    assert.deepEqual(await changed, calls);
  }
});

test("an app still has its receipt if the hub's site is lost just after the payment", async (t) => {
  const { shop, game: rules, stores } = shopParts();
  const land = feature('regional', { maps: tilemaps({ town }, { start: 'town', realms: true }) });
  const file = world({ game: rules, land }, { stock: [shop] });
  const simulated = new SimulatedGame(file, { seed: 1, regions: true, realms: ['eu', 'asia'], effects: WITH_KEY });
  t.after(() => simulated.end());
  const loss = new SiteLoss(simulated, { realm: 'eu', atMs: 1, forMs: 3_000, bootMs: [] }, () => {});
  const game = simulated as unknown as Game<typeof file>;
  await simulated.start();
  const ann = await game.player('ann', 'eu');
  const { tag } = await ann.purchases.begin({ product: 'gems', store: 'app' }).orThrow();
  await loss.startBackup();
  await simulated.wait(2 * MOMENT_EVERY_MS + 100 - (ann.session.now % MOMENT_EVERY_MS));
  const receipt = stores.app.sell('gems', { tag });
  const redeemAtStart = async () => {
    if (stores.app.get(receipt).isFinished !== true) await ann.purchases.redeem({ store: 'app', receipt }).orThrow();
    await game.pass('1 s');
    return (await ann.holdings.mine().orThrow()).stacks[0]?.count;
  };
  assert.equal(await redeemAtStart(), 550);
  await loss.happen([]);
  await game.heal();
  await game.pass('20 s');
  assert.deepEqual([(await ann.holdings.mine().orThrow()).stacks, await redeemAtStart()], [[], 550]);
  await game.pass('12 s');
  assert.equal(stores.app.get(receipt).isFinished, true);
});
