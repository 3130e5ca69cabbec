// Finds the triangles of a floor that lie near a point, by a grid of squares.
//
// `floor.ts` builds one for each floor. Replays depend on the order of its results, so that must never change.
import type { At, Mesh } from './level.ts';

const SIDE_CM_MIN = 200;
/** Squares grow until the grid has at most this many entries for each triangle, and as many squares. */
const ENTRIES_PER_TRIANGLE_MAX = 8;
const FREE_ENTRIES = 4_096;

/** A point of a mesh, with its number. */
export interface MeshPoint extends At {
  readonly number: number;
}

/** `corner` counts three for each triangle. */
export function cornerOf(mesh: Mesh, corner: number): MeshPoint {
  return pointOf(mesh, mesh.corners[corner] ?? 0);
}

export function pointOf({ points }: Mesh, number: number): MeshPoint {
  return { x: points[3 * number] ?? 0, y: points[3 * number + 1] ?? 0, z: points[3 * number + 2] ?? 0, number };
}

export class FloorSquares {
  /** The least `x` and `z`, and the greatest, of each triangle. */
  readonly #bounds: Int32Array;
  readonly #west: number = 0;
  readonly #north: number = 0;
  readonly #sideCm: number;
  readonly #columns: number;
  readonly #rows: number;
  /** Where each square's triangles begin in `#triangles`. */
  readonly #starts: Int32Array;
  readonly #triangles: Int32Array;

  constructor(mesh: Mesh) {
    const count = mesh.corners.length / 3;
    this.#bounds = new Int32Array(4 * count);
    let [east, south] = [0, 0];
    for (let triangle = 0; triangle < count; triangle++) {
      const [a, b, c] = [
        cornerOf(mesh, 3 * triangle),
        cornerOf(mesh, 3 * triangle + 1),
        cornerOf(mesh, 3 * triangle + 2),
      ];
      const own = [
        Math.min(a.x, b.x, c.x),
        Math.min(a.z, b.z, c.z),
        Math.max(a.x, b.x, c.x),
        Math.max(a.z, b.z, c.z),
      ] as const;
      this.#bounds.set(own, 4 * triangle);
      if (triangle === 0) [this.#west, this.#north, east, south] = own;
      [this.#west, this.#north] = [Math.min(this.#west, own[0]), Math.min(this.#north, own[1])];
      [east, south] = [Math.max(east, own[2]), Math.max(south, own[3])];
    }
    this.#sideCm = sideFor(this.#bounds, east - this.#west, south - this.#north);
    this.#columns = Math.floor((east - this.#west) / this.#sideCm) + 1;
    this.#rows = Math.floor((south - this.#north) / this.#sideCm) + 1;
    const starts = (this.#starts = new Int32Array(this.#columns * this.#rows + 1));
    this.#eachEntry((square) => void (starts[square] = (starts[square] ?? 0) + 1));
    for (let square = 1; square < starts.length; square++)
      starts[square] = (starts[square] ?? 0) + (starts[square - 1] ?? 0);
    const triangles = (this.#triangles = new Int32Array(starts.at(-1) ?? 0));
    this.#eachEntry((square, triangle) => void (triangles[(starts[square] = (starts[square] ?? 0) - 1)] = triangle));
  }

  /** Returns each triangle once whose bounds come within `marginCm` of the rectangle around both points. */
  near(from: At, to: At, marginCm: number): number[] {
    const [west, east] = [Math.min(from.x, to.x) - marginCm, Math.max(from.x, to.x) + marginCm];
    const [north, south] = [Math.min(from.z, to.z) - marginCm, Math.max(from.z, to.z) + marginCm];
    const bounds = this.#bounds;
    const found: number[] = [];
    for (let row = this.#rowOf(north); row <= this.#rowOf(south); row++) {
      for (let column = this.#columnOf(west); column <= this.#columnOf(east); column++) {
        const square = row * this.#columns + column;
        for (let entry = this.#starts[square] ?? 0; entry < (this.#starts[square + 1] ?? 0); entry++) {
          const triangle = this.#triangles[entry] ?? 0;
          const x = Math.max(west, bounds[4 * triangle] ?? 0);
          const z = Math.max(north, bounds[4 * triangle + 1] ?? 0);
          if (x > Math.min(east, bounds[4 * triangle + 2] ?? 0) || z > Math.min(south, bounds[4 * triangle + 3] ?? 0))
            continue;
          // Only the square with the overlap's first corner reports the triangle.
          if (this.#columnOf(x) === column && this.#rowOf(z) === row) found.push(triangle);
        }
      }
    }
    return found;
  }

  #eachEntry(visit: (square: number, triangle: number) => void): void {
    const bounds = this.#bounds;
    for (let at = 0; at < bounds.length; at += 4) {
      const [first, last] = [this.#columnOf(bounds[at] ?? 0), this.#columnOf(bounds[at + 2] ?? 0)];
      for (let row = this.#rowOf(bounds[at + 1] ?? 0); row <= this.#rowOf(bounds[at + 3] ?? 0); row++) {
        for (let column = first; column <= last; column++) visit(row * this.#columns + column, at / 4);
      }
    }
  }

  #columnOf(x: number): number {
    return Math.max(0, Math.min(this.#columns - 1, Math.floor((x - this.#west) / this.#sideCm)));
  }

  #rowOf(z: number): number {
    return Math.max(0, Math.min(this.#rows - 1, Math.floor((z - this.#north) / this.#sideCm)));
  }
}

function sideFor(bounds: Int32Array, widthCm: number, depthCm: number): number {
  const entriesMax = FREE_ENTRIES + (ENTRIES_PER_TRIANGLE_MAX * bounds.length) / 4;
  for (let sideCm = SIDE_CM_MIN; ; sideCm *= 2) {
    const across = (at: number): number => ((bounds[at + 2] ?? 0) - (bounds[at] ?? 0)) / sideCm + 1;
    let entries = 0;
    for (let at = 0; at < bounds.length; at += 4) entries += across(at) * across(at + 1);
    if (Math.max(entries, (widthCm / sideCm + 1) * (depthCm / sideCm + 1)) <= entriesMax) return sideCm;
  }
}
