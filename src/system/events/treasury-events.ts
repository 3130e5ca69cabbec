// Defines the events about gold between `guilds`, in its group, and `holdings`, in the economy.
//
// Gold exists only in the ledger of `holdings`. Its vault holds the gold of all guilds, and each guild's treasury
// records its share. `guilds` asks, `holdings` decides and answers, and the treasury follows.
import { GOLD_MAX } from '../../wire/calls/calls.ts';
import { askedBy, type CommandId, type EventShape } from '../../wire/events/events.ts';
import { type Infer, integer, object, text } from '../../wire/schema.ts';

const id = integer(1, Number.MAX_SAFE_INTEGER);
const fields = { guild: id, player: id, gold: integer(1, GOLD_MAX) };
const asked = object(fields);
/** `reason` says why no gold moved. It's empty on success. */
const answered = object({ ...fields, reason: text(0, 64) });
export type AskedGold = Infer<typeof asked> & { readonly command?: CommandId };
export type AnsweredGold = Infer<typeof answered>;

/** The player gives gold to the guild. `holdings` handles this event and answers it. */
export const collectGold: EventShape<AskedGold> = { name: 'holdings.collect', args: askedBy(asked) };
export const goldCollected: EventShape<AnsweredGold> = { name: 'guilds.collected', args: answered };
/** The guild gives gold to the player. */
export const payGold: EventShape<AskedGold> = { name: 'holdings.pay', args: askedBy(asked) };
export const goldPaid: EventShape<AnsweredGold> = { name: 'guilds.paid', args: answered };
