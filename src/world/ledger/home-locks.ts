// Tells which locked items a home may free without the hub.
//
// The hub keeps no copy of such an item, because it would grow old. So only its owner leads to it, at any size.
import type { RunningFeature } from '../core/running-features.ts';
import { heldKey } from '../goods/held-rows.ts';

export interface LockedItem {
  readonly id: number;
  readonly owner: number;
  readonly lockedIn: number;
}

/** That holds for the locks of a feature with owned tables, and for reserved costs. */
export function isLockOfHome(parts: readonly RunningFeature[], { id, owner, lockedIn }: LockedItem): boolean {
  return parts.some(({ feature: { goods, slots }, state }) => {
    const record = goods?.rowsOf(state);
    const travels = record?.plan.isInSlots === true || slots?.hasBagRows === true;
    return travels && record?.get(heldKey(owner, id))?.held === lockedIn;
  });
}
