// Keeps a studio's `joined` and `left` in turn across a restore.
//
// `tied-rows.ts` ties all visits of a player together. If their rows stay, the log must remember that these rules ran.
import { JOINED, LEFT } from '../../wire/accounts/visit-calls.ts';
import { MIRRORS } from '../../wire/events/mirrors.ts';
import { visitorsIn } from '../../world/visits/region-visits.ts';
import type { RunningFeature } from '../../world/core/running-features.ts';
import { studioFeatures } from '../../world/core/stock-mark.ts';
import type { Table } from '../../world/tables/table.ts';
import type { UndoLog } from '../../world/tables/undo-log.ts';

/** The state of a region's mirrors has one row for each player. */
interface Copies {
  readonly players: Table;
  readonly undoLog: UndoLog;
}

/** Returns the names of the studio's features that have `joined` or `left`, with their former names. */
export function visitedFeatures(parts: readonly RunningFeature[]): readonly string[] {
  return studioFeatures(parts.map(({ feature }) => feature))
    .filter(({ commands }) => Object.hasOwn(commands, JOINED) || Object.hasOwn(commands, LEFT))
    .flatMap(({ name, formerly }) => [name, formerly ?? name]);
}

/** Stock features have gone back. So they keep their restored view of each player. */
export function keepVisits(
  restored: readonly RunningFeature[],
  newest: readonly RunningFeature[],
  players: readonly number[],
): void {
  const [old, now] = [visitorsIn(restored), visitorsIn(newest)];
  if (old === undefined || now === undefined) return;
  const kept = visitedFeatures(newest);
  for (const player of players) {
    const [before, after] = [old.players.get(player), now.players.get(player)];
    const row = after ?? before;
    if (row === undefined) continue;
    const told = [
      ...(before?.told ?? []).filter((name) => !kept.includes(name)),
      ...(after?.told ?? []).filter((name) => kept.includes(name)),
    ];
    old.players.put({ ...row, told });
    // The restore may drop the event that tells the economy of this visit.
    old.unsent.put({ player, atMs: 0 });
    old.undoLog.commit();
    if (after !== undefined) keepMirrors(copiesIn(restored), copiesIn(newest), player);
  }
}

/** `left` doesn't wait for mirrors, and runs soon if the player doesn't come back. */
function keepMirrors(old: Copies | undefined, now: Copies | undefined, player: number): void {
  const row = now?.players.get(player);
  if (old === undefined || row === undefined) return;
  old.players.put(row);
  old.undoLog.commit();
}

function copiesIn(parts: readonly RunningFeature[]): Copies | undefined {
  return parts.find(({ feature }) => feature.name === MIRRORS)?.state as Copies | undefined;
}
