// Seasons across realms and zones: cuts, travel, merges, later realms, and publishes.
import assert from 'node:assert/strict';
import { test } from 'node:test';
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

async function twoRealms(options: object = {}) {
  const game = await startSeasons({ realms: ['eu', 'asia'], ...options });
  const [ann, bao] = [await enter(game, 'ann', 'eu'), await enter(game, 'bao', 'asia')];
  await ann.field.earn({ points: 5 }).orThrow();
  await bao.field.earn({ points: 3 }).orThrow();
  await game.pass('15 s');
  return { game, ann, bao };
}

test('a cut realm scores and reads on, and its late points decide the season in which they were earned', async () => {
  const { game, ann, bao } = await twoRealms({ pingMs: 150 });
  await passToEnd(game, ann, -60_000);
  await boardOf(bao);
  game.cut('asia');
  await bao.field.earn({ points: 2 }).orThrow();
  await bao.shop.earn({ points: 1 }).orThrow();
  await game.pass('15 s');
  assert.deepEqual(await boardOf(bao), [
    [idOf(bao), 6],
    [idOf(ann), 5],
  ]);
  assert.equal((await bao.seasons.around({}).orThrow()).mine?.rank, 1);

  await game.pass('2 min');
  await bao.field.earn({ points: 50 }).orThrow();
  await game.pass('25 min');
  assert.deepEqual(await boardOf(bao), [[idOf(bao), 50]]);
  const [, ended] = (await statusOf(game)).seasons;
  assert.deepEqual([ended?.state, ended?.waitsFor.map(({ realm }) => realm)], ['counting', ['asia', 'asia']]);
  assert.deepEqual(await goldOfAll(ann, bao), [0, 0]);

  await game.heal();
  await game.pass('3 min');
  assert.deepEqual(await goldOfAll(ann, bao), [100, 1_000]);
  for (const player of [ann, bao]) {
    assert.deepEqual(await boardOf(player, 1), [
      [idOf(bao), 6],
      [idOf(ann), 5],
    ]);
    assert.deepEqual(await boardOf(player), [[idOf(bao), 50]]);
  }
  game.check();
});

test('staff close a season without a lost realm, whose players get their prizes when it returns', async () => {
  const { game, ann, bao } = await twoRealms();
  assert.partialDeepStrictEqual(await game.call('seasons.close', { season: 1 }), { reason: 'season-runs' });
  await passToEnd(game, ann, -60_000);
  await boardOf(bao);
  game.cut('asia');
  await bao.field.earn({ points: 50 }).orThrow();
  await game.pass('7 min');
  assert.match(game.timeline, /season 1, which waits for asia, reached the limit season-wait/);
  for (let times = 0; times < 2; times++) await game.call('seasons.close', { season: 1 }).orThrow();
  await game.pass('3 min');
  assert.deepEqual(await goldOfAll(ann, bao), [1_000, 0]);
  assert.deepEqual((await statusOf(game)).owed, [{ realm: 'asia', prizes: 1 }]);

  await game.heal();
  await game.pass('2 min');
  assert.deepEqual(await goldOfAll(ann, bao), [1_000, 100]);
  assert.deepEqual(await boardOf(bao, 1), [
    [idOf(ann), 5],
    [idOf(bao), 3],
  ]);
  assert.deepEqual((await statusOf(game)).owed, []);
  game.check();
});

test('points add up through a travel and a merge, and a later realm sees the ranking and joins it', async () => {
  const { game, ann, bao } = await twoRealms();
  await ann.session.travel('asia').orThrow();
  await ann.position.enter();
  await ann.field.earn({ points: 5 }).orThrow();
  await game.addRealm('us');
  const uma = await enter(game, 'uma', 'us');
  await uma.field.earn({ points: 7 }).orThrow();
  await game.pass('15 s');
  assert.deepEqual(await boardOf(uma), [
    [idOf(ann), 10],
    [idOf(uma), 7],
    [idOf(bao), 3],
  ]);

  await bao.field.earn({ points: 20 }).orThrow();
  await game.mergeRealm('asia', 'us');
  await passToEnd(game, uma, PAID_MS);
  assert.deepEqual(await goldOfAll(bao, ann, uma), [1_000, 100, 10]);
  game.check();
});

test('a season waits for a zone, also for one that was merged', async () => {
  const { game, ann, bao } = await twoRealms();
  await ann.field.descend().orThrow();
  await passToEnd(game, ann, -120_000);
  const zone = await game.split('eu', { map: 'cave' });
  await ann.field.earn({ points: 10 }).orThrow();
  await game.merge(zone);
  await game.split('eu', { map: 'cave' });
  await passToEnd(game, ann, -1_000);
  await ann.field.earn({ points: 10 }).orThrow();
  await game.pass(`${PAID_MS} ms`);
  assert.deepEqual(await boardOf(bao, 1), [
    [idOf(ann), 25],
    [idOf(bao), 3],
  ]);
  game.check();
});

test("after a publish of another length, a later realm keeps the running season's end", async () => {
  const game = await startSeasons({ realms: ['eu', 'asia'] }, seasonWorld({ days: 1 }));
  const [ann, bao] = [await enter(game, 'ann', 'eu'), await enter(game, 'bao', 'asia')];
  await game.publish(seasonWorld({ days: 28 }));
  await game.addRealm('us');
  const uma = await enter(game, 'uma', 'us');
  for (const [at, player] of [ann, bao, uma].entries()) await player.field.earn({ points: 3 - at }).orThrow();
  const ends = await Promise.all([ann, bao, uma].map(async (each) => (await each.seasons.top({}).orThrow()).endsAt));
  assert.ok(new Set(ends).size === 1 && Math.max(...ends) - ann.session.now <= DAY_MS);
  await passToEnd(game, ann, PAID_MS);
  await uma.field.earn({ points: 9 }).orThrow();
  await game.pass('15 s');
  assert.deepEqual([await boardOf(bao), await goldOf(uma)], [[[idOf(uma), 9]], 10]);
});
