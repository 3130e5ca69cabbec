// A realm that is down while a timeline begins keeps its last moment from the timeline before.
import assert from 'node:assert/strict';
import test from 'node:test';
import { timeOfMoment } from '../../../src/base/moment.ts';
import { awaitedRealms, hasRecentMoment } from '../../../src/host/status/backup-watch.ts';
import { findLogsAt } from '../../../src/services/backup/logs-at-moment.ts';
import { findCut, listBackup, lostPlay, lostRealms } from '../../../src/services/backup/reader.ts';
import { withTimeline } from '../../../src/services/backup/timeline.ts';
import { findRealmMoment } from '../../../src/services/restore/realm-moment.ts';
import { restoredTopology, silentLogsOf } from '../../../src/services/restore/restored-topology.ts';
import { findRealm } from '../../../src/services/topology/realms.ts';
import { parseTopology } from '../../../src/services/topology/topology.ts';
import { type Realm, RealmWorld } from './realm-world.ts';

const LOST_MS_MAX = 10_000;
const LIVING: readonly Realm[] = ['eu', 'asia'];

/** Returns the newest cut, which must have the last seconds of these realms. */
async function recentCut(world: RealmWorld, realms: readonly Realm[]): ReturnType<typeof findCut> {
  const cut = await findCut(world.bucket);
  assert.equal(cut.timeline, world.topology.timeline?.id);
  for (const realm of realms) {
    const lacksMs = world.seed.clock.wallMs() - (await world.lastCallIn(cut, realm));
    assert.ok(lacksMs <= LOST_MS_MAX, `${realm} lacks ${lacksMs} ms`);
  }
  return cut;
}

test('play after two accepted losses can be restored while a realm stays down, and that realm too', async () => {
  const world = await RealmWorld.start(60_000);
  const { bucket } = world;
  world.silence('us');
  await world.play(10, LIVING);
  const before = await findCut(bucket);
  const lastCallMs = await world.lastCallIn(before, 'us');
  for (const realm of LIVING) {
    await world.acceptLoss(realm, LIVING);
    await world.play(realm === 'eu' ? 20 : 100, LIVING);
    const cut = await recentCut(world, LIVING);
    assert.notEqual(cut.timeline, before.timeline);
    assert.deepEqual([cut.silent, await world.lastCallIn(cut, 'us')], [before.silent, lastCallMs]);
    assert.ok((await cut.readStore()).size >= 2);

    const us = findRealm(world.topology, 'us') ?? assert.fail();
    const found = await findRealmMoment(bucket, world.topology, us);
    assert.deepEqual([found.timeline, found.atMs], [before.timeline, before.silent[0]?.atMs]);
    const logs = await findLogsAt(bucket, found);
    for (const log of world.logsOf('us')) assert.deepEqual(await logs.read(log), await cut.read(log));

    const [timelines, view] = [await listBackup(bucket), world.view(LIVING)];
    assert.deepEqual([lostPlay(timelines), timelines.flatMap(({ faults }) => faults)], [undefined, []]);
    assert.match(lostRealms(timelines).join(), /nothing of the realm us after/);
    assert.deepEqual([hasRecentMoment(view), view.realmsBehind], [true, [{ realm: 'us' }]]);
  }
  const has = (words: string) => [...bucket.objects.values()].some((bytes) => Buffer.from(bytes).includes(words));
  assert.deepEqual([has('asia page 15.'), (await listBackup(bucket)).length], [false, 2]);

  world.heal();
  world.tell(['us']);
  await world.play(90, LIVING);
  assert.deepEqual([(await recentCut(world, LIVING)).silent, (await listBackup(bucket)).length], [[], 1]);
  assert.deepEqual(world.seed.failures, []);
});

test('a realm that is cut off uploads to the former timeline, and the newest moment has the play of all', async () => {
  const world = await RealmWorld.start();
  world.cutOff('us');
  await world.acceptLoss('asia', LIVING);
  await world.play(16, [...LIVING, 'us']);
  const cut = await recentCut(world, [...LIVING, 'us']);
  const [former, latest] = await listBackup(world.bucket);
  assert.equal(cut.timelineOf(world.logsOf('us')[0] ?? 0), former?.id);
  assert.ok((former?.spans.at(-1)?.to ?? Infinity) < (latest?.spans[0]?.from ?? 0) && former?.gapUntil === undefined);
  const earlier = await findCut(world.bucket, { atMs: timeOfMoment(cut.moment - 6) });
  assert.ok((await world.lastCallIn(earlier, 'us')) < timeOfMoment(earlier.moment) + 1_000);

  // A restored world must not get the play that its restore has given up.
  const times = { toMs: timeOfMoment(earlier.moment), nowMs: world.seed.clock.wallMs() };
  const restored = restoredTopology(earlier.topology, {
    id: 'abc',
    isSealed: false,
    silent: silentLogsOf(earlier),
    ...times,
  });
  const { timeline } = parseTopology(withTimeline(restored, cut.moment, { bytes: (count) => new Uint8Array(count) }));
  assert.deepEqual(
    timeline?.continues,
    [latest, former].map((each) => ({ id: each?.id, untilMs: times.toMs })),
  );
});

for (const [first, second, third] of [
  ['eu', 'asia', 'us'],
  ['us', 'asia', 'eu'],
] as const) {
  test(`${first} and ${second} are restored one after the other, and ${third} is lost in between`, async () => {
    const world = await RealmWorld.start();
    const lostMs = world.seed.clock.wallMs();
    for (const realm of [first, second]) world.silence(realm);
    for (const realm of [first, second]) await world.destroy(realm);
    await world.play(8, [third]);
    assert.ok(lostMs - (await world.restore(first)) <= LOST_MS_MAX);
    await world.logIn([first, third]);
    await world.play(12, [first, third]);
    const between = await recentCut(world, [first, third]);
    const lastCallMs = await world.lastCallIn(between, second);
    assert.ok(between.silent.length === 1 && lostMs - lastCallMs <= LOST_MS_MAX);

    const thirdMs = world.seed.clock.wallMs();
    await world.destroy(third);
    await world.play(8, [first]);
    assert.ok(thirdMs - (await world.restore(third)) <= LOST_MS_MAX);
    assert.equal(await world.restore(second), between.silent[0]?.atMs);
    await world.seed.clock.live(6_000);
    const cut = await findCut(world.bucket);
    assert.deepEqual([cut.silent, cut.timeline, world.seed.failures], [[], world.topology.timeline?.id, []]);
    assert.equal(await world.lastCallIn(cut, second), lastCallMs);
    assert.ok(thirdMs - (await world.lastCallIn(cut, third)) <= LOST_MS_MAX);
  });
}

test('a new backup names the realm that it waits for, and only the former backup can restore that realm', async () => {
  const world = await RealmWorld.start();
  const { bucket, seed, topology } = world;
  const awaited = () =>
    awaitedRealms(
      world.topology,
      [...seed.nodes.values()].map((node) => node.status()),
    );
  const findUs = () => findRealmMoment(bucket, world.topology, findRealm(topology, 'us') ?? assert.fail());
  await world.destroy('us');
  await world.play(8, LIVING);
  assert.equal(awaited(), undefined);
  await world.setBackup(undefined);
  await world.setBackup(topology.backup);
  await world.play(18, LIVING);
  assert.match(awaited() ?? '', /^The backup waits for us, /);
  assert.equal((await findUs()).timeline, topology.timeline?.id);

  for (const key of bucket.objects.keys()) if (key.includes(topology.timeline?.id ?? '')) bucket.objects.delete(key);
  await assert.rejects(findUs(), /no moment of us, because a realm has been down since the backup began/);
  await assert.rejects(findCut(bucket), /has uploads, but no moment/);
});
