// Describes a level on its plot, as the primary's check of steps and the creatures' paths need it.
//
// `laid-map.ts` makes one for each plot with a level. All instances share the triangles, and each has its own doors.
import type { Barriers } from '../../base/levels/boxes.ts';
import type { LevelFrame } from '../../base/levels/level-frame.ts';
import type { At, Body, FloorMesh } from '../../base/levels/level.ts';
import type { Solids } from '../../base/levels/solids.ts';

export interface OpenLevel {
  readonly frame: LevelFrame;
  readonly solids: Solids;
  /** Creatures walk on these triangles. */
  readonly floor: FloorMesh;
  /** The islands of the floor that lead to an object. Without this set, all count. */
  readonly usedIslands?: ReadonlySet<number>;
  readonly body: Body;
  /** The doors that are closed now. It follows the log. */
  readonly closed: Barriers;
  /** All doors, open or closed. It stays the same object until a door comes, goes or moves. */
  readonly doors: Barriers;
  /** The objects of the type `water`. */
  readonly water: Barriers;
  /** Whether a closed solid surrounds these feet, as after a publish that has put a rock on a player. */
  isInBlock?(at: At): boolean;
}
