// Defines the events about picked-up things between a region's `wilds` and `spoils`, in the economy.
import { askedBy, type CommandId, type EventShape } from '../wire/events.ts';
import { distinct, type Infer, integer, list, object, oneOf, text } from '../wire/schema.ts';

const place = { lat: integer(-900_000_000, 900_000_000), lon: integer(-1_800_000_000, 1_800_000_000) };
/** `log` is the region's number. `lat` and `lon` say where the thing lay. */
const picked = object({
  player: integer(1, Number.MAX_SAFE_INTEGER),
  kind: text(1, 32),
  ...place,
  log: integer(0, 1_000),
});
const left = object({ kind: text(1, 32), ...place });

const step = object({ player: integer(1, Number.MAX_SAFE_INTEGER), quest: text(1, 32), step: text(1, 32) });

/** `quests` handles this event. A log has seen the player complete the step. */
export const stepSeen: EventShape<Infer<typeof step>> = { name: 'quests.seen', args: step };
/** `spoils` handles this event. The player gets an item of this kind. */
export const thingPicked: EventShape<Infer<typeof picked> & { readonly command?: CommandId }> = {
  name: 'spoils.picked',
  args: askedBy(picked),
};
/** Players can make these tools at a forge. */
export const tools = ['spear', 'axe', 'cloak', 'charm'] as const;
const item = integer(1, Number.MAX_SAFE_INTEGER);
const forged = object({
  player: integer(1, Number.MAX_SAFE_INTEGER),
  tool: oneOf(tools),
  items: distinct(list(item, 4)),
});

/** `spoils` handles this event. The player makes this tool from these items. */
export const toolForged: EventShape<Infer<typeof forged> & { readonly command?: CommandId }> = {
  name: 'spoils.forged',
  args: askedBy(forged),
};
/** `wilds` handles this event. The player had no room, so the thing returns to the ground. */
export const thingLeft: EventShape<Infer<typeof left>> = { name: 'wilds.left', args: left };
