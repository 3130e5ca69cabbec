import assert from 'node:assert/strict';
import test from 'node:test';
import { timeOfMoment } from '../../../src/base/moment.ts';
import { routesOf } from '../../../src/host/ask-node.ts';
import { findCut, listBackup } from '../../../src/services/backup/reader.ts';
import { withBackup } from '../../../src/services/topology/backup-plan.ts';
import { MemoryBucket } from '../../../src/sim/machine/bucket.ts';
import { VirtualDisk } from '../../../src/sim/machine/disk.ts';
import { openCopyStorage } from '../../support/copy-storage.ts';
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

test('a world that a restore has superseded serves nobody, until its operator stops its backup', async () => {
  const [bucket, supersede] = [new MemoryBucket(), new Array<() => void>()];
  const world = new SeedWorld({}, [], undefined, () => ({
    openBucket(_address, superseded) {
      supersede.push(superseded);
      return bucket;
    },
  }));
  await world.ready();
  const node = world.node(REGION);
  const backup = { to: '/b', keepMs: 60_000 };
  await Promise.all([node.changeTopology((now) => ({ ...now, backup, backupId: 'a' })), world.clock.live(2_500)]);
  await world.player('ann');
  supersede[0]?.();
  await world.clock.live(4_100);
  assert.equal(node.status().gateway?.connections, 0);
  assert.match(JSON.stringify(node.status().troubles), /lets nobody play/);
  assert.equal(routesOf(node).ready(), false);
  assert.equal((await node.call?.({ call: 'holdings.open', args: {}, key: '', id: '1' }))?.kind, 'unavailable');
  await Promise.all([node.changeTopology((now) => withBackup(now, undefined)), world.clock.live(100)]);
  await world.player('bob');
  assert.deepEqual([node.status().gateway?.connections, world.failures], [1, []]);
});
