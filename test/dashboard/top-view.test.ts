// The dashboard draws a level from above.
import assert from 'node:assert/strict';
import test from 'node:test';
import { GROUND, WALL } from '../../src/base/tile-grid.ts';
import { topViewOf } from '../../src/services/space/top-view.ts';
import { LevelTerrain } from '../support/level-terrain.ts';
import { box, boxOf, levelOf, meshesOf, SAMPLE_DOOR, SAMPLE_PLAN, SAMPLE_POINTS } from '../support/levels.ts';
import { TowerLog } from '../support/tower-log.ts';
import { TOWER_PLAN, towerMaps } from '../support/tower-world.ts';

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

test('a roof that leads nowhere hides no wall', async () => {
  const shed = [box({ x: [-8.2, -8], y: [0, 3], z: [6, 10] }), box({ x: [-11, -5], y: [3, 3.3], z: [5, 11] })];
  const log = new TowerLog(towerMaps(await levelOf({ ...TOWER_PLAN, solids: [...TOWER_PLAN.solids, ...shed] })));
  const { map } = log.plots.stayOf(1);
  const { tiles } = topViewOf(map);
  const drawnAt = (x: number) => tiles.grid.tiles[tiles.tileAt(map.ground.placeOf({ x, y: 0, z: 8 }))];
  assert.deepEqual([-10, -8.1, -6].map(drawnAt), [GROUND, WALL, GROUND]);
});
