// The tiles that a primary chooses for a zone.
import assert from 'node:assert/strict';
import test from 'node:test';

import { Random } from '../../../src/base/random.ts';
import { TileOwners, type ZoneTile } from '../../../src/base/zone-tiles.ts';
import { allTiles, halfOfPlayers, shareOf, tilesAround } from '../../../src/services/changes/tile-choice.ts';
import { METRE, PARIS } from '../../support/world-walker.ts';

const [REGION, ZONE] = [103, 105];

function city(seed: string, count: number) {
  const random = new Random(seed);
  const off = (): number => random.integer(-5_000, 5_000) * METRE;
  const places = Array.from({ length: count }, () => ({ lat: PARIS.lat + off(), lon: PARIS.lon + off() }));
  return { log: REGION, owners: new TileOwners(REGION), sightMetres: 200, places };
}

function moved(owners: TileOwners, tiles: readonly ZoneTile[], log: number) {
  const first = Math.max(0, ...owners.all.map(({ generation }) => generation)) + 1;
  return tiles.reduce((known, tile, at) => known.with({ ...tile, log, generation: first + at }), owners);
}

test('each split takes about half of the players, in tiles that the log owns whole, and a merge gives all back', () => {
  for (const seed of ['a', 'b', 'c']) {
    let ground = city(seed, 4_000);
    for (const zone of [ZONE, ZONE + 1, ZONE + 2]) {
      const tiles = halfOfPlayers(ground);
      assert.ok(tiles.every((tile) => shareOf(tile, ground) === 'all'));
      const owners = moved(ground.owners, tiles, zone);
      const places = ground.places.filter((place) => owners.logAt(place) === REGION);
      assert.ok(Math.abs(places.length / ground.places.length - 0.5) < 0.1, `${places.length} stay`);
      ground = { ...ground, owners, places };
    }
    const back = moved(ground.owners, allTiles({ ...ground, log: ZONE, places: [] }), REGION);
    assert.deepEqual(allTiles({ ...ground, owners: back, log: ZONE }), []);
  }
});

test('an area leaves out the tiles of other zones, and players in one smallest tile are not divided', () => {
  const ground = city('a', 100);
  const owners = moved(ground.owners, tilesAround(ground, PARIS, 500), ZONE);
  const after = moved(owners, tilesAround({ ...ground, owners }, PARIS, 10_000), ZONE + 1);
  assert.equal(after.logAt(PARIS), ZONE);
  assert.ok(ground.places.every((place) => after.logAt(place) !== REGION));
  assert.deepEqual(halfOfPlayers({ ...ground, places: [PARIS, PARIS] }), []);
  assert.deepEqual(halfOfPlayers({ ...ground, places: [] }), []);
});
