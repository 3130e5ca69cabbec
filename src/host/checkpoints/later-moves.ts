// Keeps a restore from taking a region or a zone back past a move between the region's logs.
//
// `restoring.ts` asks once it has found a state. The other logs don't go back, so rows that have moved since would be
// in two logs, or in none.
import type { RunningFeature } from '../../world/running-features.ts';
import { lastMoveIn } from '../../world/zones/lost-moves.ts';

/** Returns why the log must not go back to `sequence`, or `undefined`. */
export function laterMoves(log: string, newest: readonly RunningFeature[], sequence: number): string | undefined {
  const movedAt = lastMoveIn(newest);
  if (movedAt <= sequence) return undefined;
  return (
    `Nothing was restored, because ${log} has exchanged moves with another log of its region up to entry ${movedAt}. ` +
    `At entry ${sequence}, rows would be doubled or lost. Restore entry ${movedAt} or a later one, ` +
    'or take the whole world back with `bluemarble up --backup FOLDER`.'
  );
}
