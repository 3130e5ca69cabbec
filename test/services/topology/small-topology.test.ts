// The small topology: who gets it, what it survives, and which combined nodes are refused.
import assert from 'node:assert/strict';
import test from 'node:test';
import { nodeId } from '../../../src/base/id.ts';
import { worldAddresses } from '../../../src/client/world-addresses.ts';
import { devTopology } from '../../../src/dev/dev-folder.ts';
import { survivedLosses } from '../../../src/host/status/machine-risks.ts';
import { feature, tilemaps, world } from '../../../src/index.ts';
import { worldFeatures } from '../../../src/presets/registry.ts';
import { firstTopology, withAllFeatures } from '../../../src/presets/world-topology.ts';
import { machineLosses, spareNodes } from '../../../src/services/topology/machine-losses.ts';
import { foundedOn } from '../../../src/services/topology/spread-copies.ts';
import { validateTopology } from '../../../src/services/topology/topology-rules.ts';
import { parseTopology, seedTopology, type Topology } from '../../../src/services/topology/topology.ts';

const NAMED = { world: 'test' };
const SMALL = withAllFeatures(firstTopology(NAMED, [], 'small'), []);

test('a world is small only if its file or a command says so, and the command wins', () => {
  const small = world({}, { stock: [], topology: 'small' });
  assert.equal(firstTopology(NAMED, small).nodes.length, 3);
  assert.deepEqual(firstTopology(NAMED, small, 'standard'), seedTopology(NAMED));
  assert.deepEqual(firstTopology(NAMED, world({}, { stock: [] })), seedTopology(NAMED));
  assert.throws(() => world({}, { stock: [], topology: 'tiny' as 'small' }), /must be 'one', 'small' or 'standard'/);
});

test('a small game with maps has one region, also in dev, and any other game has all four', () => {
  const town = { rows: ['####', '#..#', '####'], objects: [{ type: 'spawn', x: 1.5, y: 1.5 }] };
  const roads = feature('regional', { maps: tilemaps({ town }, { start: 'town' }) });
  const own = world({ roads }, { stock: [], topology: 'small' });
  const topology = withAllFeatures(firstTopology(NAMED, own), own);
  assert.deepEqual(validateTopology(topology, worldFeatures(own)), []);
  const names = [topology, devTopology(7400, own), SMALL].map(({ regions }) => regions.map(({ name }) => name).join());
  assert.deepEqual(names, ['eu', 'eu', 'na-west,na-east,eu,asia']);
});

test('a client without an address finds every node of a small world', () => {
  const tried = worldAddresses(undefined, {});
  for (const { httpPort } of SMALL.nodes) assert.ok(tried.includes(`ws://127.0.0.1:${httpPort}/v1/ws`));
});

test('a small world survives one node, and one machine once it has three', () => {
  const survived = (topology: Topology, ...down: number[]): string | undefined =>
    survivedLosses({ nodes: [], machines: machineLosses(topology), spareNodes: spareNodes(topology, new Set(down)) });
  assert.equal(survived(SMALL), 'the loss of any one node, but not of its only machine');
  assert.equal(survived(foundedOn(SMALL, ['a', 'b'])), 'the loss of any one node, but not of every machine');
  assert.equal(survived(foundedOn(SMALL, ['a', 'b', 'c'])), 'the loss of any one node, or of any one machine');
  assert.match(survived(SMALL, 2) ?? '', /^no further loss/);
});

test('only a combined region node holds both kinds of log, and their names must differ', () => {
  const faults = (edit: object): string =>
    validateTopology(parseTopology({ ...SMALL, ...edit }), worldFeatures([])).join(' ');
  const nodesWith = (fields: object): object => ({ nodes: SMALL.nodes.map((node) => ({ ...node, ...fields })) });
  assert.equal(faults({}), '');
  assert.match(faults(nodesWith({ isCombined: false })), /not a global node/);
  assert.match(faults(nodesWith({ isGateway: true })), /node-1 is combined/);
  assert.match(faults(nodesWith({ kind: 'global' })), /node-1 is combined/);
  const regions = SMALL.regions.map((plan) => (plan.name === 'eu' ? { ...plan, name: 'world' } : plan));
  assert.match(faults({ regions }), /both called "world"/);
});

test('the copies of combined nodes that were given up still count as missing', () => {
  const ids = [1, 2, 3, 4, 5].map(nodeId);
  const five: Topology = {
    ...SMALL,
    groups: SMALL.groups.map((group) => ({ ...group, members: ids })),
    regions: SMALL.regions.map((region) => ({ ...region, copies: ids })),
  };
  const lost = ids.slice(3);
  assert.equal(spareNodes({ ...five, lost }, new Set(lost)), 0);
});

test('a growing world promises to survive a crash only while its new nodes run', () => {
  const survived = (...conditions: ('up' | 'away')[]): string =>
    survivedLosses({ nodes: conditions.map((condition) => ({ condition })), spareNodes: 0, hasOneCopy: true }) ?? '';
  assert.match(survived('up'), /^a crash/);
  assert.match(survived('up', 'up'), /^a crash/);
  assert.match(survived('up', 'up', 'away'), /^no further loss/);
});
