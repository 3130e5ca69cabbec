// What a machine with an empty folder decides, in a world whose machines start with `--together`.
import assert from 'node:assert/strict';
import test from 'node:test';

import { besideWorld, type BucketState, withoutWorld } from '../../../src/host/backup/empty-machine.ts';
import { podTopology } from '../../../src/host/deploy/kubernetes.ts';
import { firstTopology } from '../../../src/presets/world-topology.ts';
import { replaceNode } from '../../../src/services/topology/replacement.ts';
import type { Topology } from '../../../src/services/topology/topology.ts';

const onOneMachine = firstTopology({ world: 'game' }, [], 'small');
const founded = podTopology(onOneMachine);
const backed: Topology = { ...founded, backupId: 'id' };
const WORLD: BucketState = { kind: 'world', topology: backed };

function alone(name: string, bucket: BucketState, { mayFound = false, empty = [] as string[] } = {}): string {
  const machine = { name, world: 'game', folder: '/data', address: 's3://bucket', mayFound };
  return withoutWorld(machine, bucket, { worlds: new Map(), empty: new Set(empty) }).kind;
}

function beside(name: string, topology: Topology, ...having: string[]): string {
  const worlds = new Map(having.map((each) => [each, topology]));
  return besideWorld(name, topology, { worlds, empty: new Set() }).kind;
}

test('a machine founds a world only with permission, and beside an empty bucket', () => {
  assert.equal(alone('node-0', { kind: 'empty' }, { mayFound: true }), 'found');
  assert.equal(alone('node-0', { kind: 'empty' }, { empty: ['node-1', 'node-2'] }), 'wait');
  assert.equal(alone('node-0', { kind: 'unusable', sentence: 'Away.' }, { mayFound: true }), 'wait');
  assert.equal(alone('node-1', WORLD, { mayFound: true }), 'wait');
});

test('only the first member restores, and only after all members have said that they are empty', () => {
  assert.equal(alone('node-0', WORLD, { empty: ['node-1', 'node-2'] }), 'restore');
  assert.equal(alone('node-0', WORLD, { empty: ['node-1', 'asia-0'] }), 'wait');
  assert.equal(alone('node-1', WORLD, { empty: ['node-0', 'node-2'] }), 'wait');
});

test('the backup of another world, or of other machines, is never restored', () => {
  for (const topology of [{ ...backed, world: 'other' }, onOneMachine]) {
    const [name = '', ...empty] = topology.nodes.map((node) => node.name);
    assert.equal(alone(name, { kind: 'world', topology }, { empty, mayFound: true }), 'wait');
  }
});

test('an empty machine joins a backed-up world only while empty founders lack a majority', () => {
  assert.equal(beside('node-0', backed, 'node-1', 'node-2'), 'join');
  assert.equal(beside('node-0', backed, 'node-2'), 'wait');
  assert.equal(beside('node-0', backed, 'asia-0'), 'wait');
  assert.equal(beside('node-0', founded, 'node-2'), 'join');
  const replaced = backed.nodes.slice(0, 1).reduce((now, { id }) => replaceNode(now, id).topology, backed);
  assert.equal(beside('node-0', replaced, 'node-2'), 'join');
});

test("a realm's pod waits until the world has its node", () => {
  assert.equal(beside('asia-0', backed, 'node-0', 'node-1', 'node-2'), 'wait');
});
