// Nodes that take the places of others while the rest of the world runs on.
import assert from 'node:assert/strict';
import test from 'node:test';

import { type NodeId, nodeId } from '../../src/base/id.ts';
import { replaceNode } from '../../src/services/topology/replacement.ts';
import type { Topology } from '../../src/services/topology/topology.ts';
import { REGION, SeedWorld } from '../support/seed-world.ts';

/** The node ends, and another one takes its place; its id. */
async function replace(world: SeedWorld, before: Topology, gone: NodeId): Promise<{ topology: Topology; id: NodeId }> {
  await world.stop(gone);
  const replaced = replaceNode(before, gone);
  for (const node of world.nodes.values()) {
    assert.deepEqual(node.adopt(replaced.topology)?.nodes, replaced.topology.nodes);
    assert.equal(node.adopt(replaced.topology), undefined, 'what is known is no news');
  }
  world.start(replaced.id, replaced.topology);
  return replaced;
}

test('a group exchanges a member, and no other node starts again', async () => {
  const world = new SeedWorld();
  await world.ready();
  const { topology, id } = await replace(world, world.topology, nodeId(2));
  await world.clock.live(2_000);
  for (const { members, name } of topology.groups.filter((group) => group.members.includes(id))) {
    const leader = world.leaderOf(name) ?? assert.fail(`${name} has a leader`);
    world.node(leader).operate({ kind: 'reconfigure', group: name, nodes: members });
  }
  await world.clock.live(3_000);
  assert.ok(world.node(id).isReady());
  for (const { members, name } of topology.groups) {
    const leader = world.node(world.leaderOf(name) ?? assert.fail(`${name} has a leader`));
    const status = leader.status().groups.find(({ group }) => group === name);
    assert.deepEqual(new Set(status?.members.map(({ node }) => node)), new Set(members));
    assert.ok(status?.members.every(({ lag }) => lag === 0));
  }
  // Its word counts as a witness, too: with it alone a majority is left.
  await world.stop(nodeId(3));
  await world.stop(nodeId(4));
  await world.clock.live(6_000);
  assert.ok(world.node(REGION).status().seesMajority);
  const { link, session } = await world.player('ada');
  assert.equal((await link.call('holdings.open', null, `${session}.1`))['kind'], 'done');
  assert.deepEqual(world.failures, []);
});

test('a group goes on that lost a second member before the first one had a successor', async () => {
  const world = new SeedWorld();
  await world.ready();
  await world.stop(nodeId(1));
  await world.stop(nodeId(2));
  const topology = { ...replaceNode(world.topology, nodeId(1)).topology, lost: [nodeId(2)] };
  for (const node of world.nodes.values()) node.adopt(topology);
  await world.clock.live(2_000);
  assert.equal(world.leaderOf('auth'), undefined);
  world.node(nodeId(3)).operate({ kind: 'take-over', group: 'auth', nodes: [2] });
  await world.clock.live(1_000);
  assert.equal(world.leaderOf('auth'), nodeId(3));
});

test('a region fills its new copy, which can be counted on at once', async () => {
  const world = new SeedWorld();
  await world.ready();
  await world.clock.live(2_000);
  const { link, session } = await world.player('ada');
  const say = async (number: number): Promise<unknown> =>
    (await link.call('chat.say', { channel: 'region', text: 'hello' }, `${session}.${number}`))['kind'];
  assert.equal(await say(1), 'done');
  const { id } = await replace(world, world.topology, nodeId(9));
  await world.clock.live(8_000);
  const copies = world.node(id).status().copies;
  assert.deepEqual(copies.map(({ region }) => region).toSorted(), ['asia', 'eu', 'na-west']);
  assert.ok(
    copies.every(({ isHealthy, role }) => isHealthy && role !== 'blank'),
    JSON.stringify(copies),
  );
  // Of the three copies of `eu` the new one and the primary are left.
  await world.stop(nodeId(6));
  assert.equal(await say(2), 'done');
  assert.deepEqual(world.failures, []);
});

test('a region whose primary is gone for good has another one, which fills the successor', async () => {
  const world = new SeedWorld();
  await world.ready();
  await world.clock.live(2_000);
  const { id } = await replace(world, world.topology, REGION);
  await world.clock.live(15_000);
  const copies = world.node(id).status().copies;
  assert.ok(
    copies.every(({ isHealthy }) => isHealthy),
    JSON.stringify(copies),
  );
  const primary = copies.find(({ region }) => region === 'eu')?.primary;
  assert.ok(primary !== undefined && world.nodes.has(primary));
  const { link, session } = await world.player('ada', nodeId(6));
  assert.equal((await link.call('chat.say', { channel: 'region', text: 'hello' }, `${session}.1`))['kind'], 'done');
  assert.deepEqual(world.failures, []);
});

test('what is no later topology of the world, or has another node here, changes nothing', async () => {
  const world = new SeedWorld();
  const node = world.node(nodeId(1));
  const { topology } = replaceNode(world.topology, nodeId(1));
  const other = { ...replaceNode(world.topology, nodeId(2)).topology, world: 'other' };
  for (const reported of [undefined, 7, {}, world.topology, topology, other])
    assert.equal(node.adopt(reported), undefined);
  assert.equal(node.status().replaced, 0);
});
