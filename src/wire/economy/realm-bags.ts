// Describes the calls that concern the bags of realms: which shard keeps them, and how a merge ends them.
import { shape } from '../calls/call-shape.ts';
import { type Infer, integer, list, nothing, object, oneOf, text } from '../schema.ts';
import { HOMES } from './homes.ts';
import { ORDERS } from './orders.ts';

const MANY = Number.MAX_SAFE_INTEGER;
const count = integer(0, MANY);

export const keeperColumns = { log: count, shard: count };
const keeper = object(keeperColumns);
/** The shard keeps the bags that this region or zone makes, and gets its orders. That never changes. */
export type Keeper = Infer<typeof keeper>;
export const KEEPERS_AT_ONCE = 128;
export const LEARN_KEEPERS = { name: `${HOMES}.keep`, shape: shape(list(keeper, KEEPERS_AT_ONCE), nothing, []) };

const counted = object({
  table: text(0, MANY),
  /** Says who gets the goods when the rows end. */
  fate: oneOf(['heir', 'destroyed', 'staff']),
  bags: count,
  gold: count,
  /** Each piece of a stack counts as an item. */
  items: count,
});
export type CountedBags = Infer<typeof counted>;

/** Counts the filled bags of one region or zone. `open` counts the orders, costs and reports that are under way. */
export const COUNT_BAGS = {
  name: `${ORDERS}.countBags`,
  shape: shape(nothing, object({ tables: list(counted, MANY), open: count }), []),
};
/** Deletes some rows with bags, whose goods then go to their heirs. Repeat it until no such row is `left`. */
export const END_BAGS = { name: `${ORDERS}.endBags`, shape: shape(nothing, object({ left: count }), []) };
