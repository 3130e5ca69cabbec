// Describes the requests about a realm's seats. Gateways send them to the realm's keepers.
import { type Infer, integer, list, object, oneOf } from '../schema.ts';
import { realmName, REALMS_MAX } from '../topology/realms.ts';

export const SEATS_TOPIC = 'seats';
export const LOADS_TOPIC = 'realm-loads';
/** One request names at most this many players. */
export const SEATED_AT_ONCE = 20_000;

const count = integer(0, Number.MAX_SAFE_INTEGER);

/** `take` joins the queue of a full realm, and `reserve` doesn't. `keep` without players only asks for the load. */
export const seatRequest = object({
  kind: oneOf(['take', 'reserve', 'keep', 'free']),
  players: list(count, SEATED_AT_ONCE),
});
export type SeatRequest = Infer<typeof seatRequest>;

export const SEATED = 0;
/** The player has neither a seat nor a place in the queue. */
export const NO_PLACE: number = Number.MAX_SAFE_INTEGER;

/** The keeper has counted since `sinceMs`, in Unix ms. `place` is `SEATED`, `NO_PLACE`, or 1 for the next in the queue. */
export const seatReply = object({ keeper: count, sinceMs: count, place: count, players: count, waiting: count });
export type SeatReply = Infer<typeof seatReply>;

/** With `gather`, the receiver asks every realm itself. */
export const loadsRequest = oneOf(['pass-on', 'gather']);
/** It lacks the realms that didn't answer. */
export const realmCounts = list(object({ name: realmName, keeper: count, players: count, waiting: count }), REALMS_MAX);
export type RealmCounts = Infer<typeof realmCounts>;
