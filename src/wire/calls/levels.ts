// Defines how many copies must store a regional command, and how stale a regional read may be.
//
// A feature declares a level for each command, and a player's frame may ask for another. The request carries it to the
// serving copy (`runtime/replica-set`). Linearizable groups always use a quorum and the newest state.
import { type ByteReader, type ByteWriter } from '../../base/bytes.ts';
import { InvalidInputError } from '../../base/errors.ts';

/**
 * The log number of the CRDT store. Send an event to it to reach a convergent or tunable feature. It's higher than any
 * number of a group or region.
 */
export const STORE = 1_001;
/**
 * How many copies must have a command on disk before it's answered: `one`, a majority (`quorum`) or `all`. With `one`,
 * the command may be lost if that copy fails permanently. With `all`, it ends as `uncertain` while any copy is
 * unreachable.
 */
export type AckLevel = 'one' | 'quorum' | 'all';

export const ackLevels: readonly AckLevel[] = ['one', 'quorum', 'all'];

/**
 * Which copy may serve a read.
 *
 * - `primary`: only the primary: newer than everything that was answered before.
 * - `atLeast`: any copy that has applied this place of the region's log: what the asker knows of.
 * - `atMostMsOld`: any copy whose state is at most so old, soundly, whatever the clocks say.
 * - `copies`: of a `tunable` feature: what so many copies know together, and hold before it is answered.
 */
export type ReadBound =
  | { readonly kind: 'primary' }
  | { readonly kind: 'atLeast'; readonly epoch: number; readonly sequence: number }
  | { readonly kind: 'atMostMsOld'; readonly ms: number }
  | { readonly kind: 'copies'; readonly level: AckLevel };

/** A read that accepts more than a minute of lag might as well accept any state. */
export const BOUND_MS_MAX = 60_000;

const UNSAID = 0;
const PRIMARY = 1;
const AT_LEAST = 2;
const AT_MOST_MS_OLD = 3;
const COPIES = 4;

export function writeLevel(writer: ByteWriter, level: AckLevel | undefined): void {
  writer.u8(level === undefined ? UNSAID : 1 + ackLevels.indexOf(level));
}

/** Throws `InvalidInputError` for what `writeLevel` did not write; so does `readBound`. */
export function readLevel(reader: ByteReader): AckLevel | undefined {
  const tag = reader.u8();
  const level = ackLevels[tag - 1];
  if (tag !== UNSAID && level === undefined) throw new InvalidInputError(`level ${tag}`);
  return level;
}

export function writeBound(writer: ByteWriter, bound: ReadBound | undefined): void {
  switch (bound?.kind) {
    case undefined:
      writer.u8(UNSAID);
      return;
    case 'primary':
      writer.u8(PRIMARY);
      return;
    case 'atLeast':
      writer.u8(AT_LEAST).varint(bound.epoch).varint(bound.sequence);
      return;
    case 'atMostMsOld':
      writer.u8(AT_MOST_MS_OLD).varint(bound.ms);
      return;
    case 'copies':
      writeLevel(writer.u8(COPIES), bound.level);
  }
}

export function readBound(reader: ByteReader): ReadBound | undefined {
  const tag = reader.u8();
  switch (tag) {
    case UNSAID:
      return undefined;
    case PRIMARY:
      return { kind: 'primary' };
    case AT_LEAST:
      return { kind: 'atLeast', epoch: reader.varint(), sequence: reader.varint() };
    case AT_MOST_MS_OLD:
      return { kind: 'atMostMsOld', ms: reader.varint() };
    case COPIES:
      return { kind: 'copies', level: readLevel(reader) ?? 'one' };
    default:
      throw new InvalidInputError(`bound ${tag}`);
  }
}
