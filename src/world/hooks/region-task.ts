// Defines a task that a regional feature has its region's primary run, such as spawning things near players.
//
// A feature declares it in its `stockTraits`, and `services/space/region-tasks.ts` runs it. The task runs outside
// the log, so it may see all players. It changes the state only through the command that it returns.
import type { Random } from '../../base/random.ts';
import type { Place } from '../../wire/calls/calls.ts';
import type { Thing } from '../../wire/space/things.ts';

/** Each task runs this often, once its previous command is committed. */
export const REGION_TASK_MS = 5_000;

/** What a task sees of its region. */
export interface TaskRegion {
  readonly random: Random;
  /** Returns the players in the region. It's empty unless this node is the primary. */
  people(): readonly Place[];
  /** Returns the things in sight of a place. */
  thingsNear(place: Place): readonly Thing[];
  isLand(place: Place): boolean;
  /** Returns `false` for a place in the tiles of another log of this region. That log runs the task for it. */
  serves(place: Place): boolean;
  /** Returns whether the region's log runs the stock feature of this name. */
  hasStock(feature: string): boolean;
  /** Returns whether a studio's feature in the region's log places things. */
  hasOwnThings(): boolean;
}

/** A command for operators or services, of any feature in the region's log. */
export interface TaskCommand {
  readonly feature: string;
  readonly call: string;
  readonly args: unknown;
}

/** Returns the command to propose, or `undefined` if there is nothing to do. */
export type RegionTask = (region: TaskRegion) => TaskCommand | undefined;
