// Says which lines of a level are free, and what lies under a point.
//
// Rules and the primary both ask. Replays depend on the results, so they must never change.
import type { At, Mesh } from './level.ts';

export class Solids {
  readonly mesh: Mesh;
  /** Counts the work of all queries so far. A rule pays steps for it. */
  visits = 0;

  constructor(mesh: Mesh) {
    this.mesh = mesh;
  }

  /** Returns the height of the highest surface under a point, at most `depthCm` below it. */
  below(at: At, depthCm: number): number | undefined {
    const share = this.firstHit(at, { ...at, y: at.y - depthCm });
    return share === Infinity ? undefined : Math.round(at.y - share * depthCm);
  }

  /** Returns whether a straight line touches no triangle. */
  isClear(from: At, to: At): boolean {
    return this.firstHit(from, to) === Infinity;
  }

  /** Returns the share of the line that lies before the first triangle, or `Infinity` if it touches none. */
  firstHit(from: At, to: At): number {
    const { points, corners } = this.mesh;
    const line = [to.x - from.x, to.y - from.y, to.z - from.z] as const;
    const cornerOf = (at: number): Vector => {
      const first = 3 * (corners[at] ?? 0);
      return [(points[first] ?? 0) - from.x, (points[first + 1] ?? 0) - from.y, (points[first + 2] ?? 0) - from.z];
    };
    let first = Infinity;
    for (let at = 0; at < corners.length; at += 3, this.visits++) {
      const [a, b, c] = [cornerOf(at), cornerOf(at + 1), cornerOf(at + 2)];
      const [u, v, w] = [volume(line, b, c), volume(line, c, a), volume(line, a, b)];
      if ((u < 0 || v < 0 || w < 0) && (u > 0 || v > 0 || w > 0)) continue;
      const share = volume(a, b, c) / (u + v + w);
      if (share >= 0 && share <= 1) first = Math.min(first, share);
    }
    return first;
  }
}

type Vector = readonly [number, number, number];

function volume([ax, ay, az]: Vector, [bx, by, bz]: Vector, [cx, cy, cz]: Vector): number {
  return ax * (by * cz - bz * cy) + ay * (bz * cx - bx * cz) + az * (bx * cy - by * cx);
}
