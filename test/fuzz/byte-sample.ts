// Mutates valid bytes field by field, and repairs the lengths around each change.
//
// It learns the fields by watching `ByteReader` while the real parser reads the valid bytes. So no format is described twice.
import { ByteReader, ByteWriter, joined } from '../../src/base/bytes.ts';
import type { Random } from '../../src/base/random.ts';
import { anyOf, spoiledBytes } from '../support/odd-values.ts';
import { mutatedText } from './mutated-text.ts';

const READS = ['u8', 'u16', 'i32', 'varint', 'text', 'view'] as const;
const EDGES = [0, 1, 2, 127, 128, 255, 2 ** 16, 2 ** 24, 2 ** 27, 2 ** 31 - 1, 2 ** 31, 2 ** 32, 2 ** 53 - 1];

interface Field {
  readonly kind: (typeof READS)[number];
  readonly start: number;
  readonly end: number;
  readonly value: unknown;
}

export class ByteSample {
  readonly bytes: Uint8Array;
  readonly #fields: readonly Field[];
  /** These fields hold the length of the bytes after them. The last one comes first. */
  readonly #lengths: readonly Field[];

  constructor(valid: Uint8Array, parse: (bytes: Uint8Array) => unknown) {
    this.bytes = new Uint8Array(valid);
    this.#fields = fieldsIn(this.bytes, parse);
    const ends = new Set(this.#fields.map(({ end }) => end));
    const views = new Set(this.#fields.filter(({ kind }) => kind === 'view').map(({ start }) => start));
    this.#lengths = this.#fields
      .filter(({ kind, start, end, value }) =>
        kind === 'i32' ? ends.has(end + Number(value)) : kind === 'varint' && views.has(start),
      )
      .reverse();
  }

  mutated(random: Random): Uint8Array {
    if (this.#fields.length === 0 || random.chance(1, 10)) return damaged(this.bytes, random);
    const at = random.integer(0, this.#fields.length - 1);
    const near = this.#fields.slice(at, at + 12);
    const [field = anyOf(random, near)] = near;
    const { start } = field;
    const { end } = anyOf(random, near);
    const run = this.bytes.subarray(start, end);
    const once = random.chance(1, 5)
      ? this.#replaced(start, end, joined(Array.from({ length: anyOf(random, [0, 2, 50]) }, () => run)))
      : this.#replaced(start, field.end, this.#otherValue(field, random));
    return random.chance(1, 8) ? spoiledBytes(once, random) : once;
  }

  #otherValue({ kind, value }: Field, random: Random): Uint8Array {
    const writer = new ByteWriter();
    if (random.chance(1, 4)) {
      // The value of another field makes duplicate keys and wrong references.
      const alike = this.#fields.filter((other) => other.kind === kind);
      const { start, end } = anyOf(random, alike);
      return this.bytes.subarray(start, end);
    }
    if (kind === 'text') return writer.text(mutatedText(String(value), random)).finish();
    if (kind === 'view') return writer.bytes(spoiledBytes(value as Uint8Array, random)).finish();
    const numbers = [anyOf(random, EDGES), Math.abs(Number(value) + anyOf(random, [-1, 1])), random.integer(0, 99)];
    return writer[kind](anyOf(random, numbers)).finish();
  }

  #replaced(start: number, end: number, put: Uint8Array): Uint8Array {
    let bytes = spliced(this.bytes, start, end, put);
    for (const length of this.#lengths) {
      if (length.end > start || length.end + Number(length.value) < end) continue;
      const grown = Number(length.value) + bytes.length - this.bytes.length;
      const written = new ByteWriter()[length.kind === 'i32' ? 'i32' : 'varint'](grown).finish();
      bytes = spliced(bytes, length.start, length.end, written);
    }
    return bytes;
  }
}

/** Damages bytes as a disk does: it flips a bit, cuts the end off, or overwrites a range. No byte changes its place. */
export function damaged(valid: Uint8Array, random: Random): Uint8Array {
  const bytes = new Uint8Array(valid);
  const unit = anyOf(random, [1, 1, 8, 512]);
  const place = (): number => unit * random.integer(0, Math.floor(Math.max(0, bytes.length - 1) / unit));
  const [at, source, length] = [place(), place(), unit * random.integer(1, 3)];
  return anyOf(random, [
    () => bytes.fill((bytes[at] ?? 0) ^ (1 << random.integer(0, 7)), at, at + 1),
    () => bytes.fill(anyOf(random, [0, 0xff]), at, at + length),
    () => bytes.copyWithin(at, source, source + length),
    () => bytes.slice(0, at),
  ])();
}

export function spliced(bytes: Uint8Array, start: number, end: number, put: Uint8Array): Uint8Array {
  return joined([bytes.subarray(0, start), put, bytes.subarray(end)]);
}

/** `bytes` must fill their buffer, so that a view's offset is its place in them. */
function fieldsIn(bytes: Uint8Array, parse: (bytes: Uint8Array) => unknown): readonly Field[] {
  const fields = new Map<string, Field>();
  const originals = READS.map((kind) => [kind, ByteReader.prototype[kind]] as const);
  for (const [kind, read] of originals) {
    Reflect.set(ByteReader.prototype, kind, function (this: ByteReader, ...words: unknown[]): unknown {
      const [{ buffer, byteOffset: start }, before] = [this.rawView(0), this.offset];
      const value: unknown = Reflect.apply(read, this, words);
      const end = start + this.offset - before;
      if (buffer === bytes.buffer) fields.set(`${kind} ${start}`, { kind, start, end, value });
      return value;
    });
  }
  // A copy would hide the fields inside it.
  const { bytes: copy } = ByteReader.prototype;
  ByteReader.prototype.bytes = ByteReader.prototype.view;
  try {
    parse(bytes);
  } finally {
    Object.assign(ByteReader.prototype, Object.fromEntries(originals), { bytes: copy });
  }
  return [...fields.values()].sort((one, other) => one.start - other.start);
}
