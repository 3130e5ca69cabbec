// Tests points and lines against the upright boxes of doors and water.
//
// Replays depend on these results, so they use only exactly rounded arithmetic, and must never change.
import type { At, Box } from './level.ts';

/** Some of a level's boxes, such as those of the closed doors. */
export interface Barriers {
  /** Returns at least the boxes that come within `marginCm` of the rectangle around both points, in a fixed order. */
  near(from: At, to: At, marginCm: number): readonly Box[];
}

export const NO_BARRIERS: Barriers = { near: () => [] };

/** `marginCm` widens the box to each side, but neither upwards nor downwards. */
export function boxHolds(box: Box, at: At, marginCm: number = 0): boolean {
  return boxShare(box, at, at, marginCm) === 0;
}

/** Returns the share of the line that lies before the box: 0 if it begins inside, and `Infinity` if it misses. */
export function boxShare({ foot, across, along, height }: Box, from: At, to: At, marginCm: number = 0): number {
  const slabs: (readonly [start: number, end: number, half: number])[] = [across, along].map(([x, z]) => {
    const half = Math.sqrt(x * x + z * z);
    const offsetOf = (at: At): number => ((at.x - foot.x) * x + (at.z - foot.z) * z) / half;
    return [offsetOf(from), offsetOf(to), half + marginCm];
  });
  slabs.push([from.y - foot.y - height / 2, to.y - foot.y - height / 2, height / 2]);
  let [enters, leaves] = [0, 1];
  for (const [start, end, half] of slabs) {
    if (Math.min(start, end) > half || Math.max(start, end) < -half) return Infinity;
    if (start === end) continue;
    const [one, other] = [(-half - start) / (end - start), (half - start) / (end - start)];
    enters = Math.max(enters, Math.min(one, other));
    leaves = Math.min(leaves, Math.max(one, other));
  }
  return enters <= leaves ? enters : Infinity;
}
