// The events between the shards of a world with a catalogue. They also carry stacks, properties and slots.
//
// `item-shards.ts` sends them in place of those in `events.ts`. They have other names, so a shard that doesn't have the
// catalogue yet leaves them with their sender (`early-events.ts`).
import type { EventShape } from '../../wire/events/events.ts';
import { NO_STACKS } from '../../wire/economy/goods.ts';
import { carriedFields } from '../../wire/economy/journeys.ts';
import { integer, list, object, type Schema, text } from '../../wire/schema.ts';
import { type Piece, widened, widePiece } from '../../wire/events/wide-events.ts';
import { packedProps } from '../ledger/item-ledger.ts';
import { eventFields, goodsBrought, goodsReturned, goodsWanted, remoteCommand, widerFields } from './events.ts';

/** A long event travels in pieces, so its lists need no limit of their own. */
const MANY = Number.MAX_SAFE_INTEGER;
const id = integer(0, Number.MAX_SAFE_INTEGER);
const kind = text(1, 128);

/** Goods from before the catalogue lack the newer fields. */
function orElse<Value>(schema: Schema<Value>, absent: Value): Schema<Value> {
  return {
    ...schema,
    parse: (input, path) => schema.parse(input ?? absent, path),
    encode: (writer, value) => schema.encode(writer, value ?? absent),
  };
}

const items = list(object({ id, kind, packed: orElse(packedProps, ''), slot: orElse(text(0, 128), '') }), MANY);
const stacks = orElse(list(object({ kind, count: id }), MANY), NO_STACKS);
/** `before` is how many of the kind the sender ever sent this way before. */
const countedStacks = orElse(list(object({ kind, count: id, before: id }), MANY), []);
const NO_STAKE = { gold: 0, items: [], stacks: [] };
const stake = orElse(object({ gold: id, items: list(id, MANY), stacks }), NO_STAKE);
const transfer = { items, stacks: countedStacks };
const left = { stacksAtHome: stacks, lastTaken: orElse(list(object({ log: id, serial: id }), MANY), []) };
const returned = { stands: items, stacksStand: stacks, serial: orElse(id, 0) };

/** A shard's tables keep a purse in these columns. */
export const itemPurse: Readonly<Record<string, Schema<unknown>>> = { gold: id, items, stacks };

type Fields = Readonly<Record<string, Schema<unknown>>>;

function withItems(
  { name }: { readonly name: string },
  of: keyof typeof eventFields,
  more: Fields,
): [string, EventShape<unknown>] {
  return [name, widened(`${name}WithItems`, { ...eventFields[of], ...more }, widerFields[of])];
}

const command = object({ ...carriedFields, stacks });
/** A shard's tables keep a command that waits for a lent item in these columns. */
export const delayedCommand = object({ entry: id, session: id, number: id, player: id, command });
const ITEM_EVENTS: ReadonlyMap<string, EventShape<unknown>> = new Map([
  withItems(remoteCommand, 'remoteCommand', { ...transfer, command, ...left }),
  withItems(goodsReturned, 'goodsReturned', { ...transfer, ...returned }),
  withItems(goodsWanted, 'goodsWanted', { stacks }),
  withItems(goodsBrought, 'goodsBrought', { ...transfer, ...left, locked: stake }),
  [widePiece.name, { ...widePiece, name: `${widePiece.name}WithItems` }],
]);

/** Returns the version of an event for worlds with a catalogue. An event without goods has only one version. */
export function itemVersionOf<Args>(event: EventShape<Args>): EventShape<Args> {
  return (ITEM_EVENTS.get(event.name) as EventShape<Args> | undefined) ?? event;
}

/** Holds a part of a long event. Only stored outboxes have it: a log sends `widePiece`. */
export const piece: EventShape<Piece> = { ...widePiece, name: 'shards.piece' };

/** Tells a player's home that an item which it has lent doesn't return. */
export const itemGone: EventShape<{ readonly player: number; readonly item: number }> = {
  name: 'shards.itemGone',
  args: object({ player: id, item: id }),
};
