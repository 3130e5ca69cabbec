// Defines the events about items between `freight`, in the economy, and the regions' stashes.
import { askedBy, type CommandId, type EventShape } from '../wire/events/events.ts';
import { type Infer, integer, list, object, text } from '../wire/schema.ts';

/** This many items fit in one event, even with the longest names. */
export const RECOUNTED_AT_ONCE = 16;

const id = integer(1, Number.MAX_SAFE_INTEGER);
const count = integer(0, Number.MAX_SAFE_INTEGER);
/** Describes an item in a region. `passage` changes each time the item arrives in a region. */
const lying = { item: id, kind: text(1, 32), passage: id };
const goods = object(lying);
const passing = { player: id, item: id, passage: id };
/** `log` is the number of the destination region, or 0 for the holdings. `region` is its name. */
const departure = object({ ...passing, to: id, log: count, region: text(0, 32) });
const decided = object({ ...passing, reason: text(0, 64) });
const asked = object({ player: id, after: count });
const counted = object({ player: id, after: count, upTo: id, goods: list(goods, RECOUNTED_AT_ONCE) });

export type Goods = Infer<typeof goods>;
export type Departure = Infer<typeof departure> & { readonly command?: CommandId };

/** `freight` handles this event. The stash no longer offers the item. */
export const itemLeaves: EventShape<Departure> = { name: 'freight.leaves', args: askedBy(departure) };
/** `freight` handles this event. It asks which of the player's items with IDs above `after` are in the region. */
export const recountWanted: EventShape<Infer<typeof asked>> = { name: 'freight.recount', args: asked };
/** `stash` handles this event. The item is now in the region. */
export const itemArrives: EventShape<Goods & { readonly player: number }> = {
  name: 'stash.arrives',
  args: object({ player: id, ...lying }),
};
/** `stash` handles this event. The item has left the region, or `reason` says why it stays. */
export const departureDecided: EventShape<Infer<typeof decided>> = { name: 'stash.decided', args: decided };
/** `stash` handles this event. It lists all of the region's items with IDs above `after`, up to `upTo`. */
export const recounted: EventShape<Infer<typeof counted>> = { name: 'stash.recounted', args: counted };
