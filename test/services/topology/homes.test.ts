// The topology says which shards have homes, and which of them take a site's new players.
import assert from 'node:assert/strict';
import test from 'node:test';
import { nodeId } from '../../../src/base/id.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import { type TopologyChange, warningsOf, withChange } from '../../../src/services/changes/changes.ts';
import { unfinishedChanges } from '../../../src/services/changes/unfinished-changes.ts';
import { hasHomes, nearbyShards, withFurtherShards } from '../../../src/services/topology/homes.ts';
import { withOlderShards } from '../../../src/services/topology/shards.ts';
import { seedTopology, type Topology } from '../../../src/services/topology/topology.ts';

const SEED = withAllFeatures(seedTopology({ world: 'seed' }), []);
const running = SEED.nodes.map(({ name }) => name);
const ADD = { kind: 'add-shard', shard: 'economy-2', nodes: null } as const;
const SWITCH = { kind: 'switch-shards' } as const;

/** New shards are open at once. */
function changed(now: Topology, change: TopologyChange): Topology {
  const next = withChange(now, change, { running });
  if (typeof next === 'string') throw new Error(next);
  return withFurtherShards(next, ({ isOpening: _, ...shard }) => shard);
}

test("a site's players get its own shards, and all others once those are drained", () => {
  const members = [3, 4, 5].map(nodeId);
  const withSite = {
    ...SEED,
    nodes: SEED.nodes.map((node) => (members.includes(node.id) ? { ...node, site: 'asia' } : node)),
    groups: [
      ...SEED.groups.map((group) => ({ ...group, members: [1, 2, 3].map(nodeId) })),
      { number: 5, name: 'site-asia', site: 'asia', members, features: ['placement'] },
    ],
  };
  assert.throws(() => changed(withSite, { ...ADD, site: 'mars' }), /no site mars/);
  const added = changed(withSite, { ...ADD, site: 'asia' });
  assert.deepEqual([nearbyShards(added, 'asia'), nearbyShards(added, undefined)], [[105], [2, 105]]);
  const drained = changed(added, { kind: 'drain-shard', shard: 'economy-2', isCancelled: false });
  assert.deepEqual(nearbyShards(drained, 'asia'), [2]);
  assert.deepEqual(unfinishedChanges(drained), ['economy-2 is draining (0 % done)']);
});

test('shards of the older protocol get a warning, and no further shard while they switch', () => {
  const older = withOlderShards(SEED, 2);
  assert.deepEqual([hasHomes(changed(SEED, ADD)), hasHomes(older)], [true, false]);
  assert.match(warningsOf(older, ADD, { running, code: { features: [] } }).join(), /older protocol.*shard switch/);
  const switching = changed(older, SWITCH);
  assert.deepEqual(changed(switching, SWITCH), switching);
  assert.throws(() => changed(switching, { ...ADD, shard: 'economy-3' }), /are switching/);
});

test('the hub gets new players among four shards, and none among five', () => {
  const four = [2, 3, 4].reduce((now, count) => changed(now, { ...ADD, shard: `economy-${count}` }), SEED);
  assert.deepEqual(nearbyShards(four, undefined), [2, 105, 106, 107]);
  assert.deepEqual(nearbyShards(changed(four, { ...ADD, shard: 'economy-5' }), undefined), [105, 106, 107, 108]);
});
