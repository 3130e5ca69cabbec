// A boss fight goes on while its tile moves between a region and a zone.
import assert from 'node:assert/strict';
import test from 'node:test';

import { BossFight } from '../../support/boss-fight.ts';
import { MERGE, SPLIT, ZONE } from '../../support/edge-world.ts';
import { untilNight } from '../../support/nightly.ts';

const standIn = (fight: BossFight, count: number) =>
  fight.until(`${count} stand in the zone`, () => fight.playersIn(ZONE) === count);

test('players fight across the edge while the tile goes to a zone and comes back, and nobody waits 300 ms', async () => {
  const fight = await BossFight.begin(1_000);
  assert.equal(await fight.change(SPLIT), 'done');
  assert.equal(await fight.change(SPLIT), 'done');
  assert.match(await fight.change({ ...SPLIT, nonce: 2 }), /isn't finished|needs a running region node/);
  await fight.finished();
  await standIn(fight, 2);
  const before = fight.fighters.map(({ strikes }) => strikes);
  await fight.until('all strike on', () => fight.fighters.every(({ strikes }, at) => strikes > (before[at] ?? 0) + 5));
  assert.equal(await fight.change(MERGE), 'done');
  await fight.finished();
  await standIn(fight, 0);
  assert.equal(await fight.change({ ...SPLIT, nonce: 3 }), 'done');
  await fight.finished();
  await standIn(fight, 2);
  assert.deepEqual(
    fight.world.latestTopology.regions.slice(4).map(({ name }) => name),
    [ZONE],
    'the spare zone is used again',
  );
  assert.ok(
    fight.fighters.every(({ isDone }) => !isDone),
    'the boss has lived through all moves',
  );
  await fight.finish();
  for (const { longestWaitMs } of fight.fighters) assert.ok(longestWaitMs < 300, `${longestWaitMs} ms`);
});

const KILLS = ['eu', ZONE].flatMap((log) => [0, 100, 160, 220, 300].map((afterMs) => ({ log, afterMs })));

for (const { log, afterMs } of KILLS) {
  test(
    `no strike is lost or doubled if the primary of ${log} dies ${afterMs} ms into a split and a merge`,
    { skip: untilNight },
    async () => {
      const fight = await BossFight.begin(1_500);
      const { world } = fight;
      const dies = async (): Promise<void> => {
        const atMs = world.clock.monotonicMs() + afterMs;
        await fight.until('it is time', () => world.clock.monotonicMs() >= atMs);
        await fight.failOver(log);
        await fight.finished();
      };
      assert.equal(await fight.change(SPLIT), 'done');
      await fight.until('the zone runs', () => world.primaryOf(ZONE) !== undefined);
      await dies();
      await standIn(fight, 2);
      assert.equal(await fight.change(MERGE), 'done');
      await dies();
      await standIn(fight, 0);
      await fight.finish();
    },
  );
}
