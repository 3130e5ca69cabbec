// Keeps a restore from taking a region or a zone back past a move between the region's logs.
//
// `restoring.ts` asks once it has found a state. The other logs don't go back, so rows that have moved since would be
// in two logs, or in none.
import type { RunningFeature } from '../../world/core/running-features.ts';
import { lastMoveIn } from '../../world/zones/lost-moves.ts';
import { zoneStateIn } from '../../world/zones/zoned-rule-changes.ts';

/** Rows may enter their tables some entries after their letter. A restore would keep them, and unpack them again. */
export class LateArrivals {
  /** The last replayed entry that has unpacked something, or 0. */
  lastIndex = 0;
  #packed: readonly number[] = [];

  /** Call it before the first entry, and after each. */
  see(index: number, parts: readonly RunningFeature[]): void {
    const state = zoneStateIn({ all: parts });
    if (state === undefined) return;
    const { letters, kept } = state;
    if (this.#packed.some((id) => !letters.has(id) && !kept.has(id))) this.lastIndex = index;
    this.#packed = [...letters, ...kept].map(({ id }) => id);
  }
}

/** Returns why the log must not go back to `sequence`, or `undefined`. */
export function laterMoves(
  log: string,
  newest: readonly RunningFeature[],
  sequence: number,
  arrivedAt = 0,
): string | undefined {
  const movedAt = Math.max(lastMoveIn(newest), arrivedAt);
  if (movedAt <= sequence) return undefined;
  return (
    `Nothing was restored, because ${log} has exchanged moves with another log of its region up to entry ${movedAt}. ` +
    `At entry ${sequence}, rows would be doubled or lost. Restore entry ${movedAt} or a later one, ` +
    'or take the whole world back with `bluemarble up --backup ADDRESS --replace`.'
  );
}
