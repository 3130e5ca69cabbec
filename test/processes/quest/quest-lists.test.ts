// Quest's auction and ladder, from a stored world to prizes in two realms.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import 'bluemarble/register';
import { feature, t, table, takes, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import type { Loose } from '../../support/linked-homes.ts';

const quest: Loose = {};
for (const file of ['goods', 'market', 'ladder', 'field-parts', 'hero-parts', 'dungeon'])
  Object.assign(quest, await import(`../../../examples/quest/rules/${file}.ts`));
const { goods, market, ladder, dungeon } = quest;
const WEEK_MS = 7 * 86_400_000;
const OPTIONS = {
  topology: 'small',
  stock: [quest.party],
  newPlayers: { gold: 60, items: ['dagger'] },
} as const;
const field = quest.fieldParts.commands({
  score: takes({ points: t.int }, ({ send, player }: Loose, { points }) => send('scored', { player, points })),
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

test('a stored quest keeps its lots and scores, and its prizes go to the best unbanned heroes of all realms', async () => {
  const game: Loose = await simulate(world({ ...stored, ...rest }, OPTIONS));
  const [seller, bidder] = [await game.player('ann'), await game.player('bob')];
  await seller.market.sellTo({ bidder: bidder.session.player }).orThrow();
  await seller.ladder.score().orThrow();
  await game.publish(world({ market, ladder, ...rest }, OPTIONS));
  await game.addRealm('asia');
  const heroes = [seller, bidder];
  for (const name of ['chen', 'dan', 'eve']) heroes.push(await game.player(name, 'asia'));
  const [ann, bob, chen, dan, eve] = heroes;
  for (const hero of heroes) await hero.position.enter();
  const [lot] = await bob.market.lots().orThrow();
  assert.deepEqual([lot.bid, lot.bidder], [10, bob.session.player]);
  await chen.market.bid({ seller: lot.seller, lot: lot.lot, gold: 20 }).orThrow();

  for (const [hero, points] of [
    [bob, 10],
    [chen, 40],
    [dan, 20],
    [eve, 50],
  ])
    await hero.field.score({ points }).orThrow();
  await ann.session.travel('asia').orThrow();
  const ban = { reason: 'Cheating.', note: '', report: null, by: 'mia', forMs: 2 * WEEK_MS };
  await game.call('moderation.ban', { player: eve.session.player, ...ban }).orThrow();
  await game.pass('5 s');
  const { rows } = await dan.ladder.best().orThrow();
  assert.deepEqual(
    rows.map(({ points }: Loose) => points),
    [40, 30, 20],
  );
  for (let day = 0; day < 9; day++) await game.pass('1 d');
  const golds = await Promise.all(
    [ann, bob, chen, dan].map(async (hero) => (await hero.holdings.mine().orThrow()).gold),
  );
  assert.deepEqual(golds, [60 + 20 + 200, 60, 60 - 20 + 500, 60 + 100]);
  game.check();
});

test('no prize is paid again for a realm that was cut off for the whole counting', async () => {
  const game: Loose = await simulate(world({ ladder, ...rest }, OPTIONS), { realms: ['eu', 'asia'] });
  const heroes = [await game.player('ann', 'eu'), await game.player('bao', 'asia')];
  for (const [at, hero] of heroes.entries()) {
    await hero.position.enter();
    await hero.field.score({ points: at + 1 }).orThrow();
  }
  await game.pass('2 s');
  game.cut('asia');
  for (const span of ['7 d', '2 d']) await game.pass(span);
  await game.heal();
  for (const span of ['10 s', '2 d']) await game.pass(span);
  assert.equal((await game.call('holdings.audit').orThrow()).goldMinted, 60 + 60 + 500);
});
