import assert from 'node:assert/strict';
import { test } from 'node:test';
import { surroundingsOf } from '../../../src/services/topology/surroundings.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import { versionOfFeature } from '../../../src/world/core/feature-versions.ts';

test('a feature that was renamed or taken out is found in its log by the name that older entries know', () => {
  const seed = seedTopology({ world: 'any' });
  const began = [versionOfFeature({ name: 'auction', version: 1 }, 'a1')];
  const groups = seed.groups.map((group) => (group.name === 'economy' ? { ...group, began } : group));
  const { homeOf } = surroundingsOf({ ...seed, groups }, 103);
  const economy = groups.find(({ name }) => name === 'economy')?.number;
  assert.deepEqual([homeOf('auction'), homeOf('trade'), homeOf('nothing')], [economy, economy, undefined]);
});
