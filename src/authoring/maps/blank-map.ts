// Checks a map that has only a size and objects, and prepares it for its plot. Tile layers give it its land.
//
// `tilemaps` calls it. Invariant: its work doesn't grow with the map's area.
import { InvalidInputError } from '../../base/errors.ts';
import { BLANK_SIDE_TILES_MAX } from '../../base/tile-grid.ts';
import type { Blueprint } from '../../world/terrain/atlas.ts';
import { LARGE_MAP_METRES_MAX, MAP_METRES_MAX } from '../../world/terrain/plot-grid.ts';
import { checkObjects, digestOf, editionOf, type MapUse, spawnOf } from './blueprint.ts';
import { checkedObjects, type PlainObject } from './map-data.ts';

/** A map without a drawing. It's ground everywhere, until a `layer` blocks tiles. */
export interface BlankMap {
  /** The width, up to 16,384 tiles. */
  readonly width: number;
  /** The height, up to 16,384 tiles. */
  readonly height: number;
  /** An object without an `id` gets its position in this list, from 1. */
  readonly objects?: readonly PlainObject[];
}

/** A Tiled file that was read as plain JSON has a width too. It must not lose its walls silently. */
export function isBlankMap(given: unknown): given is BlankMap {
  const names = Object.keys(Object(given) as object);
  return names.includes('width') && names.every((name) => ['width', 'height', 'objects'].includes(name));
}

export function blankBlueprintOf({ width, height, objects: listed = [] }: BlankMap, use: MapUse): Blueprint {
  const { name, isInstanced, metresPerTile, shift } = use;
  const file = `The map "${name}"`;
  if (![width, height].every((tiles) => Number.isInteger(tiles) && tiles >= 1 && tiles <= BLANK_SIDE_TILES_MAX))
    throw new InvalidInputError(`${file} has ${width} by ${height} tiles: give each side 1 to ${BLANK_SIDE_TILES_MAX}`);
  const metres = Math.max(width, height) * metresPerTile;
  const max = isInstanced ? MAP_METRES_MAX : LARGE_MAP_METRES_MAX;
  if (metres > max) {
    const what = isInstanced ? 'an instance' : 'a map';
    throw new InvalidInputError(`${file} is ${metres} metres across, and ${what} can have ${max}: make it smaller`);
  }
  const grid = { width, height, tiles: new Uint8Array(0) };
  const objects = checkedObjects(listed, file, grid);
  const data = { kind: 'map', file, rows: [], objects } as const;
  checkObjects(data, grid, use);
  const hash = digestOf([width, height, metresPerTile, shift.x, shift.y]);
  const spawn = spawnOf(data, grid, use);
  const edition = editionOf({ hash, objects, spawn }, use);
  return { name, isInstanced, isLarge: metres > MAP_METRES_MAX, grid, objects, spawn, shift, hash, edition };
}
