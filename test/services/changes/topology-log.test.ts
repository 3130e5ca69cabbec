// The topology in a log, as running nodes change and follow it.
import assert from 'node:assert/strict';
import test from 'node:test';

import { nodeId } from '../../../src/base/id.ts';
import type { TopologyEdit, EditResult } from '../../../src/services/core/topology-edits.ts';
import { nextNodeId } from '../../../src/services/topology/growth.ts';
import type { Topology } from '../../../src/services/topology/topology.ts';
import { decodePeerMessage } from '../../../src/wire/peers/peer.ts';
import { liveUntil } from '../../support/growing-world.ts';
import { untilNight } from '../../support/nightly.ts';
import { REGION, SeedWorld } from '../../support/seed-world.ts';

function addGateway(name: string): TopologyEdit {
  return (now: Topology) => {
    if (now.nodes.some((node) => node.name === name)) return now;
    const id = nextNodeId(now);
    const node = { id, name, kind: 'region', host: 'gate', peerPort: 2 * id, httpPort: 2 * id + 1 } as const;
    return { ...now, nodes: [...now.nodes, node] };
  };
}

async function settled(world: SeedWorld, change: Promise<EditResult>): Promise<EditResult> {
  let result: EditResult | undefined;
  void change.then((found) => (result = found));
  for (;;) {
    await world.clock.live(100);
    if (result !== undefined) return result;
  }
}

function namesAt(world: SeedWorld): readonly string[] {
  const names = [...world.nodes.values()].map((node) => node.topology().nodes.slice(9));
  return [...new Set(names.map((added) => added.map(({ id, name }) => `${id} ${name}`).join()))];
}

test('two changes at once both count, and a node that was away catches up by itself', async () => {
  const world = new SeedWorld();
  await world.ready();
  const changes = [
    world.node(REGION).changeTopology(addGateway('a')),
    world.node(nodeId(1)).changeTopology(addGateway('b')),
  ];
  for (const change of changes) assert.equal((await settled(world, change)).kind, 'done');
  await world.clock.live(300);
  assert.match(namesAt(world).join('|'), /^10 [ab],11 [ab]$/);

  const old = world.node(nodeId(2)).topology();
  await world.stop(nodeId(2));
  const drain: TopologyEdit = (now) => ({ ...now, nodes: now.nodes.filter(({ id }) => id < 10) });
  await settled(world, world.node(REGION).changeTopology(drain));
  await settled(world, world.node(REGION).changeTopology(addGateway('c')));
  world.start(nodeId(2), old);
  for (const other of world.nodes.keys()) if (other !== 2) world.network.mend(nodeId(2), other);
  await world.clock.live(1_500);
  assert.deepEqual(namesAt(world), ['12 c'], 'no ID is used twice');
  assert.deepEqual(world.failures, []);
});

test('nodes that miss every hint still get the first topology', async () => {
  const world = new SeedWorld();
  world.network.drops = (_from, _to, frame) => decodePeerMessage(frame).kind === 'map';
  const withTopology = () => [...world.nodes.values()].filter((node) => node.topology().revision === 1).length;
  await liveUntil(world, 'the leader has written it', () => withTopology() === 1);
  await liveUntil(world, 'all nodes have it', () => withTopology() === world.nodes.size);
  assert.deepEqual(world.failures, []);
});

test('a change that breaks a promise is refused, and the topology stays as it is', async () => {
  const world = new SeedWorld();
  await world.ready();
  const drain: TopologyEdit = (now) => ({ ...now, nodes: now.nodes.filter(({ id }) => id !== 1) });
  const result = await settled(world, world.node(REGION).changeTopology(drain));
  assert.match(result.kind === 'refused' ? result.sentence : '', /Group auth names node 1/);
  assert.equal(world.node(REGION).status().revision, 1);
});

test('a node writes its topology back into a log that has lost it, page by page', async () => {
  const world = new SeedWorld();
  await world.ready();
  let large: Topology = { ...world.topology, revision: 7 };
  for (let count = 0; count < 700; count++) large = addGateway(`gate-${count}`)(large) as Topology;
  world.node(REGION).adopt(large);
  await world.clock.live(6_000);
  for (const node of world.nodes.values()) {
    assert.equal(node.topology().revision, 7);
    assert.deepEqual(node.topology().nodes, large.nodes);
  }
  assert.deepEqual(world.failures, []);
});

test(
  'a node with a later topology wins over one that wrote an earlier topology back first',
  { skip: untilNight },
  async () => {
    const world = new SeedWorld();
    await world.ready();
    const earlier = addGateway('a')({ ...world.topology, revision: 6 }) as Topology;
    const later = addGateway('b')({ ...earlier, revision: 7 }) as Topology;
    const away = nodeId(6);
    const others = [...world.nodes.keys()].filter((id) => id !== away);
    for (const other of others) world.network.cut(away, other);
    world.node(away).adopt(later);
    world.node(REGION).adopt(earlier);
    while (others.some((id) => world.node(id).topology().revision !== 6)) await world.clock.live(1_000);
    await world.clock.live(5_000);
    for (const other of others) world.network.mend(away, other);
    for (let seconds = 0; seconds < 30 && namesAt(world).length > 1; seconds++) await world.clock.live(1_000);
    assert.deepEqual(namesAt(world), ['10 a,11 b']);
  },
);
