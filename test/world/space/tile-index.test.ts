import assert from 'node:assert/strict';
import { test } from 'node:test';
import { normalLon } from '../../../src/base/earth.ts';
import { Random } from '../../../src/base/random.ts';
import { TILE_SHIFT_MIN, tileAt, TileOwners } from '../../../src/base/zone-tiles.ts';
import { Territory } from '../../../src/world/space/territory.ts';
import { TileIndex } from '../../../src/world/space/tile-index.ts';

const SIDE = 2 ** TILE_SHIFT_MIN;

test('the logs in a box are those that own its places, also at the antimeridian and south of the equator', () => {
  const random = new Random('tiles');
  for (const lon of [0, 1_800_000_000]) {
    const somewhere = () => ({
      lat: random.integer(-8 * SIDE, 8 * SIDE),
      lon: lon + random.integer(-8 * SIDE, 8 * SIDE),
    });
    let owners = new TileOwners(1);
    for (let generation = 1; generation <= 40; generation++) {
      owners = owners.with({ ...tileAt(somewhere(), random.integer(14, 17)), log: random.integer(1, 9), generation });
      const index = new TileIndex(owners);
      const { lat: south, lon: west } = somewhere();
      const logs = new Set<number>();
      for (let north = 0; north <= 24; north++) {
        for (let east = 0; east <= 24; east++) {
          const place = { lat: south + (north * SIDE) / 8, lon: normalLon(west + (east * SIDE) / 8) };
          assert.equal(index.logAt(place), owners.logAt(place));
          logs.add(owners.logAt(place));
        }
      }
      assert.deepEqual(new Set(index.logsIn({ south, west, north: south + 3 * SIDE, east: west + 3 * SIDE })), logs);
    }
  }
});

test('a node keeps news that are newer than its map, and ignores those of a zone that the map lacks', () => {
  const region = { number: 1, westLon: 0, eastLon: 0 };
  const logs = [region, { ...region, number: 2, zoneOf: 1 }, { ...region, number: 3, zoneOf: 1 }];
  const place = { lat: 5, lon: 5 };
  const owner = (log: number, generation: number) => ({ ...tileAt(place, 16), log, generation, region: 1 });
  const territory = new Territory(logs);
  assert.deepEqual(territory.learn([owner(3, 2), owner(4, 3)]), [owner(3, 2)]);
  territory.adopt(logs, [owner(2, 1)]);
  assert.deepEqual([territory.logAt(place), territory.logAt(place, 2)], [3, 2]);
  territory.adopt(logs, [owner(1, 3)]);
  assert.equal(territory.logAt(place), 1);
});
