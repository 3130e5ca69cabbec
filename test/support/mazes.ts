// Makes random maps for the checks of paths, and says by a flood fill which tiles a path must reach.
import type { LatLon } from '../../src/base/earth.ts';
import type { Random } from '../../src/base/random.ts';
import { gridOf } from '../../src/base/tile-grid.ts';
import { type ClosedTiles, TileMap } from '../../src/base/tile-map.ts';

const SIDE_TILES = 24;
/** Tiles of half a metre, one, two and eight metres. */
const TILE_UNITS = [45, 90, 180, 719];

export interface Maze {
  readonly map: TileMap;
  readonly closed: ClosedTiles;
  /** Returns a place on a free tile. Half of its coordinates touch the tile's edge, where rounding matters. */
  readonly anywhere: () => LatLon;
}

export function randomMaze(random: Random): Maze {
  const blockedPercent = random.integer(5, 35);
  const letter = (): string => (random.integer(1, 100) > blockedPercent ? '.' : '##~'.charAt(random.integer(0, 2)));
  const rows = Array.from({ length: SIDE_TILES }, () => Array.from({ length: SIDE_TILES }, letter).join(''));
  const side = TILE_UNITS[random.integer(0, TILE_UNITS.length - 1)] ?? 0;
  const origin = { lat: random.integer(-9_000, 9_000), lon: random.integer(-9_000, 9_000) };
  const map = new TileMap(gridOf(rows), { origin, unitsPerTile: side });
  const closed = new Set(Array.from({ length: 12 }, () => random.integer(0, SIDE_TILES ** 2 - 1)));
  const coordinate = (): number =>
    random.integer(0, SIDE_TILES - 1) * side + ([0, side - 1][random.integer(0, 3)] ?? random.integer(0, side - 1));
  const anywhere = (): LatLon => {
    const place = { lat: origin.lat - coordinate(), lon: origin.lon + coordinate() };
    return map.isFree(map.tileAt(place), closed) ? place : anywhere();
  };
  return { map, closed, anywhere };
}

/** Returns the numbers of the tiles that are joined to a place by free sides. */
export function reachableFrom(map: TileMap, from: LatLon, closed: ClosedTiles): ReadonlySet<number> {
  const { width } = map.grid;
  const reached = new Set([map.tileAt(from)]);
  for (const tile of reached) {
    const beside = [tile % width > 0 ? tile - 1 : -1, tile % width < width - 1 ? tile + 1 : -1];
    for (const next of [...beside, tile - width, tile + width]) if (map.isFree(next, closed)) reached.add(next);
  }
  return reached;
}
