// Says which lines of a level are free, what lies under a point, and how far a box can move.
//
// Rules and the primary both ask. Replays depend on the results, so they must never change.
// Invariant: a query's result and its `visits` depend only on the mesh and the arguments.
import type { At, Mesh } from './level.ts';
import { downShare, Probe, type Shape } from './solids-probe.ts';
import { buildTree, COUNT, DEPTH_MAX, FIRST, NODE_SIZE, type SolidsTree } from './solids-tree.ts';

export type { Shape } from './solids-probe.ts';

const LINE: Shape = { half: 0, bottom: 0, height: 0 };
/** Boxes of the tree count as this much larger, so that rounding never hides a triangle. */
const SKIN_CM = 0.5;

export class Solids {
  readonly mesh: Mesh;
  /** Counts the boxes and triangles that all queries have tested so far. A rule pays steps for it. */
  visits = 0;
  /** After `sweep` has hit something, this direction leads away from it. Its length is 1. */
  readonly away = { x: 0, y: 0, z: 0 };
  /** After `firstHit` has hit something, this is the triangle's number. */
  hit = 0;
  readonly #probe: Probe;
  /** The nodes that a query has yet to open, and the share at which its line enters each. */
  readonly #open = new Int32Array(DEPTH_MAX);
  readonly #openShares = new Float64Array(DEPTH_MAX);
  /** For each axis: the start plus the probe's reach, the start minus it, and the inverse of the line. */
  readonly #slabs = new Float64Array(9);
  #built: SolidsTree | undefined;

  constructor(mesh: Mesh) {
    this.mesh = mesh;
    this.#probe = new Probe(mesh);
  }

  /** The height of the lowest corner. */
  get lowest(): number {
    return this.#tree.nodes[1] ?? 0;
  }

  get #tree(): SolidsTree {
    return (this.#built ??= buildTree(this.mesh));
  }

  /** Returns the height of the highest surface under a point, at most `depthCm` below it. */
  below(at: At, depthCm: number): number | undefined {
    const { nodes, triangles } = this.#tree;
    const { x, y, z } = at;
    const open = this.#open;
    let share = Infinity;
    let count = triangles.length > 0 ? 1 : 0;
    open[0] = 0;
    // Creatures ask this for each 20 cm. An upright line needs only comparisons, which are quicker than `sweep`.
    while (count > 0) {
      const node = open[--count] ?? 0;
      this.visits += 1;
      if ((nodes[node] ?? 0) > x || (nodes[node + 3] ?? 0) < x) continue;
      if ((nodes[node + 2] ?? 0) > z || (nodes[node + 5] ?? 0) < z) continue;
      if ((nodes[node + 1] ?? 0) > y || (nodes[node + 4] ?? 0) < y - Math.min(1, share) * depthCm - SKIN_CM) continue;
      const start = nodes[node + FIRST] ?? 0;
      const end = start + (nodes[node + COUNT] ?? 0);
      this.visits += end - start;
      for (let each = start; each < end; each++)
        share = Math.min(share, downShare(this.mesh, triangles[each] ?? 0, at, depthCm));
      if (end > start) continue;
      // The higher child is opened first, because its hit may spare the other one.
      const isOneHigher = (nodes[start + 4] ?? 0) >= (nodes[start + NODE_SIZE + 4] ?? 0);
      open[count++] = isOneHigher ? start + NODE_SIZE : start;
      open[count++] = isOneHigher ? start : start + NODE_SIZE;
    }
    return share === Infinity ? undefined : Math.round(at.y - share * depthCm) + 0;
  }

  /** Returns whether a straight line touches no triangle. */
  isClear(from: At, to: At): boolean {
    return this.firstHit(from, to) === Infinity;
  }

  /** Returns the share of the line that lies before the first triangle, or `Infinity` if it touches none. */
  firstHit(from: At, to: At): number {
    return this.sweep(from, to, LINE);
  }

  /** Returns the share of the line that a box can move: 0 if it begins in a triangle, and `Infinity` if it's free. */
  sweep(from: At, to: At, shape: Shape): number {
    const { nodes, triangles } = this.#tree;
    const open = this.#open;
    const shares = this.#openShares;
    this.#aim(from, to, shape);
    let first = Infinity;
    let count = triangles.length > 0 ? 1 : 0;
    open[0] = 0;
    shares[0] = 0;
    while (count > 0) {
      const node = open[--count] ?? 0;
      if ((shares[count] ?? 0) > first) continue;
      const start = nodes[node + FIRST] ?? 0;
      const end = start + (nodes[node + COUNT] ?? 0);
      this.visits += end === start ? 2 : end - start;
      for (let at = start; at < end; at++) first = this.#test(triangles[at] ?? 0, first);
      if (end > start) continue;
      const one = this.#enters(nodes, start);
      const other = this.#enters(nodes, start + NODE_SIZE);
      // The nearer child is opened first, because its hit may spare the other one.
      const isOneNearer = one <= other;
      open[count] = isOneNearer ? start + NODE_SIZE : start;
      shares[count] = isOneNearer ? other : one;
      if ((isOneNearer ? other : one) <= 1) count++;
      open[count] = isOneNearer ? start : start + NODE_SIZE;
      shares[count] = isOneNearer ? one : other;
      if ((isOneNearer ? one : other) <= 1) count++;
    }
    return first;
  }

  #aim(from: At, to: At, shape: Shape): void {
    const probe = this.#probe;
    probe.aim(from, to, shape);
    this.#setSlab(0, probe.x, probe.half, probe.dx);
    this.#setSlab(3, probe.y, probe.halfHeight, probe.dy);
    this.#setSlab(6, probe.z, probe.half, probe.dz);
  }

  #setSlab(at: number, start: number, reach: number, length: number): void {
    this.#slabs[at] = start + reach + SKIN_CM;
    this.#slabs[at + 1] = start - reach - SKIN_CM;
    // A huge factor stands for a line that doesn't move along this axis. `Infinity` could give `NaN`.
    this.#slabs[at + 2] = length === 0 ? 1e9 : 1 / length;
  }

  /** Returns the share at which the probe enters a node's box. It's above 1 for a miss. */
  #enters(nodes: Int32Array, node: number): number {
    const slabs = this.#slabs;
    let enters = 0;
    let leaves = 1;
    for (let axis = 0; axis < 3; axis++) {
      const inverse = slabs[3 * axis + 2] ?? 0;
      const low = ((nodes[node + axis] ?? 0) - (slabs[3 * axis] ?? 0)) * inverse;
      const high = ((nodes[node + axis + 3] ?? 0) - (slabs[3 * axis + 1] ?? 0)) * inverse;
      const near = inverse > 0 ? low : high;
      const far = inverse > 0 ? high : low;
      if (near > enters) enters = near;
      if (far < leaves) leaves = far;
      if (enters > leaves) return 2;
    }
    return enters;
  }

  /** Returns the earlier of `first` and the triangle's share. Of two contacts at once, the more level one counts. */
  #test(triangle: number, first: number): number {
    const probe = this.#probe;
    if (probe.half === 0) {
      const ofLine = probe.lineShare(triangle);
      if (ofLine < first) this.hit = triangle;
      return Math.min(first, ofLine);
    }
    const share = probe.boxShare(triangle);
    if (share === Infinity || share > first) return first;
    const { awayX, awayY, awayZ } = probe;
    const length = Math.sqrt(awayX * awayX + awayY * awayY + awayZ * awayZ) || 1;
    const { away } = this;
    if (share === first && awayY / length <= away.y) return first;
    away.x = awayX / length;
    away.y = awayY / length;
    away.z = awayZ / length;
    return share;
  }
}
