// Nothing that a player sets aside saves goods from `'all'`, and `fits` judges all products together.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, holdings, t, table, takes, world } from 'bluemarble';
import { auctions, mail } from 'bluemarble/stock';
import { simulate } from 'bluemarble/test';

const goods = holdings.with({
  kinds: [{ kind: 'sword' }, { kind: 'ingot', stack: 9 }, { kind: 'slag', stack: 9 }],
  bag: 3,
});
const way = { way: t.word('move', 'take', 'offers', 'store') };
const OPTIONS = { move: undefined, take: undefined, offers: { endOffers: true }, store: { endOffers: false } };
const RECIPES = [{ ingot: 9 }, { slag: 1 }, { ingot: 1, slag: 1 }, { sword: 2 }, { sword: 1 }, { mud: 1 }];
const FITTING = [true, true, false, false, true, false];
const piles = table({ id: t.id, bag: goods.bag(9), tray: goods.bag(1) });

const economy = feature('linearizable', { goods, piles }).commands({
  die: takes(way, (it, { way }) =>
    way === 'take'
      ? it.goods.take(it.player, 'all')
      : it.goods.move(it.player, it.piles.insert({}).bag, 'all', OPTIONS[way]),
  ),
  fit: (it) =>
    [it.piles.insert({}).tray, it.player].map((to) => RECIPES.map((stacks) => it.goods.fits(to, { stacks }))),
  misspell: (it) => it.goods.room(it.player, { ingot: 99 } as {}),
});
const region = feature('regional', { goods, piles })
  .commands({
    die: takes(way, (it, { way }) =>
      way === 'take'
        ? it.goods.take(it.player, 'all')
        : it.goods.move(it.player, it.piles.insert({}).bag, 'all', OPTIONS[way]).reportTo('died'),
    ),
    fit(it) {
      const { tray } = it.piles.insert({});
      return [...RECIPES.map((stacks) => it.goods.fits(tray, { stacks })), it.goods.room(tray, { items: 2 })];
    },
  })
  .reported('died', {}, () => {});
const game = world(
  { economy, region },
  { topology: 'small', stock: [mail, auctions], newPlayers: { gold: 100, items: ['sword', 'sword'] } },
);

for (const shards of [1, 3]) {
  test(`'all' ends offers, letters, lots and bids unless the rule keeps them, in ${shards} logs`, () =>
    simulate(game, { shards }, async (played) => {
      const bob = await played.player('bob');
      const [to, forMs] = [bob.session.player, 3_600_000];
      const { lot } = await bob.auctions
        .open({ items: (await bob.holdings.mine().orThrow()).items.map(({ id }) => id), gold: 1, forMs })
        .orThrow();
      let bid = 0;
      for (const log of ['economy', 'region'] as const) {
        for (const way of ['move', 'take', 'offers', 'store'] as const) {
          const me = await played.player(`${log}-${way}`);
          const [first = 0, second = 0] = (await me.holdings.mine().orThrow()).items.map(({ id }) => id);
          await me.trade.offer({ to, give: { gold: 10, items: [] }, want: { gold: 999, items: [] } }).orThrow();
          await me.mail.send({ to, text: 'hold this', gold: 20, items: [first] }).orThrow();
          await me.auctions.open({ items: [second], gold: 999, forMs }).orThrow();
          await me[log].die({ way }).orThrow();
          const { gold, goldLocked, items } = await me.holdings.mine().orThrow();
          assert.deepEqual([gold, goldLocked, items.length], way === 'store' ? [0, 30, 2] : [0, 0, 0], `${log} ${way}`);
        }
        const bidder = await played.player(`${log}-bidder`);
        await bidder[log].die({ way: 'take' }).orThrow();
        await played.call('holdings.give', { player: bidder.session.player, gold: 50 }).orThrow();
        await bidder.auctions.bid({ lot, gold: (bid += 10) }).orThrow();
        await bidder[log].die({ way: 'move' }).orThrow();
        assert.partialDeepStrictEqual(await bidder.holdings.mine().orThrow(), { gold: 0, goldLocked: 0 });
      }
    }));
}

test('fits asks for all products together, for bags and players, and room overlooks none', () =>
  simulate(game, {}, async (played) => {
    const ann = await played.player('ann');
    assert.deepEqual(await ann.economy.fit().orThrow(), [FITTING, FITTING]);
    assert.deepEqual(await ann.region.fit().orThrow(), [...FITTING, 'bag-full']);
    await assert.rejects(ann.economy.misspell(), /no field "ingot"/);
  }));

const morgue = { goods, graves: table({ player: t.player.key, bag: goods.bag(1) }) };
const burial = { keeps: t.flag };
const crypt = feature('linearizable', morgue).commands({
  die: takes(burial, ({ goods, graves, player }, { keeps }) =>
    goods.try.move(player, graves.put({ player }).bag, 'all', keeps ? OPTIONS.store : {}),
  ),
  rob: takes({ victim: t.player }, (it, { victim }) => it.goods.try.move(victim, it.player, 'all')),
  forge: (it) => it.goods.give(it.player, 'sword'),
});
const field = feature('regional', morgue)
  .commands({
    die: (it) => it.goods.move(it.player, it.graves.put({ player: it.player }).bag, 'all').reportTo('died'),
    slip: (it) => void it.goods.move(it.player, it.graves.put({ player: it.player }).bag, 'all').alone(),
    kill: takes({ victim: t.player }, (it, { victim }) =>
      it.goods.move(victim, it.graves.put({ player: victim }).bag, 'all').reportTo('died'),
    ),
  })
  .queries({ buried: (it) => it.goods.of((it.graves.get(it.player) ?? assert.fail()).bag)?.items.length ?? 0 })
  .reported('died', {}, () => {});
const cramped = world({ crypt, field }, { topology: 'small', stock: [], newPlayers: { items: ['sword', 'sword'] } });

for (const shards of [1, 3]) {
  test(`a player's 'all' overfills a corpse or a robber, their own command only once, and a "store all" never, in ${shards} logs`, () =>
    simulate(cramped, { shards }, async (played) => {
      const [ann, bob] = [await played.player('ann'), await played.player('bob')];
      const [cid, dan] = [await played.player('cid'), await played.player('dan')];
      assert.equal(await ann.crypt.die({ keeps: true }).orThrow(), 'bag-full');
      await ann.crypt.die({ keeps: false }).orThrow();
      await bob.field.die().orThrow();
      await dan.crypt.rob({ victim: cid.session.player }).orThrow();
      const held = [];
      for (const me of [ann, bob, cid, dan]) held.push((await me.holdings.mine().orThrow()).items.length);
      assert.deepEqual([held, await bob.field.buried().orThrow()], [[0, 0, 0, 4], 2]);
      await ann.crypt.forge().orThrow();
      assert.equal(await ann.crypt.die({ keeps: false }).orThrow(), 'bag-full');
      await dan.crypt.rob({ victim: ann.session.player }).orThrow();
      assert.deepEqual((await ann.holdings.mine().orThrow()).items, []);
      await bob.crypt.forge().orThrow();
      assert.partialDeepStrictEqual(await bob.field.die(), { reason: 'bag-full' });
      await dan.field.kill({ victim: bob.session.player }).orThrow();
      await bob.crypt.forge().orThrow();
      await bob.field.slip().orThrow();
      await played.pass('1 s');
      assert.equal(await bob.field.buried().orThrow(), 4);
    }));
}
