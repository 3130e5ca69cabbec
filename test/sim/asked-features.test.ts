// `fault sim` fails if it has called nothing of a feature. That must concern only features that a player can call.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, tilemaps, world } from 'bluemarble';
import { worldOf } from '../../src/sim/play/worlds.ts';

test('the simulator expects calls of a feature with a query, but none of travel or of a feature without calls', () => {
  const town = { rows: ['.'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
  const maps = tilemaps({ town }, { start: 'town', realms: true });
  const signs = feature('regional', { maps }).queries({ read: () => 1 });
  const features = world({ signs, scenery: feature('regional', { maps }) }, { stock: [] });
  assert.ok(features.some(({ name }) => name === '$travel'));
  assert.deepEqual(worldOf(features, () => assert.fail('nobody plays')).asked, ['signs']);
});
