// Keeps copies of each slot that has moved to a new home, in case that home or the hub loses its last entries.
//
// The player would otherwise lose all their goods, and not just their last calls. Both the hub and the former home keep
// a copy, because the hub may share a site with the new home. `lost-moves.ts` decides which slot counts after a loss.
// `loans.ts` borrows the slot once more after a while. A home that has lost the player then lends an empty one.
import type { Slot } from '../../wire/economy/home-letters.ts';
import { noteRepair } from './doubts.ts';
import type { Shard } from './shard.ts';
import { serialMs } from '../core/serials.ts';
import { reach } from './letters.ts';
import { isRevised } from '../core/revision.ts';
import { realmsIn } from '../realms/realms-feature.ts';

/** A member that takes over rarely lags this far. A drain moves at most 77,000 slots in this time. */
const COPY_MS = 60_000;
/** A realm that comes back from the backup lacks up to two minutes, if its world has the highest `--max-loss`. */
const REALM_COPY_MS = 180_000;
/** A home looks for the hub's answer this soon, because its copy may hold an erased player's texts. */
const ANSWER_MS = 2_000;
/** `bluemarble player erasures` waits a day longer than it must, which covers all younger copies. */
export const OLD_COPY_MS: number = 6 * 3_600_000;

function copyMs({ here }: Shard): number {
  return realmsIn(here).length > 0 && isRevised(here, 'lost-moves') ? REALM_COPY_MS : COPY_MS;
}

/** Notes a slot that leaves the hub. A copy without a time has had its last loan. */
export function noteDeparture(shard: Shard, copy: Slot, isForNewHome: boolean): void {
  const [{ moved, unopened }, { nowMs }, { player, goods }] = [shard.state, shard, copy];
  const dueMs = isForNewHome ? nowMs + copyMs(shard) : (moved.get(player)?.dueMs ?? null);
  if (goods.isOpen && dueMs !== null) moved.put({ player, copy, madeMs: nowMs, dueMs });
  else moved.delete(player);
  if (!goods.isOpen) unopened.put({ player });
}

/** Call it before a home forgets a player who has moved. */
export function keepFormerSlot(shard: Shard, player: number, home: number): void {
  const { away, moved } = shard.state;
  const keepsAll = isRevised(shard.here, 'lost-moves');
  const copy = keepsAll || home === shard.hub ? away.get(player)?.copy : undefined;
  if (copy !== undefined)
    moved.put({ player, copy, madeMs: serialMs(copy.ticket), dueMs: shard.nowMs + copyMs(shard) });
  else if (!keepsAll) moved.delete(player);
}

/** A home drops its copy only once the hub has outlived the move, however long an outage takes. */
export function reviewCopy(shard: Shard, { player, ticket }: Slot): void {
  const { state, hub, nowMs } = shard;
  const { atMs, awaited } = state.loss.get();
  // The hub that writes now may be a restored one.
  const mayBeLost = awaited.includes(hub) && serialMs(ticket) < atMs && isRevised(shard.here, 'lost-moves');
  const hasOutlived = (state.peers.get(hub)?.heardMs ?? 0) >= serialMs(ticket) + copyMs(shard);
  if (hasOutlived && !mayBeLost) return void state.moved.delete(player);
  const waitMs = reach(shard, hub) === 'away' ? COPY_MS : ANSWER_MS;
  state.moved.update(player, { dueMs: nowMs + waitMs });
}

/** Returns when the shard made its oldest copy of a lent or moved slot, or `null` if it has none. */
export function oldestCopyMs({ state: { away, moved, pledged } }: Shard): number | null {
  let oldestMs = Infinity;
  for (const { copy } of away) oldestMs = Math.min(oldestMs, serialMs(copy.ticket));
  for (const { stake, sinceMs } of pledged) if (stake.parts.length > 0) oldestMs = Math.min(oldestMs, sinceMs);
  for (const { madeMs } of moved) oldestMs = Math.min(oldestMs, madeMs);
  return oldestMs === Infinity ? null : oldestMs;
}

/** Records that today's files have an old copy, which may hold the texts of a player who was erased since. */
export function noteOldCopy(shard: Shard): void {
  const { state, nowMs } = shard;
  if (nowMs - (oldestCopyMs(shard) ?? nowMs) >= OLD_COPY_MS) state.loss.update({ oldCopyMs: nowMs });
}

/** The slot of a player who has left is lent again, and `losses.ts` asks about it at once. */
export function undoMove(shard: Shard, player: number): void {
  const { state, hub, nowMs } = shard;
  const copy = state.moved.get(player)?.copy;
  if (copy === undefined || shard.isResident(player)) return;
  state.moved.delete(player);
  state.away.insert({ player, log: hub, sinceMs: 0, copy });
  state.head.update({ searchMs: nowMs });
}

/** Returns the slot that counts in the hub. Only the hub closes holdings, so a slot without them shows a loss. */
export function orCopyIfLost(shard: Shard, lent: Slot): Slot {
  const { player, ticket, goods } = lent;
  // After a switch, the hub may still have a player's only holdings.
  if (goods.isOpen || shard.state.unopened.has(player) || shard.shards.hasHoldings(player)) return lent;
  noteRepair(shard, player);
  return { ...(shard.state.moved.get(player)?.copy ?? lent), ticket };
}
