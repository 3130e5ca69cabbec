// Encodes the queries that a supervisor sends to one node's own copy of a log.
//
// `host/core/ask-node.ts` asks, and `host/node/node-http.ts` answers. The URL carries the queries, and the response body carries the
// replies. Only the world's supervisors may ask.
import { ByteReader, ByteWriter } from '../../base/bytes.ts';
import { InvalidInputError } from '../../base/errors.ts';

export const READINGS_MAX = 64;
const HEX = /^(?:[0-9a-f]{2})+$/;

export interface ReadQuestion {
  /** The group's name. */
  readonly log: string;
  /** Of `encodeQuery`. */
  readonly queries: readonly Uint8Array[];
}

export function readingQuery({ log, queries }: ReadQuestion): string {
  return [`log=${log}`, ...queries.map((query) => `ask=${hexOf(query)}`)].join('&');
}

/** Throws `InvalidInputError` for what `readingQuery` would not write. */
export function parseReadingQuery(query: string): ReadQuestion {
  const [first = '', ...asked] = query.split('&');
  const queries = asked.map((word) => (word.startsWith('ask=') ? word.slice('ask='.length) : ''));
  if (!first.startsWith('log=') || queries.length > READINGS_MAX || !queries.every((hex) => HEX.test(hex))) {
    throw new InvalidInputError(`ask with log=NAME, and ask=HEX for up to ${READINGS_MAX} queries`);
  }
  return { log: first.slice('log='.length), queries: queries.map(bytesOf) };
}

/** Of `encodeReply`, in the order of the queries. */
export function encodeReadings(replies: readonly Uint8Array[]): Uint8Array {
  const writer = new ByteWriter(256).varint(replies.length);
  for (const reply of replies) writer.bytes(reply);
  return writer.finish();
}

/** Throws `InvalidInputError` for anything that `encodeReadings` did not make. */
export function decodeReadings(bytes: Uint8Array): readonly Uint8Array[] {
  const reader = new ByteReader(bytes);
  const count = reader.varint();
  if (count > READINGS_MAX) throw new InvalidInputError(`${count} replies`);
  const replies = Array.from({ length: count }, () => reader.bytes());
  reader.end();
  return replies;
}

function hexOf(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');
}

function bytesOf(hex: string): Uint8Array {
  return Uint8Array.from({ length: hex.length / 2 }, (_, at) => Number.parseInt(hex.slice(2 * at, 2 * at + 2), 16));
}
