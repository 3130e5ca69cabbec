// Ranks, pages and neighbours in one index of a table: what `rank` returns, and which rows `range` reads.
//
// `rows.ts` asks it. Each answer takes a few searches in the index, however many rows there are and however many tie.
// Invariant: the results equal those of sorting all rows by the index's columns, then by key.
import { InvalidInputError } from '../../base/errors.ts';
import { soughtIn } from '../../wire/decimals.ts';
import { type Form, formOf, type Schema } from '../../wire/schema.ts';
import { behindPrefix, compoundValue } from '../../world/tables/compound-key.ts';
import { required } from '../../world/tables/inner-values.ts';
import type { Bounds } from '../../world/tables/ordered-index.ts';
import { compoundName, keysOf } from '../../world/tables/plan.ts';
import { shown } from '../../world/tables/row-form.ts';
import type { Value } from '../../world/tables/slots.ts';
import type { ReadRange } from '../../world/tables/table-reader.ts';
import type { ListedRows } from '../../world/partitions/realm-rows.ts';

type Row = Readonly<Record<string, unknown>>;

export interface RankOptions {
  readonly where?: Row | undefined;
  readonly descending?: boolean;
}

export interface RangeOptions extends RankOptions {
  readonly from?: Value;
  readonly below?: Value;
  readonly offset?: number | undefined;
  readonly around?: Row | undefined;
  readonly max?: number;
}

/** A stretch of the index. An absent end is open. */
type Span = Pick<Bounds, 'from' | 'below'>;

interface Wanted {
  readonly name: string;
  fits(value: unknown): boolean;
}

const WHOLE: Wanted = { name: 'a whole number', fits: Number.isSafeInteger };
const TEXT: Wanted = { name: 'a text', fits: (value) => typeof value === 'string' };
/** The values that sort among those of a column. No index has the last five kinds. */
const WANTED: Readonly<Record<Form['kind'], Wanted>> = {
  integer: WHOLE,
  decimal: { name: 'a number', fits: (value) => typeof value === 'number' && Number.isSafeInteger(Math.floor(value)) },
  text: TEXT,
  word: TEXT,
  flag: { name: 'a flag', fits: (value) => typeof value === 'boolean' },
  nothing: WHOLE,
  list: WHOLE,
  optional: WHOLE,
  object: WHOLE,
  any: WHOLE,
};

/** Whether `range` got an option that counts rows or selects by leading columns. */
export function needsRanking({ where, offset, around }: RangeOptions): boolean {
  return where !== undefined || offset !== undefined || around !== undefined;
}

export class Ranking {
  /** The name under which the table keeps the index. */
  readonly index: string;
  readonly #table: ListedRows;
  readonly #path: string;
  readonly #columns: readonly string[];
  readonly #isCompound: boolean;

  /** `name` is that of a compound index or of an indexed column. Throws `InvalidInputError` for any other. */
  constructor(table: ListedRows, name: string) {
    const compound = table.plan.compound?.get(name);
    this.index = compound === undefined ? name : compoundName(compound);
    this.#table = table;
    this.#path = `${table.name}.${name}`;
    this.#columns = compound ?? [name];
    this.#isCompound = compound !== undefined;
    if (compound === undefined && !Object.hasOwn(table.plan.columns, name))
      throw new InvalidInputError(`${table.name} has no index "${name}": add one with .index to sort rows by it`);
  }

  /** Returns 1 plus the number of rows that sort strictly before this one. So rows that tie share a rank. */
  rank(row: Row, { where, descending = false }: RankOptions): number {
    const values = this.#valuesIn(row, 'rank');
    const span = this.#spanOf(where === undefined ? values.slice(0, -1) : this.#leading(where));
    const [first, end] = this.#endsOf(span);
    const value = this.#valueOf(values);
    this.#table.dependsOn(this.index, upTo(value, span, descending));
    const ahead = descending ? end - this.#countBefore(successorOf(value)) : this.#countBefore(value) - first;
    return 1 + clamped(ahead, end - first);
  }

  /** Whether the index has this row of the table, among those that `where` selects. */
  has(row: Row, where: Row = {}): boolean {
    const isSelected = this.#leading(where).every((value, place) => row[this.#columns[place] as string] === value);
    return isSelected && this.#columns.every((name) => row[name] !== null);
  }

  /** Returns the number of rows with these values in the leading columns. */
  count(where: Row): number {
    const span = this.#spanOf(this.#leading(where));
    const [first, end] = this.#endsOf(span);
    this.#table.dependsOn(this.index, span);
    return end - first;
  }

  /** Turns the options of `range` into bounds of the index. */
  bounds({ where, from, below, offset, around, max = Infinity, descending = false }: RangeOptions): Bounds {
    if (max !== Infinity) this.#mustBeCount('max', max);
    if (offset !== undefined) this.#mustBeCount('offset', offset);
    if (around === undefined) {
      return { ...this.#spanOf(this.#leading(where ?? {}), { from, below }), offset, max, isDescending: descending };
    }
    if (offset !== undefined) throw this.#fault('got both around and offset: leave one out');
    const values = this.#valuesIn(around, 'around');
    const span = this.#spanOf(where === undefined ? values.slice(0, -1) : this.#leading(where), { from, below });
    const [first, end] = this.#endsOf(span);
    const position = this.#countBefore(this.#valueOf(values), this.#keyIn(around));
    const ahead = descending ? end - position - 1 : position - first;
    // Near an end the window moves inwards, so that it stays full.
    const centred = ahead - Math.floor((max - 1) / 2);
    const start = clamped(centred, end - first - max);
    this.#table.dependsOn(this.index, start < centred ? span : upTo(this.#valueOf(values), span, descending));
    return { ...span, offset: start, max, isDescending: descending };
  }

  /** Selects the rows with these leading values. `from` and `below` limit the next column. */
  #spanOf(leading: readonly Value[], { from, below }: Span = {}): Span {
    const next = this.#columns[leading.length];
    if (next === undefined && (from !== undefined || below !== undefined))
      throw this.#fault('got all its columns in where, so from and below have none left: leave them out');
    const limit = (value: Value): Value => this.#valueOf([...leading, this.#checked(next as string, value)]);
    // No row with `null` is in the index.
    if (leading.includes(null)) return { from: '', below: '' };
    const prefix = leading.length === 0 ? undefined : compoundValue(leading);
    return {
      from: from === undefined ? prefix : limit(from),
      below: below === undefined ? prefix && behindPrefix(prefix) : limit(below),
    };
  }

  /** Returns how many rows of the index come before the span's start, and how many before its end. */
  #endsOf({ from, below }: Span): readonly [first: number, end: number] {
    const first = from === undefined ? 0 : this.#countBefore(from);
    return [first, Math.max(first, this.#countBefore(below))];
  }

  #countBefore(value: Value | undefined, key?: Value): number {
    return this.#table.countBefore(this.index, value, key);
  }

  #valueOf(values: readonly Value[]): Value {
    return this.#isCompound ? compoundValue(values) : (values[0] as Value);
  }

  /** Returns the values of `where` in the order of the index. */
  #leading(where: Row): readonly Value[] {
    const names = typeof where === 'object' && where !== null ? Object.keys(where) : undefined;
    if (!this.#isCompound && names?.length !== 0)
      throw this.#fault('is a single column, so it takes no where: use from and below');
    const leading = this.#columns.slice(0, names?.length);
    if (names === undefined || names.some((name) => !leading.includes(name)))
      throw this.#fault(`sorts by ${this.#columns.join(', ')}: give where the first of these, and not ${shown(where)}`);
    return leading.map((name) => (where[name] === null ? null : this.#checked(name, where[name])));
  }

  #valuesIn(row: Row, use: string): readonly Value[] {
    if (typeof row !== 'object' || row === null)
      throw this.#fault(`needs a row for ${use}, and got ${shown(row)}: check first that the row exists`);
    const empty = this.#columns.find((name) => row[name] === null);
    if (empty !== undefined) throw this.#fault(`has no rows whose ${empty} is null: check that before you use ${use}`);
    return this.#columns.map((name) => this.#checked(name, row[name]));
  }

  #keyIn(row: Row): Value {
    const missing = keysOf(this.#table.plan).find((name) => row[name] === undefined);
    if (missing !== undefined) throw this.#fault(`needs the whole row for around, and ${missing} is missing`);
    return this.#table.keyOf(row);
  }

  /** A value of another type, or a fraction among whole numbers, would sort into a wrong place without an error. */
  #checked(column: string, value: unknown): Value {
    const form = required(formOf(this.#table.plan.columns[column] as Schema<unknown>));
    const wanted = WANTED[form.kind];
    if (wanted.fits(value)) return (form.kind === 'decimal' ? soughtIn(form, value) : value) as Value;
    throw this.#fault(`needs ${wanted.name} for ${column}, and got ${shown(value)}`);
  }

  #mustBeCount(option: string, count: number): void {
    if (!Number.isSafeInteger(count) || count < 0)
      throw this.#fault(`needs a whole number from 0 as ${option}, and got ${shown(count)}`);
  }

  #fault(sentence: string): InvalidInputError {
    return new InvalidInputError(`the index ${this.#path} ${sentence}`);
  }
}

/** Returns the range from the span's best end to this value. */
function upTo(value: Value, { from, below }: Span, descending: boolean): ReadRange {
  return descending ? { from: value, below } : { from, to: value };
}

/** Returns a value that sorts after this one, and not after any row's higher value. Flags compare as 0 and 1. */
function successorOf(value: Value): Value {
  if (typeof value === 'string') return `${value}\u0000`;
  // The step is at most 1 for whole numbers, and less than the unit of any decimal.
  return Number(value) + Math.min(1, Math.max(Number.MIN_VALUE, Math.abs(Number(value)) * Number.EPSILON));
}

function clamped(count: number, max: number): number {
  return Math.max(0, Math.min(count, max));
}
