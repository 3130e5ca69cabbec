// The gateways that a world names to its clients.
import assert from 'node:assert/strict';
import test from 'node:test';

import { type NodeId, nodeId } from '../../../src/base/id.ts';
import { usableGateways } from '../../../src/client/named-gateways.ts';
import { type NodePlan, seedTopology } from '../../../src/services/topology/topology.ts';
import type { GatewayList } from '../../../src/wire/clients/gateway-list.ts';
import { REGION, SeedWorld } from '../../support/seed-world.ts';
import type { TestLink } from '../../support/tiny-world.ts';

async function worldOf(plan: (node: NodePlan) => Partial<NodePlan>): Promise<SeedWorld> {
  const { nodes } = seedTopology({ world: 'seed' });
  const world = new SeedWorld({ nodes: nodes.map((node) => ({ ...node, ...plan(node) })) });
  await world.ready();
  return world;
}

function listsOf({ frames }: TestLink): readonly GatewayList[] {
  return frames.filter(({ push }) => push === 'gateways').map(({ value }) => value as GatewayList);
}

/** The connection stays open, and so takes a place at its gateway. */
function knock(world: SeedWorld, at: NodeId = REGION): TestLink {
  const link = world.link(at);
  link.send({ call: 'account.resume', args: { token: 'none' }, gateways: true });
  return link;
}

test('a full gateway names those that have room, and leaves out a full one and a dead one', async () => {
  const world = await worldOf(({ name }) => ({ host: `10.0.0.${name.length}`, url: `wss://${name}`, playersMax: 1 }));
  const first = knock(world);
  const all = ['wss://asia', 'wss://na-east', 'wss://na-west'];
  assert.deepEqual(listsOf(first), [{ here: 'wss://eu', others: all, isFull: false }]);
  world.link(nodeId(9));
  await world.stop(nodeId(6));
  for (let round = 0; round < 2; round++) {
    await world.clock.live(2_100);
    knock(world);
  }
  assert.deepEqual(listsOf(knock(world)), [{ here: 'wss://eu', others: ['wss://na-west'], isFull: true }]);
  await world.stop(REGION);
  assert.equal(listsOf(first).length, 2, 'a gateway that leaves names the others again');
});

test('a draining gateway names the others to a newcomer before it closes', async () => {
  const world = await worldOf(() => ({}));
  const drained = (node: NodePlan): NodePlan => (node.id === REGION ? { ...node, isDraining: true } : node);
  world.node(REGION).adopt({ ...world.topology, revision: 1, nodes: world.topology.nodes.map(drained) });
  const link = knock(world);
  assert.match(link.closing?.reason ?? '', /^node-leaving/);
  const [list] = listsOf(link);
  assert.deepEqual([list?.isFull, list && usableGateways(list, 'ws://127.0.0.1:7408/v1/ws').length], [true, 3]);
});

test('a gateway names no private address, and nothing to a client that has not asked', async () => {
  const world = await worldOf(({ id }) => (id === 9 ? {} : { host: `10.0.0.${id}` }));
  assert.deepEqual(listsOf(knock(world)), [{ here: '', others: ['ws://127.0.0.1:7409/v1/ws'], isFull: false }]);
  assert.deepEqual(listsOf((await world.player('ada')).link), []);
});

test('a client never trades an encrypted address for a plain one, and follows loopback addresses only without a proxy', () => {
  const others = ['ws://127.0.0.1:7407/v1/ws', 'ws://plain/v1/ws', 'wss://safe/v1/ws'];
  const list = { here: 'ws://127.0.0.1:7406/v1/ws', others, isFull: false };
  assert.deepEqual(usableGateways(list, 'ws://localhost:7406/v1/ws'), others);
  assert.deepEqual(usableGateways(list, 'ws://127.0.0.1:9000/v1/ws'), others.slice(1));
  assert.deepEqual(usableGateways(list, 'wss://game:7406/v1/ws'), others.slice(2));
});
