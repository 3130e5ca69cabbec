// Decides where a creature walks on a level.
//
// `maps.walk` calls it. Replays depend on its results and its steps, so they must never change.
// Invariants: a leg passes no wall and enters no closed door, and it stays within 30 cm of the ground. If a creature
// hovers or is buried, its leg begins on the ground instead.
import { type HighPlace, straightMm } from '../../base/height.ts';
import {
  entersDoor,
  type Footing,
  footingBeside,
  footingOf,
  footingOfBuried,
  hipCm,
} from '../../base/levels/floor-footing.ts';
import { between, flatCm, nearestInside, wholeAt } from '../../base/levels/floor-lines.ts';
import { FloorPatches } from '../../base/levels/floor-patches.ts';
import { pathBetween } from '../../base/levels/floor-path.ts';
import { crossingsAlong, footingAlong, isStraight, SLACK_CM } from '../../base/levels/floor-search.ts';
import { legOverGround, onGround } from '../../base/levels/floor-slope.ts';
import type { At } from '../../base/levels/level.ts';
import { noteLimit } from '../../base/reached-limits.ts';
import { addReadSteps, STEPS_OF } from '../../base/step-budget.ts';
import { placeAt, type Spot } from '../../wire/spot.ts';
import { straightWalk } from '../space/straight-walk.ts';
import type { OpenLevel } from '../terrain/open-level.ts';

/** Rules ask about this often. A creature waits at the end of a shorter leg. */
const TURN_SECONDS = 0.5;
/** Probing the ground takes time, and the creature is asked again soon. So a leg ends at the larger of these. */
const LEG_CM = 1_600;
const LEG_SECONDS = 2;
/** It's less than the longest way. */
const LEG_SECONDS_MAX = 30;
/** A creature that is farther from its floor walks there first. */
const OFF_FLOOR_CM = 12;
/** A creature walks this far past a bend, if that spares it the next one. */
const OVERSHOOTS_CM = [25, 50, 100] as const;
/** A velocity is rounded, so a way drifts from its line. It ends before the drift exceeds this. */
const DRIFT_MM_MAX = 25;

interface Pace {
  /** In metres per second. */
  readonly speed: number;
  readonly nowMs: number;
}

/** Returns the first straight leg of a path, or `undefined` if it finds none. The caller pays for the solids' visits. */
export function walkOnLevel(level: OpenLevel, from: HighPlace, to: HighPlace, pace: Pace): Spot | undefined {
  const { frame } = level;
  const patches = new FloorPatches(level, level.closed);
  const leg = firstLeg(patches, frame.atOf(from), frame.atOf(to), pace.speed * 100);
  addReadSteps(patches.visits * STEPS_OF.floorVisit);
  if (leg === undefined) return undefined;
  const end = frame.placeAt(leg.end);
  const walk = straightWalk(frame.placeAt(leg.start), end, pace.speed, pace.nowMs);
  const { way } = walk;
  const driftMm = straightMm(placeAt(walk, Infinity), end);
  if (!way || driftMm <= DRIFT_MM_MAX) return walk;
  return { ...walk, way: { ...way, until: way.since + Math.ceil(((way.until - way.since) * DRIFT_MM_MAX) / driftMm) } };
}

function firstLeg(patches: FloorPatches, from: At, to: At, cmPerSecond: number): { start: At; end: At } | undefined {
  const ends = footingsOf(patches, from, to);
  if (ends === undefined) return undefined;
  const { footing, target } = ends;
  const path = pathBetween(patches, footing, target);
  if (path.kind === 'gave-up') noteLimit('path-search');
  if (path.kind !== 'found') return undefined;
  const start = ends.isBuried ? undefined : onGround(patches.level, from);
  if (start !== undefined && flatCm(start, footing.at) > OFF_FLOOR_CM) {
    const end = legTowards(patches, { ...footing, at: start }, footing.at, cmPerSecond);
    if (end !== undefined) return { start, end };
  }
  const aims = aimsOf(patches, footing, path.bends, cmPerSecond * TURN_SECONDS);
  const onFloor = onGround(patches.level, footing.at) ?? footing.at;
  // If a creature can't walk from where it is, as on a post, it's put on its floor.
  for (const each of start !== undefined && flatCm(start, footing.at) <= OFF_FLOOR_CM ? [start, onFloor] : [onFloor]) {
    for (const aim of aims) {
      const end = legTowards(patches, { ...footing, at: each }, aim, cmPerSecond);
      if (end !== undefined) return { start: each, end };
    }
  }
  return undefined;
}

/** Returns where a path begins and ends. Both lie on one island, if the target has floor of that island beside it. */
function footingsOf(
  patches: FloorPatches,
  from: At,
  to: At,
): { readonly footing: Footing; readonly target: Footing; readonly isBuried: boolean } | undefined {
  const islandOf = ({ patch }: Footing): number => patches.floor.islandOf(patch.triangle);
  const [own, theirs] = [footingOf(patches, from), footingOf(patches, to)];
  const footing = own ?? (theirs && footingOfBuried(patches, from, islandOf(theirs)));
  if (footing === undefined) return undefined;
  const island = islandOf(footing);
  const target =
    theirs === undefined
      ? footingOfBuried(patches, to, island)
      : islandOf(theirs) === island
        ? theirs
        : footingBeside(patches, to, island);
  return target && { footing, target, isBuried: own === undefined };
}

/** Returns points to walk straight to, the best first. */
function aimsOf(patches: FloorPatches, start: Footing, path: readonly Footing[], turnCm: number): At[] {
  const bends = path.filter(({ at }, index) => index === path.length - 1 || flatCm(start.at, at) > SLACK_CM);
  const lastInSight = (from: Footing, after: number): number =>
    Math.max(
      after,
      bends.findLastIndex((bend, index) => index > after && isStraight(patches, from, bend)),
    );
  const seen = lastInSight(start, 0);
  const [first = start, bend = start, next] = [bends[0], bends[seen], bends[seen + 1]];
  const aims = bend === first ? [bend.at] : [bend.at, first.at];
  if (next === undefined || flatCm(bend.at, next.at) >= turnCm) return aims;
  // The floor rounds a corner with several bends, and each would cost the creature a turn.
  let [best, farthest]: [At | undefined, number] = [undefined, seen + 1];
  for (const cm of OVERSHOOTS_CM) {
    const beyond = footingAlong(patches, bend, between(start.at, bend.at, 1 + cm / flatCm(start.at, bend.at)));
    if (beyond === undefined) break;
    const index = lastInSight(beyond, farthest);
    if (index > farthest) [best, farthest] = [beyond.at, index];
  }
  return best === undefined ? aims : [best, ...aims];
}

/** Returns the end of a leg that follows the ground, unless a wall or a door is in its way. */
function legTowards(patches: FloorPatches, start: Footing, far: At, cmPerSecond: number): At | undefined {
  const { level } = patches;
  const lengthCm = flatCm(start.at, far);
  if (lengthCm < SLACK_CM) return start.at;
  const cmMax = Math.min(Math.max(LEG_CM, cmPerSecond * LEG_SECONDS), cmPerSecond * LEG_SECONDS_MAX);
  const aim = lengthCm <= cmMax ? far : between(start.at, far, cmMax / lengthCm);
  const crossings = crossingsAlong(patches, { ...start, at: nearestInside(start.patch.outline, start.at) }, aim);
  const end = legOverGround(level, { start: start.at, aim, crossings }, cmPerSecond * TURN_SECONDS);
  if (end === undefined) return undefined;
  const hip = hipCm(level);
  const [one, other] = [wholeAt(start.at, hip), wholeAt(end, hip)];
  return level.solids.isClear(one, other) && !entersDoor(patches, one, other) ? end : undefined;
}
