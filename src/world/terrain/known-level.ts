// Unpacks and indexes a level. `known-grids.ts` keeps the result for other maps and later versions of the code.
//
// `level-blueprint.ts` calls it while code loads, so no rule pays for it. The result depends only on the packed text.
import { floorOf } from '../../base/levels/floor.ts';
import type { At, FloorMesh, Mesh } from '../../base/levels/level.ts';
import { unpackLevel } from '../../base/levels/packed-level.ts';
import { Solids } from '../../base/levels/solids.ts';
import { SquarePrints } from '../../base/levels/square-prints.ts';

export interface KnownLevel {
  readonly solids: Solids;
  readonly floor: FloorMesh;
  /** The least `x`, `y` and `z` of all solids. */
  readonly corner: At;
  /** The width, height and depth of all solids together. */
  readonly size: At;
  /** Shows where another version has other triangles. */
  readonly prints: SquarePrints;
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
  return { solids, floor: meshes.floor, ...boundsOf(meshes.solids), prints: new SquarePrints(meshes.solids), digest };
}

function boundsOf({ points }: Mesh): Pick<KnownLevel, 'corner' | 'size'> {
  const along = (axis: number): readonly [least: number, length: number] => {
    let [min, max] = [Infinity, -Infinity];
    for (let at = axis; at < points.length; at += 3) {
      min = Math.min(min, points[at] ?? 0);
      max = Math.max(max, points[at] ?? 0);
    }
    return min > max ? [0, 0] : [min, max - min];
  };
  const [[x, width], [y, height], [z, depth]] = [along(0), along(1), along(2)];
  return { corner: { x, y, z }, size: { x: width, y: height, z: depth } };
}
