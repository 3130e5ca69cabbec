// Worlds of shipped nodes whose links open on demand.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, world as worldOf } from 'bluemarble';

import { type NodeId, nodeId } from '../../../src/base/id.ts';
import { UNUSED_MS } from '../../../src/services/links/on-demand-links.ts';
import { LiveFeatures } from '../../../src/services/topology/live-features.ts';
import { decodePeerMessage } from '../../../src/wire/peers/peer.ts';
import {
  addGateways,
  changeTopology,
  countTraffic,
  gatewayPlans,
  Givers,
  liveUntil,
  removeGateways,
} from '../../support/growing-world.ts';
import { REGION, SeedWorld } from '../../support/seed-world.ts';
import type { TestLink } from '../../support/tiny-world.ts';

const [A, B, C] = [nodeId(10), nodeId(11), nodeId(12)];
const RELAYS = [1, 2, 3, 4, 5].map(nodeId);
const PARIS = { lat: 488_566_000, lon: 23_522_000 };
const TOKYO = { lat: 356_762_000, lon: 1_396_503_000 };

async function withGateways(world: SeedWorld = new SeedWorld()): Promise<SeedWorld> {
  await world.ready();
  await addGateways(world, 5);
  return world;
}

function pushesOf({ frames }: TestLink, name: string): number {
  return frames.filter(({ push }) => push === name).length;
}

test('a world grows to 30 nodes and back without a lost gift, and an idle gateway sends no more', async () => {
  const world = new SeedWorld();
  await world.ready();
  await addGateways(world, 1);
  const givers = new Givers(world);
  await givers.add(REGION);
  await givers.add(nodeId(6));
  const small = (await countTraffic(world, 5)).get(A);
  const added = await addGateways(world, 20);
  await givers.add(B);
  world.clock.advance(UNUSED_MS - 4_000);
  const large = (await countTraffic(world, 5)).get(A);
  assert.ok(small !== undefined && large !== undefined && large.messages <= 2 * small.messages);
  assert.ok(large.bytes <= 2 * small.bytes);
  assert.deepEqual(world.network.linksOf(A), RELAYS);
  assert.deepEqual(world.node(A).status().peersDown, []);
  await givers.rest((at) => at === B);
  await removeGateways(world, added);
  await givers.check();
  assert.ok(givers.done > 100);
  assert.deepEqual(world.failures, []);
});

test('pushes reach only the gateways of their players, also after a relay has restarted or died', async () => {
  const world = await withGateways();
  const [ada, bob] = [await world.player('ada', A), await world.player('bob', B)];
  for (const { link, session } of [ada, bob]) await link.call('holdings.open', null, `${session}.1`);
  await ada.link.call('position.enter', TOKYO);
  await bob.link.call('position.enter', TOKYO);
  const reached = new Set<NodeId>();
  let number = 1;
  const giveAndSay = async (): Promise<void> => {
    number += 1;
    const commandId = `${ada.session}.${number}`;
    ada.link.send({ call: 'trade.give', args: { to: 2, gold: 1, items: [] }, commandId });
    ada.link.send({ call: 'chat.say', args: { channel: 'region', text: `${number}` }, commandId });
    await world.clock.live(400);
    assert.deepEqual([pushesOf(bob.link, 'trade.received'), pushesOf(bob.link, 'chat')], [number - 1, number - 1]);
  };
  world.network.overhear = (_from, to, frame) => {
    const message = decodePeerMessage(frame);
    if (message.kind === 'notice' && message.push !== 'placement') reached.add(to);
  };
  await giveAndSay();
  assert.ok(reached.has(B) && !reached.has(C));

  // The region's primary, node 9, sends its pushes to the last relay.
  const relay = nodeId(5);
  world.network.cut(B, relay);
  await giveAndSay();
  world.network.mend(B, relay);
  const topology = world.node(relay).topology();
  await world.stop(relay);
  await giveAndSay();
  world.start(relay, topology);
  for (const other of world.nodes.keys()) if (other !== relay) world.network.mend(relay, other);
  await giveAndSay();
  assert.deepEqual(world.failures, []);
});

for (const way of ['directly', 'over a relay']) {
  test(`a gateway that pauses gets each push once and in order, ${way}`, async () => {
    const world = new SeedWorld();
    await world.ready();
    await addGateways(world, way === 'directly' ? 2 : 5);
    const [ada, bob] = [await world.player('ada', A), await world.player('bob', B)];
    for (const { link } of [ada, bob]) await link.call('position.enter', TOKYO);
    await world.clock.live(400);
    const say = (number: number): Promise<unknown> =>
      ada.link.call('chat.say', { channel: 'region', text: `${number}` }, `${ada.session}.${number}`);
    const resume = world.network.pause(B);
    await say(1);
    await world.clock.live(100);
    resume();
    await say(2);
    await world.clock.live(400);
    const [sent, heard] = [ada, bob].map(({ link }) => link.frames.filter(({ push }) => push === 'chat'));
    assert.deepEqual([heard?.length, heard], [2, sent]);
  });
}

test('a player who logs in while a relay pauses gets its next push', async () => {
  const world = await withGateways();
  // The region's primary sends its pushes to the last relay.
  const resume = world.network.pause(nodeId(5));
  const { link, session } = await world.player('ada', A);
  await link.call('position.enter', TOKYO);
  await world.clock.live(300);
  resume();
  await link.call('chat.say', { channel: 'region', text: 'hello' }, `${session}.1`);
  await world.clock.live(2_000);
  assert.equal(pushesOf(link, 'chat'), 1);
});

test('in a small world, a push takes no hop over a relay', async () => {
  const world = new SeedWorld();
  await world.ready();
  const { link, session } = await world.player('ada');
  let hops = 0;
  world.network.overhear = (_from, _to, frame) => {
    const message = decodePeerMessage(frame);
    if (message.kind === 'link' && message.news.kind === 'relay') hops += 1;
  };
  await link.call('chat.say', { channel: 'region', text: 'hello' }, `${session}.1`);
  assert.deepEqual([pushesOf(link, 'chat'), hops], [1, 0]);
});

test('a later connection in another region ends the earlier one, and other gateways hear nothing of it', async () => {
  const world = await withGateways();
  const first = await world.player('ada', A);
  await first.link.call('position.enter', PARIS);
  await world.clock.live(100);
  const second = await world.logIn('ada', B);
  await second.link.call('position.enter', TOKYO);
  await liveUntil(world, 'the first connection has ended', () => first.link.isClosed);
  assert.match(first.link.closing?.reason ?? '', /^replaced/);
  assert.equal(second.link.isClosed, false);
  assert.ok(!world.network.linksOf(C).some((node) => node === A || node === B));
});

test('a node that reaches no member of the group world gets the topology from another node', async () => {
  const world = await withGateways();
  for (const relay of RELAYS) world.network.cut(A, relay);
  const { revision } = await changeTopology(world, (now) => ({
    ...now,
    nodes: now.nodes.filter(({ id }) => id !== C),
  }));
  await liveUntil(world, 'the gateway has the topology', () => world.node(A).topology().revision === revision);
  assert.deepEqual(world.node(A).topology().nodes, world.node(REGION).topology().nodes);
});

test('a log changes its rules only when a gateway that it has no link to has them too', async () => {
  const own = worldOf({ notes: feature('regional', { notes: table({ note: t.id, stars: t.int }) }) });
  const world = new SeedWorld({}, own);
  const { features } = world;
  for (const id of world.nodes.keys()) void world.node(id).stop();
  await world.clock.live(600);
  const code = new Map<NodeId, LiveFeatures>();
  const nodes = [...world.topology.nodes, ...gatewayPlans(A, 1)];
  world.isApart = true;
  for (const { id } of nodes) {
    const live = new LiveFeatures(features, 'first');
    code.set(id, live);
    world.studio = { digest: 'first', former: ({ name }) => features.find((each) => each.name === name), live };
    world.start(id, { ...world.topology, nodes, revision: 1 });
  }
  await world.ready();
  const changes = (): number =>
    world.lines.filter(({ event, facts }) => event === 'rules-changed' && facts?.['log'] === 'eu').length;
  const before = changes();
  const publishAt = (id: NodeId): void => code.get(id)?.want({ features, digest: 'next', logs: new Map() });
  for (const { id } of world.topology.nodes) publishAt(id);
  const troubles = (): string => JSON.stringify(world.node(REGION).status().troubles);
  await liveUntil(world, 'the region waits', () => troubles().includes('gate-10 (other features)'));
  world.clock.advance(1_500);
  assert.equal(changes(), before);
  assert.ok(!world.network.linksOf(A).includes(REGION));
  publishAt(A);
  await liveUntil(world, 'all copies have the new rules', () => changes() === before + 3);
  assert.deepEqual(world.failures, []);
});
