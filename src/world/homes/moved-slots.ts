// Keeps a copy of each slot that the hub has sent to a new home, in case that home loses its last entries.
//
// The former home forgets the player at once. So the player would lose all their goods, and not just their last calls.
// `loans.ts` borrows the slot once more after a while. A home that has lost the player then lends an empty one.
import type { Slot } from '../../wire/economy/home-letters.ts';
import { noteRepair } from './doubles.ts';
import type { Shard } from './shard.ts';

/** A member that takes over rarely lags this far. A drain moves at most 77,000 slots in this time. */
const COPY_MS = 60_000;

/** Notes a slot that leaves the hub. A copy without a time has had its last loan. */
export function noteDeparture({ state: { moved, unopened }, nowMs }: Shard, copy: Slot): void {
  const { player, ticket, goods } = copy;
  const isForNewHome = ticket === 0;
  const dueMs = isForNewHome ? nowMs + COPY_MS : (moved.get(player)?.dueMs ?? null);
  if (goods.isOpen && dueMs !== null) moved.put({ player, copy, dueMs });
  else moved.delete(player);
  if (!goods.isOpen) unopened.put({ player });
}

/** Returns the slot that counts in the hub. Only the hub closes holdings, so a slot without them shows a loss. */
export function orCopyIfLost(shard: Shard, lent: Slot): Slot {
  const { player, ticket, goods } = lent;
  // After a switch, the hub may still have a player's only holdings.
  if (goods.isOpen || shard.state.unopened.has(player) || shard.shards.hasHoldings(player)) return lent;
  noteRepair(shard, player);
  return { ...(shard.state.moved.get(player)?.copy ?? lent), ticket };
}
