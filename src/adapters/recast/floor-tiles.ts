// Divides a level into square tiles for the bake, and chooses how fine each tile's cells are.
//
// A bake's time grows with its cells, and its memory with those of one tile. So a level has a budget of cells, and the
// tiles with the most walls get the finest ones. A house keeps its doorways among kilometres of hills.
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
/** With the first two sizes, a doorway of 1 m stays open. */
const CELL_SIZES_CM = [10, 20, 40, 80] as const;
const COARSEST_CM = 160;
/** Each of these takes about ten seconds. */
const WALLED_CELLS_MAX = 40_000_000;
const OPEN_CELLS_MAX = 10_000_000;
/** A triangle steeper than 70 degrees is a wall. */
const WALL_UPRIGHTNESS = 0.34;

/** Returns the tiles that have solids, in a fixed order. */
export function tilesOf(solids: Mesh, measures: FloorMeasures): Tile[] {
  const tiles = new Map<string, Tile>();
  const borderCm = borderCells(measures, COARSEST_CM) * COARSEST_CM;
  for (let triangle = 0; 3 * triangle < solids.corners.length; triangle++) {
    const [west, east] = spanOf(solids, triangle, 0);
    const [bottom, top] = spanOf(solids, triangle, 1);
    const [north, south] = spanOf(solids, triangle, 2);
    const isWall = uprightness(solids, triangle) < WALL_UPRIGHTNESS;
    for (let z = cornerBefore(north - borderCm); z <= south + borderCm; z += TILE_CM) {
      for (let x = cornerBefore(west - borderCm); x <= east + borderCm; x += TILE_CM) {
        const key = `${x} ${z}`;
        const tile = tiles.get(key) ?? { x, z, triangles: [], walls: 0, bottom, top, cellCm: COARSEST_CM };
        if (tile.triangles.push(triangle) === 1) tiles.set(key, tile);
        if (isWall) tile.walls++;
        // A layer's edge then lies at whole metres in every tile, so neighbours agree on the height of a step.
        tile.bottom = Math.min(tile.bottom, Math.floor(bottom / 100) * 100 - 101);
        tile.top = Math.max(tile.top, top);
      }
    }
  }
  const all = [...tiles.values()].toSorted((one, other) => one.z - other.z || one.x - other.x);
  const walled = all.filter(({ walls }) => walls > 0).toSorted((one, other) => other.walls - one.walls);
  const open = all.filter(({ walls }) => walls === 0);
  refine(walled, WALLED_CELLS_MAX, 10);
  refine(open, OPEN_CELLS_MAX, 20);
  return all;
}

/** Returns how many cells a floor keeps from walls. It's a little less than the radius, as a wall fills whole cells. */
export function marginCells({ radius }: FloorMeasures, cellCm: number): number {
  return Math.max(1, Math.floor((radius * 100 - 5) / cellCm));
}

/** Returns how many cells Recast must see around a tile, so that the floors of neighbours meet. */
export function borderCells(measures: FloorMeasures, cellCm: number): number {
  return marginCells(measures, cellCm) + 2;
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

/** Gives all tiles the finest size that half of the budget allows. The first tiles then share the rest. */
function refine(tiles: readonly Tile[], cellsMax: number, finestCm: number): void {
  const sizes = CELL_SIZES_CM.filter((cm) => cm >= finestCm);
  const usualCm = sizes.find((cm) => tiles.length * cellsOf(cm) <= cellsMax / 2) ?? COARSEST_CM;
  const fineCm = usualCm <= 20 ? finestCm : 20;
  const fineCount = cellsMax / 2 / cellsOf(fineCm);
  for (const [rank, tile] of tiles.entries()) tile.cellCm = tile.walls > 0 && rank < fineCount ? fineCm : usualCm;
}

function cellsOf(cellCm: number): number {
  return (TILE_CM / cellCm) ** 2;
}

function cornerBefore(cm: number): number {
  return Math.floor(cm / TILE_CM) * TILE_CM + 0;
}

function spanOf({ points, corners }: Mesh, triangle: number, axis: number): [least: number, most: number] {
  const of = (corner: number): number => points[3 * (corners[3 * triangle + corner] ?? 0) + axis] ?? 0;
  return [Math.min(of(0), of(1), of(2)), Math.max(of(0), of(1), of(2))];
}
