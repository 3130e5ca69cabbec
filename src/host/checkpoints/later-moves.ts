// Keeps a restore from taking a region or a zone back past a move between the region's logs.
//
// `restoring.ts` asks once it has found a state. The other logs don't go back, so rows that have moved since would be
// in two logs, or in none.
import { loadNewest } from '../../runtime/copy-restore.ts';
import type { ReadDisk } from '../../runtime/ports.ts';
import type { RegionName } from '../../runtime/stored-log.ts';
import type { VersionedMachine } from '../../world/group-machine.ts';
import { lastMoveIn } from '../../world/zones/lost-moves.ts';

export interface MovesToCheck {
  readonly copies: readonly ReadDisk[];
  /** A new machine of the log. It gets the newest state. */
  readonly newest: VersionedMachine;
  /** The position that the log would go back to. */
  readonly sequence: number;
}

/** Returns why the log must not go back so far, or `undefined`. */
export function laterMoves(log: RegionName, { copies, newest, sequence }: MovesToCheck): string | undefined {
  loadNewest(log, copies, newest.machine);
  const movedAt = lastMoveIn(newest.parts());
  if (movedAt <= sequence) return undefined;
  return (
    `Nothing was restored, because ${log.name} has exchanged moves with another log of its region up to entry ${movedAt}. ` +
    `At entry ${sequence}, rows would be doubled or lost. Restore entry ${movedAt} or a later one, ` +
    'or take the whole world back with `bluemarble up --backup FOLDER`.'
  );
}
