// The bytes of what copies of a store say to each other: what travels inside a `store` message.
//
// Layout: u8 kind, then the fields in the order of `Message`; a list begins with its length.
import { ByteReader, ByteWriter, joined } from '../../base/bytes.ts';
import { InvalidInputError } from '../../base/errors.ts';
import type { NodeId } from '../../base/id.ts';

/** Well below `FRAME_BYTES_MAX`, so that other frames do not wait for long behind a part. */
const PART_BYTES: number = 512 * 1024;
/** What a link lets wait is less. */
const PARTS_MAX = 64;
/** No message begins with it. */
const PART = 255;
const KINDS: readonly Message['kind'][] = ['lacks', 'told', 'held', 'asked', 'answered', 'repair', 'repaired'];
/** Flags of what is told. */
const LEVEL = 1;
const BLANK = 2;
const ANSWERS = 4;

export function encodeMessage(message: Message): Uint8Array {
  const writer = new ByteWriter(128).u8(KINDS.indexOf(message.kind));
  switch (message.kind) {
    case 'lacks':
      return writer.varint(message.stream).bytes(message.seen).finish();
    case 'told':
      writer.varint(message.stream).varint(message.number).varint(message.mark);
      writer.u8((message.isLevel ? LEVEL : 0) + (message.isBlank ? BLANK : 0) + (message.answers ? ANSWERS : 0));
      writeList(writer, message.updates);
      return (message.answers ? writeList(writer, message.answers) : writer).finish();
    case 'held':
      return writer.varint(message.stream).varint(message.mark).finish();
    case 'asked':
      return writer.varint(message.ticket).varint(message.session).bytes(message.seen).finish();
    case 'answered':
      writer.varint(message.ticket).bytes(message.seen).bytes(message.session);
      return writeList(writer, message.updates).finish();
    case 'repair':
      return writeList(writer.varint(message.ticket), message.updates).finish();
    case 'repaired':
      return writer.varint(message.ticket).finish();
  }
}

/** Throws `InvalidInputError` for anything that `encodeMessage` did not make. What is opaque is a view. */
export function decodeMessage(bytes: Uint8Array): Message {
  const reader = new ByteReader(bytes);
  const message = readMessage(reader);
  reader.end();
  return message;
}

function readMessage(reader: ByteReader): Message {
  const kind = KINDS[reader.u8()];
  if (kind === undefined) throw new InvalidInputError('an unknown kind of message between copies of a store');
  switch (kind) {
    case 'lacks':
      return { kind, stream: reader.varint(), seen: reader.view() };
    case 'told': {
      const [stream, number, mark] = [reader.varint(), reader.varint(), reader.varint()];
      const flags = reader.u8();
      const [isLevel, isBlank] = [(flags & LEVEL) !== 0, (flags & BLANK) !== 0];
      const told = { kind, stream, number, mark, isLevel, isBlank, updates: readList(reader) };
      return (flags & ANSWERS) === 0 ? told : { ...told, answers: readList(reader) };
    }
    case 'held':
      return { kind, stream: reader.varint(), mark: reader.varint() };
    case 'asked':
      return { kind, ticket: reader.varint(), session: reader.varint(), seen: reader.view() };
    case 'answered': {
      const [ticket, seen, session] = [reader.varint(), reader.view(), reader.view()];
      return { kind, ticket, seen, session, updates: readList(reader) };
    }
    case 'repair':
      return { kind, ticket: reader.varint(), updates: readList(reader) };
    case 'repaired':
      return { kind, ticket: reader.varint() };
  }
}

function writeList(writer: ByteWriter, items: readonly Uint8Array[]): ByteWriter {
  writer.varint(items.length);
  for (const item of items) writer.bytes(item);
  return writer;
}

function readList(reader: ByteReader): readonly Uint8Array[] {
  const items: Uint8Array[] = [];
  for (let rest = reader.varint(); rest > 0; rest--) items.push(reader.view());
  return items;
}

// Messages that may be larger than a frame between nodes go in parts: what a copy lacks can be as large as a state. A
// link keeps the order of what it carries and may lose some of it: if a part is missing, the receiver drops the message,
// as if all of it was lost.

interface Unfinished {
  readonly number: number;
  readonly parts: Uint8Array[];
}

export class MessageParts {
  /** One at most from each node. */
  readonly #unfinished = new Map<NodeId, Unfinished>();
  #number = 0;

  /** The message itself, where it is small enough. */
  split(message: Uint8Array): readonly Uint8Array[] {
    if (message.length <= PART_BYTES) return [message];
    this.#number += 1;
    const count = Math.ceil(message.length / PART_BYTES);
    return Array.from({ length: count }, (_, index) => {
      const bytes = message.subarray(index * PART_BYTES, (index + 1) * PART_BYTES);
      return new ByteWriter(bytes.length + 32)
        .u8(PART)
        .varint(this.#number)
        .varint(index)
        .varint(count)
        .raw(bytes)
        .finish();
    });
  }

  /** The whole message, once its last part has come. Throws `InvalidInputError` for what `split` did not make. */
  join(from: NodeId, bytes: Uint8Array): Uint8Array | undefined {
    if (bytes[0] !== PART) return bytes;
    const reader = new ByteReader(bytes, 1);
    const [number, index, count] = [reader.varint(), reader.varint(), reader.varint()];
    if (index >= count || count > PARTS_MAX) throw new InvalidInputError(`part ${index} of ${count} of a message`);
    const known = index === 0 ? { number, parts: [] } : this.#unfinished.get(from);
    if (known?.number !== number || known.parts.length !== index) {
      this.#unfinished.delete(from);
      return undefined;
    }
    // A view would keep the whole chunk that it came in.
    known.parts.push(reader.rawView(reader.remaining).slice());
    if (index + 1 < count) {
      this.#unfinished.set(from, known);
      return undefined;
    }
    this.#unfinished.delete(from);
    return joined(known.parts);
  }
}

export type Message =
  /** Tell me all that I have not seen, and from then on all that you change, under this number. */
  | { readonly kind: 'lacks'; readonly stream: number; readonly seen: Uint8Array }
  /**
   * The next of a stream. Who holds all of it up to here holds what its sender had changed up to `mark`;
   * `isLevel` ends what was lacking. `isBlank`: of a copy that may itself lack what it has acknowledged.
   */
  | {
      readonly kind: 'told';
      readonly stream: number;
      readonly number: number;
      readonly mark: number;
      readonly isLevel: boolean;
      readonly isBlank: boolean;
      readonly updates: readonly Uint8Array[];
      /** Answers to commands whose changes the stream has brought by now. */
      readonly answers?: readonly Uint8Array[];
    }
  /** All up to the mark is on my disk. */
  | { readonly kind: 'held'; readonly stream: number; readonly mark: number }
  /** What have you seen that I have not? And what do you remember of the session, unless it is 0? */
  | { readonly kind: 'asked'; readonly ticket: number; readonly session: number; readonly seen: Uint8Array }
  | {
      readonly kind: 'answered';
      readonly ticket: number;
      readonly seen: Uint8Array;
      readonly session: Uint8Array;
      readonly updates: readonly Uint8Array[];
    }
  /** Write this down before somebody is told of it. */
  | { readonly kind: 'repair'; readonly ticket: number; readonly updates: readonly Uint8Array[] }
  | { readonly kind: 'repaired'; readonly ticket: number };

export interface Envelope {
  readonly to: NodeId;
  readonly message: Message;
}
