// Sorts a level's triangles into a tree of boxes, so that a query meets only the triangles near its line.
//
// `solids.ts` builds one at its first query. Rules pay for the boxes that they visit, so equal meshes give equal trees.
// Source: Agarwal et al., "Box-trees and R-trees with near-optimal query time" (2002). A box counts as a point with six
// coordinates. That parts a large floor from the small triangles on it, which a split by centres doesn't.
import type { Mesh } from './level.ts';

/** A node has its least `x`, `y` and `z`, its greatest ones, and then `FIRST` and `COUNT`. */
export const NODE_SIZE = 8;
/** A leaf's first place in `triangles`, or the offset of an inner node's first child. The second child follows it. */
export const FIRST = 6;
/** It's 0 for an inner node. */
export const COUNT = 7;
/** Each split halves the spread of one of six 32-bit coordinates, or else the number of triangles. */
export const DEPTH_MAX: number = 7 * 32;
const LEAF_TRIANGLES_MAX = 4;
const SIDES = 6;

export interface SolidsTree {
  /** The root comes first. It's empty for a mesh without triangles. */
  readonly nodes: Int32Array;
  /** The numbers of the triangles, leaf by leaf. */
  readonly triangles: Uint32Array;
}

export function buildTree(mesh: Mesh): SolidsTree {
  const boxes = boxesOf(mesh);
  const triangles = new Uint32Array(boxes.length / SIDES).map((_, at) => at);
  const nodes = new Int32Array(2 * triangles.length * NODE_SIZE);
  let used = NODE_SIZE;
  const fill = (node: number, start: number, end: number): void => {
    let [side, spread, middle] = [0, 0, 0];
    for (let each = 0; each < SIDES; each++) {
      let least = boxes[SIDES * start + each] ?? 0;
      let most = least;
      for (let at = SIDES * start + each; at < SIDES * end; at += SIDES) {
        const value = boxes[at] ?? 0;
        if (value < least) least = value;
        if (value > most) most = value;
      }
      nodes[node + each] = each < 3 ? least : most;
      if (most - least <= spread) continue;
      side = each;
      spread = most - least;
      middle = least + spread / 2;
    }
    const isLeaf = end - start <= LEAF_TRIANGLES_MAX;
    const child = used;
    nodes[node + FIRST] = isLeaf ? start : child;
    nodes[node + COUNT] = isLeaf ? end - start : 0;
    if (isLeaf) return;
    used += 2 * NODE_SIZE;
    const cut = spread === 0 ? (start + end) >> 1 : part({ boxes, triangles, start, end }, side, middle);
    fill(child, start, cut);
    fill(child + NODE_SIZE, cut, end);
  };
  if (triangles.length > 0) fill(0, 0, triangles.length);
  return { nodes: nodes.slice(0, used), triangles };
}

function boxesOf({ points, corners }: Mesh): Int32Array {
  const boxes = new Int32Array(2 * corners.length);
  for (let at = 0; at < corners.length; at += 3) {
    for (let axis = 0; axis < 3; axis++) {
      const a = points[3 * (corners[at] ?? 0) + axis] ?? 0;
      const b = points[3 * (corners[at + 1] ?? 0) + axis] ?? 0;
      const c = points[3 * (corners[at + 2] ?? 0) + axis] ?? 0;
      boxes[2 * at + axis] = Math.min(a, b, c);
      boxes[2 * at + axis + 3] = Math.max(a, b, c);
    }
  }
  return boxes;
}

interface Stretch {
  readonly boxes: Int32Array;
  readonly triangles: Uint32Array;
  readonly start: number;
  readonly end: number;
}

/** Moves the triangles whose `side` lies below `middle` to the front, with their boxes. Returns where the others begin. */
function part({ boxes, triangles, start, end }: Stretch, side: number, middle: number): number {
  let low = start;
  let high = end - 1;
  for (;;) {
    while ((boxes[SIDES * low + side] ?? 0) < middle) low++;
    while ((boxes[SIDES * high + side] ?? 0) >= middle) high--;
    if (low > high) return low;
    const triangle = triangles[low] ?? 0;
    triangles[low] = triangles[high] ?? 0;
    triangles[high] = triangle;
    for (let each = 0; each < SIDES; each++) {
      const value = boxes[SIDES * low + each] ?? 0;
      boxes[SIDES * low + each] = boxes[SIDES * high + each] ?? 0;
      boxes[SIDES * high + each] = value;
    }
  }
}
