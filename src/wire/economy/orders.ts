// The events by which regions order moves of goods, reserve costs, and learn what their bags hold.
//
// `authoring/region-goods` sends and takes them. A region sends all of them to one shard: its realm's, or the hub.
import { DETAIL_MAX } from '../calls/command.ts';
import type { EventShape } from '../events/events.ts';
import { boolean, type Infer, integer, list, nullable, object, type Schema, text } from '../schema.ts';

/** This feature keeps a region's copies of bags, and the commands that wait for their cost. */
export const ORDERS = '$orders';
/** This feature decides orders and reservations in the economy. */
export const GOODS = '$goods';
/** This feature sends the contents of bags to their regions. */
export const CONTENTS = '$contents';

/** Limits the JSON of an order's goods, or of a cost. */
export const GOODS_BYTES_MAX = 1_200;
/** Limits the JSON that `reportTo` passes on. */
export const NOTE_BYTES_MAX = 400;
/** A piece has only ASCII, so it fits in an event. */
export const PIECE_CHARACTERS_MAX = 1_900;
export const NAME_CHARACTERS_MAX = 64;

const count = integer(0, Number.MAX_SAFE_INTEGER);
const name = text(0, NAME_CHARACTERS_MAX);
const shapeOf = <Args>(feature: string, event: string, args: Schema<Args>): EventShape<Args> => ({
  name: `${feature}.${event}`,
  args,
});

/** `call` names the regional rule. The numbers are 0 unless it's a player's command. */
export const caller = object({ call: name, player: count, session: count, number: count });
export type Caller = Infer<typeof caller>;

const refusal = nullable(object({ reason: name, detail: text(0, DETAIL_MAX) }));
export type Refusal = Infer<typeof refusal>;

/** These fields return with the outcome, so the region stores nothing for an order. */
const head = {
  by: caller,
  /** The command has returned the order, so its player waits for the outcome. */
  isAwaited: boolean(),
  report: nullable(object({ feature: name, name, note: text(0, NOTE_BYTES_MAX) })),
  bags: list(count, 2),
};
const order = object({ ...head, isByStaff: boolean(), work: text(0, GOODS_BYTES_MAX) });
export type SentOrder = Infer<typeof order>;
export const ordered = shapeOf(GOODS, 'ordered', order);

/** A payment has its reservation's ID besides its goods. It has no report, so its event still fits. */
const WORK_BYTES_MAX = GOODS_BYTES_MAX + 128;
/** Carries order `at` of a set that the economy decides as one. `hasChanges` says that its rule has done more than order. */
export const joinedOrder = object({
  ...head,
  isByStaff: boolean(),
  work: text(0, WORK_BYTES_MAX),
  set: object({ id: name, at: count, of: count, hasChanges: boolean() }),
});
export type JoinedOrder = Infer<typeof joinedOrder>;
export const joined = shapeOf(GOODS, 'joined', joinedOrder);
/** A realm's shard makes this event of a whole set. It may be far longer than others, so it travels only in letters. */
export const gatheredSet = shapeOf(GOODS, 'set', list(joinedOrder, Number.MAX_SAFE_INTEGER));
/** The economy has decided a set. All contents of the bag after this version show its outcome. */
export const expectedEnded = shapeOf(ORDERS, 'ended', object({ bag: count, id: name, version: count }));
/** The other orders of a refused set report this reason. Its detail is the reason of the refused order. */
export const OTHER_REFUSED = 'other-order-refused';

export const outcome = object({ ...head, refusal });
export type OrderOutcome = Infer<typeof outcome>;
export const decided = shapeOf(ORDERS, 'decided', outcome);

/** The hub has decided an order of a realm. The realm's shard passes these on to `log`, in step with the bags' contents. */
export const decidedInHub = shapeOf(CONTENTS, 'decided', object({ ...head, refusal, log: count }));
export const endedInHub = shapeOf(CONTENTS, 'ended', object({ bag: count, id: name, log: count }));

const cost = { id: name, by: caller };
export const reserve = shapeOf(GOODS, 'reserve', object({ ...cost, stake: text(0, GOODS_BYTES_MAX) }));
/** The economy repeats this event until the region has settled the cost. */
export const reserved = shapeOf(ORDERS, 'reserved', object({ ...cost, refusal }));
/** The region repeats this event until the economy has confirmed it. */
export const settle = shapeOf(GOODS, 'settle', object({ ...cost, isPaid: boolean() }));
export const settled = shapeOf(ORDERS, 'settled', object(cost));

/** A region asks for a bag's contents, or reports that its row is gone. */
export const reviewed = shapeOf(GOODS, 'reviewed', object({ bag: count, isGone: boolean() }));

/** A region reports that a bag's row is gone, and names the player who gets its goods. `null` destroys them. */
export const bequeathed = shapeOf(GOODS, 'bequeathed', object({ bag: count, heir: nullable(count) }));

/** Carries piece `at` of a bag's JSON, which is empty for an empty bag. `finished` counts the orders that it ends. */
const piece = object({
  bag: count,
  version: count,
  finished: count,
  at: count,
  of: count,
  json: text(0, PIECE_CHARACTERS_MAX),
});
export type ContentsPiece = Infer<typeof piece>;
export const contentsSent = shapeOf(ORDERS, 'contents', piece);

/** The values that an event carries. */
export type Carried<Shape> = Shape extends EventShape<infer Args> ? Args : never;
