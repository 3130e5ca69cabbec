// A handler of `paid` waits for a second player, while the hub has the buyer's slot. The hub is in `eu`.
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { feature, reject, t as types, table, takes, tilemaps, world } from 'bluemarble';
import type { Game } from 'bluemarble/test';
import { MOMENT_EVERY_MS } from '../../../src/base/moment.ts';
import { calmPlan } from '../../../src/sim/plan/plan.ts';
import { SiteLoss } from '../../../src/sim/realms/site-loss.ts';
import { SimulatedGame } from '../../../src/sim/simulate/game.ts';
import { firstChanged } from '../../support/home-answers.ts';
import { untilNight } from '../../support/nightly.ts';
import { shopParts } from '../../support/shop-world.ts';
import { WITH_KEY } from '../../support/test-store.ts';

const town = { rows: ['....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const columns = { player: types.player.key, orders: types.int };

/** Bao buys in Asia. `referrals` writes the row of his friend in `us`, and the later handlers count his orders. */
async function beforePayment(t: TestContext, last: { owner?: 'player'; perRealm?: true }) {
  const { shop, game: rules, stores } = shopParts();
  const referrals = feature('linearizable', { thanks: table(columns).ownedBy('player') }).on(
    shop,
    'paid',
    ({ thanks }, { player }) => void thanks.put({ player: player + 1, orders: 1 }),
    last.owner ? { owner: last.owner } : {},
  );
  const counting = (counts: ReturnType<typeof table<typeof columns>>, options = {}) =>
    feature('linearizable', { counts })
      .on(
        shop,
        'paid',
        ({ counts: rows }, { player }) => void rows.put({ player, orders: (rows.get(player)?.orders ?? 0) + 1 }),
        options,
      )
      .queries({ orders: ({ counts: rows, player }) => rows.get(player)?.orders ?? 0 });
  const [shared, owned] = [counting(table(columns)), counting(table(columns).ownedBy('player'), last)];
  const late = feature('linearizable', {
    counts: table(columns).ownedBy('player'),
    bags: table({ player: types.player.key, room: types.int }).ownedBy('player'),
    visits: table(columns),
  })
    .commands({
      // Its shared row makes it run in the hub.
      setRoom: takes({ room: types.int }, ({ bags, visits, player }, { room }) => {
        visits.put({ player, orders: 0 });
        bags.put({ player, room });
      }),
    })
    .on(shop, 'paid', ({ bags, counts }, { player }) =>
      (bags.get(player)?.room ?? 9) < 9 ? reject('bag-full') : void counts.insert({ player, orders: 1 }),
    )
    .queries({ orders: ({ counts, player }) => counts.get(player)?.orders ?? 0 });
  const land = feature('regional', { maps: tilemaps({ town }, { start: 'town', realms: true }) });
  const file = world({ game: rules, land, referrals, shared, owned, late }, { stock: [shop] });
  const plan = { network: { ...calmPlan(1, { hasRegions: true, hasStore: true }).network, oceanUs: 75_000 } };
  const options = { seed: 1, regions: true, realms: ['eu', 'asia', 'us'], effects: WITH_KEY, plan };
  const simulated = new SimulatedGame(file, options);
  t.after(() => simulated.end());
  const loss = new SiteLoss(simulated, { realm: 'eu', atMs: 1, forMs: 3_000, bootMs: [] }, () => {});
  const game = simulated as unknown as Game<typeof file>;
  await simulated.start();
  const [bao, cho] = [await game.player('bao', 'asia'), await game.player('cho', 'us')];
  assert.equal(cho.session.player, bao.session.player + 1);
  stores.web.now = () => bao.session.now;
  await loss.startBackup();
  const { tag } = await bao.purchases.begin({ product: 'gems', store: 'web' }).orThrow();
  await game.pass('5 s');
  const pay = async () => {
    const receipt = stores.web.receiptOf(tag) ?? '';
    stores.web.change(receipt, { state: 'paid' });
    await bao.purchases.redeem({ store: 'web', receipt }).orThrow();
  };
  /** The backup lacks all that happens from this call on. */
  const loseHubAfter = async (play: () => Promise<unknown>) => {
    const { bucket } = simulated.judged.cluster.world.backup ?? assert.fail();
    t.mock.method(bucket, 'put', async () => ({ kind: 'unavailable', why: 'it is down' }));
    await play();
    await game.pass('1 s');
    const lost = loss.happen([]);
    await simulated.wait(100);
    t.mock.restoreAll();
    await lost;
    await game.heal();
    await game.pass('20 s');
    await game.call('moderation.release', { player: bao.session.player }).orThrow();
  };
  return { simulated, game, bao, pay, loseHubAfter };
}

test("a delivery reaches the buyer's home with the rows of a handler that has waited in their line", async (t) => {
  const { simulated, bao, pay } = await beforePayment(t, { owner: 'player' });
  const calls = ['holdings.mine', 'owned.orders'];
  const changed = firstChanged(simulated, { realm: 'asia', player: bao.session.player }, calls);
  await pay();
  assert.deepEqual(await changed, calls);
});

test('a handler with perRealm runs at once, although the slot has waited for the handler before it', async (t) => {
  const { game, bao, pay } = await beforePayment(t, { owner: 'player', perRealm: true });
  await pay();
  await game.pass('2 s');
  assert.equal(await bao.owned.orders().orThrow(), 1);
});

for (const last of [{}, { owner: 'player' }, { owner: 'player', perRealm: true }] as const) {
  const skip = 'owner' in last && untilNight;
  test(`a restored hub doesn't repeat a waiting handler with ${JSON.stringify(last)}`, { skip }, async (t) => {
    const { simulated, game, bao, pay, loseHubAfter } = await beforePayment(t, last);
    // The backup ends while the handlers wait for the friend's realm.
    simulated.cut('us');
    await pay();
    await simulated.wait(3 * MOMENT_EVERY_MS);
    await loseHubAfter(async () => {
      await game.heal();
      while ((await bao.owned.orders().orThrow()) === 0) await game.pass('100 ms');
    });
    await game.call('purchases.reread', { sinceMs: bao.session.now }).orThrow();
    await game.pass('20 s');
    const { stacks } = await bao.holdings.mine().orThrow();
    const orders = [await bao.shared.orders().orThrow(), await bao.owned.orders().orThrow()];
    assert.deepEqual([stacks[0]?.count, ...orders], [550, 1, 1]);
  });
}

test("an event that waits for room still reaches its handler after the buyer's home has claimed their slot", async (t) => {
  const { simulated, game, bao, pay, loseHubAfter } = await beforePayment(t, {});
  await bao.late.setRoom({ room: 1 }).orThrow();
  await pay();
  // The backup gets the waiting event.
  await simulated.wait(3 * MOMENT_EVERY_MS);
  await loseHubAfter(() => bao.late.setRoom({ room: 2 }).orThrow());
  assert.equal(await bao.late.orders().orThrow(), 0);
  await bao.late.setRoom({ room: 9 }).orThrow();
  await game.pass('1 min');
  assert.equal(await bao.late.orders().orThrow(), 1);
});

test("the slot waits for a handler without an owner, whose first try hasn't reached the buyer's row", async (t) => {
  const { shop, game: rules, stores } = shopParts();
  const referrals = feature('linearizable', { counts: table(columns).ownedBy('player') })
    .commands({ join: ({ counts, player }) => void counts.put({ player, orders: 0 }) })
    // Until the friend's slot has arrived, their rows look empty.
    .on(shop, 'paid', ({ counts }, { player }) => void (counts.get(player + 1) && counts.put({ player, orders: 1 })))
    .queries({ orders: ({ counts, player }) => counts.get(player)?.orders ?? 0 });
  const land = feature('regional', { maps: tilemaps({ town }, { start: 'town', realms: true }) });
  const file = world({ game: rules, land, referrals }, { stock: [shop] });
  const plan = { network: { ...calmPlan(1, { hasRegions: true, hasStore: true }).network, oceanUs: 75_000 } };
  const options = { seed: 1, regions: true, realms: ['eu', 'asia', 'us'], effects: WITH_KEY, plan };
  const simulated = new SimulatedGame(file, options);
  t.after(() => simulated.end());
  const game = simulated as unknown as Game<typeof file>;
  await simulated.start();
  const [bao, cho] = [await game.player('bao', 'asia'), await game.player('cho', 'us')];
  await cho.referrals.join().orThrow();
  stores.web.now = () => bao.session.now;
  const { tag } = await bao.purchases.begin({ product: 'gems', store: 'web' }).orThrow();
  await game.pass('5 s');
  const [receipt, calls] = [stores.web.receiptOf(tag) ?? '', ['holdings.mine', 'referrals.orders']];
  stores.web.change(receipt, { state: 'paid' });
  const changed = firstChanged(simulated, { realm: 'asia', player: bao.session.player }, calls);
  await bao.purchases.redeem({ store: 'web', receipt }).orThrow();
  assert.deepEqual(await changed, calls);
});
