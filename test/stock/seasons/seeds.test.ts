// Seeded seasons: players score across an end while servers die, realms are cut off, and a site returns from its backup.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Random } from '../../../src/base/random.ts';
import { SiteLoss } from '../../../src/sim/realms/site-loss.ts';
import { SimulatedGame } from '../../../src/sim/simulate/game.ts';
import { untilNight } from '../../support/nightly.ts';
import {
  boardOf,
  enter,
  type Game,
  goldOfAll,
  idOf,
  passToEnd,
  type Player,
  seasonWorld,
  startSeasons,
} from '../../support/season-world.ts';

const REALMS = ['eu', 'asia', 'us'];
const VICTIMS = REALMS.flatMap((realm) => [`leader of realm ${realm}`, `primary of realm ${realm}`] as const);
const PRIZES = [1_000, 100, 10];

const pick = <Item>(random: Random, items: readonly Item[]): Item =>
  items[random.integer(0, items.length - 1)] ?? assert.fail();

/** Each award is a power of two, so a score shows exactly which awards it has. */
async function play(seed: number): Promise<void> {
  const random = new Random(`seasons ${seed}`);
  const game = await startSeasons({ seed, realms: REALMS, zones: random.chance(1, 3) ? 1 : 0 });
  const players: Player[] = [];
  for (let at = 0; at < 5; at++) players.push(await enter(game, `hero-${at}`, REALMS[at % 3]));
  const [first = assert.fail()] = players;
  const { endsAt } = await first.seasons.top({}).orThrow();
  await passToEnd(game, first, -random.integer(5_000, 30_000));
  const awards: { player: Player; points: number; kind: string; askedAt: number; answeredAt: number }[] = [];
  for (let round = 0; round < 8; round++) {
    if (random.chance(1, 2)) game.cut(pick(random, REALMS));
    else game.kill(pick(random, VICTIMS));
    for (const [at, player] of players.entries()) {
      if (random.chance(1, 3)) continue;
      const [points, askedAt] = [2 ** (round * 3 + (at % 3)), player.session.now];
      const { kind } = await pick(random, [player.field, player.shop]).earn({ points });
      awards.push({ player, points, kind, askedAt, answeredAt: player.session.now });
    }
    await game.pass(`${random.integer(100, 12_000)} ms`);
    await game.heal();
    const traveller = pick(random, players);
    if ((await traveller.session.travel(pick(random, REALMS))).kind === 'done') await traveller.position.enter();
    await game.pass(`${random.integer(1, 1_500)} ms`);
  }
  await game.pass('3 min');

  const [ended, running] = [await boardOf(first, 1), await boardOf(first, 2)];
  const has = (board: number[][], { player, points }: (typeof awards)[number]) =>
    Number(((board.find(([id]) => id === idOf(player))?.[1] ?? 0) & points) !== 0);
  for (const award of awards) {
    const [before, after, at] = [has(ended, award), has(running, award), `seed ${seed}, ${award.points} points`];
    assert.ok(award.kind === 'uncertain' ? before + after <= 1 : before + after === Number(award.kind === 'done'), at);
    if (award.kind === 'done' && award.answeredAt < endsAt - 100) assert.equal(before, 1, at);
    if (award.askedAt > endsAt + 100) assert.equal(before, 0, at);
  }
  const counted = awards.reduce((sum, award) => sum + award.points * (has(ended, award) + has(running, award)), 0);
  assert.equal(
    [...ended, ...running].reduce((sum, [, points = 0]) => sum + points, 0),
    counted,
  );
  for (const player of players) {
    const rank = ended.findIndex(([id]) => id === idOf(player)) + 1;
    assert.deepEqual([await boardOf(player, 1), await boardOf(player, 2)], [ended, running]);
    assert.deepEqual(await goldOfAll(player), [PRIZES[rank - 1] ?? 0], `seed ${seed}`);
    assert.deepEqual(await player.titles.mine().orThrow(), PRIZES[rank - 1] ? [rank] : []);
  }
  game.check();
}

for (const seed of [1, 2, 3])
  test(`seed ${seed}: each point counts once in its season, and each rank is paid once`, () => play(seed));

test('thirty further seeds keep that promise', { skip: untilNight }, async () => {
  for (let seed = 4; seed < 34; seed++) await play(seed);
});

// The backup lacks the site's last moments. Those have the reports, the ranks or the prizes.
for (const realm of ['eu', 'asia']) {
  for (const afterMs of [100, 750, 1_500]) {
    test(`${realm} is lost ${afterMs} ms after a season's end, and each rank is paid once after its restore`, async () => {
      const game = new SimulatedGame(seasonWorld(), { seed: afterMs, regions: true, realms: ['eu', 'asia'] });
      const loss = new SiteLoss(game, { realm, atMs: 1, forMs: 3_000, bootMs: [] }, () => {});
      const played = game as unknown as Game;
      await game.start();
      const [ann, bao] = [await enter(played, 'ann', 'eu'), await enter(played, 'bao', 'asia')];
      await passToEnd(played, ann, -30_000);
      await loss.startBackup();
      await ann.field.earn({ points: 5 }).orThrow();
      await bao.field.earn({ points: 6 }).orThrow();
      await game.wait((await ann.seasons.top({}).orThrow()).endsAt + afterMs - ann.session.now);
      await loss.happen([]);
      await game.heal();
      await game.pass('2 h');
      const both = [ann, bao];
      assert.deepEqual(await goldOfAll(...both), [100, 1_000]);
      for (const [at, player] of both.entries()) {
        assert.deepEqual(await boardOf(player, 1), [
          [idOf(bao), 6],
          [idOf(ann), 5],
        ]);
        assert.deepEqual(await player.titles.mine().orThrow(), [2 - at]);
      }
      assert.deepEqual((await ann.fame.ranks().orThrow()).toSorted(), [1, 2], 'a shared row hears of each rank once');
      game.end();
    });
  }
}

test('a realm that goes back loses the points of its lost entries, and all later points count', async (t) => {
  const game = new SimulatedGame(seasonWorld(), { seed: 1, regions: true, realms: ['eu', 'asia'] });
  t.after(() => game.end());
  const loss = new SiteLoss(game, { realm: 'asia', atMs: 1, forMs: 3_000, bootMs: [] }, () => {});
  const played = game as unknown as Game;
  await game.start();
  const [ann, bao, cho] = [
    await enter(played, 'ann', 'eu'),
    await enter(played, 'bao', 'asia'),
    await enter(played, 'cho', 'asia'),
  ];
  await ann.field.earn({ points: 4 }).orThrow();
  await bao.field.earn({ points: 3 }).orThrow();
  await loss.startBackup();
  await game.pass('15 s');
  // The backup gets none of the later entries, and the hub gets their points.
  const { bucket } = game.judged.cluster.world.backup ?? assert.fail();
  const put = t.mock.method(bucket, 'put', async () => ({ kind: 'unavailable', why: 'it is down' }));
  for (const part of [bao.field, bao.shop, cho.field]) await part.earn({ points: 50 }).orThrow();
  await game.pass('12 s');
  assert.deepEqual((await boardOf(ann))[0], [idOf(bao), 103]);
  const lost = loss.happen([]);
  await game.wait(100);
  put.mock.restore();
  await lost;
  await game.heal();
  await game.pass('70 s');
  for (const part of [bao.field, bao.shop]) await part.earn({ points: 1 }).orThrow();
  await game.pass('15 s');
  for (const player of [ann, bao])
    assert.deepEqual(await boardOf(player), [
      [idOf(bao), 5],
      [idOf(ann), 4],
    ]);
});
