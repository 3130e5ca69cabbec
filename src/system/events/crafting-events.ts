// Defines the events between `crafting`, in the regions, and `holdings`, in the economy.
//
// A rare item exists only in `holdings`. So a workshop requests it with an event, and delivers the product with
// another. `holdings` decides, and answers with an event. Each event is handled exactly once, so nothing is lost,
// consumed twice or made twice.
import { schemaOf, t } from '../../wire/columns.ts';
import { askedBy } from '../../wire/events/events.ts';

const asker = { player: t.player, job: t.int(1) };
/** Says why the request was rejected. It's empty on success. */
const reason = t.text(64);
const request = askedBy(schemaOf({ ...asker, item: t.int(1), kind: t.text(1, 32) }));
/** A job in one of these states waits for an answer. */
export const awaiting = ['claiming', 'delivering'] as const;
const awaitingJob = schemaOf({ ...asker, state: t.word(...awaiting) });

/** `holdings` handles this event. The job consumes this item of the player, which must be of this kind. */
export const consumeItem = { name: 'holdings.consume', args: request };
/** `crafting` handles this answer to `consumeItem`. */
export const itemConsumed = { name: 'crafting.consumed', args: schemaOf({ ...asker, reason }) };

/** `holdings` handles this event. The consumed item with this ID becomes an item of this kind. */
export const makeItem = { name: 'holdings.make', args: request };
/** `holdings` rejects with this if the item already became another, in history that the region has lost. */
export const ALREADY_MADE = 'already-made';
/** `crafting` handles this answer to `makeItem`. `item` is 0 if none was made. */
export const itemMade = { name: 'crafting.made', args: schemaOf({ ...asker, item: t.int, reason }) };

/** `holdings` repeats its answer to a granted claim, and otherwise echoes this event. No earlier answer arrives later. */
export const lastWord = { name: 'holdings.lastWord', args: awaitingJob };
/** `crafting` handles this answer to `lastWord`. */
export const lastWordSaid = { name: 'crafting.lastWordSaid', args: awaitingJob };
