// States, deltas and contexts as bytes, for disk and wire: format version 2. Version 1 is read as well.
//
// A version, what type it is, what was seen, what is there. Equal states have equal bytes, whatever the
// order in which they came about. Reading answers with a reason, and changes nothing, when bytes are unfit.
import { ByteReader, ByteWriter } from '../../base/bytes.ts';
import { type Decision, done, InvalidInputError, rejected } from '../../base/errors.ts';
import { atOnce } from '../../base/slices.ts';
import type { Context } from './context.ts';
import { readRows, writeRows } from './context-codec.ts';
import { STAMP_MS_MAX, Unfit, type UnfitReason } from './scalars.ts';
import { type Shape, State } from './state.ts';
import { StoreReader, StoreWriter } from './store-writer.ts';

const FORMAT_VERSION = 2;
/** A state must fit into memory many times over. */
export const STATE_BYTES_MAX: number = 64 * 1024 * 1024;
/** Clocks that are kept by NTP differ by far less. */
export const CLOCK_AHEAD_MS_MAX = 1_000;

/** The checks that `decode` and `decodeContext` make in addition to the format. */
export interface Checks {
  /**
   * The current time in Unix milliseconds. Writes more than a second ahead of it are refused. Leave it out when you
   * read your own disk.
   */
  readonly nowMs?: number;
  /** Returns whether a replica exists or once existed. Without it, all replicas are accepted. */
  readonly knows?: (replica: number) => boolean;
  /** The largest input to accept. The default is 64 MiB. */
  readonly bytesMax?: number;
}

/**
 * Encodes a state or a delta as bytes. Equal states give equal bytes. Throws `InvalidInputError` if the result exceeds
 * 64 MiB.
 */
export function encode(state: State): Uint8Array {
  return atOnce(encodeInSlices(state));
}

/** The same, and yields between two slices of a long context. The state must not change meanwhile. */
export function* encodeInSlices(state: State): Generator<undefined, Uint8Array> {
  const { shape, context, store, listsRemoved } = state;
  const writer = new ByteWriter().u8(FORMAT_VERSION);
  for (const code of shape.codes) writer.u8(code);
  writer.varint(context.pagedRows.length * 2 + (listsRemoved ? 1 : 0));
  yield* writeRows(writer, context);
  new StoreWriter(writer, state).store(store, shape.holds);
  if (writer.length > STATE_BYTES_MAX) throw new InvalidInputError(`a state of ${writer.length} bytes`);
  return writer.finish();
}

/**
 * Decodes a state or a delta from `encode`. `type` is the expected type, such as `ORSet` or `mapOf(ORSet)`. Returns
 * `rejected` with a reason if the bytes are invalid.
 */
export function decode(
  type: { readonly shape: Shape },
  bytes: Uint8Array,
  checks: Checks = {},
): Decision<State, UnfitReason> {
  return atOnce(decodeInSlices(type, bytes, checks));
}

/** The same, and yields between two slices of a long context. */
export function decodeInSlices(
  type: { readonly shape: Shape },
  bytes: Uint8Array,
  checks: Checks = {},
): Generator<undefined, Decision<State, UnfitReason>> {
  return decided(bytes, checks, (reader, version) => readState(reader, { ...checks, version, shape: type.shape }));
}

function* readState(
  reader: ByteReader,
  { version, shape, knows, nowMs }: Checks & { readonly version: number; readonly shape: Shape },
): Generator<undefined, State> {
  for (const code of shape.codes) {
    if (reader.u8() !== code) throw new Unfit('foreign-type', 'of another type');
  }
  const head = reader.varint();
  const context = yield* readRows(reader, { version, count: Math.floor(head / 2), knows });
  const msMax = nowMs === undefined ? STAMP_MS_MAX : nowMs + CLOCK_AHEAD_MS_MAX;
  const state = new State(shape, { context, listsRemoved: head % 2 === 1 });
  state.put(new StoreReader(reader, state, msMax).store(shape.holds, version));
  return state;
}

/** Encodes a context as bytes. Send it to another copy, which passes it to `since` to find what this copy lacks. */
export function encodeContext(context: Context): Uint8Array {
  const writer = new ByteWriter().u8(FORMAT_VERSION).varint(context.pagedRows.length);
  atOnce(writeRows(writer, context));
  return writer.finish();
}

/** Decodes a context from `encodeContext`. Returns `rejected` with a reason if the bytes are invalid. */
export function decodeContext(bytes: Uint8Array, checks: Checks = {}): Decision<Context, UnfitReason> {
  return atOnce(
    decided(bytes, checks, (reader, version) =>
      readRows(reader, { version, count: reader.varint(), knows: checks.knows }),
    ),
  );
}

function* decided<Read>(
  bytes: Uint8Array,
  { bytesMax = STATE_BYTES_MAX }: Checks,
  read: (reader: ByteReader, version: number) => Generator<undefined, Read>,
): Generator<undefined, Decision<Read, UnfitReason>> {
  if (bytes.length > bytesMax) return rejected('oversized', `${bytes.length} bytes, ${bytesMax} may be`);
  try {
    const reader = new ByteReader(bytes);
    const version = reader.u8();
    if (version < 1 || version > FORMAT_VERSION) throw new Unfit('foreign-version', `format version ${version}`);
    const value = yield* read(reader, version);
    reader.end();
    return done(value);
  } catch (error) {
    if (error instanceof Unfit) return rejected(error.reason, error.message);
    if (error instanceof InvalidInputError) return rejected('malformed', error.message);
    throw error;
  }
}
