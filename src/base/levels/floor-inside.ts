// Says whether a point lies inside a solid block.
//
// Solids are only surfaces, so the inside of a block looks like a closed room. The difference is that a room's walls
// face inwards. The bake asks, and so does a creature without a floor. Its results must never change.
import { cornerOf } from './floor-squares.ts';
import type { At } from './level.ts';
import type { Solids } from './solids.ts';

/** A higher hull is rather a sky. */
const BLOCK_CM_MAX = 6_000;
/** These lead up and to four sides. They are slanted, so that they seldom meet an edge. */
const DIRECTIONS = [
  [0.02, 1, 0.03],
  [1, 0, 0.1],
  [-0.1, 0, 1],
  [-1, 0, -0.1],
  [0.1, 0, -1],
] as const;

/** `at` is in whole centimetres. Blocks often overlap, so one side may show the front of another block. */
export function isInsideSolid(solids: Solids, at: At, widthCmMax: number = BLOCK_CM_MAX): boolean {
  let fronts = 0;
  for (const direction of DIRECTIONS) {
    const reachCm = direction[1] > 0 ? BLOCK_CM_MAX : widthCmMax;
    const [x = 0, y = 0, z = 0] = direction.map((part) => Math.round(part * reachCm));
    if (solids.isClear(at, { x: at.x + x, y: at.y + y, z: at.z + z })) return false;
    if (isInFront(solids, at) && (y > 0 || ++fronts > 1)) return false;
  }
  return true;
}

/** Returns whether the triangle that the last line has hit shows its front to a point. */
function isInFront({ mesh, hit }: Solids, at: At): boolean {
  const [a, b, c] = [cornerOf(mesh, 3 * hit), cornerOf(mesh, 3 * hit + 1), cornerOf(mesh, 3 * hit + 2)];
  const normal = (one: keyof At, other: keyof At): number =>
    (b[one] - a[one]) * (c[other] - a[other]) - (b[other] - a[other]) * (c[one] - a[one]);
  return normal('y', 'z') * (at.x - a.x) + normal('z', 'x') * (at.y - a.y) + normal('x', 'y') * (at.z - a.z) > 0;
}
