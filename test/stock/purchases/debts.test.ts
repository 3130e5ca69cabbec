// A debtor's new goods pay the debt in the step that brings them, so no script can spend them first.
import assert from 'node:assert/strict';
import test from 'node:test';
import { event, feature, holdings, reject, t, table, takes, tilemaps, world } from 'bluemarble';
import { auctions, mail, purchases } from 'bluemarble/stock';
import { type Player, simulate, type SimulateOptions } from 'bluemarble/test';
import { isBagNumber } from '../../../src/wire/economy/bags.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { type Ledger, ledgerOf } from '../../../src/world/ledger/ledger.ts';
import { olderShards } from '../../support/older-shards.ts';

const goods = holdings.with({ kinds: [{ kind: 'mount' }], currencies: ['gems'] });
const unless = <Reason extends string>(refused: Reason | undefined) => refused && reject(refused);
const town = { rows: ['....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const shop = purchases({ products: { pack: { gives: { gold: 100, stacks: { gems: 100 }, items: ['mount'] } } } });

const land = feature('regional', {
  goods,
  maps: tilemaps({ town }, { start: 'town', realms: true }),
  found: event({ player: t.player }),
  spent: event({ player: t.player }),
}).commands({
  loot: ({ goods, player }) => void goods.give(player, 'gems', { count: 10 }),
  // Both events reach the economy in one entry.
  rush({ send, player }) {
    send('found', { player });
    send('spent', { player });
  },
});
const game = feature('linearizable', {
  goods,
  spends: table({ player: t.player.key, gold: t.int }).ownedBy('player'),
  steps: table({ player: t.player.key, isGift: t.flag.key, atMs: t.time }).ownedBy('player'),
})
  .commands({
    waste: ({ goods, player }) => unless(goods.take(player, 'all')),
    earn: takes({ gold: t.int }, ({ goods, player }, { gold }) => unless(goods.earn(player, gold))),
    tame: ({ goods, player }) => unless(goods.give(player, 'mount')),
    plan({ steps, player, now }) {
      for (const isGift of [true, false]) steps.put({ player, isGift, atMs: now + (isGift ? 500 : 501) });
    },
  })
  .queries({ spent: ({ spends, player }) => spends.get(player)?.gold ?? 0 })
  .on(land, 'found', ({ goods }, { player }) => unless(goods.earn(player, 10)))
  .on(land, 'spent', ({ goods, spends }, { player }) => {
    if (goods.of(player)?.gold) spends.put({ player, gold: 10 });
  })
  .at('steps.atMs', ({ goods, spends, steps }, step) => {
    steps.delete(step);
    if (step.isGift) return unless(goods.earn(step.player, 10));
    if (goods.of(step.player)?.gold) spends.put({ player: step.player, gold: 10 });
    return undefined;
  });
const file = world({ game, land }, { stock: [shop, mail, auctions], trade: 'gifts' });

/** Bao has bought a pack. After `before`, he spends all that is free, and gets his money back. */
async function openDebt(options: SimulateOptions, before?: (players: Players) => Promise<unknown>) {
  const game = await simulate(file, options);
  const [ann, bao] = [await game.player('ann', 'eu'), await game.player('bao', 'asia')];
  await ann.game.earn({ gold: 1_000 }).orThrow();
  const { order } = await bao.purchases.begin({ product: 'pack', store: 'pretend' }).orThrow();
  const pretend = async (news: string) => {
    await game.pass('2 s');
    await game.call('purchases.pretend', { order, news }).orThrow();
    await game.pass('2 s');
  };
  await pretend('pay');
  await (before?.({ ann, bao }) ?? bao.game.waste().orThrow());
  await pretend('refund');
  const books = async () => {
    const { gold, items, stacks } = await bao.holdings.mine().orThrow();
    const owed = await bao.purchases.owed().orThrow();
    const held = gold + items.length + stacks.reduce((sum, { count }) => sum + count, 0);
    return { held, ...Object.fromEntries(owed.map(({ kind, count }) => [kind, count])) };
  };
  return { game, ann, bao, books };
}
type Players = Readonly<Record<'ann' | 'bao', Player<typeof file>>>;

const SIZES = { 'one log': {}, shards: { shards: 3 }, realms: { realms: ['eu', 'asia'] } } as const;

for (const [size, options] of Object.entries(SIZES)) {
  test(`with ${size}, goods from a command, an order, a gift, a letter or staff pay a debt at once`, async () => {
    const { game, ann, bao, books } = await openDebt(options);
    const to = bao.session.player;
    assert.deepEqual(await books(), { held: 0, gold: 100, gems: 100, mount: 1 });
    await bao.game.tame().orThrow();
    assert.deepEqual(await books(), { held: 0, gold: 100, gems: 100 });
    await bao.land.loot().orThrow();
    assert.deepEqual(await books(), { held: 0, gold: 100, gems: 90 });
    await ann.trade.give({ to, gold: 10, items: [] }).orThrow();
    assert.deepEqual(await books(), { held: 0, gold: 90, gems: 90 });
    const { letter } = await ann.mail.send({ to, text: 'Yours', gold: 10, items: [] }).orThrow();
    await bao.mail.take({ letter }).orThrow();
    assert.deepEqual(await books(), { held: 0, gold: 80, gems: 90 });
    await game.call('holdings.give', { player: to, gold: 85 }).orThrow();
    assert.deepEqual(await books(), { held: 5, gems: 90 });
  });

  test(`with ${size}, no event or timer finds the goods that the one before it has brought`, async () => {
    const { game, bao, books } = await openDebt(options);
    await bao.land.rush().orThrow();
    await bao.game.plan().orThrow();
    await game.pass('5 s');
    assert.deepEqual(
      [await bao.game.spent().orThrow(), await books()],
      [0, { held: 0, gold: 80, gems: 100, mount: 1 }],
    );
  });

  test(`with ${size}, goods that were set aside pay a debt when their offer or lot ends`, async () => {
    const offers: number[] = [];
    const { game, ann, books } = await openDebt(options, async ({ ann, bao }) => {
      const want = { gold: 0, items: [] };
      for (const gold of [30, 70]) {
        const offered = bao.trade.offer({ to: ann.session.player, give: { gold, items: [] }, want });
        offers.push((await offered.orThrow()).offer);
      }
      const items = (await bao.holdings.mine().orThrow()).items.map(({ id }) => id);
      await bao.auctions.open({ items, gold: 5, forMs: 60_000 }).orThrow();
    });
    const owed = async () => ({ ...(await books()), held: 0 });
    await ann.trade.withdraw({ offer: offers[0] ?? 0 }).orThrow();
    assert.deepEqual(await owed(), { held: 0, gold: 70, mount: 1 });
    await game.pass('6 min');
    assert.deepEqual(await books(), { held: 0 });
  });
}

test('a debt follows its player to another realm, and a divided world collects it like a whole one', async () => {
  const { game, bao, books } = await openDebt({ realms: ['eu', 'asia'], twin: true });
  await bao.game.earn({ gold: 10 }).orThrow();
  assert.equal((await bao.session.travel('eu')).kind, 'done');
  await bao.game.earn({ gold: 10 }).orThrow();
  assert.deepEqual(await books(), { held: 0, gold: 80, gems: 100, mount: 1 });
  assert.equal((await game.twin()).difference, null);
});

test('a realm that is cut off collects debts by itself', async () => {
  const { game, bao, books } = await openDebt({ realms: ['eu', 'asia'] });
  game.cut('asia');
  await bao.game.earn({ gold: 10 }).orThrow();
  await bao.land.loot().orThrow();
  assert.deepEqual(await books(), { held: 0, gold: 90, gems: 90, mount: 1 });
});

test('older shards refuse purchases until they have switched, because a refund would leave the goods there', async () => {
  const own = { game: feature('linearizable', { goods }) };
  const selling = world(own, { stock: [shop] });
  await assert.rejects(simulate(selling, olderShards(2)), /purchases needs shards with homes/);
  const older = await simulate(world(own, { stock: [] }), olderShards(2));
  await assert.rejects(older.publish(selling), /purchases needs shards with homes.*shard switch/);
  await older.switchShards();
  await older.publish(selling);
});

test("a debt takes the goods from a player's own bag, and from a hand-written feature's `after`", async () => {
  const bank = feature('linearizable', {
    goods,
    chests: table({ player: t.player.key, bag: goods.bag(9, { owner: 'player', ifOwnerGone: 'keep' }) }),
  }).commands({
    store: ({ goods, chests, player }) => unless(goods.move(player, chests.put({ player }).bag, 'all')),
    fetch: ({ goods, chests, player }) => unless(goods.move(chests.put({ player }).bag, player, { gold: 10 })),
  });
  // It pays 1 gold to each player who has fetched goods from a bag.
  const bonus: Feature<Ledger> = {
    name: 'bonus',
    promise: 'linearizable',
    version: 1,
    needs: ['holdings'],
    commands: {},
    queries: {},
    create: ledgerOf,
    save() {},
    *load(_reader, needed) {
      return ledgerOf(needed);
    },
    advance() {},
    after(ledger) {
      const to = ledger.moves.find(({ from }) => isBagNumber(from))?.to ?? 0;
      const holder = ledger.holder(to);
      if (holder !== undefined) ledger.move(ledger.mint, holder.gold, 1);
    },
  };
  const game = await simulate(world({ bank }, { stock: [shop] }, bonus));
  const bao = await game.player('bao');
  const { order } = await bao.purchases.begin({ product: 'pack', store: 'pretend' }).orThrow();
  for (const news of ['pay', 'refund']) {
    await game.pass('2 s');
    await game.call('purchases.pretend', { order, news }).orThrow();
    await game.pass('2 s');
    await bao.bank.store().orThrow();
  }
  await bao.bank.fetch().orThrow();
  const owed = (await bao.purchases.owed().orThrow()).find(({ kind }) => kind === 'gold')?.count;
  assert.deepEqual([(await bao.holdings.mine().orThrow()).gold, owed], [0, 89]);
});
