// Describes the letters that the logs of a region send each other: rows, claims, and events that follow their rows.
//
// `world/zones/letters.ts` cuts each letter into events. So a letter may have any size, and arrives once and in order.
import { ByteReader, ByteWriter, startsWith } from '../../base/bytes.ts';
import type { EventShape } from '../events/events.ts';
import { boolean, type Infer, integer, list, object, octets, oneOf, type Schema, text } from '../schema.ts';
import { tileOwner, ZONES } from './zones.ts';
import { sentMove } from '../space/moves.ts';

/** With its name and length, a piece of this size fits an event. */
export const PIECE_BYTES_MAX = 2_000;

export const letterPiece: EventShape<{ readonly isLast: boolean; readonly bytes: Uint8Array }> = {
  name: `${ZONES}.piece`,
  args: object({ isLast: boolean(), bytes: octets(PIECE_BYTES_MAX) }),
};

const PIECE_HEAD: Uint8Array = new ByteWriter().text(letterPiece.name).finish();

/** Each event of a log without zones passes here, so this reads no name. */
export function isLetterPiece(event: Uint8Array): boolean {
  return startsWith(event, PIECE_HEAD);
}

// Only logs write letters, and each sender has limits of its own. A limit here could only lose a letter.
const ANY: number = Number.MAX_SAFE_INTEGER;
export const count: Schema<number> = integer(0, ANY);
export const anyText: Schema<string> = text(0, ANY);
export const anyBytes: Schema<Uint8Array> = octets(ANY);
export const counts: Schema<readonly number[]> = list(count, ANY);

/** Names a feature with its version, and says when a log replaced that. */
export type OutdatedVersion = { readonly name: string; readonly untilMs: number };
export const outdatedVersions: Schema<readonly OutdatedVersion[]> = list(
  object({ name: anyText, untilMs: count }),
  ANY,
);

/** `anchor` is the ID of the row with a place that it lives with, or empty. `version` is that of the sender's feature. */
const movingRow = object({
  feature: anyText,
  version: count,
  /** When the sender last changed its rules. It tells a version that was published again from its first use. */
  sinceMs: count,
  table: anyText,
  key: anyText,
  anchor: anyText,
  bytes: anyBytes,
});
export type MovingRow = Infer<typeof movingRow>;
export const movingRows: Schema<readonly MovingRow[]> = list(movingRow, ANY);

/** `layout` stands for the schema of the reply's value. It's 0 if any code can read the reply. */
const answer = object({ number: count, layout: count, reply: anyBytes });
export type KeptAnswer = Infer<typeof answer>;
export const sessionFields = { session: count, expiresAtMs: count, answeredBelow: count, answers: list(answer, ANY) };
const session = object(sessionFields);
export type KeptSession = Infer<typeof session>;

const playerPartition = object({ player: count, rows: movingRows, sessions: list(session, ANY) });
export type PlayerPartition = Infer<typeof playerPartition>;

/** `taker` names the feature that still needs the event. `hops` counts how often it has missed a thing. */
export const eventFields = { origin: count, taker: anyText, body: anyBytes, hops: count };
const event = object(eventFields);
export type MovingEvent = Infer<typeof event>;

/** These fields describe a rule that will run again for a row or a player, its `subject`. */
export const ruleFields = {
  id: anyText,
  subject: anyText,
  rule: anyText,
  seed: anyText,
  /** Other rules wait if they reach one of these rows or players. Only a timer holds any. */
  holds: list(anyText, ANY),
  players: counts,
};

const stamped = list(object({ id: anyText, stamp: count }), ANY);

const bodies = {
  /** The receiver serves the tile from now on. */
  tile: object({ owner: tileOwner, rows: movingRows }),
  /** These rows have left the sender's tiles. */
  rows: movingRows,
  /** The region's log grants claims. `held` lists all their players, and `slots` those who weren't there yet. */
  granted: object({ keys: list(anyText, ANY), held: counts, slots: list(playerPartition, ANY) }),
  /** A zone returns players to its region. `bound` names the log that they go on to, or is 0. */
  returned: list(object({ slot: playerPartition, bound: count }), ANY),
  event,
  /** The sender has taken all letters up to this stamp. */
  confirmed: count,
  claims: list(object({ key: anyText, players: counts }), ANY),
  /** The region's log wants these players back. */
  recalled: counts,
  /** Asks the region's log what it answered before it had zones. */
  askEarlier: object({ player: count, session: count, expiresAtMs: count }),
  earlier: object({ player: count, session }),
  /** Asks whether the rows of these pointers still exist. */
  askRows: stamped,
  gone: stamped,
  /** A publish has replaced these versions of the sender's features. */
  outdated: outdatedVersions,
  /** A feature has changed rows of which every log keeps a copy. */
  news: object({ feature: anyText, news: anyText }),
  // Only revised logs send the following kinds.
  /** The logs of the region draw from this secret. */
  secret: anyBytes,
  /** These rules wait for rows or players of the next letter. */
  rules: list(object(ruleFields), ANY),
  seededEvent: object({ event, seed: anyText }),
  /** Rules have recently moved these players of the next letter. */
  moves: list(sentMove, ANY),
  /** These rows lie on a large map. A letter of the kind `tile` brings its last ones. */
  portion: object({ owner: tileOwner, rows: movingRows }),
};

export type LetterKind = keyof typeof bodies;
export type LetterBody<Kind extends LetterKind> = Infer<(typeof bodies)[Kind]>;

/** `stamp` is the sender's logical clock. `nowMs` and `earlierUntilMs` keep sessions alike in all logs. */
const head = object({
  kind: oneOf(Object.keys(bodies) as LetterKind[]),
  stamp: count,
  nowMs: count,
  earlierUntilMs: count,
});
export type LetterHead = Infer<typeof head>;

export function encodeLetter<Kind extends LetterKind>(
  said: LetterHead & { readonly kind: Kind },
  body: LetterBody<Kind>,
): Uint8Array {
  const writer = new ByteWriter(256);
  head.encode(writer, said);
  (bodies[said.kind] as Schema<unknown>).encode(writer, body);
  return writer.finish();
}

/** The body has the type that the head's `kind` names. */
export function decodeLetter(bytes: Uint8Array): { readonly head: LetterHead; readonly body: unknown } {
  const reader = new ByteReader(bytes);
  const said = head.decode(reader);
  const body = bodies[said.kind].decode(reader);
  reader.end();
  return { head: said, body };
}
