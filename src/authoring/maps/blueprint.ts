// Checks that a map can be played on, and prepares it for its plots. A refusal names the file and the object.
import { InvalidInputError } from '../../base/errors.ts';
import { KEY_BYTES, keyedHash } from '../../base/keyed-hash.ts';
import { type MapEdge, withEdges } from '../../base/tile-edges.ts';
import {
  drawnAt,
  GROUND,
  gridOf,
  isBlank,
  type MapData,
  objectLabel,
  type Point,
  type TileGrid,
  WATER,
} from '../../base/tile-grid.ts';
import { type Blueprint, OBJECT_IDS } from '../../world/terrain/atlas.ts';
import type { MapPoint } from '../../world/terrain/ground.ts';
import { knownEditions, knownGrids } from '../../world/terrain/known-grids.ts';
import { MAP_METRES_MAX } from '../../world/terrain/plot-grid.ts';

/** How a world uses a map. */
export interface MapUse {
  readonly name: string;
  readonly isStart: boolean;
  readonly isInstanced: boolean;
  readonly metresPerTile: number;
  readonly shift: Point;
  /** The option `spawns`, which replaces the `spawn` objects of all maps. */
  readonly spawns?: ReadonlyMap<string, MapPoint> | undefined;
}

export function blueprintOf(data: MapData, use: MapUse, edges: readonly MapEdge[] = []): Blueprint {
  const { name, isInstanced, metresPerTile, shift } = use;
  const texts = edges.length === 0 ? data.rows : [...data.rows, JSON.stringify(edges)];
  const { grid, digest } = knownGrids.of(name, texts, () => ({
    grid: withEdges(gridOf(data.rows), edges),
    digest: digestOf(texts),
  }));
  const metres = Math.max(grid.width, grid.height) * metresPerTile;
  if (metres > MAP_METRES_MAX) {
    throw new InvalidInputError(
      `${data.file} is ${metres} metres across, and ${MAP_METRES_MAX} are the most: split the map, or lower metresPerTile`,
    );
  }
  checkObjects(data, grid, use);
  const spawn = spawnOf(data, grid, use);
  const { objects } = data;
  // Logs store the hash, so that of an unshifted map must stay as released.
  const shifts = shift.x === 0 && shift.y === 0 ? [] : [shift.x, shift.y];
  const hash = digestOf([digest, metresPerTile, ...shifts]);
  return {
    name,
    isInstanced,
    grid,
    objects,
    spawn,
    shift,
    hash,
    edition: editionOf({ hash, objects, spawn }, use),
  };
}

/** Without `spawns`, the objects imply the spawn point, and the edition stays as released. */
export function editionOf(map: Pick<Blueprint, 'hash' | 'objects' | 'spawn'>, { name, spawns }: MapUse): string {
  const parts = [map.hash, map.objects, ...(spawns === undefined ? [] : [map.spawn])];
  return knownEditions.of(name, [JSON.stringify(parts)], () => digestOf(parts));
}

/** Returns 16 hexadecimal digits that name a JSON value. */
export function digestOf(value: unknown): string {
  const { high, low } = keyedHash(new Uint8Array(KEY_BYTES), new TextEncoder().encode(JSON.stringify(value)));
  return [high, low].map((half) => (half >>> 0).toString(16).padStart(8, '0')).join('');
}

export function checkObjects({ file, objects }: MapData, grid: TileGrid, use: MapUse): void {
  for (const object of objects) {
    const subject = `${file}, ${objectLabel(object)}`;
    if (object.id >= OBJECT_IDS)
      throw new InvalidInputError(`${subject}: its ID is too high. Give it one below ${OBJECT_IDS}.`);
    if (object.type !== 'spawn' || use.spawns !== undefined) continue;
    // An area may be one for monsters, with a rock in its middle.
    if (Math.max(object.width, object.height) <= 1)
      mustBeGround(object, grid, subject, " If it isn't for players, set spawns in the options of tilemaps().");
  }
}

/** Returns `undefined` beyond the map. */
function tileUnder({ x, y }: Point, grid: TileGrid): number | undefined {
  const isOnMap = x >= 0 && x < grid.width && y >= 0 && y < grid.height;
  return isOnMap ? drawnAt(grid, Math.floor(y) * grid.width + Math.floor(x)) : undefined;
}

function mustBeGround(point: Point, grid: TileGrid, subject: string, advice: string = ''): void {
  const tile = tileUnder(point, grid);
  if (tile === GROUND) return;
  const where = tile === undefined ? 'outside the map' : `in ${tile === WATER ? 'water' : 'a wall'}`;
  throw new InvalidInputError(
    `${subject}: it lies ${where}, on tile ${Math.floor(point.x)}, ${Math.floor(point.y)}. Move it onto ground.${advice}`,
  );
}

/** It's the middle of a tile, so that rounding never puts a player into the wall beside it. */
export function spawnOf({ file, objects }: MapData, grid: TileGrid, use: MapUse): Point {
  const { width, tiles } = grid;
  const drawn = objects.find((object) => object.type === 'spawn' && tileUnder(object, grid) === GROUND);
  const spawn = use.spawns === undefined ? drawn : use.spawns.get(use.name);
  if (spawn !== undefined) mustBeGround(spawn, grid, `${file}, its point under spawns`);
  if (spawn !== undefined) return { x: Math.floor(spawn.x) + 0.5, y: Math.floor(spawn.y) + 0.5 };
  if (use.isStart || use.isInstanced) {
    const role = use.isStart ? 'the start map' : 'instanced';
    const byObject = use.spawns === undefined ? 'add an object of type spawn on ground, or ' : '';
    throw new InvalidInputError(
      `${file} has no spawn point, but "${use.name}" is ${role}: ${byObject}give it a tile under spawns in the options of tilemaps()`,
    );
  }
  // Nobody gets onto a map without ground, such as a level of open sea.
  const first = isBlank(grid) ? 0 : Math.max(0, tiles.indexOf(GROUND));
  return { x: (first % width) + 0.5, y: Math.floor(first / width) + 0.5 };
}
