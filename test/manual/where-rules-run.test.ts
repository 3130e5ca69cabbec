// The manual's examples of events, mirrors, orders, costs and requests do what their pages say, also in a cut realm.
//
// `fragments.test.ts` compares them with the pages.
import assert from 'node:assert/strict';
import test from 'node:test';
import { call, feature, reject, t, table, takes, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import dailiesWorld from '../../examples/dailies.ts';
import { forest, goods, heroes, maps } from '../../examples/forest.ts';
import treasuries from '../../examples/treasuries.ts';

const ground = feature('regional', {
  goods,
  drops: table({ id: t.id, place: t.place, kind: t.identifier(32).seen }),
}).commands({
  loot: takes({ id: t.int }, ({ goods, drops, isNear, player }, { id }) => {
    const drop = drops.get(id);
    if (!drop || !isNear(drop.place, 2)) return reject('too-far');
    drops.delete(id);
    return goods.give(player, drop.kind);
  }),
});

const bowyer = feature('regional', { maps, goods }).commands({
  buy: takes(
    {},
    ({ maps, goods, isNear, player }) =>
      isNear(maps.get('glade').spawn, 4) ? goods.give(player, 'bow') : reject('too-far'),
    { costs: () => ({ gold: 30 }) },
  ),
});

const lessons = feature('linearizable', { heroes, goods }).requests({
  train: takes({}, ({ heroes, goods, player }) => {
    const refused = goods.spend(player, 50);
    return refused ? reject(refused) : heroes.levels.add(player, { xp: 100 }).xp;
  }),
});

const trainer = feature('regional', { maps }).commands({
  train: ({ maps, isNear, ask }) =>
    isNear(maps.get('glade').spawn, 4) ? ask(lessons, 'train', {}) : reject('too-far'),
});

const graves = feature('regional', {
  goods,
  corpses: table({ id: t.id, place: t.place.seen, owner: t.player, bag: goods.bag(24, { heir: 'owner' }) }),
})
  .commands({
    die({ goods, corpses, standsAt, player }) {
      if (!standsAt) return reject('not-here');
      const corpse = corpses.insert({ place: standsAt, owner: player });
      goods.move(player, corpse.bag, 'all').alone().reportTo('died', { victim: player });
      return corpse.id;
    },
    loot: takes({ id: t.int }, ({ goods, corpses, isNear, player }, { id }) => {
      const corpse = corpses.get(id);
      if (!corpse || !isNear(corpse.place, 2)) return reject('too-far');
      return goods.move(corpse.bag, player, 'all');
    }),
  })
  .reported('died', { victim: t.player }, ({ goods }, outcome, { victim }) => {
    if (outcome.kind === 'rejected' && outcome.reason === 'may-not-give') goods.take(victim, 'all');
  });

const care = feature('linearizable', { goods }).commandsBy('operator', {
  compensate: call(
    { role: 'support', takes: { player: t.player, gold: t.int(1, 500) }, refuses: ['not-open', 'too-much-gold'] },
    ({ goods }, { player, gold }) => {
      const refused = goods.earn(player, gold);
      return refused && reject(refused);
    },
  ),
});

const buffs = feature('linearizable', {
  blessings: table({ player: t.player.key, endsAt: t.time }).ownedBy('player'),
})
  .commands({ pray: ({ blessings, player, now }) => blessings.put({ player, endsAt: now + 3_600_000 }) })
  .at('blessings.endsAt', ({ blessings }, { player }) => void blessings.delete(player));

const dropping = ground.commands({
  drop: ({ drops, standsAt }) => (standsAt ? drops.insert({ place: standsAt, kind: 'pelt' }).id : reject('not-here')),
});
const blessing = buffs.queries({ isBlessed: ({ blessings, player }) => blessings.get(player) !== undefined });
const camp = world(
  { heroes, forest, ground: dropping, bowyer, lessons, trainer, graves, care, buffs: blessing },
  { topology: 'small', newPlayers: { gold: 100 } },
);

test('a player of a cut realm loots, buys, trains, dies and is blessed', async () => {
  const game = await simulate(camp, { realms: ['eu', 'asia'] });
  const [bao, mei] = [await game.player('bao', 'asia'), await game.player('mei', 'asia')];
  for (const player of [bao, mei]) player.position.enter();
  await game.call('care.compensate', { player: bao.session.player, gold: 5 }).orThrow();
  await game.pass('5 s');
  game.cut('asia');

  const id = await bao.ground.drop().orThrow();
  await bao.ground.loot({ id }).orThrow();
  await assert.rejects(mei.ground.loot({ id }).orThrow(), /too-far/);
  await bao.bowyer.buy().orThrow();
  assert.equal(await bao.trainer.train().orThrow(), 100);
  await assert.rejects(bao.trainer.train().orThrow(), /not-enough-gold/);
  await assert.rejects(bao.bowyer.buy().orThrow(), /not-enough-gold/);
  await game.pass('1 s');
  assert.deepEqual(await bao.forest.hunt().orThrow(), { damage: 2 });

  const corpse = await bao.graves.die().orThrow();
  await game.pass('1 s');
  await mei.graves.loot({ id: corpse }).orThrow();
  const { gold, items } = await mei.holdings.mine().orThrow();
  assert.deepEqual([gold, ...items.map(({ kind }) => kind).sort()], [125, 'bow', 'pelt']);

  const { endsAt } = await mei.buffs.pray().orThrow();
  assert.ok(endsAt > 0 && (await mei.buffs.isBlessed().orThrow()));
});

test('a missed day ends the streak, a changed clock repeats no day, and a badge comes once', async () => {
  const game = await simulate(dailiesWorld);
  const ann = await game.player('ann');
  ann.position.enter();
  async function finishQuest() {
    for (let kill = 0; kill < 3; kill++) await ann.forest.hunt().orThrow();
    await game.pass('1 s');
    return ann.dailies.claim();
  }
  assert.partialDeepStrictEqual(await finishQuest(), { value: { streak: 1 } });
  for (const utcOffset of [-720, 0]) {
    await ann.dailies.setClock({ utcOffset }).orThrow();
    assert.partialDeepStrictEqual(await finishQuest(), { reason: 'already-paid' });
  }
  await game.pass('48 h');
  assert.partialDeepStrictEqual(await finishQuest(), { value: { streak: 1 } });
  const { badges } = await ann.dailies.mine().orThrow();
  assert.deepEqual(
    badges.map(({ name }) => name),
    ['hunter'],
  );
});

test("a sale pays the guild's bank, only officers withdraw, and the last leader gets the rest", async () => {
  const game = await simulate(treasuries);
  const [ann, bob] = [await game.player('ann'), await game.player('bob')];
  const { guild } = await ann.guilds.found({ name: 'Otters' }).orThrow();
  await ann.guilds.invite({ player: bob.session.player }).orThrow();
  await bob.guilds.accept({ guild }).orThrow();
  await game.pass('1 s');
  const [sold = 0, given = 0] = (await bob.holdings.mine().orThrow()).items.map(({ id }) => id);
  await bob.hall.sell({ item: sold }).orThrow();
  await bob.hall.donate({ items: [given] }).orThrow();
  assert.partialDeepStrictEqual(await bob.hall.contents().orThrow(), { gold: 10, items: [{ id: given }] });
  await assert.rejects(bob.hall.withdraw({ gold: 4, items: [] }).orThrow(), /rank-too-low/);
  await ann.hall.withdraw({ gold: 4, items: [] }).orThrow();
  await ann.guilds.disband().orThrow();
  await game.pass('3 s');
  const { gold, items } = await ann.holdings.mine().orThrow();
  assert.deepEqual([gold, items.length], [10, 3]);
});
