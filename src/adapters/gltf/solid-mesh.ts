// Joins the solid parts of a level into one mesh of whole centimetres.
//
// Invariant: triangles that share an edge still do afterwards. Equal points become one, and the cut through a long edge
// depends only on that edge.
import { InvalidInputError } from '../../base/errors.ts';
import { grouped } from '../../base/grouped.ts';
import { LEVEL_CM_MAX, type Mesh } from '../../base/levels/level.ts';
import { LEVEL_TRIANGLES_MAX } from '../../base/levels/packed-level.ts';
import { labelOf, nodeFault } from './level-faults.ts';
import { boundsOf, dot, isMirroring, minus, normalOf, pointAt, transformed, type Vector } from './matrices.ts';
import type { SolidPart } from './solid-parts.ts';

/** Queries multiply an edge's length twice, and their products must stay below 2^53. */
const EDGE_CM_MAX = 10_000;
const METRES_MAX = LEVEL_CM_MAX / 100;

export function solidMeshOf(parts: readonly SolidPart[]): Mesh {
  refuseTooMany(parts);
  const placed = parts.flatMap(({ node, triangles }) =>
    triangles.map(({ points, corners }) => ({ node, corners, points: transformed(node.matrix, points) })),
  );
  refuseOutside(placed);
  const mesh = new GrowingMesh();
  for (const { node, points, corners } of placed) {
    const whole = Int32Array.from(points, (metres) => Math.round(100 * metres));
    const [second, third] = isMirroring(node.matrix) ? [2, 1] : [1, 2];
    const cornerAt = (at: number): Vector => pointAt(whole, corners[at] ?? 0);
    for (let at = 0; at + 2 < corners.length; at += 3)
      mesh.add(cornerAt(at), cornerAt(at + second), cornerAt(at + third));
  }
  return { points: Int32Array.from(mesh.points), corners: Uint32Array.from(mesh.corners) };
}

/** Throws unless all points lie within a level's reach. They are in metres. */
export function refuseOutside(
  placed: readonly { readonly node: { readonly name: string }; readonly points: ArrayLike<number> }[],
): void {
  const reaches = placed
    .filter(({ points }) => points.length > 0)
    .map(({ node, points }) => ({ node, reach: Math.max(...boundsOf([points]).flat().map(Math.abs)) }));
  const broken = reaches.find(({ reach }) => !Number.isFinite(reach));
  if (broken !== undefined) throw nodeFault(broken.node, "has a point that isn't a number (NaN). Delete that point.");
  const outside = reaches.filter(({ reach }) => reach > METRES_MAX).toSorted((a, b) => b.reach - a.reach);
  if (outside[0] === undefined) return;
  const [low, high] = boundsOf(placed.map(({ points }) => points));
  const size = Math.max(...minus(high, low));
  const where = `lies up to ${grouped(Math.round(outside[0].reach))} m from the origin, and a level ends at ${grouped(METRES_MAX)} m.`;
  const cause =
    outside.length <= reaches.length / 10
      ? "If it's a backdrop, give it the property solid: false. Otherwise move it closer."
      : size <= Math.min(outside[0].reach, 2 * METRES_MAX) / 2
        ? 'Move it closer, or the whole level.'
        : `The level is ${grouped(Math.round(size))} m across. If its unit is the centimetre, scale it by 0.01. Otherwise centre it, or split it.`;
  throw nodeFault(outside[0].node, `${where} ${cause}`);
}

function refuseTooMany(parts: readonly SolidPart[]): void {
  const countOf = ({ triangles }: SolidPart): number =>
    triangles.reduce((sum, { corners }) => sum + corners.length / 3, 0);
  const total = parts.reduce((sum, part) => sum + countOf(part), 0);
  if (total <= LEVEL_TRIANGLES_MAX) return;
  const [[name, count] = ['', 0]] = [...Map.groupBy(parts, ({ node }) => node.name.replace(/[\d\s._()]+$/, ''))]
    .map(([name, alike]) => [name, alike.reduce((sum, part) => sum + countOf(part), 0)] as const)
    .toSorted((a, b) => b[1] - a[1]);
  throw tooMany(
    `It has ${grouped(Math.round(total))} solid triangles, ${grouped(Math.round(count))} of them in ${labelOf({ name })}`,
  );
}

function tooMany(fact: string): InvalidInputError {
  return new InvalidInputError(
    `${fact}. The limit is ${grouped(LEVEL_TRIANGLES_MAX)}. Give decoration the property solid: false, or mark simpler colliders.`,
  );
}

class GrowingMesh {
  readonly points: number[] = [];
  readonly corners: number[] = [];
  /** The number of each point, by its `y`, and then by its `x` and `z`. All three don't fit into one key. */
  readonly #numbers = new Map<number, Map<number, number>>();

  add(a: Vector, b: Vector, c: Vector): void {
    const [ab, bc, ca] = [squaredLength(a, b), squaredLength(b, c), squaredLength(c, a)];
    const longest = Math.max(ab, bc, ca);
    if (longest > EDGE_CM_MAX ** 2) {
      const [from, to, other] = longest === ab ? [a, b, c] : longest === bc ? [b, c, a] : [c, a, b];
      const middle: Vector = [(from[0] + to[0]) >> 1, (from[1] + to[1]) >> 1, (from[2] + to[2]) >> 1];
      this.add(from, middle, other);
      this.add(middle, to, other);
    } else if (normalOf(a, b, c).some((part) => part !== 0)) {
      this.corners.push(this.#numberOf(a), this.#numberOf(b), this.#numberOf(c));
      if (this.corners.length > 3 * LEVEL_TRIANGLES_MAX)
        throw tooMany('Cut to edges of 100 m, it has too many triangles');
    }
  }

  #numberOf([x, y, z]: Vector): number {
    const ofHeight = this.#numbers.get(y) ?? new Map<number, number>();
    const key = x * 4 * LEVEL_CM_MAX + z;
    const number = ofHeight.get(key) ?? this.points.push(x, y, z) / 3 - 1;
    this.#numbers.set(y, ofHeight.set(key, number));
    return number;
  }
}

function squaredLength(from: Vector, to: Vector): number {
  const edge = minus(to, from);
  return dot(edge, edge);
}
