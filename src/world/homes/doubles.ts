// Leaves one copy of a slot or an item that exists twice, because a shard has lost entries.
//
// `loans.ts` asks before it takes a slot. `status` names each player whose slot was repaired.
import type { Slot } from '../../wire/economy/home-letters.ts';
import { post } from './letters.ts';
import { serialMs } from '../core/serials.ts';
import type { Shard } from './shard.ts';
import { takeSlot } from './slots.ts';
import { noteRepair } from './doubts.ts';
import { postClaim } from './claims.ts';
import { noteEventsAtHome } from './kept-slots.ts';
import { goodsText } from './deals.ts';
import { isRevised } from '../core/revision.ts';
import { isBagNumber, logOfBag } from '../../wire/economy/bags.ts';

/** Returns whether an arriving slot counts. If so, the log has no other copy of it any more. */
export function admits(shard: Shard, origin: number, slot: Slot): boolean {
  return shard.isHub ? admitsToHub(shard, origin, slot) : admitsHome(shard, slot);
}

/** The higher ticket wins, because that copy has left the home last. */
function admitsHome(shard: Shard, { player, ticket }: Slot): boolean {
  const { away, residents } = shard.state;
  const awaited = away.get(player)?.copy.ticket;
  const known = awaited ?? residents.get(player)?.ticket ?? (shard.isResident(player) ? 0 : undefined);
  if (known === undefined || ticket === awaited) return true;
  noteRepair(shard, player);
  // A home remembers no ticket of a bag. Its own copy agrees with its players' goods.
  if (isBagNumber(player) && awaited === undefined) return false;
  if (ticket > known && awaited === undefined) dropOlderCopy(shard, player);
  return ticket > known;
}

/** Removes a slot that a later one replaces. The doubt tells staff of its goods. */
export function dropOlderCopy(shard: Shard, player: number): void {
  noteEventsAtHome(shard, player);
  const slot = takeSlot(shard, player, 0);
  if (!isRevised(shard.here, 'lost-moves')) return;
  shard.state.pledged.delete(player);
  noteRepair(shard, player, `an older copy with ${goodsText(slot)} was dropped`);
}

/** The hub's directory and the hub's copy win, until a home claims the player (`lost-moves.ts`). */
function admitsToHub(shard: Shard, origin: number, slot: Slot): boolean {
  const { player, ticket } = slot;
  const { shards, state } = shard;
  // The hub may have lost the entry that taught it this.
  if (isBagNumber(player)) state.keepers.put({ log: logOfBag(player), shard: origin });
  const home = shard.homeOf(player);
  const loan = state.loans.get(player);
  if (home === origin && loan?.isHere !== true) return true;
  noteRepair(shard, player);
  if (home === origin && ticket > (loan?.ticket ?? 0) && shard.mayLagBehind(origin)) {
    dropOlderCopy(shard, player);
    return true;
  }
  if (!shards.isKnown(player) && !isBagNumber(player)) {
    shards.livesIn(player, origin);
    // A drain must reach this player, too.
    if (player > state.sweep.get().highest) state.sweep.update({ highest: player });
    return true;
  }
  // If the hub has lost a move, this is the only copy. The hub keeps it until it has asked the home that it knows.
  if (!shard.has(player) && slot.goods.isOpen)
    state.moved.put({ player, copy: slot, madeMs: serialMs(ticket), dueMs: shard.nowMs });
  if (home === origin) state.loans.update(player, { ticket });
  // The home may be about to claim the player for this very slot. The lower ticket lets that claim stand.
  else if (isRevised(shard.here, 'lost-moves')) postClaim(shard, origin, { player, log: home, ticket: ticket - 1 });
  else post(shard, origin, { kind: 'moved', body: { player, log: home, deal: null } });
  return false;
}

/** Returns the slot without the items that another player has in this log. */
export function withoutDoubles(shard: Shard, slot: Slot): Slot {
  const { goods, player } = slot;
  const isSingle = (id: number): boolean => !shard.ledger.isHere(id);
  if (goods.items.every(({ id }) => isSingle(id))) return slot;
  for (const { id, kind } of goods.items.filter((item) => !isSingle(item.id)))
    noteRepair(
      shard,
      player,
      `item ${id} (${kind}) removed, because ${shard.ledger.copyOf(id)?.owner} has that number`,
    );
  const [items, worn] = [goods.items.filter(({ id }) => isSingle(id)), goods.worn.filter(({ item }) => isSingle(item))];
  return { ...slot, goods: { ...goods, items, worn } };
}
