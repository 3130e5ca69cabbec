// A world on three machines survives the loss of any one, or says which one it can't lose.
import assert from 'node:assert/strict';
import test from 'node:test';

import { type NodeId, nodeId } from '../../../src/base/id.ts';
import { plannedRisks } from '../../../src/host/status/machine-risks.ts';
import { printTopology } from '../../../src/host/core/topology-file.ts';
import { stockFeatures } from '../../../src/presets/registry.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import { awaitedBy, type TopologyChange, withChange } from '../../../src/services/changes/changes.ts';
import { storeCopies } from '../../../src/services/topology/store-plan.ts';
import { machineLosses } from '../../../src/services/topology/machine-losses.ts';
import { foundedOn } from '../../../src/services/topology/spread-copies.ts';
import { type NodePlan, parseTopology, seedTopology, type Topology } from '../../../src/services/topology/topology.ts';
import { VirtualDisk } from '../../../src/sim/machine/disk.ts';
import { openCopyStorage } from '../../support/copy-storage.ts';
import { ChangingWorld } from '../../support/changing-world.ts';
import { SPLIT } from '../../support/edge-world.ts';
import { untilNight } from '../../support/nightly.ts';

const SEED = withAllFeatures(seedTopology({ world: 'seed' }), []);
const THREE = parseTopology(JSON.parse(printTopology(foundedOn(SEED, ['a', 'b', 'c']))));
const SPREAD: TopologyChange = { kind: 'spread-logs' };

/** The default world, with one letter for the host of each node. */
function placedByHand(hosts: string): Topology {
  return { ...SEED, nodes: SEED.nodes.map((node, at) => ({ ...node, host: hosts.charAt(at) })) };
}

function withNodes(now: Topology, kind: NodePlan['kind'], hosts: string): Topology {
  const added = hosts.split('').map((host, at) => {
    const id = nodeId(now.nodes.length + 1 + at);
    return { id, name: `new-${id}`, kind, host, peerPort: 2 * id, httpPort: 2 * id + 1 };
  });
  return { ...now, nodes: [...now.nodes, ...added] };
}

function changed(now: Topology, change: TopologyChange, downHosts: string = ''): Topology {
  const running = now.nodes.filter(({ host }) => !downHosts.includes(host)).map(({ name }) => name);
  const next = withChange({ ...now, store: storeCopies(now) }, change, { running, code: { features: stockFeatures } });
  return typeof next === 'string' ? assert.fail(next) : next;
}

function worldOf(topology: Topology): ChangingWorld {
  return new ChangingWorld(topology, [], undefined, () => ({ openStore: () => openCopyStorage(new VirtualDisk()) }));
}

/** Kills a machine. A new player then registers, writes to each region, and reads most copies of the store. */
async function playWithout(world: ChangingWorld, host: string): Promise<void> {
  const { nodes, groups, regions } = world.topology;
  for (const node of nodes) if (node.host === host) await world.kill(node.id);
  await world.until('all groups have leaders', () => groups.every(({ name }) => world.leaderOf(name) !== undefined));
  await world.until('all regions serve', () => regions.every(({ name }) => world.primaryOf(name) !== undefined));
  const gateway = nodes.findLast((node) => node.host !== host)?.id as NodeId;
  const { link, session } = await world.player('ada', gateway);
  const said = { call: 'chat.say', args: { channel: 'region', text: 'hi' } };
  const calls = [
    ...regions.map(({ name: region }, at) => ({ ...said, region, commandId: `${session}.${at + 1}` })),
    { call: 'quests.mine', args: null },
  ];
  for (const call of calls) {
    const frame = link.send({ ...call, ack: 'quorum' });
    await world.until(`${call.call} is answered`, () => link.outcome(frame) !== undefined);
    assert.partialDeepStrictEqual(link.outcome(frame), { kind: 'done' });
  }
}

for (const host of ['a', 'b', 'c']) {
  test(
    `the default world on three machines plays on without ${host}`,
    { skip: host !== 'c' && untilNight },
    async () => {
      const world = worldOf(THREE);
      await world.ready();
      await world.clock.live(2_000);
      await playWithout(world, host);
    },
  );
}

test('founding spreads the default world over any number of machines from three on', () => {
  for (let count = 3; count <= 10; count++)
    assert.deepEqual(plannedRisks(foundedOn(SEED, 'abcdefghij'.slice(0, count).split(''))), []);
  assert.match(plannedRisks(foundedOn(SEED, ['a', 'b'])).join(), /Losing a would stop auth.*add a third machine/);
  assert.deepEqual([foundedOn(SEED, []), plannedRisks(SEED)], [SEED, []]);
});

test('a world that was placed by hand names its weak machine, and survives it after a spread', async () => {
  const world = worldOf(placedByHand('accabcabc'));
  assert.equal(plannedRisks(world.topology)[0], "Losing c would stop auth, na-west, eu, the store's quorum calls.");
  await world.ready();
  await world.change((now) => changed(now, SPREAD));
  await world.until(
    'the copies have moved',
    () => awaitedBy(world.latestTopology, SPREAD, { running: [] }).length === 0,
  );
  assert.deepEqual(changed(world.latestTopology, SPREAD), world.latestTopology);
  await playWithout(world, 'c');
});

test('a spread says what it lacks', () => {
  const next = changed(placedByHand('abcababab'), SPREAD);
  assert.match(
    String(awaitedBy(next, SPREAD, { running: [] })),
    /^Can't spread na-west.*region nodes must run on three/,
  );
});

test('a machine counts as needed for its witnesses, and while other nodes are down', () => {
  assert.equal(machineLosses(placedByHand('aaabcdefg'))[0]?.lossStops.regions.length, SEED.regions.length);
  const stopped = machineLosses(THREE, new Set([nodeId(1)])).map(({ lossStops }) => lossStops.groups);
  assert.deepEqual(stopped, [[], ['auth', 'economy', 'world'], ['auth']]);
});

test('a zone gets a copy on a machine that is down, but most of its copies run', () => {
  const now = withNodes(THREE, 'region', 'c');
  assert.deepEqual(plannedRisks(changed(now, SPLIT, 'a')), []);
  assert.match(plannedRisks(changed(now, SPLIT, 'ab'))[0] ?? '', /^Losing c would stop eu-105\.$/);
});

test('a drain and a new site keep every log spread', () => {
  for (const node of ['global-1', 'global-5', 'na-east', 'asia']) {
    const drained = changed({ ...THREE, revision: 1 }, { kind: 'drain-nodes', nodes: [node] });
    assert.deepEqual(plannedRisks(drained), [], node);
  }
  const now = withNodes(THREE, 'global', 'aaabbc');
  const nodes = now.nodes.slice(THREE.nodes.length).map(({ name }) => name);
  assert.deepEqual(plannedRisks(changed(now, { kind: 'add-site', name: 'eu', nodes })), []);
});
