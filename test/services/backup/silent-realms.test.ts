// The backup goes on while realms are silent, and has each of them at its own last moment.
import assert from 'node:assert/strict';
import test from 'node:test';
import { findCut, listBackup } from '../../../src/services/backup/reader.ts';
import { type Realm, REALMS, RealmWorld } from './realm-world.ts';

const LOST_MS_MAX = 10_000;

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
    assert.deepEqual(seed.failures, []);
  });
}

test('retention goes on beside a silent realm, and keeps its last moment', async () => {
  const world = await RealmWorld.start(60_000);
  world.silence('asia');
  await world.play(10, ['eu', 'us']);
  const before = await findCut(world.bucket);
  const lastCallMs = await world.lastCallIn(before, 'asia');
  await world.play(120, ['eu', 'us']);
  const cut = await findCut(world.bucket);
  assert.deepEqual([cut.silent, await world.lastCallIn(cut, 'asia')], [before.silent, lastCallMs]);
  const has = (words: string) => [...world.bucket.objects.values()].some((bytes) => Buffer.from(bytes).includes(words));
  assert.deepEqual([has('eu page 15.'), has('us page 15.'), has('eu page 135.')], [false, false, true]);
  assert.ok(((await listBackup(world.bucket))[0]?.spans[0]?.from ?? 0) > before.moment);
});
