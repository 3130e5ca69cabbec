// The dashboard draws a level from above.
import assert from 'node:assert/strict';
import test from 'node:test';
import { GROUND, WALL } from '../../src/base/tile-grid.ts';
import { topViewOf } from '../../src/services/space/top-view.ts';
import { LevelTerrain } from '../support/level-terrain.ts';
import { boxOf, meshesOf, SAMPLE_DOOR, SAMPLE_PLAN, SAMPLE_POINTS } from '../support/levels.ts';

test('walkable floor is ground, a crate is a wall, and a door marks its tile', async () => {
  const door = boxOf(SAMPLE_DOOR);
  const terrain = new LevelTerrain({ ...(await meshesOf(SAMPLE_PLAN)), doors: [door] }, SAMPLE_POINTS.spawn);
  const { map } = terrain.stayOf(1);
  const { tiles, doors, metresPerTile } = topViewOf(map);
  const tileOf = (x: number, z: number): number =>
    tiles.tileAt(map.level?.frame.placeOf({ x, y: 0, z }) ?? assert.fail());
  const drawn = [tileOf(2, 3), tileOf(33, -15), tileOf(6, 12.5)].map((tile) => tiles.grid.tiles[tile]);
  assert.deepEqual(drawn, [GROUND, GROUND, WALL]);
  assert.deepEqual([...doors], [tileOf(door.foot.x / 100, door.foot.z / 100)]);
  assert.deepEqual([Math.round(tiles.grid.width * metresPerTile), tileOf(40, 0)], [53, -1]);
});
