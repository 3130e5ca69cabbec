// Divides a level into square tiles for the bake, and chooses how fine each tile's cells are.
//
// A bake's time grows with its cells, and its memory with those of one tile. So a level has a budget of cells, and the
// tiles with the most walls get the finest ones. A house keeps its doorways among kilometres of hills.
import { InvalidInputError } from '../../base/errors.ts';
import type { Body, Mesh } from '../../base/levels/level.ts';

/** The measures of the creatures that walk on a floor. */
export type FloorMeasures = Pick<Body, 'radius' | 'height' | 'step' | 'slope'>;

export interface Tile {
  /** Its corner, in centimetres. */
  readonly x: number;
  readonly z: number;
  /** The solids that reach into it or its border. */
  readonly triangles: number[];
  /** How many of them are almost vertical. */
  walls: number;
  bottom: number;
  top: number;
  cellCm: number;
}

export const TILE_CM = 3_200;
/** With the first two sizes, a doorway of 1 m stays open. Each divides a tile. */
const CELL_SIZES_CM = [10, 12.5, 20, 40, 80] as const;
const COARSEST_CM = 160;
/** Ten million cells take about four seconds. The largest level needs 6.6 million of the coarsest. */
const CELLS_MAX = 12_000_000;
/** The tiles with the most walls keep their doorways in a level of any size. These cover a square kilometre. */
const FINE_TILES_MAX = 1_024;
const FINE_CM = 12.5;
/** A large triangle counts once for each tile that it reaches into. */
const TRIANGLES_IN_TILES_MAX = 16_000_000;
/** A triangle steeper than 70 degrees is a wall. */
const WALL_UPRIGHTNESS = 0.34;
const TOO_LARGE =
  'The level has too many large triangles for a walkable floor. Check its scale, or give it simpler colliders';

/** Returns the tiles that have solids, in a fixed order. */
export function tilesOf(solids: Mesh, measures: FloorMeasures): Tile[] {
  const tiles = new Map<string, Tile>();
  const borderCm = borderCells(measures, COARSEST_CM) * COARSEST_CM;
  let entries = 0;
  for (let triangle = 0; 3 * triangle < solids.corners.length; triangle++) {
    const [west, east] = spanOf(solids, triangle, 0);
    const [bottom, top] = spanOf(solids, triangle, 1);
    const [north, south] = spanOf(solids, triangle, 2);
    const counts = isWall(solids, triangle);
    for (let z = cornerBefore(north - borderCm); z <= south + borderCm; z += TILE_CM) {
      for (let x = cornerBefore(west - borderCm); x <= east + borderCm; x += TILE_CM) {
        const key = `${x} ${z}`;
        const tile = tiles.get(key) ?? { x, z, triangles: [], walls: 0, bottom, top, cellCm: COARSEST_CM };
        if (tile.triangles.push(triangle) === 1) tiles.set(key, tile);
        if (counts) tile.walls++;
        if (++entries > TRIANGLES_IN_TILES_MAX) throw new InvalidInputError(TOO_LARGE);
        // A layer's edge then lies at whole metres in every tile, so neighbours agree on the height of a step.
        tile.bottom = Math.min(tile.bottom, Math.floor(bottom / 100) * 100 - 101);
        tile.top = Math.max(tile.top, top);
      }
    }
  }
  const all = [...tiles.values()].toSorted((one, other) => one.z - other.z || one.x - other.x);
  const usualCm = CELL_SIZES_CM.find((cm) => all.length * cellsOf(cm) <= CELLS_MAX) ?? COARSEST_CM;
  const walled = all.filter(({ walls }) => walls > 0).toSorted((one, other) => other.walls - one.walls);
  for (const tile of all) tile.cellCm = usualCm;
  for (const tile of walled.slice(0, FINE_TILES_MAX)) tile.cellCm = Math.min(usualCm, FINE_CM);
  return all;
}

/** Returns a warning if some tiles have walls, and cells that are too coarse for doorways. */
export function closedDoorways(tiles: readonly Tile[]): readonly string[] {
  const coarse = tiles.filter(({ walls, cellCm }) => walls > 0 && cellCm > FINE_CM);
  const [worst] = coarse.toSorted((one, other) => other.walls - one.walls);
  if (worst === undefined) return [];
  const [x, z] = [worst.x, worst.z].map((cm) => (cm + TILE_CM / 2) / 100);
  return [
    `The level has walls in more than ${FINE_TILES_MAX} squares of ${TILE_CM / 100} m. In ${coarse.length} of them, ` +
      `creatures can't pass narrow doorways, as around x ${x}, z ${z}. Divide the level, or remove colliders that no creature meets.`,
  ];
}

/**
 * Returns how many cells a floor keeps from walls. It's a little less than the radius, as a wall fills whole cells.
 * With a single cell, the floor would touch a wall's corner.
 */
export function marginCells({ radius }: FloorMeasures, cellCm: number): number {
  return Math.max(2, Math.floor((radius * 100 - 5) / cellCm));
}

/** Returns how many cells Recast must see around a tile, so that the floors of neighbours meet. */
export function borderCells(measures: FloorMeasures, cellCm: number): number {
  return marginCells(measures, cellCm) + 2;
}

export function isWall(solids: Mesh, triangle: number): boolean {
  return uprightness(solids, triangle) < WALL_UPRIGHTNESS;
}

/** Returns the cosine of a triangle's slope: 1 if it's level, and 0 if it's vertical or has no area. */
export function uprightness({ points, corners }: Mesh, triangle: number): number {
  const along = (corner: number, axis: number): number =>
    (points[3 * (corners[3 * triangle + corner] ?? 0) + axis] ?? 0) -
    (points[3 * (corners[3 * triangle] ?? 0) + axis] ?? 0);
  const normal = (one: number, other: number): number =>
    along(1, one) * along(2, other) - along(1, other) * along(2, one);
  const up = Math.abs(normal(2, 0));
  return up === 0 ? 0 : up / Math.hypot(normal(1, 2), up, normal(0, 1));
}

function cellsOf(cellCm: number): number {
  return (TILE_CM / cellCm) ** 2;
}

function cornerBefore(cm: number): number {
  return Math.floor(cm / TILE_CM) * TILE_CM + 0;
}

export function spanOf({ points, corners }: Mesh, triangle: number, axis: number): [least: number, most: number] {
  const of = (corner: number): number => points[3 * (corners[3 * triangle + corner] ?? 0) + axis] ?? 0;
  return [Math.min(of(0), of(1), of(2)), Math.max(of(0), of(1), of(2))];
}
