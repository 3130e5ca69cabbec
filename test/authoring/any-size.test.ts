// Rules without `spends` give the same answers on one log and on many.
import assert from 'node:assert/strict';
import test from 'node:test';
import { event, feature, holdings, reject, t, table, takes, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import { auction } from '../../examples/auction.ts';
import { bank } from '../../examples/bank.ts';
import { unless } from '../support/home-game.ts';
import { LinkedHomes } from '../support/linked-homes.ts';

const goods = holdings.with({ kinds: [{ kind: 'sword' }, { kind: 'crown' }], props: { bonus: t.int(0, 9) }, bag: 24 });
const king = feature('linearizable', { goods, spells: table({ item: t.int.key, owner: t.player, endsAt: t.time }) })
  .commands({
    crown: ({ goods, player }) =>
      goods.of(player)?.items.some(({ kind }) => kind === 'crown')
        ? reject('has-one')
        : unless(goods.give(player, 'crown')),
    alms: ({ goods, player }) =>
      (goods.of(player)?.gold ?? 0) >= 10 ? reject('not-poor') : unless(goods.earn(player, 50)),
    bless: takes({ item: t.int }, ({ goods, spells, player, now }, { item }) => {
      spells.put({ item, owner: player, endsAt: now + 5_000 });
      return unless(goods.setProps(item, { bonus: 9 }, player));
    }),
    duel: takes({ foe: t.player }, ({ goods, player }, { foe }) => unless(goods.pay(foe, player, 10))),
    // The shared table takes the call to the hub, so its long answer has to travel.
    chest: ({ goods, spells, player }) =>
      unless(goods.spend(player, 10) ?? goods.give(player, 'sword', { count: 20 })) ?? 'x'.repeat(3_000 + spells.count),
    slay: takes({ foe: t.player }, ({ goods }, { foe }) => {
      const { gold = 0, items = [] } = goods.of(foe) ?? {};
      return unless(goods.take(foe, { gold, items: items.map(({ id }) => id) })) ?? items.length;
    }),
  })
  .queries({ link: takes({ item: t.int }, ({ goods, player }, { item }) => goods.kindsOf([item], player)[0]?.kind) })
  .at('spells.endsAt', ({ goods, spells }, { item, owner }) => {
    spells.delete(item);
    goods.setProps(item, { bonus: 0 }, owner);
  });
const ferry = feature('regional', { bought: event({ player: t.player }), used: event({ player: t.player }) }).commands({
  ride: ({ send, player }) => {
    send('bought', { player });
    send('used', { player });
  },
});
const office = feature('linearizable', { holdings, tickets: table({ player: t.player.key }) })
  .on(
    ferry,
    'bought',
    ({ holdings, tickets }, { player }) => void (holdings.spend(player, 60) ?? tickets.put({ player })),
  )
  .on(ferry, 'used', ({ tickets }, { player }) => void tickets.delete(player))
  .queries({ left: ({ tickets }) => tickets.count });

const START = { stock: [], newPlayers: { gold: 100, items: ['sword'] } } as const;
const said = (outcome: { kind: string; reason?: string }): string => outcome.reason ?? outcome.kind;

for (const shards of [1, 3]) {
  test(`rules see whole bags, keep their limits and take all that a player owns (shards: ${shards})`, async () => {
    const game = await simulate(world({ king }, START), { shards });
    const [ann, bob] = [await game.player('ann'), await game.player('bob')];
    const item = (await ann.holdings.mine().orThrow()).items[0]?.id ?? 0;
    const duel = () => ann.king.duel({ foe: bob.session.player });
    const clicks = await Promise.all([duel(), duel(), ann.king.crown(), ann.king.crown(), ann.king.alms()]);
    assert.deepEqual(clicks.map(said).toSorted(), ['done', 'done', 'done', 'has-one', 'not-poor']);
    assert.equal((await ann.king.chest().orThrow()).length, 3_000);
    assert.equal(said(await ann.king.chest()), 'bag-full');
    await ann.king.bless({ item }).orThrow();
    await game.pass('10 min');
    const { gold, items } = await ann.holdings.mine().orThrow();
    assert.deepEqual([gold, items.length, items[0]?.props.bonus], [110, 22, 0]);
    assert.equal(await ann.king.link({ item }).orThrow(), 'sword');
    assert.equal(await bob.king.slay({ foe: ann.session.player }).orThrow(), 22);
    assert.partialDeepStrictEqual(await ann.holdings.mine().orThrow(), { gold: 0, bag: { used: 0 } });
    game.check();
  });
}

test('players of an added shard bid and save, and their events keep their order', async () => {
  const game = await simulate(world({ auction, bank, ferry, office }, START));
  const { lot } = await (await game.player('ann')).auction.open({ title: 'a rope' }).orThrow();
  await game.addShard();
  for (const [at, name] of ['bob', 'cid'].entries()) {
    const me = await game.player(name);
    await me.auction.bid({ lot, gold: 5 + at }).orThrow();
    await me.bank.deposit({ gold: 5 }).orThrow();
    await game.pass('2 s');
    await me.ferry.ride().orThrow();
    await game.pass('2 s');
    assert.deepEqual([await me.office.left().orThrow(), (await me.holdings.mine().orThrow()).gold], [0, 30 - at]);
  }
  game.check();
});

test("rules that name an item's owner only in `spends` or `bring` still find the item in a real world", () => {
  const named = { player: t.player, item: t.int };
  const smithy = feature('linearizable', { goods, came: event(named) }).commandsBy('operator', {
    hone: takes(named, (c, { item }) => unless(c.goods.setProps(item, { bonus: 1 })), {
      spends: ({ player, item }) => ({ player, items: [item] }),
    }),
    dull: takes(named, (c, { player, item }) =>
      c.goods.bring(player, { items: [item] }, 'came', { player, item })
        ? undefined
        : unless(c.goods.setProps(item, { bonus: 0 })),
    ),
  });
  const homes = new LinkedHomes(world({ smithy: smithy.on(smithy, 'came', () => {}) }, START));
  homes.enter(1, homes.shards[1]);
  const [{ id: item }] = homes.goodsOf(1).items;
  for (const [call, bonus] of [
    ['smithy.hone', 1],
    ['smithy.dull', 0],
  ] as const) {
    homes.hub.serve(call, { player: 1, item });
    homes.pass(1_000);
    assert.equal(homes.goodsOf(1).items[0].props.bonus, bonus);
  }
  assert.deepEqual(homes.faults, []);
});
