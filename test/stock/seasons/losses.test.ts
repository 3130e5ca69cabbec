// A site is lost around a season's end, and returns from its backup.
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { LOSS_MS_MAX } from '../../../src/services/topology/backup-plan.ts';
import { SiteLoss } from '../../../src/sim/realms/site-loss.ts';
import { SimulatedGame } from '../../../src/sim/simulate/game.ts';
import { firstChanged } from '../../support/home-answers.ts';
import { untilNight } from '../../support/nightly.ts';
import {
  boardOf,
  enter,
  type Game,
  goldOfAll,
  idOf,
  PAID_MS,
  passToEnd,
  seasonWorld,
  statusOf,
} from '../../support/season-world.ts';

const STAFF = { by: 'mia', reason: 'cheats' };

/** Ann has 5 points in the hub's realm, and Bao has 6 in Asia. The backup has both, and the season ends in 20 s. */
async function beforeEnd(t: TestContext, realm: string, seed: number) {
  const game = new SimulatedGame(seasonWorld(), { seed, regions: true, realms: ['eu', 'asia'] });
  t.after(() => game.end());
  const lossOf = (site: string) => new SiteLoss(game, { realm: site, atMs: 1, forMs: 3_000, bootMs: [] }, () => {});
  const loss = lossOf(realm);
  const played = game as unknown as Game;
  await game.start();
  const [ann, bao] = [await enter(played, 'ann', 'eu'), await enter(played, 'bao', 'asia')];
  await passToEnd(played, ann, -35_000);
  const { endsAt } = await ann.seasons.top({}).orThrow();
  await loss.startBackup();
  await ann.field.earn({ points: 5 }).orThrow();
  await bao.field.earn({ points: 6 }).orThrow();
  const waitUntil = (afterEndMs: number) => game.wait(endsAt + afterEndMs - ann.session.now);
  await waitUntil(-20_000);
  const { bucket } = game.judged.cluster.world.backup ?? assert.fail();
  return {
    game: played,
    ann,
    bao,
    waitUntil,
    /** The backup gets no further entry of the site. */
    stallBackup: () => void t.mock.method(bucket, 'put', async () => ({ kind: 'unavailable', why: 'it is down' })),
    async loseSite(site = realm, thenMs = 7_200_000): Promise<void> {
      const lost = lossOf(site).happen([]);
      await game.wait(100);
      t.mock.restoreAll();
      await lost;
      await game.heal();
      await game.pass(`${thenMs} ms`);
    },
    /** Both realms show these points as final, and each rank has gone once to its player. */
    async assertPaid(annHas: number, baoHas: number): Promise<void> {
      const points = new Map([[ann, annHas] as const, [bao, baoHas] as const]);
      const ranked = annHas > baoHas ? [ann, bao] : [bao, ann];
      assert.deepEqual(await goldOfAll(...ranked), [1_000, 100]);
      for (const [at, player] of ranked.entries()) {
        assert.deepEqual(
          await boardOf(player, 1),
          ranked.map((each) => [idOf(each), points.get(each)]),
        );
        assert.deepEqual(await player.titles.mine().orThrow(), [at + 1]);
      }
      assert.deepEqual((await ann.fame.ranks().orThrow()).toSorted(), [1, 2], 'a shared row hears of each rank once');
    },
  };
}

// The backup lacks the site's last moments. Those have the reports, the ranks or the prizes.
for (const realm of ['eu', 'asia']) {
  for (const afterMs of [100, 450, 750, 1_500, 3_000]) {
    const skip = afterMs !== 1_500 && untilNight;
    test(`${realm} is lost ${afterMs} ms after a season's end, and each rank is paid once`, { skip }, async (t) => {
      const { waitUntil, loseSite, assertPaid } = await beforeEnd(t, realm, afterMs);
      await waitUntil(afterMs);
      await loseSite();
      await assertPaid(5, 6);
    });
  }
}

// The backup lacks Ann's winning points. They count if Asia has got the ranks, and else they are lost.
for (const [afterMs, annHas] of [
  [-500, 5],
  [100, 5],
  [PAID_MS, 15],
  [LOSS_MS_MAX + 20_000, 15],
] as const) {
  const skip = afterMs !== PAID_MS && untilNight;
  test(`a hub that is lost at ${afterMs} ms with its winner's points pays only one ranking`, { skip }, async (t) => {
    const { ann, bao, waitUntil, stallBackup, loseSite, assertPaid } = await beforeEnd(t, 'eu', 1);
    await waitUntil(-2_000);
    stallBackup();
    await ann.field.earn({ points: 10 }).orThrow();
    await bao.field.earn({ points: 1 }).orThrow();
    await waitUntil(afterMs);
    if (annHas === 15) await assertPaid(15, 7);
    await loseSite();
    await assertPaid(annHas, 7);
  });
}

test("a prize reaches its winner's home with the rows of its handlers, so no loss parts them", async (t) => {
  const { game, bao, waitUntil } = await beforeEnd(t, 'asia', 1);
  await waitUntil(0);
  const [home, calls] = [{ realm: 'asia', player: idOf(bao) }, ['holdings.mine', 'titles.mine']];
  assert.deepEqual(await firstChanged(game as unknown as SimulatedGame, home, calls), calls);
});

test('paid ranks stay if the hub loses the award and the ban that decided them', { skip: untilNight }, async (t) => {
  const { game, ann, waitUntil, stallBackup, loseSite, assertPaid } = await beforeEnd(t, 'eu', 2);
  const cho = await enter(game, 'cho', 'asia');
  await cho.field.earn({ points: 99 }).orThrow();
  await waitUntil(-3_000);
  stallBackup();
  const award = { player: idOf(ann), points: 10, key: 'final', earnedAt: Math.round(ann.session.now) };
  await game.call('seasons.award', award).orThrow();
  await game.call('moderation.ban', { player: idOf(cho), ...STAFF, forMs: 60_000 }).orThrow();
  await waitUntil(PAID_MS);
  await loseSite();
  await assertPaid(15, 6);
  assert.partialDeepStrictEqual(await game.call('seasons.award', award), { reason: 'season-closed' });
});

test('a winner whose account the hub has lost keeps the rank, and delays no prize', { skip: untilNight }, async (t) => {
  const { game, ann, bao, waitUntil, stallBackup, loseSite } = await beforeEnd(t, 'eu', 5);
  stallBackup();
  const dan = await enter(game, 'dan', 'eu');
  await dan.field.earn({ points: 99 }).orThrow();
  await waitUntil(PAID_MS);
  const ranks = await boardOf(bao, 1);
  await loseSite();
  assert.deepEqual([await boardOf(ann, 1), await goldOfAll(bao, ann)], [ranks, [100, 10]]);
  assert.partialDeepStrictEqual(await game.call('holdings.audit').orThrow(), { goldMinted: 110 });
  assert.deepEqual((await statusOf(game)).owed, []);
  game.check();
});

for (const sites of [['asia'], ['eu', 'eu'], ['eu', 'asia'], ['asia', 'eu']]) {
  test(`paid ranks outlast the loss of ${sites.join(' and then ')}`, { skip: untilNight }, async (t) => {
    const { ann, bao, waitUntil, stallBackup, loseSite, assertPaid } = await beforeEnd(t, 'eu', 3);
    await waitUntil(-2_000);
    stallBackup();
    await ann.field.earn({ points: 10 }).orThrow();
    await bao.field.earn({ points: 1 }).orThrow();
    await waitUntil(PAID_MS);
    for (const site of sites.slice(0, -1)) await loseSite(site, 1);
    await loseSite(sites.at(-1));
    await assertPaid(15, 7);
  });
}

test('a realm that staff have closed a season without gets the ranks before its prizes', async (t) => {
  const { game, ann, bao, waitUntil, stallBackup, loseSite, assertPaid } = await beforeEnd(t, 'eu', 4);
  await waitUntil(-2_000);
  stallBackup();
  await ann.field.earn({ points: 10 }).orThrow();
  await goldOfAll(bao);
  game.cut('asia');
  await waitUntil(8_000);
  await game.call('seasons.close', { season: 1 }).orThrow();
  await waitUntil(12_000);
  await game.heal();
  while ((await goldOfAll(bao))[0] === 0) await game.pass('500 ms');
  await loseSite();
  await assertPaid(15, 6);
});

test("a hub that is lost in the middle of a realm's report gets the whole report again", async (t) => {
  const { bao, waitUntil, stallBackup, loseSite, assertPaid } = await beforeEnd(t, 'eu', 1);
  await waitUntil(-2_000);
  stallBackup();
  await bao.field.earn({ points: 1 }).orThrow();
  await bao.field.praiseStrangers({ count: 5_000 }).orThrow();
  await waitUntil(2_000);
  await loseSite();
  await assertPaid(5, 7);
});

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
