// Defines the messages between the guilds' log and the roster, in the CRDT store.
//
// `guilds` and `registrar` report memberships to the roster. The roster asks `registrar` to decide the requests
// ("wishes") that players made while the log was unreachable.
import { type ObjectOf, schemaOf, t } from '../wire/columns.ts';
import type { EventShape } from '../wire/events/events.ts';
import type { ErrandCall } from '../world/convergent/feature.ts';
import { NAME_BYTES_MAX } from '../world/names/world-name.ts';

/** The highest rank comes first. */
export const guildRanks = ['leader', 'officer', 'member'] as const;
/** The player isn't in the guild, or has left it. */
export const GONE = 'gone';
/** One event reports at most this many members, to stay within its size limit. */
export const COUNTED_AT_ONCE = 10;

/**
 * A moment is the time of the guilds' log, then a number that rises between and within entries. The later moment wins,
 * even after a restore of the log, because its time keeps advancing.
 */
const moment = { atMs: t.int, at: t.int };
export type Moment = ObjectOf<typeof moment>;

/** Describes a player at a moment. `guild` is always 0 for no guild. `order` marks the membership's last change. */
const membership = {
  ...moment,
  player: t.player,
  guild: t.int,
  rank: t.word(...guildRanks, GONE),
  name: t.text(1, NAME_BYTES_MAX).optional,
  joined: t.int,
  order: t.int,
};
export type Membership = ObjectOf<typeof membership>;
export const memberChanged: EventShape<Membership> = { name: 'roster.changed', args: schemaOf(membership) };

/** All members with numbers above `after` and up to `upTo` are in the list. */
const counted = {
  ...moment,
  guild: t.int(1),
  after: t.int,
  upTo: t.int,
  members: t.list(t.object(membership), COUNTED_AT_ONCE),
};
export type Counted = ObjectOf<typeof counted>;
export const guildCounted: EventShape<Counted> = { name: 'roster.counted', args: schemaOf(counted) };

/** A request's first answer is its outcome. `reason` says why it failed, and is empty on success. */
export const decided = { ...moment, by: t.player, wish: t.text(1, 40), reason: t.text(64) };
export const wishDecided: EventShape<ObjectOf<typeof decided>> = { name: 'roster.decided', args: schemaOf(decided) };

/** `by` requests a command of `guilds` about `player`. For `leave` and `accept`, they're the same player. */
export const wish = {
  wish: t.text(1, 40),
  kind: t.word('leave', 'accept', 'kick', 'promote', 'demote'),
  guild: t.int(1),
  by: t.player,
  player: t.player,
};
/**
 * Adds what `by` knew. `joined` and `order` identify the membership to change or end. `expiresAtMs` identifies the
 * invitation to accept. Unused fields are 0.
 */
export const wishToDecide = { ...wish, joined: t.int, order: t.int, expiresAtMs: t.int };
export type WishToDecide = ObjectOf<typeof wishToDecide>;
export const decideWish: ErrandCall<WishToDecide> = { name: 'registrar.decide', args: schemaOf(wishToDecide) };

/** `countGuild` asks for a new report of all members of this player's guild, or that the player has none. */
export const ofPlayer = { player: t.player };
export const countGuild: ErrandCall<ObjectOf<typeof ofPlayer>> = { name: 'registrar.count', args: schemaOf(ofPlayer) };
