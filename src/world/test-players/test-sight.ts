// Says what a test player on a map sees, and where they stand to reach a point.
//
// `sim` and `chaos` use it, so that a studio's `nextAction` works alike in both.
import type { Point } from '../../base/tile-grid.ts';
import type { KnownThing } from './deed.ts';

/** A point's own tile comes first, and then the four beside it. */
const OFFSETS: readonly Point[] = [
  { x: 0, y: 0 },
  { x: -1, y: 0 },
  { x: 1, y: 0 },
  { x: 0, y: -1 },
  { x: 0, y: 1 },
];

export function nearestFirst(things: Iterable<KnownThing>, from: Point): readonly KnownThing[] {
  return [...things].sort((a, b) => squaredDistance(from, a) - squaredDistance(from, b));
}

/** Returns the goal if it's free. For a door or a wall, it returns the free point beside it that is nearest to `from`. */
export function standingPoint(goal: Point, from: Point, isFree: (point: Point) => boolean): Point | undefined {
  const [own, ...beside] = OFFSETS.map(({ x, y }) => ({ x: goal.x + x, y: goal.y + y }));
  if (own !== undefined && isFree(own)) return own;
  return beside.filter(isFree).sort((a, b) => squaredDistance(from, a) - squaredDistance(from, b))[0];
}

function squaredDistance(a: Point, b: Point): number {
  return (a.x - b.x) * (a.x - b.x) + (a.y - b.y) * (a.y - b.y);
}
