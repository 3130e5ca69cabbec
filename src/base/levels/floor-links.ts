// Finds out which triangles of a floor lead into each other.
//
// `floor.ts` asks once. Most neighbours share two points. Floors of baked tiles meet without shared points, so the
// remaining edges are linked where they overlap. Replays depend on the links and their order, so neither may change.
import { type Edge, nearestOnLine, SEAM_CM, sharedStretch } from './floor-lines.ts';
import { cornerOf, type FloorSquares, type MeshPoint } from './floor-squares.ts';
import type { Mesh } from './level.ts';

/** Neighbours may disagree this much about the height of their edge. Storeys lie farther apart. */
const SEAM_HEIGHT_CM = 100;

export interface FloorLinks {
  /** Where each triangle's links begin in `links`. It has one more entry than there are triangles. */
  readonly starts: Int32Array;
  /** Three numbers for each link: the next triangle, and the points at the left and the right of the opening. */
  readonly links: Int32Array;
}

export function linksOf(mesh: Mesh, squares: FloorSquares): FloorLinks {
  const { corners } = mesh;
  const opposite = oppositeEdges(mesh);
  const starts = new Int32Array(corners.length / 3 + 1);
  const links: number[] = [];
  for (let edge = 0; edge < corners.length; edge++) {
    const other = opposite[edge] ?? -1;
    if (other >= 0) links.push(triangleOf(other), corners[edgeAfter(edge)] ?? 0, corners[edge] ?? 0);
    else links.push(...overlapsOf(mesh, squares, opposite, edge));
    starts[triangleOf(edge) + 1] = links.length;
  }
  return { starts, links: Int32Array.from(links) };
}

/** Returns for each edge the edge that joins the same points in the other direction, or -1. */
function oppositeEdges({ points, corners }: Mesh): Int32Array {
  // The edges that leave a point form a chain.
  const lastFrom = new Int32Array(points.length / 3).fill(-1);
  const earlier = new Int32Array(corners.length);
  const opposite = new Int32Array(corners.length).fill(-1);
  for (let edge = 0; edge < corners.length; edge++) {
    const from = corners[edge] ?? 0;
    let other = lastFrom[corners[edgeAfter(edge)] ?? 0] ?? -1;
    while (other >= 0 && (corners[edgeAfter(other)] !== from || opposite[other] !== -1)) other = earlier[other] ?? -1;
    if (other >= 0) [opposite[edge], opposite[other]] = [other, edge];
    earlier[edge] = lastFrom[from] ?? -1;
    lastFrom[from] = edge;
  }
  return opposite;
}

function overlapsOf(mesh: Mesh, squares: FloorSquares, opposite: Int32Array, edge: number): number[] {
  const links: number[] = [];
  const own = endsOf(mesh, edge);
  for (const triangle of squares.near(own.from, own.to, SEAM_CM)) {
    if (triangle === triangleOf(edge)) continue;
    for (let other = 3 * triangle; other < 3 * triangle + 3; other++) {
      if (opposite[other] !== -1) continue;
      const theirs = endsOf(mesh, other);
      // Both sides must agree, or a link would lead only one way.
      const stretch = sharedStretch(own, theirs);
      if (stretch === undefined || sharedStretch(theirs, own) === undefined) continue;
      const gapAt = (end: MeshPoint): number =>
        Math.abs(nearestOnLine(own.from, own.to, end).y - nearestOnLine(theirs.from, theirs.to, end).y);
      if (gapAt(stretch.left) + gapAt(stretch.right) > 2 * SEAM_HEIGHT_CM) continue;
      links.push(triangle, stretch.left.number, stretch.right.number);
    }
  }
  return links;
}

function endsOf(mesh: Mesh, edge: number): Edge<MeshPoint> {
  return { from: cornerOf(mesh, edge), to: cornerOf(mesh, edgeAfter(edge)) };
}

function edgeAfter(edge: number): number {
  return edge % 3 === 2 ? edge - 2 : edge + 1;
}

function triangleOf(edge: number): number {
  return Math.floor(edge / 3);
}
