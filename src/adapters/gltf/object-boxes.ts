// Finds the upright box that a marked node fills.
import type { Box } from '../../base/levels/level.ts';
import type { Triangles } from './gltf-meshes.ts';
import { type LevelNode, typeOf } from './level-nodes.ts';
import { boundsOf, columnOf, type Matrix, transformed } from './matrices.ts';
import { cornersOfBox } from './physics-shapes.ts';

/** A door may be a single plane. Its box must still stop a line, and have a direction in whole centimetres. */
const THICKNESS_CM_MIN = 20;
/** Water that is flatter than this is only a surface. */
const SURFACE_CM_MAX = 50;
const DEPTH_UNDER_SURFACE_CM = 500;
/** The node's own axes give the box, unless another turn needs less than this share of the area. */
const TIGHTER = 0.75;
/** The search for that turn looks at this many points of each mesh. */
const SAMPLED_MAX = 1_000;
/** A side may point this far off its direction, for each unit of its length. */
const SIDE_ERROR_MAX = 0.01;
/** An empty of these types fills its cube. For others, such as a monster, a scale only makes it easier to see. */
const SIZED_TYPES = ['door', 'portal', 'water'];

/**
 * Returns the points that an object spans in the level, in metres: its collision shapes, or else its meshes, or else
 * the cube of a scaled empty. That cube reaches `cubeHalf` to each side. A mere point has none.
 */
export function extentOf(node: LevelNode, cubeHalf: number): readonly Float64Array[] {
  const own = [...partsOf(node)];
  const placed = (pick: (part: LevelNode) => readonly Triangles[] | undefined): Float64Array[] =>
    own.flatMap((part) => (pick(part) ?? []).map(({ points }) => transformed(part.matrix, points)));
  const shapes = placed((part) => part.shape?.());
  const found = (shapes.length > 0 ? shapes : placed((part) => part.mesh?.())).filter(({ length }) => length > 0);
  if (found.length > 0 || !node.isScaled || !SIZED_TYPES.includes(typeOf(node) ?? '')) return found;
  return [transformed(node.matrix, cornersOfBox([cubeHalf, cubeHalf, cubeHalf]))];
}

export function boxAround(node: LevelNode, extent: readonly Float64Array[]): Box {
  const ofNode = turnedBounds(extent, turnOf(node.matrix));
  const sample = extent.map((points) => sampleOf(points));
  // An exporter may have applied the rotation to the mesh.
  const others = Array.from({ length: 180 }, (_, at) => turnedBounds(sample, (at * Math.PI) / 360));
  const best = turnedBounds(extent, others.reduce((one, other) => (other.area < one.area ? other : one)).angle);
  const { angle, middle, halves, bottom, top } = best.area < TIGHTER * ofNode.area ? best : ofNode;
  const [cos, sin] = [Math.cos(angle), Math.sin(angle)];
  const isSurface = typeOf(node) === 'water' && top - bottom < SURFACE_CM_MAX;
  const height = isSurface ? DEPTH_UNDER_SURFACE_CM : Math.max(top - bottom, THICKNESS_CM_MIN);
  const y = isSurface ? top - height : bottom;
  return {
    foot: { x: whole(middle[0] * cos - middle[1] * sin), y, z: whole(middle[0] * sin + middle[1] * cos) },
    across: sideOf(halves[0], cos, sin),
    along: sideOf(halves[1], -sin, cos),
    height,
  };
}

/** Never returns a negative zero, which JSON would lose. */
export function whole(value: number): number {
  return Math.round(value) + 0;
}

/** Rounding would turn a door's short side by degrees, and the whole door with it. A few centimetres more fit better. */
function sideOf(half: number, x: number, z: number): readonly [x: number, z: number] {
  const errorOf = (side: readonly [number, number]): number =>
    Math.abs(side[0] * z - side[1] * x) / Math.hypot(...side);
  const sides = Array.from(
    { length: 20 },
    (_, at) => [whole((half + at / 2) * x), whole((half + at / 2) * z)] as const,
  );
  return (
    sides.find((side) => errorOf(side) < SIDE_ERROR_MAX) ?? sides.reduce((a, b) => (errorOf(b) < errorOf(a) ? b : a))
  );
}

function sampleOf(points: Float64Array): Float64Array {
  const step = Math.ceil(points.length / 3 / SAMPLED_MAX);
  return points.filter((_, at) => Math.floor(at / 3) % step === 0);
}

/** Another object under this one has its own box. */
function* partsOf(node: LevelNode): Generator<LevelNode> {
  yield node;
  for (const child of node.children) if (typeOf(child) === undefined) yield* partsOf(child);
}

/** Returns the angle of the most level axis, within a quarter turn. A model from FBX often lies on its back. */
function turnOf(matrix: Matrix): number {
  const axes = [0, 1, 2].map((column) => columnOf(matrix, column)).filter((axis) => Math.hypot(...axis) > 0);
  const [[x, , z] = [1, 0, 0]] = axes.toSorted(
    (a, b) => Math.abs(a[1]) / Math.hypot(...a) - Math.abs(b[1]) / Math.hypot(...b),
  );
  const angle = Math.atan2(z, x);
  return angle - (Math.PI / 2) * Math.round(angle / (Math.PI / 2));
}

interface TurnedBounds {
  readonly angle: number;
  /** Along the turned axes, in centimetres. */
  readonly middle: readonly [number, number];
  readonly halves: readonly [number, number];
  readonly area: number;
  readonly bottom: number;
  readonly top: number;
}

function turnedBounds(extent: readonly Float64Array[], angle: number): TurnedBounds {
  const [cos, sin] = [Math.cos(angle), Math.sin(angle)];
  const turn = [100 * cos, 0, -100 * sin, 0, 0, 100, 0, 0, 100 * sin, 0, 100 * cos, 0, 0, 0, 0, 1];
  const [low, high] = boundsOf(extent.map((points) => transformed(turn, points)));
  const halfOf = (axis: 0 | 2): number => Math.max(high[axis] - low[axis], THICKNESS_CM_MIN) / 2;
  const middle = [(low[0] + high[0]) / 2, (low[2] + high[2]) / 2] as const;
  const halves = [halfOf(0), halfOf(2)] as const;
  const area = (high[0] - low[0] + 1) * (high[2] - low[2] + 1);
  return { angle, middle, halves, area, bottom: whole(low[1]), top: whole(high[1]) };
}
