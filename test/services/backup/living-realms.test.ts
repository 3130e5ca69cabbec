// A realm that outlives the hub neither lets a restore start beside it, nor plays on once it's replaced.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { Terminal } from '../../../src/adapters/node/terminal.ts';
import type { NodeId } from '../../../src/base/id.ts';
import { refuseRunning } from '../../../src/host/backup/running-world.ts';
import { routesOf } from '../../../src/host/core/ask-node.ts';
import { withBackup } from '../../../src/services/topology/backup-plan.ts';
import { groupOfSite } from '../../../src/services/topology/sites.ts';
import type { Topology } from '../../../src/services/topology/topology.ts';
import { type Realm, RealmWorld } from './realm-world.ts';

const terminal = { note: (_: string) => {} } as Terminal;

async function lose(world: RealmWorld, realm: Realm): Promise<void> {
  world.silence(realm);
  const stopped = world.nodesOf(realm).map((id) => world.seed.node(id).stop());
  await Promise.all([...stopped, world.seed.clock.live(6_000)]);
}

/** Returns the restore's refusal. Its clock is two hours ahead, as if the site had been lost that long ago. */
async function refusalBeside({ bucket, seed: { clock } }: RealmWorld): Promise<string> {
  const late = { monotonicMs: () => clock.monotonicMs(), wallMs: () => clock.wallMs() + 7_200_000 };
  const ports = { terminal, clock: { ...late, wakeAt: clock.wakeAt.bind(clock), defer: clock.defer.bind(clock) } };
  const [refusal] = await Promise.all([refuseRunning(bucket, ports).then(() => '', String), clock.live(12_000)]);
  return refusal;
}

test('a restore is refused while any realm lives, and names the silent ones', async () => {
  const world = await RealmWorld.start();
  assert.match(await refusalBeside(world), /A world still writes/);
  await lose(world, 'eu');
  assert.match(await refusalBeside(world), /still serves players.*No answer came from eu\./);
  await lose(world, 'us');
  assert.match(await refusalBeside(world), /No answer came from eu, us\./);
  await lose(world, 'asia');
  assert.equal(await refusalBeside(world), '');
});

test("a gateway names the world's rank before it answers a log-in, also once the backup is off", async () => {
  const world = await RealmWorld.start();
  const [id] = world.nodesOf('asia');
  const ranks = async (edit: (now: Topology) => Topology): Promise<unknown[]> => {
    await Promise.all([world.seed.node(id).changeTopology(edit), world.seed.clock.live(1_000)]);
    const link = world.seed.link(id);
    link.send({ call: 'account.resume', args: { token: 'none' } });
    return link.frames.filter((frame) => frame['push'] === 'world-rank').map((frame) => frame['value']);
  };
  assert.deepEqual(await ranks((now) => now), [{ origin: 'first', rank: 0 }]);
  assert.deepEqual(await ranks((now) => ({ ...now, backupId: 'first.1.a.77' })), [{ origin: 'first', rank: 77 }]);
  assert.deepEqual(await ranks((now) => withBackup(now, undefined)), [{ origin: 'first', rank: 77 }]);
  assert.deepEqual(await ranks((now) => ({ ...now, backupId: 'first.0.copy' })), []);
});

test('a realm without its hub closes when one of its nodes reads of the replacement', async () => {
  const world = await RealmWorld.start();
  await lose(world, 'eu');
  await world.play(1, ['asia']);
  const nodes = world.nodesOf('asia').map((id) => world.seed.node(id));
  // The leader of the site's placement group looks for knocks.
  const site = groupOfSite(world.seed.topology, 'asia')?.name;
  const leads = (id: NodeId): boolean =>
    world.seed
      .node(id)
      .status()
      .groups.some(({ group, role }) => group === site && role === 'leader');
  world.superseded.add(world.nodesOf('asia').find(leads) ?? assert.fail());
  await world.seed.clock.live(10_000);
  for (const node of nodes) {
    assert.deepEqual([node.isClosed(), routesOf(node).ready(), node.status().gateway?.connections], [true, false, 0]);
    assert.match(JSON.stringify(node.status().troubles), /lets nobody play/);
  }
  await assert.rejects(world.play(1, ['asia']));
});
