// What a copy of the convergent features writes into its journal, and what copies send each other.
//
// An update is one change of one feature's state, made here or elsewhere. `states.ts` makes and takes both.
import { ByteReader, ByteWriter } from '../../base/bytes.ts';
import { InvalidInputError } from '../../base/errors.ts';

const FEATURE_NAME_MAX = 64;
const DECIDED = 1;
const TAKEN = 2;
const SESSION = 3;
const LIFE = 4;
const LEVEL = 5;
const ANSWERS = 6;

export interface Update {
  readonly feature: string;
  readonly delta: Uint8Array;
}

/**
 * - `decided`: a command of this copy's callers, with its answer and the updates that it made.
 * - `taken`: an update that another copy told.
 * - `session`: what another copy remembers of a session that goes on here.
 * - `answers`: the answers that other copies gave to commands.
 * - `life`: under which replica this copy changes states from here on.
 * - `level`: others have brought it level, so that it holds whatever it has ever acknowledged; or it does no more.
 */
export type StoreRecord =
  | {
      readonly kind: 'decided';
      readonly command: Uint8Array;
      readonly reply: Uint8Array;
      readonly updates: readonly Uint8Array[];
    }
  | { readonly kind: 'taken'; readonly update: Uint8Array }
  | { readonly kind: 'session'; readonly session: Uint8Array }
  | { readonly kind: 'answers'; readonly answers: readonly Uint8Array[] }
  | { readonly kind: 'life'; readonly replica: number }
  | { readonly kind: 'level'; readonly isLevel: boolean };

export function encodeUpdate({ feature, delta }: Update): Uint8Array {
  return new ByteWriter(16 + delta.length).text(feature).bytes(delta).finish();
}

/** Throws `InvalidInputError` for what `encodeUpdate` did not make. The delta is a view. */
export function decodeUpdate(bytes: Uint8Array): Update {
  const reader = new ByteReader(bytes);
  const update = { feature: reader.text(FEATURE_NAME_MAX), delta: reader.view() };
  reader.end();
  return update;
}

export function encodeRecord(record: StoreRecord): Uint8Array {
  const writer = new ByteWriter(64);
  switch (record.kind) {
    case 'decided':
      writer.u8(DECIDED).bytes(record.command).bytes(record.reply).varint(record.updates.length);
      for (const update of record.updates) writer.bytes(update);
      return writer.finish();
    case 'taken':
      return writer.u8(TAKEN).bytes(record.update).finish();
    case 'session':
      return writer.u8(SESSION).bytes(record.session).finish();
    case 'answers':
      writer.u8(ANSWERS).varint(record.answers.length);
      for (const answer of record.answers) writer.bytes(answer);
      return writer.finish();
    case 'life':
      return writer.u8(LIFE).varint(record.replica).finish();
    case 'level':
      return writer
        .u8(LEVEL)
        .u8(record.isLevel ? 1 : 0)
        .finish();
  }
}

/** Throws `InvalidInputError` for what `encodeRecord` did not make. */
export function decodeRecord(bytes: Uint8Array): StoreRecord {
  const reader = new ByteReader(bytes);
  const record = readRecord(reader);
  reader.end();
  return record;
}

function readRecord(reader: ByteReader): StoreRecord {
  const tag = reader.u8();
  switch (tag) {
    case DECIDED: {
      const [command, reply, updates] = [reader.view(), reader.view(), [] as Uint8Array[]];
      for (let rest = reader.varint(); rest > 0; rest--) updates.push(reader.view());
      return { kind: 'decided', command, reply, updates };
    }
    case TAKEN:
      return { kind: 'taken', update: reader.view() };
    case SESSION:
      return { kind: 'session', session: reader.view() };
    case ANSWERS: {
      const answers: Uint8Array[] = [];
      for (let rest = reader.varint(); rest > 0; rest--) answers.push(reader.view());
      return { kind: 'answers', answers };
    }
    case LIFE:
      return { kind: 'life', replica: reader.varint() };
    case LEVEL:
      return { kind: 'level', isLevel: reader.u8() === 1 };
    default:
      throw new InvalidInputError(`a record of kind ${tag}`);
  }
}
