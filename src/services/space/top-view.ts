// Turns a level into tiles, as seen from above, so that the dashboard draws it like any other map.
//
// `map-views.ts` calls it. A tile is ground if some walkable floor covers its middle. No rule sees these tiles.
// Floor that leads to no object is left out, because a roof would hide the walls under it.
import { LEVEL_UNITS_PER_METRE } from '../../base/levels/level-frame.ts';
import { cornerOf, pointOf } from '../../base/levels/floor-squares.ts';
import { floorOf } from '../../base/levels/floor.ts';
import type { At, Box } from '../../base/levels/level.ts';
import { GROUND, type TileGrid, WALL } from '../../base/tile-grid.ts';
import { TileMap } from '../../base/tile-map.ts';
import type { OpenLevel } from '../../world/terrain/open-level.ts';
import type { OpenMap } from '../../world/terrain/terrain.ts';

/** More tiles in a row would hold the primary up. */
const SIDE_TILES = 512;
/** A tile's side is a multiple of this, which is a whole number of units too. */
const TILE_STEP_CM = 10;

interface Drawing {
  readonly grid: TileGrid;
  readonly corner: At;
  readonly tileCm: number;
}

const drawings = new WeakMap<object, Drawing>();

/** Returns a map of tiles as it is. */
export function topViewOf(map: OpenMap): OpenMap {
  const { id, name, isInstance, hash, ground, level } = map;
  if (level === undefined) return map;
  const source = level.usedIslands ?? level.floor;
  const drawing = drawings.get(source) ?? drawingOf(level);
  drawings.set(source, drawing);
  const { grid, corner, tileCm } = drawing;
  const unitsPerTile = (tileCm * LEVEL_UNITS_PER_METRE) / 100;
  const tiles = new TileMap(grid, { origin: level.frame.placeAt(corner), unitsPerTile });
  const far = { x: corner.x + grid.width * tileCm, y: 0, z: corner.z + grid.height * tileCm };
  const tileOf = ({ foot }: Box): number => tiles.tileAt(level.frame.placeAt(foot));
  const [doors, closed] = [level.doors.near(corner, far, 0), level.closed.near(corner, far, 0)];
  const marks = { doors: new Set(doors.map(tileOf)), closed: new Set(closed.map(tileOf)) };
  return { id, name, isInstance, hash, ground, level, metresPerTile: tileCm / 100, tiles, ...marks };
}

function drawingOf({ floor, usedIslands }: OpenLevel): Drawing {
  const points = Array.from({ length: floor.points.length / 3 }, (_, number) => pointOf(floor, number));
  const [[west, east], [north, south]] = [rangeOf(points, 'x'), rangeOf(points, 'z')];
  const tileCm =
    TILE_STEP_CM * Math.max(1, Math.ceil(Math.max(east - west, south - north) / SIDE_TILES / TILE_STEP_CM));
  const [width, height] = [Math.floor((east - west) / tileCm) + 1, Math.floor((south - north) / tileCm) + 1];
  const tiles = new Uint8Array(width * height).fill(WALL);
  const inTiles = ({ x, z }: At): At => ({ x: (x - west) / tileCm - 0.5, y: 0, z: (z - north) / tileCm - 0.5 });
  for (let first = 0; first < floor.corners.length; first += 3) {
    if (usedIslands?.has(floorOf(floor).islandOf(first / 3)) === false) continue;
    const corner = (offset: number): At => inTiles(cornerOf(floor, first + offset));
    fill({ width, height, tiles }, [corner(0), corner(1), corner(2)]);
  }
  return { grid: { width, height, tiles }, corner: { x: west, y: 0, z: north }, tileCm };
}

function rangeOf(points: readonly At[], axis: 'x' | 'z'): readonly [number, number] {
  const endOf = (pick: typeof Math.min): number =>
    points.reduce((end, point) => pick(end, point[axis]), points[0]?.[axis] ?? 0);
  return [endOf(Math.min), endOf(Math.max)];
}

/** The corners count tiles from the middle of the first one. */
function fill({ width, tiles }: TileGrid, corners: readonly [At, At, At]): void {
  const [a, b, c] = corners;
  const [[west, east], [north, south]] = [rangeOf(corners, 'x'), rangeOf(corners, 'z')];
  for (let z = Math.ceil(north); z <= south; z++) {
    for (let x = Math.ceil(west); x <= east; x++) {
      const sideOf = (from: At, to: At): number => (to.x - from.x) * (z - from.z) - (to.z - from.z) * (x - from.x);
      const sides = [sideOf(a, b), sideOf(b, c), sideOf(c, a)];
      if (Math.min(...sides) >= 0 || Math.max(...sides) <= 0) tiles[z * width + x] = GROUND;
    }
  }
}
