// Gives each square of a level a hash of its triangles, so that a publish looks only at rows where the level has changed.
//
// `known-level.ts` builds it while code loads. Replays depend on its results, so they must never change.
import type { At, Mesh } from './level.ts';

const SQUARE_CM = 800;
/** No position is this many squares from the origin. */
const SQUARES = 2 ** 12;

export class SquarePrints {
  readonly #prints = new Map<number, number>();

  constructor({ points, corners }: Mesh) {
    for (let first = 0; first < corners.length; first += 3) {
      let [print, west, east, north, south] = [0, Infinity, -Infinity, Infinity, -Infinity];
      for (let corner = first; corner < first + 3; corner++) {
        const at = 3 * (corners[corner] ?? 0);
        const x = points[at] ?? 0;
        const z = points[at + 2] ?? 0;
        print = mixed(mixed(mixed(print, x), points[at + 1] ?? 0), z);
        west = Math.min(west, x);
        east = Math.max(east, x);
        north = Math.min(north, z);
        south = Math.max(south, z);
      }
      for (let z = squareOf(north); z <= squareOf(south); z++)
        for (let x = squareOf(west); x <= squareOf(east); x++) this.#add(z * SQUARES + x, print);
    }
  }

  /** Whether both levels have the same triangles above and below a position. */
  isSameAt(other: SquarePrints, { x, z }: At): boolean {
    const square = squareOf(z) * SQUARES + squareOf(x);
    return this.#prints.get(square) === other.#prints.get(square);
  }

  /** A sum doesn't depend on the order of the triangles. */
  #add(square: number, print: number): void {
    this.#prints.set(square, ((this.#prints.get(square) ?? 0) + print) | 0);
  }
}

function squareOf(cm: number): number {
  return Math.floor(cm / SQUARE_CM);
}

function mixed(hash: number, value: number): number {
  const product = Math.imul((hash + 0x9e37_79b9) ^ value, 0x85eb_ca6b);
  return product ^ (product >>> 15);
}
