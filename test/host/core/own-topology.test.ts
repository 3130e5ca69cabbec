import assert from 'node:assert/strict';
import test from 'node:test';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import { StartError } from '../../../src/adapters/node/start-error.ts';
import { asGrown, asNew, movedBy, spreadBy } from '../../../src/host/core/topology-file.ts';
import { printTopology } from '../../../src/host/core/topology-file.ts';
import { type NodePlan, parseTopology, seedTopology, type Topology } from '../../../src/services/topology/topology.ts';
import { smallTopology } from '../../support/small-topology.ts';

const read = (topology: Topology): Topology => parseTopology(JSON.parse(JSON.stringify(topology)));
const small = (gateways: number, basePort = 7_400): Topology => read(smallTopology({ basePort, gateways }));
const own = (topology: Topology) => ({ file: 'my.json', topology, basePort: 7_400 });
const world = (topology: Topology) => ({ folder: '/world', topology });
const withNode = (topology: Topology, id: number, change: Partial<NodePlan>): Topology => ({
  ...topology,
  nodes: topology.nodes.map((node) => (node.id === id ? { ...node, ...change } : node)),
});

test('what is printed to start from is the same topology when it is read', () => {
  const seed = seedTopology({ world: 'mine' });
  assert.deepEqual(parseTopology(JSON.parse(printTopology(seed))), withAllFeatures(seed, []));
});

test('a world goes on with the topology that it has, wherever its ports were moved', () => {
  assert.deepEqual(asGrown(world(small(1)), own(small(1))), small(1));
  assert.deepEqual(asGrown(world(movedBy(small(1), 1_000)), own(small(1))), small(1));
});

test('a world takes further gateways from a file, whatever their ports', () => {
  const grown = withNode(small(2), 8, { httpPort: 7_000 });
  assert.deepEqual(asGrown(world(small(0)), own(grown)), grown);
});

test('a world takes from a file how its groups are read', () => {
  const read = { reads: 'any', leaseDriftPerMille: 10 } as const;
  const grown = { ...small(1), groups: small(1).groups.map((group) => ({ ...group, ...read })) };
  assert.deepEqual(asGrown(world(small(0)), own(grown)), grown);
  assert.deepEqual(asGrown(world(grown), own(small(1))), small(1));
});

test('a world keeps what its logs began with, and in which order, which no file says', () => {
  const began = [{ name: 'names', version: 1, code: '', isAsleep: false }];
  const groups = small(1).groups.map((group) => ({ ...group, features: group.features.toReversed(), began }));
  const changed = { ...small(1), groups };
  assert.deepEqual(asGrown(world(changed), own(small(1))), changed);
});

test('a world takes ports and tunables from a file, also after commands have changed it', () => {
  const regions = small(1).regions.map((region) => ({ ...region, tickMs: 50 }));
  const file = { ...withNode(small(1), 2, { httpPort: 9_000 }), regions, homeAfterMs: 5_000 };
  assert.deepEqual(asGrown(world({ ...small(1), revision: 9 }), own(file)), { ...file, revision: 9 });
});

test('an old file neither brings a drained gateway back, nor removes an added one', () => {
  const drained = { ...small(0), revision: 9, highest: { node: 7, log: 200 } };
  assert.deepEqual(asGrown(world(drained), own(small(1))), drained);
  const grown = { ...small(2), revision: 9 };
  assert.deepEqual(asGrown(world(grown), own(small(1))), grown);
});

test('a world takes nothing else from a file, and is told what to do', () => {
  const { nodes, groups, regions } = small(1);
  const others: readonly Topology[] = [
    { ...small(1), world: 'other' },
    { ...small(1), groups: groups.map((group) => ({ ...group, members: group.members.toReversed() })) },
    { ...small(1), groups: groups.map((group) => ({ ...group, number: group.number + 20 })) },
    { ...small(1), regions: regions.map((region) => ({ ...region, westLon: 5 })) },
    withNode(small(2), 8, { kind: 'global' }),
  ];
  for (const other of others) {
    assert.throws(
      () => asGrown(world(small(1)), own(other)),
      (cause) => cause instanceof StartError && /^The world in .*my\.json.*--data\.$/.test(cause.message),
    );
  }
  const without = own({ ...small(1), nodes: nodes.filter(({ name }) => name !== 'gate-1') });
  assert.throws(() => asGrown(world(small(1)), without), /run `bluemarble node drain gate-1`/);
});

test('a world that ran on one machine takes from a file where its nodes run, and nothing else', () => {
  const nodes = small(0).nodes.map((node) => ({ ...node, host: `10.0.0.${node.id}`, httpPort: 80 }));
  const file = { ...small(1), groups: [], operatorPort: 7_000, nodes };
  assert.deepEqual(spreadBy(file, small(0)), { ...small(0), operatorPort: 7_000, nodes });
});

test('a new world is not made of the topology of one whose members were exchanged', () => {
  const topology = small(0);
  assert.equal(asNew(own(topology)), topology);
  const groups = topology.groups.map((group) => ({ ...group, founders: [...group.members].reverse() }));
  const exchanged = own({ ...topology, groups });
  assert.throws(() => asNew(exchanged), /auth in my\.json has other founders than members/);
});
