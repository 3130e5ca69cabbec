// Describes the query by which a gateway learns what a staff call would move, before it counts that against a key's limits.
//
// `world/rows/moved-goods.ts` answers it, and `services/outside/goods-meter.ts` asks.
import { type Shape, shape } from '../calls/call-shape.ts';
import { COMMAND_BYTES_MAX } from '../calls/command.ts';
import { EVENT_BYTES_MAX } from '../events/events.ts';
import { boolean, type Infer, integer, list, object, octets, text } from '../schema.ts';

/** No feature has such a call. */
export const MOVED_GOODS = '$moved-goods';
/** An answer lists this many of a rule's events. */
export const TRIED_EVENTS_MAX = 64;
/** Above every daily limit, and far below what a number holds. */
export const AMOUNT_MAX = 1e12;

/** Each unit of a stack or a currency counts as one item. */
export interface Amounts {
  readonly gold: number;
  readonly items: number;
}

const count = integer(0, Number.MAX_SAFE_INTEGER);
/** `call` names a command, and `body` has its arguments. If `call` is empty, `body` is an event from the log `origin`. */
const tried = object({ call: text(0, 256), body: octets(COMMAND_BYTES_MAX), origin: count });
export type TriedWork = Infer<typeof tried>;

/** `events` has the first of those that the rule has sent, and `eventCount` counts all. */
const moved = object({
  gold: count,
  items: count,
  events: list(object({ to: count, body: octets(EVENT_BYTES_MAX) }), TRIED_EVENTS_MAX),
  eventCount: count,
  /** The real call may move more: by chance, by a timer or an effect, or because it can't be tried. */
  isUnsure: boolean(),
});
export type MovedGoods = Infer<typeof moved>;

export const movedGoods: Shape<TriedWork, MovedGoods, never> = shape(tried, moved, []);

/** Adds amounts up, to at most `AMOUNT_MAX` of each. */
export function sumOf(all: readonly Amounts[], times: number = 1): Amounts {
  const sum = (name: keyof Amounts): number =>
    Math.min(AMOUNT_MAX, Math.ceil(times * all.reduce((total, each) => total + each[name], 0)));
  return { gold: sum('gold'), items: sum('items') };
}

export function largerOf(one: Amounts, other: Amounts): Amounts {
  return { gold: Math.max(one.gold, other.gold), items: Math.max(one.items, other.items) };
}
