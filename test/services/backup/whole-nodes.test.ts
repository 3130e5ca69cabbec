import assert from 'node:assert/strict';
import test from 'node:test';
import { effect, feature, world as gameOf } from 'bluemarble';
import { firstTopology, withAllFeatures } from '../../../src/presets/world-topology.ts';
import type { Topology } from '../../../src/services/topology/topology.ts';
import { nodeId } from '../../../src/base/id.ts';
import { timeOfMoment } from '../../../src/base/moment.ts';
import { routesOf } from '../../../src/host/core/ask-node.ts';
import { findCut, listBackup } from '../../../src/services/backup/reader.ts';
import { setBackup } from '../../../src/services/changes/backup-change.ts';
import type { ChangeFacts } from '../../../src/services/changes/change-kind.ts';
import { withBackup } from '../../../src/services/topology/backup-plan.ts';
import { MemoryBucket } from '../../../src/sim/machine/bucket.ts';
import { VirtualDisk } from '../../../src/sim/machine/disk.ts';
import { openCopyStorage } from '../../support/copy-storage.ts';
import { untilNight } from '../../support/nightly.ts';
import { REGION, SeedWorld } from '../../support/seed-world.ts';

test('a running world starts its backup without an election, and an orderly stop ships the last call', async () => {
  const bucket = new MemoryBucket();
  const histories = new Set<string>();
  const world = new SeedWorld({}, [], undefined, () => ({
    openBucket: () => bucket,
    openStore: () => openCopyStorage(new VirtualDisk()),
    keepHistory: async (log) => void histories.add(log),
  }));
  await world.ready();
  const terms = () => [...world.nodes.values()].flatMap((node) => node.status().groups.map(({ term }) => term));
  const keep = (keepMs: number) => world.node(REGION).changeTopology((now) => withBackup(now, { to: '/b', keepMs }));
  const before = terms();
  await Promise.all([keep(60_000), world.clock.live(8_100)]);
  const first = await findCut(bucket);
  assert.ok(world.clock.wallMs() - timeOfMoment(first.moment) < 5_000);
  assert.deepEqual(terms(), before);
  assert.equal(histories.size, 8);

  await Promise.all([keep(90_000), world.clock.live(100)]);
  await world.stop(world.leaderOf('world') ?? assert.fail());
  await world.clock.live(2_000);
  await world.player('latecomer');
  for (const node of world.nodes.values()) node.worldEnds();
  await Promise.all([...[...world.nodes.values()].map((node) => node.stop()), world.clock.live(2_000)]);

  const last = await findCut(bucket);
  assert.ok((await last.read(1)).entries.some(({ data }) => Buffer.from(data).includes('latecomer')));
  for (const { number } of last.topology.regions) assert.ok((await last.read(number)).snapshot);
  assert.equal((await last.readStore()).size, 4);
  const earlier = await findCut(bucket, { atMs: timeOfMoment(first.moment) });
  assert.deepEqual([earlier.topology.backup?.keepMs, last.topology.backup?.keepMs], [60_000, 90_000]);
  assert.deepEqual(
    (await listBackup(bucket)).map(({ spans }) => spans.length),
    [1],
  );
  assert.deepEqual(world.failures, []);
});

test('whole nodes upload nothing while nobody plays, and soon have the first call after that', async () => {
  const bucket = new MemoryBucket();
  const world = new SeedWorld({}, [], undefined, () => ({
    openBucket: () => bucket,
    openStore: () => openCopyStorage(new VirtualDisk()),
  }));
  await world.ready();
  const start = world.node(REGION).changeTopology((now) => withBackup(now, { to: '/b', keepMs: 86_400_000 }));
  await Promise.all([start, world.clock.live(20_000)]);
  const [before, restingMs] = [new Map(bucket.objects), world.clock.wallMs()];
  await world.clock.live(6_000);
  assert.deepEqual(bucket.objects, before);

  await world.player('latecomer');
  await world.clock.live(5_000);
  const hasCall = async (atMs?: number): Promise<boolean> =>
    (await (await findCut(bucket, { atMs })).read(1)).entries.some(({ data }) =>
      Buffer.from(data).includes('latecomer'),
    );
  assert.deepEqual([await hasCall(), await hasCall(restingMs + 2_000), world.failures], [true, false, []]);
});

test('nine whole nodes share one upload, and another node carries it when the first one stops', async () => {
  const bucket = new MemoryBucket();
  const world = new SeedWorld({}, [], undefined, () => ({
    openBucket: () => bucket,
    openStore: () => openCopyStorage(new VirtualDisk()),
  }));
  await world.ready();
  let players = 0;
  const uploadersOf = async (seconds: number): Promise<ReadonlySet<string | undefined>> => {
    const before = new Set(bucket.objects.keys());
    for (let left = seconds; left > 0; left--)
      await world.player(`guest${players++}`).then(() => world.clock.live(1_000));
    const keys = [...bucket.objects.keys()].filter((key) => key.endsWith('.bundle') && !before.has(key));
    return new Set(keys.map((key) => key.split('/')[2]));
  };
  const start = world.node(REGION).changeTopology((now) => withBackup(now, { to: '/b', keepMs: 86_400_000 }));
  await Promise.all([start, world.clock.live(10_000)]);
  await uploadersOf(4);
  assert.deepEqual(await uploadersOf(4), new Set(['1']));
  await Promise.all([world.stop(nodeId(1)), world.clock.live(4_000)]);
  await uploadersOf(6);
  assert.deepEqual(await uploadersOf(4), new Set(['2']));
  await world.clock.live(4_000);
  const { entries } = await (await findCut(bucket)).read(1);
  assert.ok(entries.some(({ data }) => Buffer.from(data).includes(`guest${players - 1}`)));
  assert.deepEqual([(await listBackup(bucket))[0]?.spans.length, world.failures], [1, []]);
});

test('a replaced world that starts again serves nobody and runs no effect, until its backup stops', async (t) => {
  const [bucket, keys] = [new MemoryBucket(), new Array<string>()];
  const post = effect({ takes: {} }, (_, { key }) => (keys.push(key), new Promise<void>(() => {})));
  const till = feature('linearizable', { post }).commands({ pay: (it) => void it.post.start({}) });
  const own = gameOf({ till }, {});
  let isReplaced = false;
  const watchers: (() => void)[] = [];
  const topology = withAllFeatures(firstTopology({ world: 'seed' }, own, 'standard'), own);
  const world = new SeedWorld(topology, own, undefined, () => ({
    // Only the nightly part reads a moment, which needs the store.
    ...(!untilNight && { openStore: () => openCopyStorage(new VirtualDisk()) }),
    effects: { logsMessages: false, secret: () => undefined, contain: (work) => work() },
    openBucket(_address, superseded) {
      if (isReplaced) queueMicrotask(superseded);
      else watchers.push(superseded);
      return isReplaced ? Object.assign(new MemoryBucket(), { trouble: 'another world owns it' }) : bucket;
    },
  }));
  await world.ready();
  const finish = async <Value>(work: Promise<Value> | undefined): Promise<Value | undefined> => {
    let isOver = false;
    void Promise.allSettled([work]).then(() => (isOver = true));
    for (let left = 200; left > 0 && !isOver; left--) await world.clock.live(50);
    return isOver ? work : assert.fail('it never ends');
  };
  const change = async (edit: (now: Topology) => Topology, ms: number): Promise<void> => {
    await finish(world.node(REGION).changeTopology(edit));
    await world.clock.live(ms);
  };
  await change((now) => ({ ...now, backup: { to: '/b', keepMs: 60_000 }, backupId: 'a' }), 2_500);
  const { link, session } = await world.player('ann');
  assert.equal((await link.call('till.pay', null, `${session}.1`))['kind'], 'done');
  await world.clock.live(600);
  assert.equal(keys.length, 1);

  const stored = world.node(REGION).topology();
  for (const node of world.nodes.values()) node.worldEnds();
  await finish(Promise.all([...world.nodes.values()].map((node) => node.stop())));
  [isReplaced, keys.length] = [true, 1];
  for (const { id } of stored.nodes) world.start(id, stored);
  await world.clock.live(6_000);
  const node = world.node(REGION);
  await world.link().call('account.register', { name: 'cyd', password: 'a long password' });
  assert.deepEqual([node.status().gateway?.connections, routesOf(node).ready(), keys.length], [0, false, 1]);
  assert.match(JSON.stringify(node.status().troubles), /lets nobody play/);
  assert.equal((await finish(node.call?.({ call: 'holdings.open', args: {}, key: '', id: '1' })))?.kind, 'unavailable');

  await change((now) => withBackup(now, undefined), 600);
  await world.player('bob');
  assert.deepEqual([node.status().gateway?.connections, keys, world.failures], [1, [keys[0], keys[0]], []]);

  isReplaced = false;
  for (const [how, backup] of Object.entries({ stops: null, moves: { to: '/d', keepMs: 60_000 } })) {
    await t.test(
      `a world that is replaced in play closes, and is well when its backup ${how}`,
      { skip: untilNight },
      async () => {
        const set = (plan: typeof backup) =>
          change(
            (now) => setBackup.edit(now, { kind: 'set-backup', backup: plan }, {} as ChangeFacts) as Topology,
            6_000,
          );
        const ready = () => new Set([...world.nodes.values()].map((each) => routesOf(each).ready()));
        await set({ to: '/c', keepMs: 60_000 });
        await world.player(how);
        for (const superseded of watchers.splice(0)) superseded();
        await world.clock.live(6_000);
        assert.match(JSON.stringify(node.status().troubles), /lets nobody play/);
        assert.deepEqual([node.status().gateway?.connections, ready()], [0, new Set([false])]);

        await set(backup);
        const [back, effects] = [await world.logIn(how), new Set(keys).size];
        assert.equal((await back.link.call('till.pay', null, `${back.session}.1`))['kind'], 'done');
        await world.clock.live(6_000);
        assert.deepEqual([ready(), new Set(keys).size], [new Set([true]), effects + 1]);
        assert.deepEqual([node.status().troubles, world.failures], [[], []]);
        if (backup) assert.ok(world.clock.wallMs() - timeOfMoment((await findCut(bucket)).moment) < 6_000);
      },
    );
  }
});
