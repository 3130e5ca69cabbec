import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, world } from 'bluemarble';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import { withOwnFeatures } from '../../../src/services/topology/own-features.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';

test('a world with requests can gain a regional feature, and requests in a later feature', () => {
  const selling = () => feature('linearizable', {}).requests({ sell: () => 1 });
  const first = { shop: selling(), stalls: feature('regional', {}) };
  const second = { ...first, booths: feature('regional', {}), inn: feature('linearizable', {}) };
  let topology = withAllFeatures(seedTopology({ world: 'test' }), world(first));
  for (const own of [world(second), world({ ...second, inn: selling() })]) {
    topology = withOwnFeatures(topology, own);
    for (const { features } of [...topology.groups, ...topology.regions])
      for (const { name, needs } of own.filter((each) => features.includes(each.name)))
        for (const need of needs) assert.ok(features.indexOf(need) < features.indexOf(name), `${name} needs ${need}`);
  }
  assert.ok(topology.regions.every(({ features }) => features.includes('$replies')));
});
