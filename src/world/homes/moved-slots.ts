// Keeps a copy of each slot that the hub has sent to a new home, in case that home loses its last entries.
//
// The former home forgets the player at once. So the player would lose all their goods, and not just their last calls.
// `loans.ts` borrows the slot once more after a while. A home that has lost the player then lends an empty one.
// If the new home is the hub itself, the former home keeps the copy.
import type { Slot } from '../../wire/economy/home-letters.ts';
import { noteRepair } from './doubts.ts';
import type { Shard } from './shard.ts';
import { serialMs } from '../core/serials.ts';
import { reach } from './letters.ts';

/** A member that takes over rarely lags this far. A drain moves at most 77,000 slots in this time. */
const COPY_MS = 60_000;
/** A home looks for the hub's answer this soon, because its copy may hold an erased player's texts. */
const ANSWER_MS = 2_000;
/** `bluemarble player erasures` waits a day longer than it must, which covers all younger copies. */
export const OLD_COPY_MS: number = 6 * 3_600_000;

/** Notes a slot that leaves the hub. A copy without a time has had its last loan. */
export function noteDeparture({ state: { moved, unopened }, nowMs }: Shard, copy: Slot): void {
  const { player, ticket, goods } = copy;
  const isForNewHome = ticket === 0;
  const dueMs = isForNewHome ? nowMs + COPY_MS : (moved.get(player)?.dueMs ?? null);
  if (goods.isOpen && dueMs !== null) moved.put({ player, copy, madeMs: nowMs, dueMs });
  else moved.delete(player);
  if (!goods.isOpen) unopened.put({ player });
}

/** Call it before a home forgets a player who has moved. */
export function keepIfInHub({ state: { away, moved }, hub, nowMs }: Shard, player: number, home: number): void {
  const copy = home === hub ? away.get(player)?.copy : undefined;
  if (copy === undefined) moved.delete(player);
  else moved.put({ player, copy, madeMs: serialMs(copy.ticket), dueMs: nowMs + COPY_MS });
}

/** A home drops its copy only once the hub has outlived the move, however long an outage takes. */
export function reviewCopy(shard: Shard, { player, ticket }: Slot): void {
  const { state, hub, nowMs } = shard;
  if ((state.peers.get(hub)?.heardMs ?? 0) >= serialMs(ticket) + COPY_MS) return void state.moved.delete(player);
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

/** The hub has lost a player's move to itself. So the slot is lent again, and `losses.ts` asks about it at once. */
export function undoMoveToHub(shard: Shard, player: number): void {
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
