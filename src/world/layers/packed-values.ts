// Packs one column's values for many tiles into a text with one byte in each character.
//
// `layer-edits.ts` stores such texts in rows. The first line is a legend in JSON: a list of values, or a range of
// numbers. An index for each tile follows, in as few bytes as the legend needs.
// Invariant: a text describes itself. So a publish or a move between zones converts nothing, and only checks it.
import { asciiEscaped } from '../../base/ascii-escaped.ts';
import { octetsOf, octetText } from '../../base/bytes.ts';
import { InvalidInputError } from '../../base/errors.ts';
import type { LayerColumn, TileValue } from '../../base/tile-layers.ts';
import type { Schema } from '../../wire/schema.ts';
import type { PackedSchema } from '../tables/coming-indexes.ts';
import { indexIn } from './tile-form.ts';

type Meanings = { readonly values: readonly TileValue[] } | { readonly min: number; readonly max: number };

interface Legend {
  readonly meanings: Meanings;
  /** The indexes begin at `start`, and each takes `width` bytes. */
  readonly start: number;
  readonly width: number;
}

/** Rows travel between zones as JSON, where a control character takes six bytes. This makes small numbers letters. */
const PRINTABLE = 0x40;
/** All split rows share this text. */
const NO_VALUES = '{"values":[]}\n';
const TEXT_BYTES_MAX: number = 2 ** 20;
/** Beyond this many legends, all are forgotten and parsed again. */
const LEGENDS_MAX = 256;
const legends = new Map<string, Legend>();

export function packNumber(number: number, width: number): string {
  let text = '';
  for (let byte = width - 1; byte >= 0; byte--)
    text += String.fromCharCode(((number >>> (8 * byte)) & 0xff) ^ PRINTABLE);
  return text;
}

export function numberAt(text: string, from: number, width: number): number {
  let number = 0;
  for (let at = from; at < from + width; at++) number = number * 256 + (text.charCodeAt(at) ^ PRINTABLE);
  return number;
}

/** `join` makes a flat text. With `+`, the result would keep the former text in memory. */
export function spliced(text: string, from: number, removed: number, added: string): string {
  return [text.slice(0, from), added, text.slice(from + removed)].join('');
}

/** If all values are equal, the text holds that value for any number of tiles. */
export function packValues(column: LayerColumn, all: readonly TileValue[]): string {
  if (all.length === 0) return NO_VALUES;
  const values = [...new Set(all)];
  const meanings = column.kind === 'integer' && values.length > 1 ? { min: column.min, max: column.max } : { values };
  const line = asciiEscaped(JSON.stringify(meanings));
  const width = widthOf(meanings);
  return [line, '\n', ...all.map((value) => packNumber(indexOf(meanings, value), width))].join('');
}

export function valueAt(text: string, at: number): TileValue {
  return read(text, legendOf(text), at);
}

export function unpackValues(text: string, count: number): TileValue[] {
  const legend = legendOf(text);
  return Array.from({ length: count }, (_, at) => read(text, legend, at));
}

/** Removes `removed` of a text's `count` values, beginning with the one at `at`. */
export interface Splice {
  readonly count: number;
  readonly at: number;
  readonly removed: number;
}

/** Puts `value` in place of the removed values, unless it's `undefined`. */
export function spliceValues(column: LayerColumn, text: string, splice: Splice, value: TileValue | undefined): string {
  const { count, at, removed } = splice;
  const { meanings, start, width } = legendOf(text);
  if (value === undefined) return spliced(text, start + at * width, removed * width, '');
  const index = indexOf(meanings, value);
  if (index < 0) return packValues(column, unpackValues(text, count).toSpliced(at, removed, value));
  return spliced(text, start + at * width, removed * width, packNumber(index, width));
}

/** Returns the schema of a text of bytes. With a column, it refuses packed values that the column can't hold. */
export function packedSchema(column?: LayerColumn): Schema<string> & PackedSchema {
  return {
    form: { kind: 'any', layout: `tiles ${JSON.stringify(column ?? null)}` },
    parse(input, path) {
      if (typeof input !== 'string') throw new InvalidInputError(`${path} must be packed tiles`);
      const stray = column && strayIn(column, input);
      if (stray === undefined) return input;
      throw new InvalidInputError(`${path} must still allow ${JSON.stringify(stray)}, which an edited tile has`);
    },
    misfitIn: (text) => (column && typeof text === 'string' ? strayIn(column, text) : text),
    encode: (writer, text) => void writer.bytes(octetsOf(text)),
    decode: (reader) => octetText(reader.bytes(TEXT_BYTES_MAX)),
  };
}

function strayIn(column: LayerColumn, text: string): TileValue | undefined {
  const { meanings, start, width } = legendOf(text);
  const isStray = (value: TileValue): boolean => indexIn(column, value) < 0;
  const stray = ('values' in meanings ? meanings.values : [meanings.min, meanings.max]).find(isStray);
  if (stray === undefined || width === 0) return stray;
  // A legend may name values that no tile has.
  return unpackValues(text, (text.length - start) / width).find(isStray);
}

function legendOf(text: string): Legend {
  const line = text.slice(0, text.indexOf('\n'));
  const known = legends.get(line);
  if (known !== undefined) return known;
  const meanings = JSON.parse(line) as Meanings;
  const legend = { meanings, start: line.length + 1, width: widthOf(meanings) };
  if (legends.size >= LEGENDS_MAX) legends.clear();
  // The slice would keep its whole text in memory.
  legends.set(octetText(octetsOf(line)), legend);
  return legend;
}

function read(text: string, { meanings, start, width }: Legend, at: number): TileValue {
  const index = numberAt(text, start + at * width, width);
  return 'values' in meanings ? (meanings.values[index] as TileValue) : meanings.min + index;
}

function indexOf(meanings: Meanings, value: TileValue): number {
  if ('values' in meanings) return meanings.values.indexOf(value);
  return typeof value === 'number' && value >= meanings.min && value <= meanings.max ? value - meanings.min : -1;
}

function widthOf(meanings: Meanings): number {
  const highest = 'values' in meanings ? Math.max(0, meanings.values.length - 1) : meanings.max - meanings.min;
  return Math.ceil((32 - Math.clz32(highest)) / 8);
}
