// Reads the name of a call, and returns the same string for a name that it has read lately.
//
// `command.ts` calls it for each command and query. A log compares the name with a dozen others, and looks it up in
// maps. The engine would hash and search each new string for that.
import { type ByteReader, copyOf } from '../../base/bytes.ts';

const CALL_NAME_MAX = 64;
/** A name replaces the one in its place, so callers can't make the list grow. */
const PLACES = 256;

interface KnownName {
  /** The name as it's written, with its length. */
  readonly bytes: Uint8Array;
  readonly name: string;
}

const known = Array.from<KnownName | undefined>({ length: PLACES });

/** Works like `reader.text`. `bytes` must be the reader's input. */
export function readCallName(reader: ByteReader, bytes: Uint8Array): string {
  const start = reader.offset;
  const place = placeOf(bytes, start);
  const last = known[place];
  if (last !== undefined && reader.skipIfNext(last.bytes)) return last.name;
  const name = reader.text(CALL_NAME_MAX);
  known[place] = { bytes: copyOf(bytes, start, reader.offset), name };
  return name;
}

/** Mixes the length with the first, middle and last byte of the name. */
function placeOf(bytes: Uint8Array, start: number): number {
  const length = bytes[start] ?? 0;
  const ends = (bytes[start + 1] ?? 0) * 7 + (bytes[start + length] ?? 0) * 13;
  return (length * 31 + ends + (bytes[start + (length >> 1)] ?? 0)) % PLACES;
}
