// Runs the cheapest test of the example game by day. At night, `new.test.ts` runs all of them in a new project.
import assert from 'node:assert/strict';
import test from 'node:test';
import { world } from '../../../examples/quest/tests/play.ts';
import '../../../examples/quest/tests/town.test.ts';
import { zonedFeatures } from '../../../src/world/zones/zoned-features.ts';

test('the example game can be zoned', () => {
  assert.deepEqual(zonedFeatures(world).faults, []);
});
