// How a world's topology gets into the log, and what nodes take from an edited file afterwards.
import assert from 'node:assert/strict';
import test from 'node:test';

import { type NodeId, nodeId } from '../../../src/base/id.ts';
import type { Topology } from '../../../src/services/topology/topology.ts';
import { gatewayPlans, liveUntil } from '../../support/growing-world.ts';
import { REGION, SeedWorld } from '../../support/seed-world.ts';

function untilAll(world: SeedWorld, what: string, holds: (topology: Topology) => boolean): Promise<void> {
  return liveUntil(world, what, () => world.nodes.values().every((node) => node.isReady() && holds(node.topology())));
}

function start(world: SeedWorld, id: NodeId, file: Topology): void {
  world.start(id, file);
  for (const other of world.nodes.keys()) if (other !== id) world.network.mend(id, other);
}

async function restart(world: SeedWorld, id: NodeId, file: Topology): Promise<void> {
  await world.stop(id);
  start(world, id, file);
}

async function newWorld(): Promise<SeedWorld> {
  const world = new SeedWorld();
  await untilAll(world, 'the topology is in the log', ({ revision }) => revision === 1);
  return world;
}

test('nodes that start apart move the topology into the log, and a late node follows', async () => {
  const world = new SeedWorld({}, [], { digest: '', former: () => undefined });
  const last = nodeId(9);
  for (const other of world.nodes.keys()) if (other !== last) world.network.cut(last, other);
  await world.stop(last);
  await world.clock.live(2_000);
  const change = world.node(REGION).changeTopology((now) => now);
  await world.clock.live(500);
  assert.equal((await change).kind, 'done');
  start(world, last, world.topology);
  await untilAll(world, 'the topology is in the log', ({ revision }) => revision === 1);
  assert.deepEqual(world.failures, []);
});

test('a file adds and drains a gateway, and an older file undoes neither', async () => {
  const world = await newWorld();
  const withGateway = (more: object): Topology => ({
    ...world.topology,
    nodes: [...world.topology.nodes, ...gatewayPlans(10, 1).map((plan) => ({ ...plan, ...more }))],
  });
  await restart(world, nodeId(1), withGateway({}));
  await untilAll(world, 'all know the gateway', ({ nodes }) => nodes.length === 10);
  await restart(world, nodeId(1), world.topology);
  await untilAll(world, 'the gateway has stayed', ({ nodes, revision }) => nodes.length === 10 && revision === 2);
  await restart(world, nodeId(1), withGateway({ isDraining: true }));
  await untilAll(world, 'the gateway has left', ({ nodes }) => nodes.length === 9);
  await restart(world, nodeId(1), withGateway({}));
  await untilAll(world, 'the gateway has not returned', ({ nodes }) => nodes.length === 9);
  assert.deepEqual(world.failures, []);
});

test("a file changes a group's settings, but not its members, and the node says what does", async () => {
  const world = await newWorld();
  const edit = { reads: 'any', members: [1, 2, 4].map(nodeId) } as const;
  const groups = world.topology.groups.map((group) => (group.name === 'auth' ? { ...group, ...edit } : group));
  await restart(world, nodeId(1), { ...world.topology, groups });
  await untilAll(world, 'all agree', ({ groups: [auth] }) => auth?.reads === 'any' && auth.members.join() === '1,2,3');
  const line = world.lines.find(({ event }) => event === 'topology-file-differs');
  assert.match(JSON.stringify(line), /run `bluemarble world members auth global-1,global-2,global-4`/);
  assert.deepEqual(world.failures, []);
});

test('a node whose file has too many edits for one entry says so, and follows the log', async () => {
  const world = await newWorld();
  const added = gatewayPlans(10, 300).map((plan) => ({ ...plan, url: `wss://${'a'.repeat(120)}.test/${plan.id}` }));
  await restart(world, nodeId(1), { ...world.topology, nodes: [...world.topology.nodes, ...added] });
  await untilAll(world, 'all follow the log', ({ nodes }) => nodes.length === 9);
  assert.match(JSON.stringify(world.lines.find(({ event }) => event === 'topology-file-differs')), /smaller steps/);
  assert.deepEqual(world.failures, []);
});

test("an outdated topology that a running node is given doesn't undo a later setting", async () => {
  const world = await newWorld();
  const late = nodeId(3);
  const others = [...world.nodes.keys()].filter((id) => id !== late);
  const setDrift = async (leaseDriftPerMille: number): Promise<Topology> => {
    const node = world.node(nodeId(1));
    void node.changeTopology((now) => ({
      ...now,
      groups: now.groups.map((group, at) => (at === 0 ? { ...group, leaseDriftPerMille } : group)),
    }));
    await liveUntil(world, 'it is set', () => node.topology().groups[0]?.leaseDriftPerMille === leaseDriftPerMille);
    return node.topology();
  };
  for (const other of others) world.network.cut(late, other);
  const outdated = await setDrift(10);
  await setDrift(20);
  assert.equal(world.node(late).adopt(outdated)?.revision, 2);
  for (const other of others) world.network.mend(late, other);
  await untilAll(world, 'all have caught up', ({ revision = 0 }) => revision >= 3);
  assert.equal(world.node(late).topology().groups[0]?.leaseDriftPerMille, 20);
  assert.deepEqual(world.failures, []);
});

/** Each node keeps its last file, as `bluemarble node` does. */
async function rememberingWorld(lastFiles = new Map<NodeId, Topology>()): Promise<SeedWorld> {
  const world = new SeedWorld({}, [], undefined, (id) => ({
    lastFile: { found: lastFiles.get(id), keep: (file) => void lastFiles.set(id, file) },
  }));
  await untilAll(world, 'all have kept their file', () => lastFiles.size === world.nodes.size);
  return world;
}

function withDrift(topology: Topology, leaseDriftPerMille: number): Topology {
  return { ...topology, groups: topology.groups.map((group, at) => (at ? group : { ...group, leaseDriftPerMille })) };
}

function untilDrift(world: SeedWorld, drift: number, revision: number): Promise<void> {
  const holds = (now: Topology): boolean => now.revision === revision && now.groups[0]?.leaseDriftPerMille === drift;
  return untilAll(world, `revision ${revision} has the drift ${drift}`, holds);
}

test("an unchanged file doesn't undo another node's edit, and its own edits still count", async () => {
  const world = await rememberingWorld();
  await restart(world, nodeId(1), withDrift(world.topology, 10));
  await untilDrift(world, 10, 2);
  await restart(world, nodeId(2), world.topology);
  await untilDrift(world, 10, 2);
  const line = world.lines.find(({ event }) => event === 'topology-file-differs');
  assert.match(JSON.stringify(line), /ignores leaseDriftPerMille of auth in the file.*write 10 there/);
  await restart(world, nodeId(2), withDrift(world.topology, 20));
  await untilDrift(world, 20, 3);
  await restart(world, nodeId(1), withDrift(world.topology, 10));
  await untilDrift(world, 20, 3);
  await restart(world, nodeId(1), world.topology);
  await untilDrift(world, 0, 4);
  assert.deepEqual(world.failures, []);
});

test('an edit survives a start that never reached the log', async () => {
  const world = await rememberingWorld();
  const self = nodeId(1);
  await world.stop(self);
  for (const other of world.nodes.keys()) world.network.cut(self, other);
  world.start(self, withDrift(world.topology, 10));
  await world.clock.live(500);
  await restart(world, self, withDrift(world.topology, 10));
  await untilDrift(world, 10, 2);
});

test('a node without a last file takes no setting into a world that has changed', async () => {
  const lastFiles = new Map<NodeId, Topology>();
  const world = await rememberingWorld(lastFiles);
  await restart(world, nodeId(1), withDrift(world.topology, 10));
  await untilDrift(world, 10, 2);
  lastFiles.delete(nodeId(2));
  await restart(world, nodeId(2), world.topology);
  await untilDrift(world, 10, 2);
});
