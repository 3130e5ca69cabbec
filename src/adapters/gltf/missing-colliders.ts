// Finds the walls and floors that a designer may have forgotten to give a collider.
//
// Once a file marks one collider, its other meshes are only art. Godot exports no collider for CSG shapes, for example.
import { listed } from '../../base/listed.ts';
import type { Triangles } from './gltf-meshes.ts';
import { labelOf } from './level-faults.ts';
import type { LevelNode } from './level-nodes.ts';
import { boundsOf, minus, transformed, type Vector } from './matrices.ts';
import type { SolidParts } from './solid-parts.ts';

/** A smaller mesh is likely decoration. Both are in metres. */
const [WALL_HEIGHT_MIN, WIDTH_MIN] = [1.5, 2];
/** A collider may lie this many metres beside the middle of its art. */
const MARGIN = 0.5;
const SHOWN_NAMES_MAX = 3;

/** Returns at most one warning. It names the large meshes that have no solid near their middle. */
export function missingColliders({ parts, collider, art }: SolidParts): readonly string[] {
  if (collider === undefined || art.length === 0) return [];
  const solids = parts.map(({ node, triangles }) => placedBounds(node, triangles));
  const bare = art.filter((node) => {
    const [low, high] = placedBounds(node, node.mesh?.() ?? []);
    const [x, y, z] = minus(high, low);
    const isBy = ([from, to]: readonly [Vector, Vector]): boolean =>
      ([0, 1, 2] as const).every((axis) => {
        const middle = (low[axis] + high[axis]) / 2;
        return middle >= from[axis] - MARGIN && middle <= to[axis] + MARGIN;
      });
    const width = y >= WALL_HEIGHT_MIN ? Math.max(x, z) : Math.min(x, z);
    return width >= WIDTH_MIN && !solids.some(isBy);
  });
  if (bare.length === 0) return [];
  return [
    `Players can pass ${listed([...new Set(bare.map(labelOf))], SHOWN_NAMES_MAX)}. It marks colliders, such as ` +
      `${labelOf(collider)}, so only those are solid. Give these meshes or a parent the property solid: true or false.`,
  ];
}

function placedBounds({ matrix }: LevelNode, triangles: readonly Triangles[]): readonly [Vector, Vector] {
  return boundsOf(triangles.map(({ points }) => transformed(matrix, points)));
}
