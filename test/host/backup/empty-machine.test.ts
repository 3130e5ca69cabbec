// What a machine with an empty folder decides, in a world whose machines start with `--together`.
import assert from 'node:assert/strict';
import test from 'node:test';

import {
  besideWorld,
  type BucketState,
  type EmptyMachine,
  withoutWorld,
} from '../../../src/host/backup/empty-machine.ts';
import { podTopology } from '../../../src/host/deploy/kubernetes.ts';
import { planOf } from '../../../src/host/backup/restored-parts.ts';
import { firstTopology } from '../../../src/presets/world-topology.ts';
import { replaceNode } from '../../../src/services/topology/replacement.ts';
import { rewindToMoment } from '../../../src/services/topology/rewind.ts';
import type { Topology } from '../../../src/services/topology/topology.ts';

type Facts = Partial<EmptyMachine> & { readonly empty?: readonly string[] };

const onOneMachine = firstTopology({ world: 'game' }, [], 'small');
const founded = podTopology(onOneMachine);
const backed: Topology = { ...founded, backupId: 'id' };
const WORLD: BucketState = { kind: 'world', topology: backed };

const USUAL = { mayFound: false, replaces: true, ignoresSilent: false, isOutlived: false };
const standard: Topology = { ...podTopology(firstTopology({ world: 'game' }, [], 'standard')), backupId: 'id' };

function alone(name: string, bucket: BucketState, { empty = [], ...files }: Facts = {}): string {
  const machine = { name, world: 'game', folder: '/data', address: 's3://bucket', ...USUAL, ...files };
  return withoutWorld(machine, bucket, { worlds: new Map(), empty: new Set(empty) }).kind;
}

function beside(name: string, topology: Topology, ...having: string[]): string {
  const worlds = new Map(having.map((each) => [each, topology]));
  return besideWorld({ name, address: 's3://bucket' }, topology, { worlds, empty: new Set() }).kind;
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

test('a restore waits for every node that stores data, unless the operator vouches for the silent ones', () => {
  const [bucket, names] = [{ kind: 'world', topology: standard } as const, standard.nodes.map(({ name }) => name)];
  const empty = names.filter((name) => name !== 'region-0');
  assert.equal(alone('global-0', bucket, { empty: names }), 'restore');
  assert.equal(alone('global-0', bucket, { empty }), 'wait');
  assert.equal(alone('global-0', bucket, { empty, ignoresSilent: true }), 'restore');
  assert.equal(alone('global-1', bucket, { empty, ignoresSilent: true }), 'wait');
});

test('an empty cluster restores nothing until the operator says that the old world is gone', () => {
  const empty = ['node-1', 'node-2'];
  assert.equal(alone('node-0', WORLD, { empty, replaces: false }), 'wait');
  assert.equal(alone('node-0', WORLD, { empty, replaces: false, mayFound: true }), 'wait');
  assert.equal(alone('node-0', WORLD, { replaces: false, ignoresSilent: true }), 'restore');
});

test('a second cluster never replaces a world that has outlived its restores', () => {
  assert.equal(alone('node-0', WORLD, { empty: ['node-1', 'node-2'], isOutlived: true, ignoresSilent: true }), 'wait');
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

const rewind = rewindToMoment({ id: 'abc', isSealed: false, toMs: 1, nowMs: 2 }, undefined);
const replace = (now: Topology, name: string): Topology =>
  replaceNode(now, now.nodes.find((node) => node.name === name)?.id ?? assert.fail()).topology;

test('empty machines without their parts never begin a group of a restored world again', () => {
  const members = standard.nodes.filter(({ name }) => /^region-[0-2]$/.test(name)).map(({ id }) => id);
  const moved = { members, founders: members };
  const groups = standard.groups.map((plan) => (plan.name === 'economy' ? { ...plan, ...moved } : plan));
  const restored = { ...standard, groups, rewind };
  const globals = ['global-0', 'global-1', 'global-2', 'global-3', 'global-4'];
  assert.equal(beside('region-0', restored, ...globals), 'wait');
  assert.equal(beside('region-0', restored, ...globals, 'region-1'), 'wait');
  assert.equal(beside('region-0', restored, ...globals, 'region-1', 'region-2'), 'join');
  assert.equal(beside('region-0', replace(restored, 'region-0'), ...globals, 'region-1'), 'join');
  assert.equal(beside('global-0', restored, ...globals.slice(1)), 'join');
});

test('a node that was replaced after a restore has no part in it', () => {
  const restored = { ...backed, rewind };
  assert.notEqual(planOf(replace(restored, 'node-1'), 'node-1'), planOf(restored, 'node-1'));
  assert.equal(planOf(replace(restored, 'node-1'), 'node-2'), planOf(restored, 'node-2'));
  assert.deepEqual([planOf(restored, 'asia-0'), planOf(backed, 'node-1')], [undefined, undefined]);
});

test("a realm's pod waits until the world has its node", () => {
  assert.equal(beside('asia-0', backed, 'node-0', 'node-1', 'node-2'), 'wait');
});
