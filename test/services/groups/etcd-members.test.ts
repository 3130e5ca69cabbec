// Groups whose logs are in etcd change their members. `ETCD_SEEDS=1-50` plays a range of seeds.
import assert from 'node:assert/strict';
import test from 'node:test';
import { type NodeId, nodeId } from '../../../src/base/id.ts';
import { momentAt } from '../../../src/base/moment.ts';
import { Random } from '../../../src/base/random.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import { MemberProgress } from '../../../src/runtime/external-log-members.ts';
import { listBackup } from '../../../src/services/backup/reader.ts';
import { withBackup } from '../../../src/services/topology/backup-plan.ts';
import { withLogsInEtcd } from '../../../src/services/topology/etcd-logs.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import { untilNight } from '../../support/nightly.ts';
import { EtcdWorld, Servers } from '../backup/etcd-world.ts';

const SEED = withLogsInEtcd({
  ...withAllFeatures(seedTopology({ world: 'seed' }), []),
  engines: { log: 'etcd://127.0.0.1:2379' },
});

/** Returns a world with three empty global nodes, whose etcd has forgotten the beginning of this group's log. */
async function trimmed(random: Random, group: string): Promise<{ world: EtcdWorld; added: readonly NodeId[] }> {
  const world = new EtcdWorld(SEED, new Servers(random.split('etcd')));
  await world.until('all nodes are ready', () => [...world.nodes.values()].every((node) => node.isReady()));
  for (let count = 0; count < 2; count++) await world.addTrader();
  const added = await world.addNodes(3, 'global');
  for (const id of added) world.join(id);
  const log = world.servers.logOf(group);
  const [oldest] = log.batches;
  await world.step(group, { step: 'save' });
  await world.until('etcd has forgotten entries', () => log.batches[0] !== oldest);
  return { world, added };
}

function hasCheckpoint(world: EtcdWorld, node: NodeId, group: string): boolean {
  return (
    world.disks
      .get(node)
      ?.names()
      .some((name) => name.startsWith(`checkpoint-${group}-`)) === true
  );
}

test('a change waits until each newcomer has saved the state, and those that leave free their disks', async () => {
  const { world, added } = await trimmed(new Random(1), 'economy');
  const [before, late = nodeId(1)] = [world.groupPlan('economy').members, added[2]];
  await world.resolved(world.kill(late));
  await world.trade(() => world.wantMembers('economy', added));
  await world.clock.live(2_000);
  assert.deepEqual(world.groupPlan('economy').members, before);
  world.join(late);
  await world.arrives('economy', added);
  assert.ok(added.every((id) => hasCheckpoint(world, id, 'economy')));
  await world.until('the checkpoints are gone', () => before.every((id) => !hasCheckpoint(world, id, 'economy')));

  // No entry has followed the checkpoints, which still name the former members.
  await world.moveLog('economy', 'embedded');
  await world.trade();
  await world.assertGold();
  assert.deepEqual(world.namedBy('economy'), added);
});

test('a member reports nothing as saved while it leaves, and after it has left', () => {
  const [self, other] = [nodeId(1), nodeId(2)];
  const savedBy = (members: NodeId[], wanted?: NodeId[]) =>
    new MemberProgress({ self, members, wanted }).own(9, 7).saved;
  assert.deepEqual(
    [savedBy([self]), savedBy([other], [self]), savedBy([self], [other]), savedBy([other])],
    [7, 7, 0, 0],
  );
});

test('members agree after a log has left etcd, although only some took its last append', async () => {
  const world = new EtcdWorld(SEED, new Servers(new Random(1)));
  await world.until('all nodes are ready', () => [...world.nodes.values()].every((node) => node.isReady()));
  for (let count = 0; count < 2; count++) await world.addTrader();
  const [[early = nodeId(1), ...others], log] = [world.groupPlan('economy').members, world.servers.logOf('economy')];
  await world.step('economy', { step: 'save' });
  await world.trade(async () => {
    const { promise, resolve } = Promise.withResolvers<void>();
    world.servers.delay = promise;
    await world.clock.live(100);
    world.servers.delay = undefined;
    await world.step('economy', { step: 'close' });
    await world.step('economy', { step: 'take' }, early);
    const { last } = log.head;
    resolve();
    await world.until('the append arrives', () => log.head.last > last);
    for (const id of others) await world.step('economy', { step: 'take' }, id);
    await world.step('economy', { step: 'open', home: 'embedded' });
  });
  const all = () => [...world.membersOf('economy').values()];
  await world.until('all have applied the log', () => new Set(all().map(({ applied }) => applied)).size === 1);
  await world.step('economy', { step: 'save' });
  const states = all().map(({ hashedIndex, stateHash }) => `${hashedIndex} ${stateHash}`);
  assert.equal(new Set(states).size, 1, states.join());
  await world.assertGold();
});

test('the backup goes on after a group has got other members', { skip: untilNight }, async () => {
  const { world, added } = await trimmed(new Random(2), 'economy');
  const spans = async () => (await listBackup(world.servers.bucket)).flatMap((timeline) => timeline.spans);
  await world.change((now) => withBackup(now, { to: '/b', keepMs: 86_400_000 }));
  await world.clock.live(7_000);
  await world.trade(() => world.wantMembers('economy', added));
  await world.arrives('economy', added);
  await world.trade();
  const moment = momentAt(world.clock.wallMs());
  await world.clock.live(9_000);
  assert.ok((await spans()).some(({ to }) => to > moment));
});

test('members that missed the end of a change take the lead from a leader that has left', async () => {
  const { world, added } = await trimmed(new Random(3), 'world');
  const leader = world.leaderOf('world') ?? assert.fail();
  const hasLeft = () =>
    world
      .node(leader)
      .topology()
      .groups.some(({ members }) => members.join() === added.join());
  await world.wantMembers('world', added);
  await world.until('the leader has ended the change', hasLeft, 1);
  world.servers.fault = 'away';
  await world.restart(leader);
  world.servers.fault = 'none';
  await world.clock.live(1_500);
  assert.notEqual(world.leaderOf('world'), undefined);
  await world.arrives('world', added);
  await world.trade();
  await world.assertGold();
});

const range = process.env['ETCD_SEEDS'];
const [first = 1, last = first] = (range ?? '1-4').split('-').map(Number);

for (let seed = first; seed <= last; seed++) {
  test(
    `members change while nodes die and etcd fails: ${seed}`,
    { skip: range === undefined && untilNight },
    async () => {
      const random = new Random(`members ${seed}`);
      const group = seed % 2 === 0 ? 'economy' : 'world';
      const { world, added } = await trimmed(random, group);
      const globals = world.latestTopology.nodes.flatMap(({ id, kind }) => (kind === 'global' ? id : []));
      const others = globals.filter(() => random.chance(1, 2)).slice(0, 5);
      for (const wanted of [added, others.length < 3 ? globals.slice(0, 3) : others]) {
        await world.wantMembers(group, wanted);
        for (let faults = 0; faults < 3; faults++) {
          await world.trade(async () => {
            await world.clock.live(random.pick([0, 30, 200, 600]) ?? 0);
            world.servers.fault = random.pick(['none', 'none', 'away', 'mute'] as const) ?? 'none';
            await world.restart(random.pick([world.leaderOf(group), random.pick(globals)]) ?? nodeId(1));
            world.servers.fault = 'none';
          });
        }
        await world.arrives(group, wanted);
        // Only the disks of the new members have the state now.
        const topology = world.latestTopology;
        for (const id of wanted) await world.resolved(world.kill(id));
        for (const id of wanted) world.join(id, topology);
        await world.until('the group has a leader', () => world.leaderOf(group) !== undefined);
        await world.trade();
        await world.assertGold();
      }
    },
  );
}
