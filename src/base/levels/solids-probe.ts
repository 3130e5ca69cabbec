// Tests one line, or one box that moves along a line, against single triangles.
//
// `solids.ts` keeps one probe, and aims it again for each query, so that queries allocate nothing.
// Invariant: with lines up to 500 m and edges up to 100 m, every product is an integer below 2^53.
// Sources: Ericson, "Real-Time Collision Detection", 5.3.4 (line and triangle) and 5.5.2 (moving separating axes).
import type { At, Mesh } from './level.ts';

const LINE = 9;

/** An upright box along the level's axes, in whole centimetres. */
export interface Shape {
  /** It reaches this far to each side. */
  readonly half: number;
  /** Its bottom lies this far above the position that a query names. */
  readonly bottom: number;
  /** It's even, so the box's middle is a whole number. */
  readonly height: number;
}

export class Probe {
  /** The start of the line, or of the box's middle. */
  x = 0;
  y = 0;
  z = 0;
  /** These lead to the end. */
  dx = 0;
  dy = 0;
  dz = 0;
  half = 0;
  halfHeight = 0;
  /** After `boxShare` has found a contact, this direction leads away from it. It has any length. */
  awayX = 0;
  awayY = 0;
  awayZ = 0;
  readonly #mesh: Mesh;
  /** The corners of the current triangle, as seen from the start, and then the line. */
  readonly #corners = new Float64Array(12);
  #enters = 0;
  #leaves = 0;

  constructor(mesh: Mesh) {
    this.#mesh = mesh;
  }

  aim(from: At, to: At, { half, bottom, height }: Shape): void {
    this.half = half;
    this.halfHeight = height / 2;
    this.x = from.x;
    this.y = from.y + bottom + height / 2;
    this.z = from.z;
    this.#corners[LINE] = this.dx = to.x - from.x;
    this.#corners[LINE + 1] = this.dy = to.y - from.y;
    this.#corners[LINE + 2] = this.dz = to.z - from.z;
  }

  /** Returns the share of the line that lies before the triangle, or `Infinity`. An edge counts as a hit. */
  lineShare(triangle: number): number {
    this.#load(triangle);
    const u = this.#volume(LINE, 3, 6);
    const v = this.#volume(LINE, 6, 0);
    if (u * v < 0) return Infinity;
    const w = this.#volume(LINE, 0, 3);
    if (u * w < 0 || v * w < 0) return Infinity;
    const share = this.#volume(0, 3, 6) / (u + v + w);
    return share >= 0 && share <= 1 ? share + 0 : Infinity;
  }

  /** Returns the share of the way before the box enters the triangle, or `Infinity`. A box may slide along a face. */
  boxShare(triangle: number): number {
    this.#load(triangle);
    this.#enters = -Infinity;
    this.awayX = this.awayY = this.awayZ = 0;
    this.#leaves = Infinity;
    const ux = this.#at(3) - this.#at(0);
    const uy = this.#at(4) - this.#at(1);
    const uz = this.#at(5) - this.#at(2);
    const vx = this.#at(6) - this.#at(0);
    const vy = this.#at(7) - this.#at(1);
    const vz = this.#at(8) - this.#at(2);
    // The face comes first, so that it wins a tie. Otherwise each edge within a steep slope would count as a ledge.
    const meets =
      this.#meets(uy * vz - uz * vy, uz * vx - ux * vz, ux * vy - uy * vx) &&
      this.#meets(1, 0, 0) &&
      this.#meets(0, 0, 1) &&
      this.#meetsEdge(ux, uy, uz) &&
      this.#meetsEdge(vx, vy, vz) &&
      this.#meetsEdge(vx - ux, vy - uy, vz - uz) &&
      this.#meets(0, 1, 0);
    return meets ? Math.max(0, this.#enters) : Infinity;
  }

  #meetsEdge(x: number, y: number, z: number): boolean {
    return this.#meets(0, z, -y) && this.#meets(-z, 0, x) && this.#meets(y, -x, 0);
  }

  /** Narrows the stretch in which both overlap, as seen along one axis. Returns false once nothing is left of it. */
  #meets(x: number, y: number, z: number): boolean {
    const reach = this.half * (Math.abs(x) + Math.abs(z)) + this.halfHeight * Math.abs(y);
    if (reach === 0) return true;
    const a = x * this.#at(0) + y * this.#at(1) + z * this.#at(2);
    const b = x * this.#at(3) + y * this.#at(4) + z * this.#at(5);
    const c = x * this.#at(6) + y * this.#at(7) + z * this.#at(8);
    const low = (a < b ? (a < c ? a : c) : b < c ? b : c) - reach;
    const high = (a > b ? (a > c ? a : c) : b > c ? b : c) + reach;
    const speed = x * this.dx + y * this.dy + z * this.dz;
    if (speed === 0) return low < 0 && high > 0;
    const enters = (speed > 0 ? low : high) / speed;
    const leaves = (speed > 0 ? high : low) / speed;
    if (leaves < this.#leaves) this.#leaves = leaves;
    if (enters > this.#enters) {
      const sign = speed > 0 ? -1 : 1;
      this.#enters = enters;
      this.awayX = sign * x;
      this.awayY = sign * y;
      this.awayZ = sign * z;
    }
    return this.#enters < this.#leaves && this.#enters < 1 && this.#leaves > 0;
  }

  #load(triangle: number): void {
    const { points, corners } = this.#mesh;
    for (let corner = 0; corner < 3; corner++) {
      const point = 3 * (corners[3 * triangle + corner] ?? 0);
      this.#corners[3 * corner] = (points[point] ?? 0) - this.x;
      this.#corners[3 * corner + 1] = (points[point + 1] ?? 0) - this.y;
      this.#corners[3 * corner + 2] = (points[point + 2] ?? 0) - this.z;
    }
  }

  /** With the line as `a`, the sign says on which side it passes the edge between two corners. */
  #volume(a: number, b: number, c: number): number {
    return (
      this.#at(a) * (this.#at(b + 1) * this.#at(c + 2) - this.#at(b + 2) * this.#at(c + 1)) +
      this.#at(a + 1) * (this.#at(b + 2) * this.#at(c) - this.#at(b) * this.#at(c + 2)) +
      this.#at(a + 2) * (this.#at(b) * this.#at(c + 1) - this.#at(b + 1) * this.#at(c))
    );
  }

  #at(index: number): number {
    return this.#corners[index] ?? 0;
  }
}

/** As `lineShare`, for a line that leads straight down. */
export function downShare({ points, corners }: Mesh, triangle: number, { x, y, z }: At, depthCm: number): number {
  const a = 3 * (corners[3 * triangle] ?? 0);
  const b = 3 * (corners[3 * triangle + 1] ?? 0);
  const c = 3 * (corners[3 * triangle + 2] ?? 0);
  const ax = (points[a] ?? 0) - x;
  const az = (points[a + 2] ?? 0) - z;
  const bx = (points[b] ?? 0) - x;
  const bz = (points[b + 2] ?? 0) - z;
  const cx = (points[c] ?? 0) - x;
  const cz = (points[c + 2] ?? 0) - z;
  const u = bz * cx - bx * cz;
  const v = cz * ax - cx * az;
  const w = az * bx - ax * bz;
  if (u * v < 0 || u * w < 0 || v * w < 0) return Infinity;
  const drop = u * (y - (points[a + 1] ?? 0)) + v * (y - (points[b + 1] ?? 0)) + w * (y - (points[c + 1] ?? 0));
  const share = drop / ((u + v + w) * depthCm);
  return share >= 0 && share <= 1 ? share + 0 : Infinity;
}
