// Seasons in a world of one realm: points, ranks, prizes, staff and publishes.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventTo, feature, world } from 'bluemarble';
import { seasons } from 'bluemarble/stock';
import { simulate } from 'bluemarble/test';
import { STORE } from '../../../src/wire/calls/levels.ts';
import { integer, object } from '../../../src/wire/schema.ts';
import { LinkedHomes, type WatchedLog } from '../../support/linked-homes.ts';
import {
  boardOf,
  DAY_MS,
  enter,
  goldOf,
  goldOfAll,
  idOf,
  PAID_MS,
  passToEnd,
  seasonWorld,
  startSeasons,
  statusOf,
} from '../../support/season-world.ts';

const STAFF = { reason: 'cheats', by: 'mia' };

async function three(options: Parameters<typeof startSeasons>[0] = {}, made = seasonWorld({}, false)) {
  const game = await startSeasons(options, made);
  const [ann, bob, cid] = [await enter(game, 'ann'), await enter(game, 'bob'), await enter(game, 'cid')];
  return { game, ann, bob, cid };
}

for (const [shape, options] of Object.entries({ 'one log': {}, 'shards and a ping': { shards: 3, pingMs: 150 } })) {
  test(`with ${shape}, points of every guarantee make one ranking, which pays each rank once`, async () => {
    const { game, ann, bob, cid } = await three(options);
    const dan = await enter(game, 'dan');
    const paid: number[] = [];
    bob.seasons.paid.on(({ rank }) => paid.push(rank));
    await ann.field.earn({ points: 5 }).orThrow();
    await bob.field.earn({ points: 4 }).orThrow();
    await bob.shop.earn({ points: 4 }).orThrow();
    await cid.notes.earn({ points: 2 }).orThrow();
    await dan.shop.earn({ points: 1 }).orThrow();
    await game.pass('15 s');
    const ranking = [
      [idOf(bob), 8],
      [idOf(ann), 5],
      [idOf(cid), 3],
      [idOf(dan), 1],
    ];
    for (const player of [ann, bob, cid, dan]) assert.deepEqual(await boardOf(player), ranking);
    const { mine, rows } = await dan.seasons.around({ max: 3 }).orThrow();
    assert.deepEqual([mine?.rank, rows.map(({ rank }) => rank)], [4, [2, 3, 4]]);

    await passToEnd(game, ann, PAID_MS);
    assert.deepEqual(await goldOfAll(ann, bob, cid, dan), [100, 1_000, 10, 0]);
    assert.deepEqual([await boardOf(cid), await boardOf(cid, 1), paid], [[], ranking, [1]]);
    assert.equal((await dan.seasons.around({ season: 1 }).orThrow()).mine?.rank, 4);
    await game.pass('15 d');
    assert.deepEqual(await goldOfAll(ann, bob, cid, dan), [100, 1_000, 10, 0]);
    assert.deepEqual([await ann.titles.mine().orThrow(), await dan.titles.mine().orThrow()], [[2], []]);
    const listed = await ann.seasons.list().orThrow();
    assert.deepEqual(
      listed.map(({ season, state, players }) => `${season} ${state} ${players}`),
      ['4 running 0', '3 final 0', '2 final 0', '1 final 4'],
    );
    game.check();
  });
}

test('a point counts for the season in which it was earned, and the earlier of two equal scores wins', async () => {
  const { game, ann, bob, cid } = await three();
  await passToEnd(game, ann, -3_000);
  for (const player of [cid, ann]) {
    await player.field.earn({ points: 5 }).orThrow();
    await game.pass('1 s');
  }
  await game.pass('1100 ms');
  await bob.field.earn({ points: 9 }).orThrow();
  await game.pass('15 s');
  assert.deepEqual(await boardOf(ann, 1), [
    [idOf(cid), 5],
    [idOf(ann), 5],
  ]);
  assert.deepEqual(await boardOf(ann), [[idOf(bob), 9]]);
});

test('a refused rule awards nothing, also if another log refuses it, and a client has no call for points', async () => {
  const { game, ann, bob } = await three();
  assert.equal((await ann.shop.fail({ points: 5 })).kind, 'rejected');
  assert.equal((await ann.field.buy({ isPaid: false })).kind, 'rejected');
  await bob.field.buy({ isPaid: true }).orThrow();
  await game.pass('15 s');
  assert.deepEqual(await boardOf(ann), [[idOf(bob), 7]]);
  const offered = seasonWorld().find(({ name }) => name === 'seasons')?.commands ?? {};
  assert.deepEqual(
    Object.keys(offered).filter((name) => offered[name]?.by === 'player'),
    ['claim'],
  );
});

test("a service's award counts once for its key, and not after its season has closed", async () => {
  const { game, ann } = await three();
  const award = { player: idOf(ann), points: 3, key: 'match 1', earnedAt: Math.round(ann.session.now) };
  for (const args of [award, award, { ...award, key: 'match 2' }]) await game.call('seasons.award', args).orThrow();
  assert.deepEqual(await boardOf(ann), [[idOf(ann), 6]]);
  await passToEnd(game, ann, 10_000);
  assert.partialDeepStrictEqual(await game.call('seasons.award', { ...award, key: 'late' }), {
    reason: 'season-closed',
  });
});

for (const [shape, options] of Object.entries({ 'one log': {}, realms: { realms: ['eu', 'asia'] } })) {
  test(`with ${shape}, points for a player who doesn't exist take no rank and no prize`, async () => {
    const game = await startSeasons(options);
    const bao = await enter(game, 'bao', 'realms' in options ? 'asia' : 'eu');
    await bao.field.earn({ points: 1 }).orThrow();
    await bao.field.praise({ player: 777 }).orThrow();
    await game.call('seasons.award', { player: 778, points: 9, key: 'typo' }).orThrow();
    await game.call('seasons.reinstate', { player: 778 }).orThrow();
    await game.pass('15 s');
    assert.deepEqual(await boardOf(bao), [[idOf(bao), 1]]);
    await passToEnd(game, bao, PAID_MS);
    assert.deepEqual([await boardOf(bao, 1), await goldOf(bao)], [[[idOf(bao), 1]], 1_000]);
  });
}

test("a publish can't remove the points of regions until the regions have sent theirs", async () => {
  const season = seasons({ days: 7 });
  const field = feature('regional', { points: season.points }).commands({
    earn: ({ points, player }) => points.award(player, 5),
  });
  const options = { topology: 'small', stock: [season] } as const;
  const game = await simulate(world({ field }, options));
  const ann = await game.player('ann');
  await game.pass(`${10_100 - (Math.round(ann.session.now) % 10_000)} ms`);
  await ann.field.earn().orThrow();
  const without = world({ field: feature('regional', {}) }, options);
  await assert.rejects(game.publish(without), /has points of the season that it hasn't sent yet/);
  await game.pass('15 s');
  await game.publish(without);
  assert.equal((await ann.seasons.top({}).orThrow()).rows[0]?.points, 5);
});

test('a repeat of an award changes nothing while its season runs, also after a week', async () => {
  const { game, ann } = await three({}, seasonWorld({ days: 9 }, false));
  await passToEnd(game, ann, PAID_MS);
  const award = { player: idOf(ann), points: 3, key: 'match 1' };
  await game.call('seasons.award', award).orThrow();
  await game.pass('8 d');
  await game.call('seasons.award', award).orThrow();
  assert.deepEqual(await boardOf(ann), [[idOf(ann), 3]]);
  // The hub forgets the keys of a final season.
  await game.pass('7 d');
  await game.call('seasons.award', award).orThrow();
  assert.deepEqual(await boardOf(ann), [[idOf(ann), 3]]);
});

test('one key gives points to each player of a match', async () => {
  const { game, ann, bob } = await three();
  for (const each of [ann, bob, ann])
    await game.call('seasons.award', { player: idOf(each), points: 3, key: 'match 1' }).orThrow();
  assert.deepEqual(await boardOf(ann), [
    [idOf(ann), 3],
    [idOf(bob), 3],
  ]);
});

/** One command makes two convergent features award points for each of many events. */
async function awardedByHandlers() {
  const season = seasons({ days: 7 });
  const hit = { name: 'duel.hit', args: object({ player: integer(1, 1_000) }) };
  const duel = feature('linearizable', { hit: eventTo(hit, () => [STORE]) }).commands({
    strike({ send, player }) {
      for (let hits = 0; hits < 110; hits++) send('hit', { player });
    },
  });
  const scoring = (each: number) =>
    feature('convergent', { points: season.points }).onEvent(hit, ({ points }, { player }) => {
      for (let times = 0; times < 5; times++) points.award(player, each);
    });
  const game = await simulate(world({ duel, small: scoring(1), large: scoring(1_000) }, { stock: [season] }));
  const ann = await game.player('ann');
  const earnedAt = Math.round(ann.session.now);
  const first = { player: ann.session.player, points: 1_000_000, key: 'first', earnedAt };
  await game.call('seasons.award', first).orThrow();
  await ann.duel.strike().orThrow();
  await game.pass('20 s');
  return { game, first, pointsOf: async () => (await ann.seasons.top({}).orThrow()).rows[0]?.points };
}

test("each award of a convergent handler counts, and the hub keeps only a player's latest keys", async () => {
  const { game, first, pointsOf } = await awardedByHandlers();
  assert.equal(await pointsOf(), 1_550_550);
  assert.partialDeepStrictEqual(await game.call('seasons.award', first), { reason: 'too-late' });
  assert.equal(await pointsOf(), 1_550_550);
});

test('a watch follows the ranking, and moves on to the next season', async () => {
  const { game, ann, bob } = await three({ shards: 3 });
  let seen = '';
  ann.seasons.top.watch({}, ({ season, rows }) => (seen = `${season}: ${rows.map(({ points }) => points).join()}`));
  await bob.field.earn({ points: 5 }).orThrow();
  await game.pass('20 s');
  assert.equal(seen, '1: 5');
  await passToEnd(game, ann, 20_000);
  assert.equal(seen, '2: ');
});

test('a prize waits for room in a bag, and reaches a player whose goods are held', async () => {
  const prize = { gold: 5, items: ['crown'], stacks: { gems: 2 } };
  const { game, ann, bob, cid } = await three({ shards: 3 }, seasonWorld({ pays: () => prize }, false));
  for (const player of [ann, bob, cid]) await player.field.earn({ points: 1 }).orThrow();
  for (const player of [ann, cid]) await player.shop.fill().orThrow();
  await passToEnd(game, ann, -5_000);
  await game.call('moderation.hold', { player: idOf(bob), ...STAFF, forMs: DAY_MS }).orThrow();
  await game.pass('2 h');
  assert.deepEqual(await goldOfAll(ann, bob, cid), [0, 5, 0]);
  assert.partialDeepStrictEqual(await ann.seasons.prizes().orThrow(), [{ season: 1, rank: 1, items: ['crown'] }]);
  assert.deepEqual(await ann.seasons.claim().orThrow(), { waiting: 1 });

  for (const player of [ann, cid]) await player.shop.empty().orThrow();
  assert.deepEqual(await ann.seasons.claim().orThrow(), { waiting: 0 });
  await game.pass('1 d');
  for (const player of [ann, bob, cid]) {
    const { gold, items, stacks } = await player.holdings.mine().orThrow();
    assert.deepEqual(
      [gold, items.map(({ kind }) => kind), stacks],
      [5, ['crown'], [{ kind: 'gems', count: 2, locked: 0 }]],
    );
  }
  game.check();
});

test('banned, erased and removed players get no rank, and the others move up', async () => {
  const { game, ann, bob, cid } = await three({ shards: 3 });
  const [dan, eve, fay] = [await enter(game, 'dan'), await enter(game, 'eve'), await enter(game, 'fay')];
  for (const [at, player] of [ann, bob, cid, dan, eve, fay].entries())
    await player.field.earn({ points: 10 - at }).orThrow();
  // Their points haven't reached the hub yet.
  for (const player of [cid, eve]) await game.call('seasons.remove', { player: idOf(player) }).orThrow();
  await game.pass('15 s');
  await game.call('moderation.ban', { player: idOf(ann), ...STAFF, forMs: 20 * DAY_MS }).orThrow();
  await game.call('erasures.erase', { player: idOf(bob), by: 'mia', days: 0 }).orThrow();
  await game.call('moderation.ban', { player: idOf(dan), ...STAFF, forMs: 60_000 }).orThrow();
  await game.pass('15 s');
  assert.deepEqual(await boardOf(fay), [[idOf(fay), 5]]);
  const removed = await game.call('seasons.of', { player: idOf(cid) }).orThrow();
  assert.deepEqual(removed, { season: 1, rank: null, points: 8, isRemoved: true });
  await game.call('seasons.reinstate', { player: idOf(eve) }).orThrow();

  await passToEnd(game, fay, PAID_MS);
  assert.deepEqual(await boardOf(fay, 1), [
    [idOf(dan), 7],
    [idOf(eve), 6],
    [idOf(fay), 5],
  ]);
  assert.partialDeepStrictEqual(await game.call('holdings.audit').orThrow(), { goldMinted: 1_110 });
  assert.deepEqual(await goldOfAll(cid, eve, fay), [0, 100, 10]);
  const late = await game.call('seasons.remove', { player: idOf(fay), season: 1 });
  assert.partialDeepStrictEqual(late, { reason: 'season-closed' });
});

test('a publish changes the prizes and later seasons, but not the end of the running one', async () => {
  const { game, ann } = await three({ shards: 3 });
  await ann.field.earn({ points: 1 }).orThrow();
  const { endsAt } = await ann.seasons.top({}).orThrow();
  await game.publish(seasonWorld({ days: 1, beginsAt: 3_600_000, pays: () => ({ gold: 7 }) }, false));
  await ann.field.earn({ points: 1 }).orThrow();
  await passToEnd(game, ann, 10_000);
  await ann.field.earn({ points: 5 }).orThrow();
  assert.partialDeepStrictEqual(await ann.seasons.top({}).orThrow(), { beginsAt: endsAt, endsAt: endsAt + 3_600_000 });
  await passToEnd(game, ann, PAID_MS);
  assert.deepEqual([await boardOf(ann, 1), await boardOf(ann, 2)], [[[idOf(ann), 2]], [[idOf(ann), 5]]]);
  assert.equal(await goldOf(ann), 14);
  game.check();
});

test('an old season keeps its best hundred, and the world remembers fifty seasons', async () => {
  const { game, ann } = await three({ shards: 2 }, seasonWorld({ days: 1, pays: undefined }, false));
  for (let further = 4; further <= 120; further++) (await game.player(`player${further}`)).session.close();
  for (let player = 1; player <= 120; player++)
    await game.call('seasons.award', { player, points: player, key: `${player}` }).orThrow();
  const lastOf = async () => (await ann.seasons.top({ season: 1, offset: 95, max: 50 }).orThrow()).rows.at(-1)?.rank;
  await passToEnd(game, ann, PAID_MS);
  assert.equal(await lastOf(), 120);
  await game.pass('9 d');
  assert.equal(await lastOf(), 100);
  await game.pass('45 d');
  assert.partialDeepStrictEqual(await ann.seasons.top({ season: 1 }), { reason: 'no-such-season' });
  assert.equal((await statusOf(game)).seasons.length, 50);
});

test('a ranking of many portions waits for a silent shard, and reaches every shard whole', () => {
  const season = seasons({ days: 1, pays: (rank) => (rank === 1_000 ? { gold: 1 } : undefined) });
  const homes = new LinkedHomes(world({}, { stock: [season], newPlayers: { gold: 0 } }));
  const { hub, shards } = homes;
  for (let player = 1; player <= 1_000; player++) {
    homes.enter(player);
    assert.equal(hub.serve('seasons.award', { player, points: player, key: 'all', earnedAt: null }).kind, 'done');
  }
  const ended = () => hub.query(0, 'seasons.status').value.seasons.at(-1);
  homes.wait(ended().endsAt - hub.timeMs - 1_000);
  while (hub.stateOf('$season-board').seasons.inOrder()[0].state === 'open') homes.pass(100);
  homes.stopped.add(shards[1]);
  for (let steps = 0; steps < 50; steps++) homes.pass(200);
  assert.partialDeepStrictEqual(ended(), { state: 'counting', waitsFor: [{ log: shards[1].number }] });
  homes.stopped.clear();
  for (let steps = 0; steps < 200; steps++) homes.pass(200);
  const ranksIn = (shard: WatchedLog) => shard.stateOf('$season-board').results.inOrder();
  assert.equal(ranksIn(hub).length, 1_000);
  for (const shard of shards) assert.deepEqual(ranksIn(shard), ranksIn(hub));
  assert.equal(homes.goodsOf(1).gold, 1);
});

test('a world without a catalogue or regions pays gold and items', async () => {
  const season = seasons({ days: 1, pays: (_rank, players) => ({ gold: players, items: ['cup'] }) });
  const play = feature('linearizable', { points: season.points }).commands({
    win: ({ points, player }) => points.award(player, 1),
  });
  const game = await simulate(world({ play }, { stock: [season] }));
  const ann = await game.player('ann');
  await ann.play.win().orThrow();
  await game.pass('25 h');
  assert.partialDeepStrictEqual(await ann.holdings.mine().orThrow(), { gold: 1, items: [{ kind: 'cup' }] });
});

test('a mistake in the options stops the world file, and says what to write', () => {
  const season = seasons({ days: 1 });
  const mistakes: readonly [() => unknown, RegExp][] = [
    [() => seasons({ days: 0.5 }), /days of seasons\(\) must be a whole number/],
    [() => seasons({ days: 7, weeks: 1 } as never), /has no option "weeks"/],
    [() => seasons({ days: 7, beginsAt: 'monday' as never }), /write Date\.UTC/],
    [() => seasonWorld({ pays: () => 500 as never }), /the prize for rank 1 needs an object/],
    [() => seasonWorld({ pays: (rank) => ({ gold: 100 / rank }) }), /rank 3 needs a whole number/],
    [() => seasonWorld({ pays: () => ({ items: ['crwon'] }) }), /lists "crwon" in items/],
    [() => seasonWorld({ pays: () => ({ stacks: { crown: 1 } }) }), /has "crown" in stacks/],
    [() => world({ play: feature('regional', { points: season.points }) }), /list its result in world/],
    [
      () => world({ play: feature('regional', {}).on(season, 'placed', () => {}) }, { stock: [season] }),
      /linearizable/,
    ],
  ];
  for (const [make, sentence] of mistakes) assert.throws(make, sentence);
});
