// The backup goes on while realms are silent, and has each of them at its own last moment.
import assert from 'node:assert/strict';
import test from 'node:test';
import { timeOfMoment } from '../../../src/base/moment.ts';
import { backupLines, backupTroubles, BackupWatch } from '../../../src/host/status/backup-watch.ts';
import { pauseFor } from '../../../src/runtime/in-pieces.ts';
import type { Bucket, Clock } from '../../../src/runtime/ports.ts';
import { findCut, listBackup, lostRealms } from '../../../src/services/backup/reader.ts';
import { type Realm, REALMS, RealmWorld } from './realm-world.ts';

const LOST_MS_MAX = 10_000;

function slowly(bucket: Bucket, clock: Clock): Bucket {
  return {
    get: (key) => pauseFor(clock, 100).then(() => bucket.get(key)),
    list: (prefix, range) => pauseFor(clock, 100).then(() => bucket.list(prefix, range)),
    put: () => assert.fail('a reader writes nothing'),
    remove: () => assert.fail('a reader removes nothing'),
    close: () => bucket.close(),
  };
}

const LOSSES: readonly (readonly Realm[])[] = [['asia'], ['eu'], ['asia', 'us'], ['us', 'eu']];
for (const lost of LOSSES) {
  test(`the backup has the last seconds of every realm after the loss of ${lost.join(' and ')}`, async (t) => {
    const world = await RealmWorld.start();
    const { bucket, seed } = world;
    assert.deepEqual((await findCut(bucket)).silent, []);
    const endMs = new Map<Realm, number>();
    for (const realm of lost) {
      world.silence(realm);
      endMs.set(realm, seed.clock.wallMs());
      await world.play(
        13,
        REALMS.filter((each) => !endMs.has(each)),
      );
    }
    const cut = await findCut(bucket);
    assert.deepEqual(new Set(cut.silent.map(({ realm }) => realm)), new Set(lost));
    for (const realm of REALMS) {
      const [atMs = 0, ...others] = new Set(world.logsOf(realm).map((log) => cut.momentOf(log)));
      assert.deepEqual(others, []);
      const lacksMs = (endMs.get(realm) ?? seed.clock.wallMs()) - atMs;
      t.diagnostic(`${realm} lacks ${lacksMs} ms`);
      assert.ok(lacksMs >= 0 && lacksMs <= LOST_MS_MAX);
      const last = world.written.get(realm)?.findLast((call) => call.atMs < atMs);
      assert.ok(Math.abs((await world.lastCallIn(cut, realm)) - (last?.atMs ?? 0)) <= 1_100);
    }
    assert.ok((await cut.readStore()).size >= 2);
    const [timeline] = await listBackup(bucket);
    assert.deepEqual([timeline?.spans.length, timeline?.gapUntil, timeline?.faults], [1, undefined, []]);
    const view = world.view(REALMS.filter((each) => !endMs.has(each)));
    assert.ok(Math.abs((view.newestAtMs ?? 0) - timeOfMoment(cut.moment)) <= 2_000);
    assert.deepEqual(new Set(view.realmsBehind?.map(({ realm }) => realm)), new Set(lost));
    assert.deepEqual(seed.failures, []);
  });
}

test('retention goes on beside a silent realm, and a reader always finds its last moment', async () => {
  const world = await RealmWorld.start(60_000);
  world.silence('asia');
  await world.play(10, ['eu', 'us']);
  const before = await findCut(world.bucket);
  const lastCallMs = await world.lastCallIn(before, 'asia');
  // This reader is so slow that uploads and sweeps happen between its requests.
  const slow = slowly(world.bucket, world.seed.clock);
  const readings: number[] = [];
  for (let left = 10; left > 0; left--) {
    const reading = findCut(slow).then((cut) => world.lastCallIn(cut, 'asia'));
    readings.push((await Promise.all([reading, world.play(12, ['eu', 'us'])]))[0]);
  }
  assert.deepEqual(new Set(readings), new Set([lastCallMs]));
  const cut = await findCut(world.bucket);
  assert.deepEqual([cut.silent, await world.lastCallIn(cut, 'asia')], [before.silent, lastCallMs]);
  const has = (words: string) => [...world.bucket.objects.values()].some((bytes) => Buffer.from(bytes).includes(words));
  assert.deepEqual([has('eu page 15.'), has('us page 15.'), has('eu page 135.')], [false, false, true]);
  assert.ok(((await listBackup(world.bucket))[0]?.spans[0]?.from ?? 0) > before.moment);
});

test('status names a silent realm and its last moment, and all is as before once it returns', async () => {
  const [world, watch] = [await RealmWorld.start(), new BackupWatch()];
  world.silence('asia');
  await world.play(2, REALMS);
  world.view(REALMS, watch);
  await world.play(30, REALMS);
  const [{ silent, moment }, view] = [await findCut(world.bucket), world.view(['eu', 'us'], watch)];
  assert.deepEqual(view.realmsBehind, [{ realm: 'asia', newestAtMs: silent[0]?.atMs }]);
  assert.match(JSON.stringify(backupLines(view)), /s old.*the realm asia is behind/);
  assert.match(backupTroubles(view)[0]?.text ?? '', /may lack all play since \S+ in the realm asia/);
  assert.match(lostRealms(await listBackup(world.bucket)).join(), /nothing of the realm asia after/);

  world.heal();
  await world.play(10, REALMS);
  const timelines = await listBackup(world.bucket);
  assert.deepEqual([timelines[0]?.spans.length, timelines[0]?.silences, lostRealms(timelines)], [1, [], []]);
  const during = await findCut(world.bucket, { atMs: timeOfMoment(moment) });
  assert.ok((await world.lastCallIn(during, 'asia')) > timeOfMoment(moment) - 2_000);
  assert.equal(world.view(REALMS, watch).isBehind, false);
});

const HOUR_MS = 3_600_000;
for (const [realm, aheadMs] of [
  ['asia', HOUR_MS],
  ['eu', HOUR_MS],
  ['eu', -HOUR_MS],
] as const) {
  test(`the backup keeps the right time while the clocks of ${realm} are ${aheadMs} ms ahead`, async () => {
    const world = await RealmWorld.start();
    const { seed, bucket } = world;
    const assertRight = async (): Promise<void> => {
      const { moment, silent } = await findCut(bucket);
      const ageMs = seed.clock.wallMs() - timeOfMoment(moment);
      assert.ok(ageMs >= 0 && ageMs <= LOST_MS_MAX && silent.length === 0, `it's ${ageMs} ms old`);
    };
    const troubles = () => JSON.stringify(seed.node(world.nodesOf(realm)[0]).status().troubles);
    world.setClocks(realm, aheadMs);
    await world.play(12, REALMS);
    await assertRight();
    assert.match(troubles(), /3600 s/);
    const restarted = world.nodesOf(realm).at(-1) ?? assert.fail();
    await seed.stop(restarted);
    seed.start(restarted);
    for (const other of seed.nodes.keys()) if (other !== restarted) seed.network.mend(restarted, other);
    await seed.clock.live(3_000);
    await world.play(12, REALMS);
    await assertRight();
    world.setClocks(realm, 0);
    await world.play(12, REALMS);
    await assertRight();
    assert.doesNotMatch(troubles(), /clock/);
  });
}

test('the backup follows a jump of the clocks that two realms share', async () => {
  const world = await RealmWorld.start();
  for (const realm of REALMS) world.setClocks(realm, HOUR_MS);
  await world.play(15, REALMS);
  const ageMs = world.seed.clock.wallMs() + HOUR_MS - timeOfMoment((await findCut(world.bucket)).moment);
  assert.ok(ageMs >= 0 && ageMs <= LOST_MS_MAX, `it's ${ageMs} ms old`);
});
