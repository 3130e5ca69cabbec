// Says what a test player on a map sees, and where they stand to reach a point.
//
// `sim` and `chaos` use it, so that a studio's `nextAction` works alike in both.
import type { MapPoint } from '../terrain/ground.ts';
import type { KnownThing } from './deed.ts';

/** A point's own tile comes first, and then the four beside it. On a level, these are metres. */
const OFFSETS = [
  [0, 0],
  [-1, 0],
  [1, 0],
  [0, -1],
  [0, 1],
] as const;

export function nearestFirst(things: Iterable<KnownThing>, from: MapPoint): readonly KnownThing[] {
  return [...things].sort((a, b) => squaredDistance(from, a) - squaredDistance(from, b));
}

/**
 * Returns the goal if it's free. For a door or a wall, it returns the free point beside it that is nearest to `from`.
 * A `nextAction` doesn't know the player's map. So a goal for tiles leads nowhere on a level, and the other way round.
 */
export function standingPoint(
  { x, y, z }: MapPoint,
  from: MapPoint,
  isFree: (point: MapPoint) => boolean,
): MapPoint | undefined {
  if ((z === undefined) !== (from.z === undefined)) return undefined;
  const [own, ...beside] = OFFSETS.map(([east, south]) =>
    z === undefined ? { x: x + east, y: y + south } : { x: x + east, y, z: z + south },
  );
  if (own !== undefined && isFree(own)) return own;
  return beside.filter(isFree).sort((a, b) => squaredDistance(from, a) - squaredDistance(from, b))[0];
}

function squaredDistance(a: MapPoint, b: MapPoint): number {
  const [x, y, z] = [a.x - b.x, a.y - b.y, (a.z ?? 0) - (b.z ?? 0)];
  return x * x + y * y + z * z;
}
