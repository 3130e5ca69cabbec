// Measures points and lines of a floor, as seen from above.
//
// Replays depend on these results, so they use only exactly rounded arithmetic, and must never change.
// A door cuts a floor between whole centimetres, so points here may have fractions.
import type { At } from './level.ts';

/** Two edges lie on one line if they are this close. The bake rounds the points along an edge. */
export const SEAM_CM = 2;

export interface Edge<Point extends At = At> {
  readonly from: Point;
  readonly to: Point;
}

/** The opening from one part of the floor into the next, as a creature sees it that walks through. */
export interface Opening {
  readonly left: At;
  readonly right: At;
}

/** Positive if `point` lies left of the line. It's the line's length times the point's distance from it. */
export function sideOf(from: At, to: At, point: At): number {
  return (to.z - from.z) * (point.x - from.x) - (to.x - from.x) * (point.z - from.z);
}

export function flatCm(from: At, to: At): number {
  const x = to.x - from.x;
  const z = to.z - from.z;
  return Math.sqrt(x * x + z * z);
}

export function straightCm(from: At, to: At): number {
  const x = to.x - from.x;
  const y = to.y - from.y;
  const z = to.z - from.z;
  return Math.sqrt(x * x + y * y + z * z);
}

export function between(from: At, to: At, share: number): At {
  return {
    x: from.x + (to.x - from.x) * share,
    y: from.y + (to.y - from.y) * share,
    z: from.z + (to.z - from.z) * share,
  };
}

/** Returns the nearest point in whole centimetres, `upCm` higher. The solids take only such points. */
export function wholeAt({ x, y, z }: At, upCm: number = 0): At {
  return { x: Math.floor(x + 0.5), y: Math.floor(y + upCm + 0.5), z: Math.floor(z + 0.5) };
}

/** Returns how far along the line a point lies: 0 at its start, and 1 at its end. */
export function shareAlong(from: At, to: At, point: At): number {
  const x = to.x - from.x;
  const z = to.z - from.z;
  return x === 0 && z === 0 ? 0 : ((point.x - from.x) * x + (point.z - from.z) * z) / (x * x + z * z);
}

export function nearestOnLine(from: At, to: At, point: At): At {
  const share = shareAlong(from, to, point);
  if (share <= 0) return from;
  return share >= 1 ? to : between(from, to, share);
}

/** Returns the nearest point of a convex outline or of its inside, with the height that the outline has there. */
export function nearestInside(outline: readonly At[], point: At): At {
  let nearest: At | undefined;
  let from = outline.at(-1) ?? point;
  for (const to of outline) {
    if (sideOf(from, to, point) < 0) {
      const onEdge = nearestOnLine(from, to, point);
      if (nearest === undefined || flatCm(onEdge, point) < flatCm(nearest, point)) nearest = onEdge;
    }
    from = to;
  }
  return nearest ?? { x: point.x, y: heightInside(outline, point), z: point.z };
}

/** Returns whether a line crosses an opening, or comes within `slackCm` of it. */
export function touches(from: At, to: At, { left, right }: Opening, slackCm: number): boolean {
  const straddles = sideOf(from, to, left) > 0 !== sideOf(from, to, right) > 0;
  if (straddles && sideOf(left, right, from) > 0 !== sideOf(left, right, to) > 0) return true;
  const isNear = (one: At, other: At, point: At): boolean => flatCm(nearestOnLine(one, other, point), point) <= slackCm;
  return isNear(from, to, left) || isNear(from, to, right) || isNear(left, right, from) || isNear(left, right, to);
}

/**
 * Returns the stretch that two counter-clockwise outlines share along these edges. Its ends are two of the four given
 * points. It ignores heights.
 */
export function sharedStretch<Point extends At>(
  { from, to }: Edge<Point>,
  { from: otherFrom, to: otherTo }: Edge<Point>,
): { readonly left: Point; readonly right: Point } | undefined {
  // Most pairs of edges fail these quick tests.
  if ((to.x - from.x) * (otherTo.x - otherFrom.x) + (to.z - from.z) * (otherTo.z - otherFrom.z) >= 0) return undefined;
  const begins = shareAlong(from, to, otherTo);
  const ends = shareAlong(from, to, otherFrom);
  if (begins >= 1 || ends <= 0 || (Math.min(ends, 1) - Math.max(begins, 0)) * flatCm(from, to) < 0.5) return undefined;
  const right = begins > 0 ? otherTo : from;
  const left = ends < 1 ? otherFrom : to;
  const isShared = isOnLine(from, to, left) && isOnLine(from, to, right);
  return isShared && isOnLine(otherFrom, otherTo, left) && isOnLine(otherFrom, otherTo, right)
    ? { left, right }
    : undefined;
}

function isOnLine(from: At, to: At, point: At): boolean {
  return Math.abs(sideOf(from, to, point)) <= SEAM_CM * flatCm(from, to);
}

function heightInside(outline: readonly At[], point: At): number {
  const [first = point] = outline;
  for (let corner = 2; corner < outline.length; corner++) {
    const [second = first, third = first] = [outline[corner - 1], outline[corner]];
    const area = sideOf(first, second, third);
    const ofSecond = sideOf(third, first, point);
    if (area <= 0 || ofSecond < 0) continue;
    return first.y + (ofSecond * (second.y - first.y) + sideOf(first, second, point) * (third.y - first.y)) / area;
  }
  return first.y;
}
