// Encodes a node's record of each applied entry and answered query. Fault tests compare answers with these records.
//
// `runtime` passes them to a tap, and `adapters/node/files/drill-files` writes and reads the bytes.
// Layout: u32 length of the rest; term or epoch, index and time as varints; one byte for the kind. A command or query
// then follows with its reply, each after its length.
import { ByteReader, ByteWriter } from '../../base/bytes.ts';
import { InvalidInputError } from '../../base/errors.ts';

const LENGTH_BYTES = 4;
const BARE = 0;
const COMMAND = 1;
const QUERY = 2;

export interface TappedCommand {
  readonly command: Uint8Array;
  readonly reply: Uint8Array;
}

/** An entry of one log, and what it came to where it was applied. */
export interface TapRecord {
  /** The term of a group's entry, the epoch of a region's. */
  readonly epoch: number;
  readonly index: number;
  /** Unix ms, as the entry bears it. */
  readonly timeMs: number;
  /** `undefined` for what a protocol enters for itself: an opening, a change of members. */
  readonly applied: TappedCommand | undefined;
}

/** A query, where it was answered, and what the state of that place came to at that time of the log. */
export interface TappedQuery extends Omit<TapRecord, 'applied'> {
  /** The log's time that the query was given: an answer may depend on it. */
  readonly timeMs: number;
  readonly asked: { readonly request: Uint8Array; readonly reply: Uint8Array };
}

export function encodeTapped(tapped: TapRecord | TappedQuery): Uint8Array {
  const { epoch, index, timeMs } = tapped;
  const writer = new ByteWriter(128).u32(0).varint(epoch).varint(index).varint(timeMs);
  if ('asked' in tapped) writer.u8(QUERY).bytes(tapped.asked.request).bytes(tapped.asked.reply);
  else if (tapped.applied === undefined) writer.u8(BARE);
  else writer.u8(COMMAND).bytes(tapped.applied.command).bytes(tapped.applied.reply);
  return writer.patchU32(0, writer.length - LENGTH_BYTES).finish();
}

/**
 * Entries and queries in the order in which they were written, as views. A last one that is cut off, by the
 * end of its process, is left out. Throws `InvalidInputError` for bytes that `encodeTapped` did not make.
 */
export function* decodeTapped(bytes: Uint8Array): Generator<TapRecord | TappedQuery, void> {
  const reader = new ByteReader(bytes);
  while (reader.remaining >= LENGTH_BYTES) {
    const length = reader.u32();
    if (reader.remaining < length) return;
    const after = reader.remaining - length;
    const entry = { epoch: reader.varint(), index: reader.varint(), timeMs: reader.varint() };
    const tapped = { ...entry, ...bornBy(reader) };
    if (reader.remaining !== after) {
      throw new InvalidInputError(`tapped entry ${entry.index} is not ${length} bytes`);
    }
    yield tapped;
  }
}

function bornBy(reader: ByteReader): Pick<TapRecord, 'applied'> | Pick<TappedQuery, 'asked'> {
  const kind = reader.u8();
  if (kind === BARE) return { applied: undefined };
  if (kind === COMMAND) return { applied: { command: reader.view(), reply: reader.view() } };
  if (kind === QUERY) return { asked: { request: reader.view(), reply: reader.view() } };
  throw new InvalidInputError(`tapped entry ${kind}`);
}
