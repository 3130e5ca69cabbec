// Describes the calls of `$homes`, and the events between it and regions.
//
// docs/internals/homes.md explains the protocol. `home-letters.ts` has the messages between shards.
import { ByteReader, ByteWriter, startsWith } from '../../base/bytes.ts';
import { shape } from '../calls/call-shape.ts';
import { EVENT_BYTES_MAX, EVENT_NAME_MAX, type EventShape } from '../events/events.ts';
import { boolean, type Infer, integer, list, nothing, nullable, object, octets, text } from '../schema.ts';
import { REALMS_MAX } from '../topology/realms.ts';
import { SHARDS_MAX } from './journeys.ts';

export const HOMES = '$homes';
/** This feature tells a region or zone where its players live. */
export const ROUTES = '$routes';
/** A service gets this refusal if its call needs a player whose home doesn't answer. */
export const SHARD_AWAY = 'shard-away';
/** One `gather` names at most this many players. */
export const GATHERED_MAX = 256;

const MANY = Number.MAX_SAFE_INTEGER;
const count = integer(0, MANY);

/** Turns homes on in a log that has nothing of the older protocol under way. */
export const BEGIN_HOMES = { name: `${HOMES}.begin`, shape: shape(nothing, nothing, []) };
/** Names the shards in which new players of the log's site get their homes. The log guesses unknown homes from them. */
export const learnShards = shape(list(count, SHARDS_MAX), nothing, []);
/** Has the hub borrow these players' slots for a query, and keep them for `forMs`. */
export const gatherSlots = shape(
  object({ players: list(count, GATHERED_MAX), forMs: integer(0, 60_000) }),
  nothing,
  [],
);

/** A world remembers this many lost times, for the shards that were cut off meanwhile. */
export const LOST_TIMES_MAX: number = REALMS_MAX;
export const lostTimeColumns = { logs: list(count, MANY), fromMs: count, toMs: count };
export const lostTimes = list(object(lostTimeColumns), LOST_TIMES_MAX);
/** These logs have lost their entries between these times, and all other logs have kept theirs. */
export type LostTime = Infer<typeof lostTimes>[number];

const lossColumns = { atMs: count, shards: list(count, SHARDS_MAX) };
/** `isOfSite` says that only the logs of the last lost time have gone back. Otherwise any log may have. */
const loss = object({ ...lossColumns, lostTimes, isOfSite: boolean() });
/** An operator has last accepted a loss at this time, and the world has these shards. */
export type AcceptedLoss = Infer<typeof loss>;
/** Has a shard compare its deals with those of all others. */
export const ACCEPT_LOSS = { name: `${HOMES}.accept`, shape: shape(loss, nothing, []) };
/** Takes its place until the log has the gate `lost-moves`. */
export const COMPARE_DEALS = { name: `${HOMES}.compare`, shape: shape(object(lossColumns), nothing, []) };
export const DOUBTS_AT_ONCE = 64;
/** Ends these doubts, because their players' goods are held. */
export const CLOSE_DOUBTS = { name: `${HOMES}.close`, shape: shape(list(count, DOUBTS_AT_ONCE), nothing, []) };

const standing = object({
  isOn: boolean(),
  nearby: list(count, SHARDS_MAX),
  /** Counts the calls, events and timers that wait in this log. */
  waiting: count,
  /** Counts those of them that have left their line, because a shard is away. */
  late: count,
  /** Counts the slots that a home has sent away, or that the hub has borrowed or asked for. */
  loans: count,
  /** These shards haven't answered for a while. */
  silent: list(count, SHARDS_MAX),
  /** Counts the slots whose rows don't fit this log's tables. */
  unfit: count,
  /** Says how often a rule needed the hub, and which table or action was the first cause. */
  inHub: list(object({ rule: text(0, MANY), cause: text(0, MANY), count }), MANY),
});
export type HomesStanding = Infer<typeof standing>;
export const homesStanding = shape(nothing, standing, []);

const audit = object({
  log: count,
  standing,
  /** The hub counts the players with holdings in all shards. A home has 0 here. */
  players: count,
  /** `holdings.audit` counts both as minted: the items that a home has numbered, and those that have come back or in. */
  itemsMade: count,
  itemsArrived: count,
  /** A log has lost entries within the last week, so these players may have lost or gained goods. A release ends that. */
  repaired: list(count, MANY),
  /** Counts the lost deals whose players no shard remembers. It's 0 again a week later. */
  unnamed: count,
  /** The shard made its oldest copy of an absent slot at this time. Later erasures don't reach that copy. */
  copiedMs: nullable(count),
  /** At this time, the shard still had a copy that was hours old. Its files of that time have it too. */
  oldCopyMs: count,
});
export type HomesAudit = Infer<typeof audit>;
export const HOMES_AUDIT = { name: `${HOMES}.audit`, shape: shape(nothing, audit, ['unknown-call']) };
/** A shard notes this fact when its first slot comes or goes. The key is its number, and the row has the hub's. */
export const HOMES_FACT = `${HOMES}.shards`;

const routed = object({ serial: count, taker: text(1, EVENT_NAME_MAX), body: octets(EVENT_BYTES_MAX) });
export type RoutedEvent = Infer<typeof routed>;
/** Carries a request or an event from a region to one handler, in any shard. */
export const routedEvent: EventShape<RoutedEvent> = { name: `${HOMES}.routed`, args: routed };

/** An event of this size still fits into `routedEvent`. */
export const ROUTED_BYTES_MAX = 1_950;

const ROUTED_START = new ByteWriter().text(routedEvent.name).finish();

export function isRouted(event: Uint8Array): boolean {
  return startsWith(event, ROUTED_START);
}

/** Returns `undefined` for any other event. Throws `InvalidInputError` if the bytes end early. */
export function routedIn(event: Uint8Array): RoutedEvent | undefined {
  return isRouted(event) ? routed.decode(new ByteReader(event, ROUTED_START.length)) : undefined;
}

const found = object({ player: count, log: count, serial: count });
export type FoundHome = Infer<typeof found>;
/** Tells a region where a player lives. The sender has finished the player's events up to `serial`. */
export const homeFound: EventShape<FoundHome> = { name: `${HOMES}.found`, args: found };
