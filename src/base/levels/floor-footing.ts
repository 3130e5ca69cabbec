// Finds the point of the floor that belongs to a creature or a player.
//
// Neither need stand on the floor: it keeps away from walls, and a player jumps. Near isn't enough, because the
// nearest floor may lie behind a wall or under a ceiling. Replays depend on these results, so they must never change.
import { boxShare } from './boxes.ts';
import { isInsideSolid } from './floor-inside.ts';
import { flatCm, nearestInside, wholeAt } from './floor-lines.ts';
import type { FloorPatches, Patch } from './floor-patches.ts';
import { creatureOf, type FlooredLevel } from './floor.ts';
import { type At, LEVEL_CM_MAX } from './level.ts';

/** A footing lies at most this far to the side, or above. It may lie any way down. */
export const FOOTING_CM_MAX = 300;
/** Most points are this near to their floor, so a small search comes first. */
const USUAL_CM = 50;
/** A creature leaves a block if there's floor within this distance. */
const BURIED_CM_MAX = 1_600;
const SIGHT_LINES_MAX = 24;

/** A point on the floor. */
export interface Footing {
  readonly at: At;
  readonly patch: Patch;
}

interface Candidate extends Footing {
  readonly cost: number;
}

/** A line this high above the feet passes over steps, but not over walls. */
export function hipCm(level: FlooredLevel): number {
  const { stepCm, heightCm } = creatureOf(level);
  return Math.min(stepCm + 35, Math.max(stepCm + 5, Math.round(0.75 * heightCm)));
}

/** Returns the nearest floor that no wall and no door parts from a point. */
export function footingOf(patches: FloorPatches, at: At): Footing | undefined {
  const hip = hipCm(patches.level);
  const isOwn = (footing: Footing): boolean => isOver(at, footing, hip) || isInSight(patches, at, footing.at, hip);
  const usual = candidatesFor(patches, at, USUAL_CM).filter(({ cost }) => cost <= USUAL_CM);
  return firstOf(usual, isOwn) ?? firstOf(candidatesFor(patches, at, FOOTING_CM_MAX), isOwn);
}

/** Returns the floor of one island that is within reach of a point, such as the ground beside a player's crate. */
export function footingBeside(patches: FloorPatches, at: At, island: number): Footing | undefined {
  const eyeCm = Math.round(0.9 * creatureOf(patches.level).heightCm);
  const beside = candidatesFor(patches, at, FOOTING_CM_MAX).filter(
    (each) => patches.floor.islandOf(each.patch.triangle) === island && at.y - each.at.y <= FOOTING_CM_MAX,
  );
  return firstOf(beside, (footing) => isInSight(patches, at, footing.at, eyeCm));
}

/** Returns the nearest floor of one island, for a point under the terrain or inside a block, as after a publish. */
export function footingOfBuried(patches: FloorPatches, at: At, island: number): Footing | undefined {
  const { solids } = patches.level;
  const hip = wholeAt(at, hipCm(patches.level));
  const isUnderTerrain = solids.below(hip, 2 * LEVEL_CM_MAX) === undefined;
  if (!isUnderTerrain && !isInsideSolid(solids, hip)) return undefined;
  const candidates = candidatesFor(patches, at, isUnderTerrain ? FOOTING_CM_MAX : BURIED_CM_MAX, Infinity);
  return candidates.find(({ patch }) => patches.floor.islandOf(patch.triangle) === island);
}

/** Returns whether a line enters a door. It may leave one that has closed on its start. */
export function entersDoor({ doors }: FloorPatches, from: At, to: At): boolean {
  return doors.near(from, to, 0).some((door) => {
    const share = boxShare(door, from, to);
    return share > 0 && share <= 1;
  });
}

/** Returns the nearest point of each patch in reach, the best first. */
function candidatesFor(
  patches: FloorPatches,
  point: At,
  reachCm: number,
  riseCm: number = FOOTING_CM_MAX,
): Candidate[] {
  const candidates: Candidate[] = [];
  const hip = hipCm(patches.level);
  for (const triangle of patches.floor.squares.near(point, point, reachCm)) {
    for (const patch of patches.of(triangle)) {
      const at = nearestInside(patch.outline, point);
      const [asideCm, upCm] = [flatCm(point, at), at.y - point.y];
      // Near a step, the floor's height says little. Beyond that, a player is often above it, and seldom below.
      const beyondCm = Math.max(0, Math.abs(upCm) - hip);
      const cost = asideCm + Math.abs(upCm) / 16 + (upCm > 0 ? 2 * beyondCm : beyondCm / 2);
      if (asideCm <= reachCm && upCm <= riseCm) candidates.push({ at, patch, cost });
    }
  }
  return candidates.toSorted((one, other) => one.cost - other.cost);
}

function firstOf(candidates: readonly Footing[], fits: (footing: Footing) => boolean): Footing | undefined {
  return candidates.slice(0, SIGHT_LINES_MAX).find(fits);
}

/** A floor has room for a body above it, so no other surface lies this near. */
function isOver(at: At, footing: Footing, hip: number): boolean {
  return flatCm(at, footing.at) === 0 && Math.abs(at.y - footing.at.y) <= hip;
}

function isInSight(patches: FloorPatches, from: At, to: At, upCm: number): boolean {
  const [one, other] = [wholeAt(from, upCm), wholeAt(to, upCm)];
  return !entersDoor(patches, one, other) && patches.level.solids.isClear(one, other);
}
