// Bakes the walkable floor of a level from its solids.
//
// The import of a level calls it once, and keeps the integers. No replay runs Recast, so its results may change.
import type { Mesh } from '../../base/levels/level.ts';
import { bakeTile } from './bake-tile.ts';
import { type FloorMeasures, tilesOf } from './floor-tiles.ts';

export type { FloorMeasures } from './floor-tiles.ts';

/**
 * Returns the triangles on which creatures of these measures can stand. There are none if the level has no floor.
 * It loads the optional package `recast-navigation`.
 */
export async function bakeFloor(solids: Mesh, measures: FloorMeasures): Promise<Mesh> {
  const recast = await import('recast-navigation');
  await recast.init();
  const numbers = new Map<string, number>();
  const points: number[] = [];
  const corners: number[] = [];
  for (const tile of tilesOf(solids, measures)) {
    const baked = bakeTile(recast, solids, tile, measures);
    for (let first = 0; first < baked.length; first += 9) {
      const triangle = baked.slice(first, first + 9);
      if (!facesUp(triangle)) continue;
      for (let at = 0; at < 9; at += 3) {
        const point = triangle.slice(at, at + 3);
        const key = point.join();
        if (!numbers.has(key)) numbers.set(key, points.push(...point) / 3 - 1);
        corners.push(numbers.get(key) ?? 0);
      }
    }
  }
  return { points: Int32Array.from(points), corners: Uint32Array.from(corners) };
}

/** Recast makes slivers along straight edges, and rounding may flatten or turn them. */
function facesUp([ax = 0, , az = 0, bx = 0, , bz = 0, cx = 0, , cz = 0]: readonly number[]): boolean {
  return (bz - az) * (cx - ax) > (bx - ax) * (cz - az);
}
