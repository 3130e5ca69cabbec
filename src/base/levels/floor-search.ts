// Searches a floor for the patches that lead to a goal, and says whether a straight line stays on the floor.
//
// Replays depend on these results, so they must never change.
// Source: A* (Hart, Nilsson and Raphael, 1968). A path enters each patch where its way to the goal is shortest.
import type { Footing } from './floor-footing.ts';
import { between, flatCm, nearestInside, shareAlong, sideOf, straightCm, touches } from './floor-lines.ts';
import type { Exit, FloorPatches, Patch } from './floor-patches.ts';
import { FloorQueue } from './floor-queue.ts';
import type { At } from './level.ts';

/** A straight line may leave the floor by this much. So a creature that rounding has put beside a corner gets past it. */
export const SLACK_CM = 4;
/** A line across more patches counts as blocked. */
const LINE_VISITS_MAX = 256;

export interface Goal {
  /** The search heads for this point. */
  readonly at: At;
  isIn(patch: Patch): boolean;
}

export type Searched =
  | { readonly kind: 'found'; readonly exits: readonly Exit[] }
  /** The search has seen all the floor that its start leads to. */
  | { readonly kind: 'none' }
  | { readonly kind: 'gave-up' };

interface Arrival {
  readonly patch: Patch;
  readonly at: At;
  readonly cm: number;
  readonly through: Exit | undefined;
  readonly before: Arrival | undefined;
  isVisited: boolean;
}

export function goalAt({ at, patch }: Footing): Goal {
  return { at, isIn: (each) => each === patch };
}

export function searchFloor(patches: FloorPatches, start: Footing, goal: Goal, visitsMax: number): Searched {
  const first: Arrival = {
    patch: start.patch,
    at: start.at,
    cm: 0,
    through: undefined,
    before: undefined,
    isVisited: false,
  };
  const best = new Map([[start.patch, first]]);
  const queue = new FloorQueue<Arrival>();
  let visits = 0;
  for (let here: Arrival | undefined = first; here !== undefined; here = queue.take()) {
    if (best.get(here.patch) !== here) continue;
    if (goal.isIn(here.patch)) return { kind: 'found', exits: exitsBefore(here) };
    if (++visits > visitsMax) return { kind: 'gave-up' };
    here.isVisited = true;
    for (const exit of patches.exitsOf(here.patch)) {
      const known = best.get(exit.to);
      if (known?.isVisited === true) continue;
      const at = crossingOf(exit, here.at, goal.at);
      const cm = here.cm + straightCm(here.at, at);
      const total = cm + straightCm(at, goal.at);
      if (known !== undefined && known.cm + straightCm(known.at, goal.at) <= total) continue;
      const arrival = { patch: exit.to, at, cm, through: exit, before: here, isVisited: false };
      best.set(exit.to, arrival);
      queue.add(arrival, total);
    }
  }
  return { kind: 'none' };
}

/** Returns whether a straight line from a footing stays on the floor, and ends in that patch. */
export function isStraight(patches: FloorPatches, from: Footing, to: Footing): boolean {
  return patchAlong(patches, from, to.at, { isLast: (patch) => patch === to.patch }) !== undefined;
}

/** Returns the footing at the end of a straight line, unless the line leaves the floor. */
export function footingAlong(patches: FloorPatches, from: Footing, to: At): Footing | undefined {
  const patch = patchAlong(patches, from, to, { isLast: holding(to) });
  return patch && { patch, at: nearestInside(patch.outline, to) };
}

/** Returns the points at which a straight line passes from patch to patch, in order. They have the floor's height. */
export function crossingsAlong(patches: FloorPatches, from: Footing, to: At): At[] {
  const crossings = [from.at];
  const passes = (exit: Exit): void => void crossings.push(crossingOf(exit, from.at, to));
  const last = patchAlong(patches, from, to, { isLast: holding(to), passes });
  if (last !== undefined) crossings.push(nearestInside(last.outline, to));
  return crossings.toSorted((one, other) => shareAlong(from.at, to, one) - shareAlong(from.at, to, other));
}

/** Floods the patches that the line touches. Following one exit at a time would fail where the line meets a corner. */
function patchAlong(
  patches: FloorPatches,
  from: Footing,
  to: At,
  { isLast, passes }: { readonly isLast: (patch: Patch) => boolean; readonly passes?: (exit: Exit) => void },
): Patch | undefined {
  const found = new Set([from.patch]);
  for (const patch of found) {
    if (isLast(patch)) return patch;
    if (found.size > LINE_VISITS_MAX) break;
    for (const exit of patches.exitsOf(patch)) {
      if (found.has(exit.to) || !touches(from.at, to, exit, SLACK_CM)) continue;
      found.add(exit.to);
      passes?.(exit);
    }
  }
  return undefined;
}

function holding(point: At): (patch: Patch) => boolean {
  return ({ outline }) => flatCm(nearestInside(outline, point), point) === 0;
}

/** Returns the point of an exit through which the way between two points is shortest. */
function crossingOf({ left, right }: Exit, from: At, to: At): At {
  const [before, after] = [Math.abs(sideOf(left, right, from)), Math.abs(sideOf(left, right, to))];
  const [one, other] = [shareAlong(left, right, from), shareAlong(left, right, to)];
  const share = before === 0 ? one : one + ((other - one) * before) / (before + after);
  if (share <= 0) return left;
  return share >= 1 ? right : between(left, right, share);
}

function exitsBefore(last: Arrival): Exit[] {
  const exits: Exit[] = [];
  for (let at: Arrival | undefined = last; at?.through !== undefined; at = at.before) exits.push(at.through);
  return exits.toReversed();
}
