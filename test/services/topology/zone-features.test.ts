// Which features a zone gets after a publish, and at a start with an outdated list.
import assert from 'node:assert/strict';
import test from 'node:test';

import { feature, t, table, world } from 'bluemarble';

import { nodeId } from '../../../src/base/id.ts';
import { KnownTopology } from '../../../src/services/topology/lineage.ts';
import { LiveFeatures } from '../../../src/services/topology/live-features.ts';
import { withOwnFeatures } from '../../../src/services/topology/own-features.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';

const herbs = feature('regional', { herbs: table({ id: t.int.key, place: t.place.seen }) });
const notes = feature('regional', { notes: table({ player: t.player.key, text: t.text(80) }) });
const features = world({ herbs, notes }).filter(({ name }) => name === 'herbs' || name === 'notes');
const seed = seedTopology({ world: 'seed' });
const eu = { ...(seed.regions[2] ?? assert.fail()), features: ['herbs', 'notes'] };
const zone = { ...eu, number: 105, name: 'eu-105', zoneOf: eu.number, features: ['removed'] };
const zoned = { ...seed, regions: [eu, zone] };

test('a publish gives a zone the zoned features of its region, even if the publisher knows no zones', () => {
  const live = new LiveFeatures([], 'old');
  live.want({ features, digest: 'new', logs: new Map([[eu.number, eu.features]]) });
  assert.deepEqual(
    live.wanted(zone).map(({ name }) => name),
    ['herbs'],
  );
  assert.equal(withOwnFeatures(zoned, features).regions[1], zone);
});

test('a node takes no outdated list of features from its kept topology, or from the log', () => {
  assert.deepEqual(new KnownTopology(zoned, nodeId(8), { features, digest: '' }).now.regions[1]?.features, ['herbs']);
  const known = new KnownTopology({ ...seed, regions: [eu] }, nodeId(8), { features, digest: '' });
  known.learn({ ...zoned, revision: 1 });
  assert.deepEqual(known.now.regions[1]?.features, ['herbs']);
});
