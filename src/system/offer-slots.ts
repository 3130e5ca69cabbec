// Moves offers with their players' slots, so that a trade needs no hub.
//
// 1. An offer is in the slots of both its players. A log that has both slots has one row.
// 2. Accepting or withdrawing needs both slots. Each side expires by itself, so the giver's side decides if they differ.
// 3. The recipient's side has copies of the offered items, because it shows them.
import { ByteReader, ByteWriter } from '../base/bytes.ts';
import type { SlotPart } from '../world/partitions/slot-part.ts';
import type { Ledger } from '../world/ledger/ledger.ts';
import type { ItemCopy } from '../world/ledger/slot-book.ts';
import type { Stake } from '../world/goods/stake.ts';
import type { Table } from '../world/tables/table.ts';

interface Offer {
  readonly offer: number;
  readonly from: number;
  readonly to: number;
  readonly give: Stake;
}

interface Offers<Kept extends Offer> {
  readonly ledger: Ledger;
  readonly offers: Table<Kept, number>;
}

interface Carried<Kept> {
  readonly offer: Kept;
  readonly copies: readonly ItemCopy[];
}

/** `converted` gives an offer of the feature's former version today's fields. */
export function offerSlots<Kept extends Offer>(converted: (offer: Kept) => Kept): SlotPart<Offers<Kept>> {
  return {
    owned: ['trade.offers'],
    needsWholeSlot: true,
    // The rules tell the ledger's guard whose offers they need.
    watch() {},
    take(state, player) {
      const all = [...state.offers.by('from', player), ...state.offers.by('to', player)];
      if (all.length === 0) return undefined;
      return new ByteWriter().text(JSON.stringify(all.map((offer) => takeOffer(state, offer, player)))).finish();
    },
    put({ ledger, offers }, player, bytes) {
      const carried = bytes === undefined ? [] : (JSON.parse(new ByteReader(bytes).text()) as readonly Carried<Kept>[]);
      for (const { offer } of offers.by('from', player))
        if (carried.every((each) => each.offer.offer !== offer)) offers.delete(offer);
      for (const { offer, copies } of carried) {
        if (offer.to === player && isHere(ledger, offer.from)) continue;
        offers.put(converted(offer));
        for (const copy of copies) if (!ledger.slots.copies.has(copy.id)) ledger.slots.copies.insert(copy);
      }
    },
  };
}

function takeOffer<Kept extends Offer>(state: Offers<Kept>, offer: Kept, player: number): Carried<Kept> {
  const { ledger } = state;
  const isGiver = offer.from === player;
  const copies = offer.give.items.flatMap((id) => ledger.copyOf(id) ?? []);
  if (!isHere(ledger, isGiver ? offer.to : offer.from)) forgetOffer(state, offer);
  else if (isGiver) for (const copy of copies) ledger.slots.copies.put(copy);
  return { offer, copies: isGiver ? [] : copies.map((copy) => ({ ...copy, lockedIn: offer.offer })) };
}

/** Removes an offer from a log that doesn't keep its goods. */
export function forgetOffer<Kept extends Offer>({ ledger, offers }: Offers<Kept>, { offer, give }: Kept): void {
  const { copies } = ledger.slots;
  offers.delete(offer);
  for (const id of give.items) if (copies.get(id)?.lockedIn === offer) copies.delete(id);
}

/** Returns whether this log has a player's side of their offers. Without homes, it has both sides. */
export function isHere({ guard }: Ledger, player: number): boolean {
  return guard?.holds(player) ?? true;
}
