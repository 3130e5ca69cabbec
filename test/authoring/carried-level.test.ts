// Nodes find a world's API level, whatever features it has.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, world } from 'bluemarble';
import { authoredWith } from '../../src/base/api-level.ts';
import { worldFeatures } from '../../src/presets/registry.ts';
import { tasksFeature } from '../support/tasks-feature.ts';

const notes = feature('convergent', { seen: table({ player: t.player.key }) }).queries({ one: () => 1 });

test('a world with only stock, convergent or hand-written features has its level', () => {
  for (const apiLevel of [2, 3]) {
    const worlds = [
      world({}, { apiLevel, stock: [] }),
      world({ notes }, { apiLevel, divisible: false }),
      world({}, { apiLevel }, tasksFeature),
    ];
    for (const own of worlds) assert.equal(authoredWith(worldFeatures(own), 'private-messages'), apiLevel === 3);
  }
});

test('an empty world refuses a level that nothing would carry', () => {
  assert.throws(() => world({}, { apiLevel: 3 }), /add a feature, or the option stock/);
});
