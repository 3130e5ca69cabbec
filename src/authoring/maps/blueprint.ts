// Checks that a map can be played on, and prepares it for its plots. A refusal names the file and the object.
import { InvalidInputError } from '../../base/errors.ts';
import { KEY_BYTES, keyedHash } from '../../base/keyed-hash.ts';
import {
  drawnAt,
  GROUND,
  isBlank,
  gridOf,
  type MapData,
  objectLabel,
  type Point,
  type TileGrid,
  WATER,
} from '../../base/tile-grid.ts';
import { type Blueprint, OBJECT_IDS } from '../../world/maps/atlas.ts';
import { MAP_METRES_MAX } from '../../world/maps/plot-grid.ts';

/** Players stand on objects of these types. */
const ON_GROUND = ['spawn', 'door'];

/** How a world uses a map. */
export interface MapUse {
  readonly name: string;
  readonly isStart: boolean;
  readonly isInstanced: boolean;
  readonly metresPerTile: number;
  readonly shift: Point;
}

export function blueprintOf(data: MapData, use: MapUse): Blueprint {
  const { name, isInstanced, metresPerTile, shift } = use;
  const grid = gridOf(data.rows);
  const metres = Math.max(grid.width, grid.height) * metresPerTile;
  if (metres > MAP_METRES_MAX) {
    throw new InvalidInputError(
      `${data.file} is ${metres} metres across, and ${MAP_METRES_MAX} are the most: split the map, or lower metresPerTile`,
    );
  }
  checkObjects(data, grid);
  const { objects } = data;
  // Logs store the hash, so that of an unshifted map must stay as released.
  const shifts = shift.x === 0 && shift.y === 0 ? [] : [shift.x, shift.y];
  const hash = digestOf([digestOf(data.rows), metresPerTile, ...shifts]);
  return {
    name,
    isInstanced,
    grid,
    objects,
    spawn: spawnOf(data, grid, use),
    shift,
    hash,
    edition: digestOf([hash, objects]),
  };
}

/** Returns 16 hexadecimal digits that name a JSON value. */
export function digestOf(value: unknown): string {
  const { high, low } = keyedHash(new Uint8Array(KEY_BYTES), new TextEncoder().encode(JSON.stringify(value)));
  return [high, low].map((half) => (half >>> 0).toString(16).padStart(8, '0')).join('');
}

export function checkObjects({ file, objects }: MapData, grid: TileGrid): void {
  for (const object of objects) {
    const subject = `${file}, ${objectLabel(object)}`;
    if (object.id >= OBJECT_IDS)
      throw new InvalidInputError(`${subject}: its ID is too high. Give it one below ${OBJECT_IDS}.`);
    const x = Math.floor(object.x);
    const y = Math.floor(object.y);
    const tile = drawnAt(grid, y * grid.width + x);
    if (tile === GROUND || !ON_GROUND.includes(object.type)) continue;
    throw new InvalidInputError(
      `${subject}: it lies in ${tile === WATER ? 'water' : 'a wall'}, on tile ${x}, ${y}. Move it onto ground.`,
    );
  }
}

/** It's the middle of a tile, so that rounding never puts a player into the wall beside it. */
export function spawnOf({ file, objects }: MapData, grid: TileGrid, use: MapUse): Point {
  const { width, tiles } = grid;
  const spawn = objects.find(({ type }) => type === 'spawn');
  if (spawn !== undefined) return { x: Math.floor(spawn.x) + 0.5, y: Math.floor(spawn.y) + 0.5 };
  if (use.isStart || use.isInstanced) {
    const role = use.isStart ? 'the start map' : 'instanced';
    throw new InvalidInputError(
      `${file} has no spawn point, but "${use.name}" is ${role}: add an object of type spawn`,
    );
  }
  const first = isBlank(grid) ? 0 : tiles.indexOf(GROUND);
  if (first < 0) throw new InvalidInputError(`${file} has no ground on which a player could stand: remove some walls`);
  return { x: (first % width) + 0.5, y: Math.floor(first / width) + 0.5 };
}
