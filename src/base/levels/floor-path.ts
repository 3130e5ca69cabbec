// Finds a creature's path over a floor, and returns its first bends.
//
// `maps.walk` asks. Replays depend on its results, so they must never change.
// Source: the funnel algorithm (Lee and Preparata, 1984) pulls a path taut.
import { routeBetween } from './floor-districts.ts';
import type { Footing } from './floor-footing.ts';
import { flatCm, nearestInside, nearestOnLine, SEAM_CM, sideOf } from './floor-lines.ts';
import type { Exit, FloorPatches } from './floor-patches.ts';
import { type Goal, goalAt, isStraight, searchFloor } from './floor-search.ts';

/** A search visits at most this many patches. A path takes up to three searches. */
export const PATH_VISITS_MAX = 2_048;
/** A search from the target finds out whether it's shut into a room of this many patches. */
const ROOM_VISITS_MAX = 256;
/** For a farther target, a creature heads for a district on its way. */
const NEAR_CM_MAX = 15_000;
/** That district lies this many triangles ahead. */
const TRIANGLES_AHEAD = 240;
const BENDS_MAX = 8;

export type FloorPath =
  /** With few bends, the last one is the target, or a point on the way to a far target. */
  | { readonly kind: 'found'; readonly bends: readonly Footing[] }
  | { readonly kind: 'none' }
  | { readonly kind: 'gave-up' };

export function pathBetween(patches: FloorPatches, start: Footing, end: Footing): FloorPath {
  const { floor } = patches;
  if (floor.islandOf(start.patch.triangle) !== floor.islandOf(end.patch.triangle)) return { kind: 'none' };
  if (flatCm(start.at, end.at) <= NEAR_CM_MAX) {
    if (isStraight(patches, start, end)) return { kind: 'found', bends: [end] };
    const path = pathTo(patches, start, goalAt(end));
    if (path.kind !== 'gave-up') return path;
    if (searchFloor(patches, end, goalAt(start), ROOM_VISITS_MAX).kind === 'none') return { kind: 'none' };
  }
  return pathTo(patches, start, goalOnRoute(patches, start, end));
}

function pathTo(patches: FloorPatches, start: Footing, goal: Goal): FloorPath {
  const searched = searchFloor(patches, start, goal, PATH_VISITS_MAX);
  if (searched.kind !== 'found') return searched;
  const patch = searched.exits.at(-1)?.to ?? start.patch;
  return { kind: 'found', bends: bendsOf(start, searched.exits, { patch, at: nearestInside(patch.outline, goal.at) }) };
}

/** A closed door may bar the district ahead, so any later one is a goal too. */
function goalOnRoute(patches: FloorPatches, start: Footing, end: Footing): Goal {
  const { floor } = patches;
  const route = routeBetween(floor.districtOf(start.patch.triangle), floor.districtOf(end.patch.triangle), patches);
  let triangles = 0;
  const ahead = route.filter(({ size }) => (triangles += size) > TRIANGLES_AHEAD);
  const [first] = ahead;
  if (first === undefined) return goalAt(end);
  const goals = new Set(ahead);
  return { at: first.middle, isIn: ({ triangle }) => goals.has(floor.districtOf(triangle)) };
}

function bendsOf(start: Footing, exits: readonly Exit[], end: Footing): Footing[] {
  const openings = [...exits, { left: end.at, right: end.at, to: end.patch }];
  const bends: Footing[] = [];
  for (let [from, first] = [start, 0]; bends.length < BENDS_MAX;) {
    const bend = nextBend(from, openings, first);
    if (bend === undefined) return [...bends, end];
    if (flatCm(from.at, bend.at) > 0) bends.push(bend);
    [from, first] = [bend, bend.index + 1];
  }
  return bends;
}

/** Narrows the view through the openings, until one of them lies outside it. */
function nextBend(
  { at: tip }: Footing,
  openings: readonly Exit[],
  first: number,
): (Footing & { index: number }) | undefined {
  let left: (Footing & { index: number }) | undefined;
  let right: typeof left;
  for (let index = first; index < openings.length; index++) {
    const opening = openings[index];
    if (opening === undefined) break;
    // An opening hides nothing from a tip that lies on it.
    if (left === undefined && flatCm(nearestOnLine(opening.left, opening.right, tip), tip) <= SEAM_CM) continue;
    if (left !== undefined && sideOf(tip, left.at, opening.right) > 0) return left;
    if (right !== undefined && sideOf(tip, right.at, opening.left) < 0) return right;
    if (left === undefined || sideOf(tip, left.at, opening.left) <= 0)
      left = { at: opening.left, patch: opening.to, index };
    if (right === undefined || sideOf(tip, right.at, opening.right) >= 0)
      right = { at: opening.right, patch: opening.to, index };
  }
  return undefined;
}
