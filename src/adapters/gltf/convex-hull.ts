// Wraps points in their convex hull, as a game's physics does for a convex collider.
//
// It adds one point after the other, and replaces the faces that the point sees. It decides on a grid of whole numbers,
// whose products stay below 2^53. So rounding can't leave a hole.
import type { Triangles } from './gltf-meshes.ts';
import { boundsOf, dot, minus, normalOf, pointAt, type Vector } from './matrices.ts';

/** The grid has this many steps along each side of the points' bounds. */
const GRID = 65_536;

interface Corner {
  readonly number: number;
  readonly point: Vector;
  readonly onGrid: Vector;
}

interface Face {
  readonly corners: readonly [Corner, Corner, Corner];
  readonly normal: Vector;
}

/** Returns `parts` themselves if their points lie in one plane, or aren't numbers. */
export function convexHull(parts: readonly Triangles[]): readonly Triangles[] {
  const corners = cornersOf(parts);
  let faces = firstFaces(corners);
  if (faces === undefined) return parts;
  for (const corner of corners) {
    const seen: ReadonlySet<Face> = new Set(faces.filter((face) => heightOver(face, corner) > 0));
    if (seen.size === 0) continue;
    const edges = [...seen].flatMap(({ corners: [a, b, c] }): [Corner, Corner][] => [
      [a, b],
      [b, c],
      [c, a],
    ]);
    const keys = new Set(edges.map(([from, to]) => `${from.number} ${to.number}`));
    const rim = edges.filter(([from, to]) => !keys.has(`${to.number} ${from.number}`));
    faces = [...faces.filter((face) => !seen.has(face)), ...rim.map(([from, to]) => faceOf(from, to, corner))];
  }
  const points = faces.flatMap((face) => face.corners.flatMap(({ point }) => point));
  return [{ points, corners: Array.from({ length: 3 * faces.length }, (_, at) => at) }];
}

/** The farthest come first, so most of the others lie inside at once. */
function cornersOf(parts: readonly Triangles[]): readonly Corner[] {
  const [low, high] = boundsOf(parts.map(({ points }) => points));
  const snapped = (point: Vector, axis: 0 | 1 | 2): number =>
    Math.round(((point[axis] - low[axis]) / (high[axis] - low[axis]) - 0.5) * GRID);
  return parts
    .flatMap(({ points }) => Array.from({ length: points.length / 3 }, (_, at) => pointAt(points, at)))
    .map((point, number): Corner => ({
      number,
      point,
      onGrid: [snapped(point, 0), snapped(point, 1), snapped(point, 2)],
    }))
    .toSorted((a, b) => dot(b.onGrid, b.onGrid) - dot(a.onGrid, a.onGrid));
}

/** Returns a tetrahedron of four of the points, with its faces outwards. */
function firstFaces(corners: readonly Corner[]): readonly Face[] | undefined {
  const [a] = corners;
  const b = a && corners.find(({ onGrid }) => minus(onGrid, a.onGrid).some((by) => Math.abs(by) > 0));
  const c = b && corners.find((each) => faceOf(a, b, each).normal.some((by) => Math.abs(by) > 0));
  const d = c && corners.find((each) => Math.abs(heightOver(faceOf(a, b, c), each)) > 0);
  if (a === undefined || b === undefined || c === undefined || d === undefined) return undefined;
  const [p, q] = heightOver(faceOf(a, b, c), d) > 0 ? [c, b] : [b, c];
  return [faceOf(a, p, q), faceOf(p, a, d), faceOf(q, p, d), faceOf(a, q, d)];
}

function faceOf(a: Corner, b: Corner, c: Corner): Face {
  return { corners: [a, b, c], normal: normalOf(a.onGrid, b.onGrid, c.onGrid) };
}

function heightOver({ corners: [first], normal }: Face, { onGrid }: Corner): number {
  return dot(normal, minus(onGrid, first.onGrid));
}
