// Says whether a creature could walk between two points of a level, and whether doors are what parts them.
//
// The log asks before it puts a player into another channel, and a new primary before it believes a player's place.
// A player can also jump and drop, so another island proves nothing about players. The results must never change.
import { type Barriers, NO_BARRIERS } from './boxes.ts';
import { footingOf } from './floor-footing.ts';
import { FloorPatches } from './floor-patches.ts';
import { goalAt, searchFloor } from './floor-search.ts';
import type { FlooredLevel } from './floor.ts';
import type { At } from './level.ts';

/** Small searches come first, from both ends, because one end often lies in a small room. The last takes about 30 ms. */
const VISITS_MAXES = [256, 2_048, 16_384] as const;

export type Connection =
  | 'joined'
  /** Doors part the points. Or they lie on different islands, and the area around the first one ends at a door. */
  | 'shut'
  /** They lie on different islands. */
  | 'apart'
  /** One of the points has no floor within 3 m. */
  | 'no-floor'
  /** They lie on one island, and the search gave up on both sides. */
  | 'unknown';

/** A point may lie in the air, or at a wall. */
export function connectionOf(level: FlooredLevel, from: At, to: At, doors: Barriers): Connection {
  const patches = new FloorPatches(level, doors);
  const [start, end] = [footingOf(patches, from), footingOf(patches, to)];
  if (start === undefined || end === undefined) return 'no-floor';
  const isOneIsland = patches.floor.islandOf(start.patch.triangle) === patches.floor.islandOf(end.patch.triangle);
  if (doors === NO_BARRIERS) return isOneIsland ? 'joined' : 'apart';
  if (!isOneIsland) return endsAtDoor(new FloorPatches(level, doors), from) ? 'shut' : 'apart';
  for (const visitsMax of VISITS_MAXES) {
    let { kind } = searchFloor(patches, start, goalAt(end), visitsMax);
    if (kind === 'gave-up') ({ kind } = searchFloor(patches, end, goalAt(start), visitsMax));
    if (kind !== 'gave-up') return kind === 'found' ? 'joined' : 'shut';
  }
  return 'unknown';
}

/** Returns the island of the floor under or beside a point. With all doors open, a creature gets everywhere on it. */
export function islandAt(level: FlooredLevel, at: At): number | undefined {
  const patches = new FloorPatches(level, NO_BARRIERS);
  const footing = footingOf(patches, at);
  return footing && patches.floor.islandOf(footing.patch.triangle);
}

/** A larger area than the search covers is no closed room. */
function endsAtDoor(patches: FloorPatches, at: At): boolean {
  const start = footingOf(patches, at);
  const searched = start && searchFloor(patches, start, { at, isIn: () => false }, VISITS_MAXES[1]);
  return searched?.kind === 'none' && patches.hasMetDoor;
}
