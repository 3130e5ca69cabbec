// Recognizes a level that was exported at the wrong scale or on its side, and explains why a level has no floor.
//
// Such a level often bakes without an error, and is useless. These are guesses, so a designer can overrule them.
import { InvalidInputError } from '../../base/errors.ts';
import type { Mesh } from '../../base/levels/level.ts';
import type { FloorMeasures } from '../recast/bake-floor.ts';
import { labelOf } from './level-faults.ts';
import type { LevelNode } from './level-nodes.ts';
import { boundsOf, minus, normalOf, pointAt, type Vector } from './matrices.ts';

/** No room is smaller. */
const TINY_CM = 200;
/** If a quarter of the walls are higher, and hardly any is a detail such as a step, all are a hundred times too high. */
const [GIANT_WALL_CM, DETAIL_CM] = [2_000, 200];
/** Two boxes as the ground say nothing of the scale. Nor do a few high walls around a terrain. */
const [BOXES_TRIANGLES, WALLS_SHARE_MIN] = [24, 0.08];
const OVERRULE = 'If the level is meant so, add an empty node with the type body.';

interface Survey {
  readonly size: Vector;
  /** The area that the triangles show along each axis, from either side. */
  readonly areas: Vector;
  /** A triangle faces up or down, within the slope of a floor. */
  readonly hasLevelFace: boolean;
  /** How high each upright triangle is, in order. */
  readonly walls: Float64Array;
}

/** `given` counts the triangles before long edges were cut. */
export function refuseMisshapen(solids: Mesh, given: number): void {
  const { size, areas, walls } = surveyOf(solids, 45);
  if (Math.max(...size) < TINY_CM) throw tiny(size);
  if (areas[2] > Math.max(areas[0], areas[1]) && Math.min(size[0], size[1]) > 1.5 * size[2]) {
    throw new InvalidInputError(
      `It seems to lie on its side, with z as its up axis: it's ${metres(size)}. Export it with "+Y Up". ${OVERRULE}`,
    );
  }
  const wallAt = (share: number): number => walls[Math.floor(share * walls.length)] ?? 0;
  const hasWalls = given > BOXES_TRIANGLES && walls.length > WALLS_SHARE_MIN * (solids.corners.length / 3);
  if (hasWalls && wallAt(0.1) > DETAIL_CM && wallAt(0.75) > GIANT_WALL_CM) {
    throw new InvalidInputError(
      `It seems to be in centimetres: it's ${metres(size)}, and many walls are over ${GIANT_WALL_CM / 100} m high. ` +
        `Scale it by 0.01. ${OVERRULE}`,
    );
  }
}

export function noSolids(hasMeshes: boolean): InvalidInputError {
  return new InvalidInputError(
    hasMeshes
      ? 'It has no floor, because no triangle of a centimetre or more is solid. Check its scale, and its marks.'
      : 'It has no floor, because it has no meshes. Check that the export includes all objects, not only selected ones.',
  );
}

export function noFloor(solids: Mesh, measures: FloorMeasures, collider: LevelNode | undefined): InvalidInputError {
  const { size, hasLevelFace } = surveyOf(solids, measures.slope);
  const refusal = (cause: string): InvalidInputError => new InvalidInputError(`It has no floor. ${cause}`);
  if (collider !== undefined) {
    return refusal(`It marks colliders, such as ${labelOf(collider)}, so only those are solid. Mark the ground too.`);
  }
  if (!hasLevelFace)
    return refusal(`All its faces are steeper than ${measures.slope} degrees. Export it with "+Y Up".`);
  return refusal(
    `It's ${metres(size)}, and a body ${2 * measures.radius} m wide and ${measures.height} m high can stand nowhere. ` +
      'Scale it up, so that one unit is a metre.',
  );
}

function tiny(size: Vector): InvalidInputError {
  return new InvalidInputError(`It's only ${metres(size)}. Scale it up, so that one unit is a metre. ${OVERRULE}`);
}

function metres([x, y, z]: Vector): string {
  return `${x / 100} by ${z / 100} m, and ${y / 100} m high`;
}

function surveyOf({ points, corners }: Mesh, slope: number): Survey {
  const [low, high] = boundsOf([points]);
  const areas: [number, number, number] = [0, 0, 0];
  const walls: number[] = [];
  const level = Math.cos((slope * Math.PI) / 180);
  let hasLevelFace = false;
  for (let at = 0; at < corners.length; at += 3) {
    const cornerAt = (k: number): Vector => pointAt(points, corners[at + k] ?? 0);
    const [a, b, c] = [cornerAt(0), cornerAt(1), cornerAt(2)];
    const normal = normalOf(a, b, c);
    const area = Math.hypot(...normal);
    for (const axis of [0, 1, 2] as const) areas[axis] += Math.abs(normal[axis]);
    hasLevelFace ||= Math.abs(normal[1]) >= level * area;
    if (Math.abs(normal[1]) < area / 10) walls.push(Math.max(a[1], b[1], c[1]) - Math.min(a[1], b[1], c[1]));
  }
  return { size: minus(high, low), areas, hasLevelFace, walls: Float64Array.from(walls).toSorted() };
}
