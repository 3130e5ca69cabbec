// When a bag's owner or heir is deleted or erased, the world file decides where the goods go.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, holdings, playerStatus, reject, t, table, takes, tilemaps, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';

const goods = holdings.with({ kinds: [{ kind: 'medal' }], untradeable: ['medal'] });
const OPTIONS = { stock: [], characters: 2, newPlayers: { gold: 100, items: ['medal'] } } as const;
const ERASURE = { by: 'mia', days: 0 };
const yard = { rows: ['....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const maps = tilemaps({ yard, market: yard, crypt: yard }, { start: 'yard', instanced: ['crypt'] });
const owned = { friend: t.player, bag: goods.bag(4, { owner: 'player' }) };

const undecidedBank = feature('linearizable', {
  goods,
  status: playerStatus,
  vaults: table({ player: t.player.key, ...owned }),
}).commands({
  store: takes({ friend: t.player }, ({ goods, vaults, player }, { friend }) => {
    goods.move(player, vaults.put({ player, friend }).bag, { gold: 10 });
  }),
});
const bank = undecidedBank.changed('status', ({ goods, vaults, status, player, now }) => {
  const vault = vaults.get(player);
  if (!vault || status.of(player, now) !== 'erased') return;
  goods.try.move(vault.bag, vault.friend, 'all');
  goods.take(vault.bag, 'all');
  vaults.delete(player);
});

const undecidedFair = feature('regional', {
  goods,
  maps,
  status: playerStatus,
  stalls: table({ id: t.id, place: t.place, player: t.player, checksAt: t.time, ...owned }),
})
  .commands({
    open: takes({ friend: t.player, inCrypt: t.flag }, ({ goods, maps, stalls, player, now }, { friend, inCrypt }) => {
      const map = inCrypt ? maps.open('crypt', { lastsMs: 8_000 }) : maps.get('market');
      if (!map) return reject('no-room');
      const { bag } = stalls.insert({ place: map.spawn, player, friend, checksAt: now + (inCrypt ? 60_000 : 1_000) });
      return goods.move(player, bag, { gold: 20 }).reportTo('moved');
    }),
  })
  .reported('moved', {}, () => {});
const fair = undecidedFair.at('stalls.checksAt', ({ goods, stalls, status, now }, { id, player, friend, bag }) => {
  if (status.of(player, now) !== 'erased') return void stalls.update(id, { checksAt: now + 1_000 });
  goods.move(bag, friend, 'all').reportTo('moved');
  stalls.delete(id);
});

test("rules pass an erased owner's goods on, and a deleted heir gets theirs once restored", () =>
  simulate(world({ bank, fair }, OPTIONS), { shards: 2, zones: [{ map: 'market' }] }, async (game) => {
    const [ann, bob] = [await game.player('ann'), await game.player('bob')];
    const { characters } = bob.account;
    const hero = await characters.play(await characters.create().orThrow()).orThrow();
    const [friend, player] = [bob.session.player, hero.session.player];
    const listed = async (call: string) => (await game.call(call, { after: 0 }).orThrow()) as { bag: number }[];
    for (const me of [ann, hero]) await me.position.enter();
    await ann.bank.store({ friend }).orThrow();
    await ann.fair.open({ friend, inCrypt: false }).orThrow();
    for (const me of [ann, hero]) await me.fair.open({ friend, inCrypt: true }).orThrow();
    await game.call('erasures.erase', { player: ann.session.player, ...ERASURE }).orThrow();
    await characters.delete({ player }).orThrow();
    await game.pass('12 s');
    assert.deepEqual([(await bob.holdings.mine().orThrow()).gold, (await listed('$goods.abandoned')).length], [130, 2]);
    await game.call('$characters.restore', { player }).orThrow();
    await game.pass('8 s');
    assert.partialDeepStrictEqual(await game.call('holdings.of', { player }).orThrow(), { gold: 100 });
    for (const { bag } of await listed('$goods.abandoned'))
      await game.call('holdings.move', { bag, player: friend, gold: 20 }).orThrow();
    await game.pass('6 s');
    assert.deepEqual([await listed('holdings.bags'), await listed('$goods.abandoned')], [[], []]);
  }));

test('staff find the bags in which a rule has left the goods of a gone owner, until they are empty or the owner is back', () => {
  const file = world(
    { bank: undecidedBank.changed('status', () => {}), fair: undecidedFair.at('stalls.checksAt', () => {}) },
    OPTIONS,
  );
  return simulate(file, { shards: 2 }, async (game) => {
    const [ann, bob] = [await game.player('ann'), await game.player('bob')];
    const { characters } = bob.account;
    const hero = await characters.play(await characters.create().orThrow()).orThrow();
    const [erased, friend, deleted] = [ann, bob, hero].map(({ session }) => session.player) as [number, number, number];
    const listed = async () => {
      await game.pass('6 s');
      const pages = [
        await game.call('bank.abandoned-bags', { table: 'vaults' }).orThrow(),
        await game.call('fair.abandoned-bags', { table: 'stalls' }, 'eu').orThrow(),
      ] as { bags: { bag: number; player: number }[] }[];
      return pages.flatMap(({ bags }) => bags);
    };
    for (const me of [ann, bob, hero]) {
      await me.position.enter();
      await me.bank.store({ friend }).orThrow();
      await me.fair.open({ friend, inCrypt: false }).orThrow();
    }
    await game.call('erasures.erase', { player: erased, ...ERASURE }).orThrow();
    await characters.delete({ player: deleted }).orThrow();
    const bags = await listed();
    assert.deepEqual(
      bags.map(({ player }) => player),
      [erased, deleted, erased, deleted],
    );
    await game.call('$characters.restore', { player: deleted }).orThrow();
    for (const [at, gold] of [10, 20].entries())
      await game.call('holdings.move', { bag: bags[2 * at]?.bag, player: friend, gold }).orThrow();
    assert.deepEqual(await listed(), []);
  });
});

test("a player's bag is refused until the file decides about a gone owner", () => {
  assert.throws(() => world({ undecidedBank }, OPTIONS), /ifOwnerGone: 'keep'.*decide in .changed/);
  assert.throws(() => world({ fair: undecidedFair.changed('status', () => {}) }, OPTIONS), /decide in a timer/);
  assert.throws(() => goods.bag(1, { ifOwnerGone: 'keep' }), /needs an owner/);
});

test('no erasure deletes a row with a bag for its unique name', async () => {
  const name = t.visibleText(9).unique;
  const fileWith = (column: typeof name.optional) => {
    const shops = table({ id: t.id, player: t.player, name: column, bag: goods.bag(4) });
    const mall = feature('linearizable', { goods, shops })
      .commands({ open: ({ shops, player }) => shops.insert({ player, name: `shop ${player}` }).id })
      .queriesBy('operator', { names: ({ shops }) => shops.all(0, 9).map((shop) => shop.name) });
    return world({ mall }, OPTIONS);
  };
  assert.throws(() => fileWith(name as never), /personal text in "name": end that column with .optional/);
  await simulate(fileWith(name.optional), {}, async (game) => {
    for (const me of [await game.player('ann'), await game.player('bob')]) {
      await me.mall.open().orThrow();
      await game.call('erasures.erase', { player: me.session.player, ...ERASURE }).orThrow();
    }
    await game.pass('8 s');
    assert.deepEqual(await game.call('mall.names', null).orThrow(), [null, null]);
  });
});
