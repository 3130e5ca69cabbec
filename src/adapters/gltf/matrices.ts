// Composes and applies the transforms of glTF's nodes. A matrix has 16 numbers, column by column.
//
// The library's nodes keep only translation, rotation and scale, which loses a shear and fails on a scale of zero.

export type Matrix = readonly number[];
export type Vector = readonly [x: number, y: number, z: number];

export const IDENTITY: Matrix = [1, 0, 0, 0, 0, 1, 0, 0, 0, 0, 1, 0, 0, 0, 0, 1];

export function composed(translation: ArrayLike<number>, turn: ArrayLike<number>, scale: ArrayLike<number>): Matrix {
  const [x = 0, y = 0, z = 0, w = 1] = Array.from(turn);
  // Quantized rotations don't have the length 1.
  const s = 2 / (x * x + y * y + z * z + w * w || 1);
  const columns = [
    [1 - s * (y * y + z * z), s * (x * y + z * w), s * (x * z - y * w), 0],
    [s * (x * y - z * w), 1 - s * (x * x + z * z), s * (y * z + x * w), 0],
    [s * (x * z + y * w), s * (y * z - x * w), 1 - s * (x * x + y * y), 0],
  ];
  const scaled = columns.flatMap((column, at) => column.map((value) => value * (scale[at] ?? 1)));
  return [...scaled, translation[0] ?? 0, translation[1] ?? 0, translation[2] ?? 0, 1];
}

export function product(outer: Matrix, inner: Matrix): Matrix {
  return IDENTITY.map((_, at) => {
    const [row, column] = [at % 4, at - (at % 4)];
    return [0, 1, 2, 3].reduce((sum, k) => sum + (outer[4 * k + row] ?? 0) * (inner[column + k] ?? 0), 0);
  });
}

/** Columns 0 to 2 are the axes, and column 3 is the origin. */
export function columnOf(matrix: Matrix, column: number): Vector {
  return [matrix[4 * column] ?? 0, matrix[4 * column + 1] ?? 0, matrix[4 * column + 2] ?? 0];
}

export function isMirroring(matrix: Matrix): boolean {
  return dot(columnOf(matrix, 0), cross(columnOf(matrix, 1), columnOf(matrix, 2))) < 0;
}

export function transformed(matrix: Matrix, points: ArrayLike<number>): Float64Array {
  const result = new Float64Array(points.length);
  for (let row = 0; row < 3; row++) {
    const [a = 0, b = 0, c = 0, d = 0] = [0, 4, 8, 12].map((column) => matrix[column + row]);
    for (let at = 0; at < points.length; at += 3) {
      result[at + row] = a * (points[at] ?? 0) + b * (points[at + 1] ?? 0) + c * (points[at + 2] ?? 0) + d;
    }
  }
  return result;
}

export function pointAt(points: ArrayLike<number>, point: number): Vector {
  return [points[3 * point] ?? 0, points[3 * point + 1] ?? 0, points[3 * point + 2] ?? 0];
}

/** Returns the lowest and the highest value along each axis. */
export function boundsOf(lists: readonly ArrayLike<number>[]): readonly [low: Vector, high: Vector] {
  const [low, high] = [new Float64Array(3).fill(Infinity), new Float64Array(3).fill(-Infinity)];
  for (const points of lists) {
    for (let at = 0; at < points.length; at++) {
      low[at % 3] = Math.min(low[at % 3] ?? 0, points[at] ?? 0);
      high[at % 3] = Math.max(high[at % 3] ?? 0, points[at] ?? 0);
    }
  }
  return [pointAt(low, 0), pointAt(high, 0)];
}

export function minus(a: Vector, b: Vector): Vector {
  return [a[0] - b[0], a[1] - b[1], a[2] - b[2]];
}

export function dot(a: Vector, b: Vector): number {
  return a[0] * b[0] + a[1] * b[1] + a[2] * b[2];
}

export function cross(a: Vector, b: Vector): Vector {
  return [a[1] * b[2] - a[2] * b[1], a[2] * b[0] - a[0] * b[2], a[0] * b[1] - a[1] * b[0]];
}

/** Points out of the triangle's front. Its length is twice the area. */
export function normalOf(a: Vector, b: Vector, c: Vector): Vector {
  return cross(minus(b, a), minus(c, a));
}
