// Unpacks and indexes a level. `known-grids.ts` keeps the result for other maps and later versions of the code.
//
// `level-blueprint.ts` calls it while code loads, so no rule pays for it. The result depends only on the packed text.
import { floorOf } from '../../base/levels/floor.ts';
import type { At, Mesh } from '../../base/levels/level.ts';
import { unpackLevel } from '../../base/levels/packed-level.ts';
import { Solids } from '../../base/levels/solids.ts';

export interface KnownLevel {
  readonly solids: Solids;
  readonly floor: Mesh;
  /** The width, height and depth of all solids together. */
  readonly size: At;
  /** Names the packed text. */
  readonly digest: string;
}

/** Throws `InvalidInputError` for a damaged text. */
export function prepareLevel(packed: string, digest: string): KnownLevel {
  const meshes = unpackLevel(packed);
  const solids = new Solids(meshes.solids);
  // These build the indexes, which no rule should wait for.
  void solids.lowest;
  floorOf(meshes.floor);
  return { solids, floor: meshes.floor, size: sizeOf(meshes.solids), digest };
}

function sizeOf({ points }: Mesh): At {
  const along = (axis: number): number => {
    let [min, max] = [Infinity, -Infinity];
    for (let at = axis; at < points.length; at += 3) {
      min = Math.min(min, points[at] ?? 0);
      max = Math.max(max, points[at] ?? 0);
    }
    return Math.max(0, max - min);
  };
  return { x: along(0), y: along(1), z: along(2) };
}
