// The events by which a region keeps copies of players' rows from another log.
//
// `authoring/mirrors/copies-feature.ts` asks for rows, and `authoring/mirrors/sender-feature.ts` sends them.
import { ByteWriter } from '../../base/bytes.ts';
import { crc32c } from '../../base/crc32c.ts';
import type { EventShape } from './events.ts';
import { boolean, type Infer, integer, list, object, type Schema, text } from '../schema.ts';

/** This feature keeps a region's copies. */
export const MIRRORS = '$mirrors';
/** The name of each sender begins with this. */
export const SENDER_PREFIX = '$mirror-';
/** This sender runs in every shard of the economy. */
export const GOODS_SENDER = '$mirror-goods';
/** One player's rows may have this many bytes of JSON in one mirror. So many fit into an event. */
export const MIRRORED_BYTES_MAX = 1_900;
/** One event names at most this many players. */
export const MIRRORED_PLAYERS_MAX = 120;
/** No rows have this digest. It makes the sender send a player's rows. */
export const UNKNOWN_DIGEST = 0;

const count = integer(0, Number.MAX_SAFE_INTEGER);

/** One player's rows as JSON. The text is empty if the player has none, or if they are too large. */
export interface MirroredContent {
  readonly json: string;
  readonly isTooLarge: boolean;
}
export const contentFields: { readonly json: Schema<string>; readonly isTooLarge: Schema<boolean> } = {
  json: text(0, MIRRORED_BYTES_MAX),
  isTooLarge: boolean(),
};

/** `digest` describes the rows that the region has. `version` is the highest version of those rows. */
const watch = object({
  region: count,
  version: count,
  players: list(object({ player: count, digest: count, isWanted: boolean() }), MIRRORED_PLAYERS_MAX),
});
export type Watch = Infer<typeof watch>;

const rows = object({
  sender: text(1, 64),
  version: count,
  players: list(object({ player: count, ...contentFields }), MIRRORED_PLAYERS_MAX),
});
export type SentRows = Infer<typeof rows>;

/** Starts, renews or ends a region's subscriptions. A shard passes it on to the players' homes. */
export function watchEvent(sender: string): EventShape<Watch> {
  return { name: `${sender}.watch`, args: watch };
}

export const rowsSent: EventShape<SentRows> = { name: `${MIRRORS}.rows`, args: rows };

export function isMirrorEvent(name: string): boolean {
  return name === rowsSent.name || name.startsWith(SENDER_PREFIX);
}

export function digestOf({ json, isTooLarge }: MirroredContent): number {
  const bytes = new ByteWriter().text(json).finish();
  return 1 + (crc32c(bytes) >>> 0) + Number(isTooLarge);
}
