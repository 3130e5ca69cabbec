// Defines the events that a region's `wilds` exchanges with `spoils` in the economy, with `quests` and with other regions.
import { askedBy, type CommandId, type EventShape } from '../wire/events/events.ts';
import { boolean, distinct, type Infer, integer, list, object, oneOf, text } from '../wire/schema.ts';
import { LOG_NUMBER_MAX } from '../wire/topology/topology-calls.ts';

const place = { lat: integer(-900_000_000, 900_000_000), lon: integer(-1_800_000_000, 1_800_000_000) };
/** `log` is the region's number. `lat` and `lon` say where the thing lay. */
const picked = object({
  player: integer(1, Number.MAX_SAFE_INTEGER),
  kind: text(1, 32),
  ...place,
  log: integer(0, LOG_NUMBER_MAX),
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

const wound = object({
  player: integer(1, Number.MAX_SAFE_INTEGER),
  isDown: boolean(),
  health: integer(1, 1_000),
  atMs: integer(0, Number.MAX_SAFE_INTEGER),
});
/** The player has `health` at `atMs`. If `isDown`, they have none until then. */
export type Wound = Infer<typeof wound>;
/** `wilds` handles this event in the other regions. A beast has bitten the player. */
export const playerHurt: EventShape<Wound> = { name: 'wilds.hurt', args: wound };
