// Quest's auction and season, from a stored world to prizes in two realms.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import 'bluemarble/register';
import { feature, removed, t, table, takes, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import type { Loose } from '../../support/linked-homes.ts';

const quest: Loose = {};
for (const file of ['goods', 'market', 'season', 'field-parts', 'hero-parts', 'dungeon'])
  Object.assign(quest, await import(`../../../examples/quest/rules/${file}.ts`));
const { goods, market, dungeon } = quest;
const WEEK_MS = 7 * 86_400_000;
const OPTIONS = {
  topology: 'small',
  stock: [quest.party, quest.season],
  newPlayers: { gold: 60, items: ['dagger'] },
} as const;
const field = quest.fieldParts.commands({
  score: takes({ points: t.int }, ({ points, player }: Loose, score) => points.award(player, score.points)),
});
const rest = { field, heroes: quest.heroParts, dungeon };

/** These have the tables of release 0.3.0. */
const stored = {
  market: feature('linearizable', {
    goods,
    lots: table({
      lot: t.id,
      item: t.int(1),
      kind: t.identifier(32),
      bonus: t.int(0, 9),
      crit: t.int(0, 100),
      seller: t.player.index,
      buyout: t.int(1, 999_999),
      bid: t.int.default(0),
      bidder: t.player.optional,
      endsAt: t.time,
    }),
  }).commands({
    sellTo: takes({ bidder: t.player }, ({ goods, lots, player, now }: Loose, { bidder }) => {
      const [{ id, kind, props }] = goods.of(player).items;
      goods.hold(player, { items: [id] });
      goods.hold(bidder, { gold: 10 });
      lots.insert({ item: id, kind, ...props, seller: player, buyout: 40, bid: 10, bidder, endsAt: now + 300_000 });
    }),
  }),
  ladder: feature('linearizable', {
    scores: table({ season: t.time.key, player: t.player.key, points: t.counter, isRanked: t.flag.default(true) }),
  }).commands({
    score: ({ scores, player, now }) => scores.add({ season: now - (now % WEEK_MS) + WEEK_MS, player }, { points: 30 }),
  }),
};

test('a stored quest keeps its lots, and its prizes go to the best unbanned heroes of all realms', async () => {
  const game: Loose = await simulate(world({ ...stored, ...rest }, OPTIONS));
  const [seller, bidder] = [await game.player('ann'), await game.player('bob')];
  await seller.market.sellTo({ bidder: bidder.session.player }).orThrow();
  await seller.ladder.score().orThrow();
  await game.publish(world({ market, ...rest }, OPTIONS), { retired: ['ladder'] });
  await game.addRealm('asia');
  const heroes = [seller, bidder];
  for (const name of ['chen', 'dan', 'eve']) heroes.push(await game.player(name, 'asia'));
  const [ann, bob, chen, dan, eve] = heroes;
  for (const hero of heroes) await hero.position.enter();
  const [lot] = await bob.market.lots().orThrow();
  assert.deepEqual([lot.bid, lot.bidder], [10, bob.session.player]);
  await chen.market.bid({ seller: lot.seller, lot: lot.lot, gold: 20 }).orThrow();

  for (const [hero, points] of [
    [ann, 30],
    [bob, 10],
    [chen, 40],
    [dan, 20],
    [eve, 50],
  ])
    await hero.field.score({ points }).orThrow();
  await ann.session.travel('asia').orThrow();
  const ban = { reason: 'Cheating.', note: '', report: null, by: 'mia', forMs: 2 * WEEK_MS };
  await game.call('moderation.ban', { player: eve.session.player, ...ban }).orThrow();
  await game.pass('15 s');
  const { rows } = await dan.seasons.top({}).orThrow();
  assert.deepEqual(
    rows.map(({ points }: Loose) => points),
    [40, 30, 20, 10],
  );
  for (let day = 0; day < 9; day++) await game.pass('1 d');
  const golds = await Promise.all(
    [ann, bob, chen, dan].map(async (hero) => (await hero.holdings.mine().orThrow()).gold),
  );
  assert.deepEqual(golds, [60 + 20 + 200, 60, 60 - 20 + 500, 60 + 100]);
  game.check();
});

test('a quest with realms drops its own ladder in two publishes, as the upgrade page says', async () => {
  const ladder = feature('linearizable', { scores: stored.ladder.parts.scores.ownedBy('player') }).commands({
    score: ({ scores, player }) => scores.add({ season: 1, player }, { points: 1 }),
  });
  const game: Loose = await simulate(world({ ladder, ...rest }, OPTIONS), { realms: ['eu', 'asia'] });
  const bao = await game.player('bao', 'asia');
  await bao.ladder.score().orThrow();
  const retire = () => game.publish(world(rest, OPTIONS), { retired: ['ladder'] });
  await assert.rejects(retire, /removed/);
  await game.publish(
    world({ ladder: feature('linearizable', { scores: removed, finalists: removed }), ...rest }, OPTIONS),
  );
  await game.pass('5 s');
  await retire();
  await bao.position.enter();
  await bao.field.score({ points: 1 }).orThrow();
  await game.pass('8 d');
  assert.equal((await bao.holdings.mine().orThrow()).gold, 60 + 500);
  game.check();
});
