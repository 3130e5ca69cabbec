// A key of several columns as one text, in the order of its values: the first column decides, then the next.
//
// `table.ts` finds and orders rows by it. Every part begins with what it is, numbers have 16 digits, and a text ends before
// all that could follow in a longer one.
// Source: the tuple layer of FoundationDB does the same with bytes.
import type { Value } from './slots.ts';

/** Of the highest safe integer. */
const DIGITS = 16;
const LOWEST: number = Number.MIN_SAFE_INTEGER;
const PLUS: readonly string[] = startsOf('+');
const MINUS: readonly string[] = startsOf('!');
const END = '\u0000';
/** Within a text, and after it in the order. */
const INNER_END = '\u0000\uffff';
/** Sorts after the first character of every part, and before the second one of `INNER_END`. */
const BEHIND_MARKS = '~';
/** Its mark sorts after `BEHIND_MARKS`. */
const FRACTION: readonly string[] = startsOf('\u007f');
const FRACTION_STEPS = 1e15;

/** The key of rows, whatever it is made of. */
export class RowKey {
  readonly #columns: readonly string[];
  readonly #only: string | undefined;

  constructor(columns: readonly string[]) {
    this.#columns = columns;
    this.#only = columns.length === 1 ? columns[0] : undefined;
  }

  of(row: Readonly<Record<string, unknown>>): Value {
    return this.#only === undefined ? compoundKey(row, this.#columns) : (row[this.#only] as Value);
  }

  /** For people and for the archive. */
  shown(key: Value): number | string {
    return this.#only === undefined ? shownKey(String(key)) : (key as number);
  }
}

export function compoundKey(row: Readonly<Record<string, unknown>>, columns: readonly string[]): string {
  let key = '';
  for (let at = 0; at < columns.length; at++) key += partOf(row[columns[at] as string] as Value);
  return key;
}

/** Joins values as a compound index sorts them. The text of the first few values is a prefix of the text of all. */
export function compoundValue(values: readonly Value[]): string {
  // A joined text is flat. One from `+=` is a tree of its parts, which the index would keep.
  const parts: string[] = [];
  for (let at = 0; at < values.length; at++) {
    const value = values[at] as Value;
    parts[at] = typeof value === 'number' && !Number.isInteger(value) ? fractionPartOf(value) : partOf(value);
  }
  return parts.join('');
}

/** Returns a row's value in a compound index. A row with `null` in one of the columns isn't in the index. */
export function indexedValue(values: readonly Value[]): string | null {
  return values.includes(null) ? null : compoundValue(values);
}

/** Returns a text that sorts after all values with these leading values, and before all later ones. */
export function behindPrefix(prefix: string): string {
  return prefix + BEHIND_MARKS;
}

function partOf(value: Value): string {
  if (typeof value === 'string') return `"${value.includes(END) ? value.replaceAll(END, INNER_END) : value}${END}`;
  if (typeof value !== 'number') return String(value);
  return value >= 0 ? padded(PLUS, value) : padded(MINUS, value - LOWEST);
}

/** Only indexes have fractions. One sorts after its whole part with any further columns, and before the next number. */
function fractionPartOf(value: number): string {
  const whole = Math.floor(value);
  return partOf(whole) + padded(FRACTION, Math.ceil((value - whole) * FRACTION_STEPS));
}

function padded(starts: readonly string[], value: number): string {
  const digits = String(value);
  return (starts[Math.min(digits.length, DIGITS)] as string) + digits;
}

/** For each count of digits, the mark and the zeros that stand before them. */
function startsOf(mark: string): readonly string[] {
  return Array.from({ length: DIGITS + 1 }, (_, digits) => mark + '0'.repeat(DIGITS - digits));
}

/** The values with a slash between them, for people and for the archive. */
export function shownKey(key: string): string {
  let shown = '';
  for (let at = 0; at < key.length;) {
    const end = endOfPart(key, at);
    shown += at === 0 ? shownPart(key, at, end) : `/${shownPart(key, at, end)}`;
    at = end;
  }
  return shown;
}

function endOfPart(key: string, start: number): number {
  const mark = key[start];
  if (mark === '+' || mark === '!') return start + 1 + DIGITS;
  if (mark !== '"') return start + (mark === 'f' ? 'false' : 'true').length;
  let end = key.indexOf(END, start);
  while (end >= 0 && key.startsWith(INNER_END, end)) end = key.indexOf(END, end + 1);
  return end < 0 ? key.length : end + 1;
}

function shownPart(key: string, start: number, end: number): string {
  const mark = key[start];
  if (mark === '"') return key.slice(start + 1, end - 1).replaceAll(INNER_END, END);
  if (mark !== '+' && mark !== '!') return key.slice(start, end);
  const number = Number(key.slice(start + 1, end));
  return String(mark === '+' ? number : number + LOWEST);
}
