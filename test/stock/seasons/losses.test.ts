// A site is lost around a season's end, and returns from its backup.
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { LOSS_MS_MAX } from '../../../src/services/topology/backup-plan.ts';
import { SiteLoss } from '../../../src/sim/realms/site-loss.ts';
import { SimulatedGame } from '../../../src/sim/simulate/game.ts';
import { BACKUP_WAIT_MS } from '../../../src/stock/seasons/closing.ts';
import { untilNight } from '../../support/nightly.ts';
import { boardOf, enter, type Game, goldOfAll, idOf, passToEnd, seasonWorld } from '../../support/season-world.ts';

/** Ann has 5 points in the hub's realm, and Bao has 6 in Asia. The backup has both, and the season ends in 20 s. */
async function beforeEnd(t: TestContext, realm: string, seed: number) {
  const game = new SimulatedGame(seasonWorld(), { seed, regions: true, realms: ['eu', 'asia'] });
  t.after(() => game.end());
  const loss = new SiteLoss(game, { realm, atMs: 1, forMs: 3_000, bootMs: [] }, () => {});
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
    ann,
    bao,
    waitUntil,
    /** The backup gets no further entry of the site. */
    stallBackup: () => void t.mock.method(bucket, 'put', async () => ({ kind: 'unavailable', why: 'it is down' })),
    async loseSite(): Promise<void> {
      const lost = loss.happen([]);
      await game.wait(100);
      t.mock.restoreAll();
      await lost;
      await game.heal();
      await game.pass('2 h');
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
  for (const afterMs of [100, 750, BACKUP_WAIT_MS + 750, BACKUP_WAIT_MS + 1_500]) {
    const skip = afterMs !== BACKUP_WAIT_MS + 1_500 && untilNight;
    test(`${realm} is lost ${afterMs} ms after a season's end, and each rank is paid once`, { skip }, async (t) => {
      const { waitUntil, loseSite, assertPaid } = await beforeEnd(t, realm, afterMs);
      await waitUntil(afterMs);
      await loseSite();
      await assertPaid(5, 6);
    });
  }
}

for (const afterMs of [-500, 900, 3_000, LOSS_MS_MAX]) {
  const skip = afterMs !== 3_000 && untilNight;
  test(`a hub that is lost at ${afterMs} ms with its winner's points pays only the new ranks`, { skip }, async (t) => {
    const { ann, bao, waitUntil, stallBackup, loseSite, assertPaid } = await beforeEnd(t, 'eu', 1);
    await waitUntil(-2_000);
    stallBackup();
    await ann.field.earn({ points: 10 }).orThrow();
    await bao.field.earn({ points: 1 }).orThrow();
    await waitUntil(afterMs);
    await loseSite();
    await assertPaid(5, 7);
  });
}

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
