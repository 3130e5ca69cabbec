// Finds the rows of a convergent table by its indexes, and reports each read to a watched query.
//
// `merged-table.ts` calls it. If an index can't answer, such as for values of several types, it scans all rows.
// Invariant: an index and a scan give the same answer.
import type { Key } from '../../protocols/crdt/scalars.ts';
import { soughtIn } from '../../wire/decimals.ts';
import { formOf } from '../../wire/schema.ts';
import { compoundKey, compoundValue } from '../../world/tables/compound-key.ts';
import { required } from '../../world/tables/inner-values.ts';
import type { Value } from '../../world/tables/slots.ts';
import { type ReadRange, watching } from '../../world/tables/table-reader.ts';
import type { RangeOptions } from '../core/ranking.ts';
import type { PartOfRows } from '../core/table.ts';
import { type FollowedTable, ROW_ID } from './followed-tables.ts';
import { isValue, type MergedIndex } from './merged-index.ts';
import { compared, type Row, type StoredRows } from './stored-rows.ts';

export class MergedSearch {
  readonly #stored: StoredRows;
  readonly #followed: FollowedTable | undefined;

  constructor(stored: StoredRows, followed: FollowedTable | undefined) {
    this.#stored = stored;
    this.#followed = followed;
  }

  get count(): number {
    if (this.#followed !== undefined) watching.reader?.members(this.#followed);
    return this.#stored.size;
  }

  get(id: Key): Row | undefined {
    this.#dependOnValue(ROW_ID, id);
    return this.#stored.has(id) ? this.#stored.rowAt(id) : undefined;
  }

  all(after: unknown, max: number): readonly Row[] {
    const { keyIndex } = this.#stored;
    const last = after === undefined ? undefined : this.#stored.keyRow(after);
    const from = last && this.#keyValueOf(last);
    const index = isCount(max) && (last === undefined || from !== undefined) ? this.#columnIndex(keyIndex) : undefined;
    const ids = index?.idsAfter(from, max);
    if (ids === undefined) {
      const rows = this.#scan();
      return pageOf(rows, last === undefined ? 0 : rows.findIndex((row) => this.#compare(row, last) > 0), max);
    }
    this.#dependOnRange(keyIndex, index, { from, to: this.#endOf(ids, max, keyIndex) });
    return this.#rowsAt(ids);
  }

  by(column: string, value: unknown, { from, max = Infinity }: Partial<PartOfRows<Row>>): readonly Row[] {
    const sought = this.#soughtBy(column, value);
    const index = isCount(max) ? this.#followed?.index(column) : undefined;
    if (index === undefined || !isValue(sought)) {
      const rows = this.#scanBy(column, sought);
      return pageOf(rows, from === undefined ? 0 : rows.findIndex(from), max);
    }
    this.#dependOnValue(column, sought);
    const isReached = (offset: number): boolean =>
      this.#rowsAt(index.idsWith(sought, offset, 1)).some((row) => from?.(row));
    return this.#rowsAt(index.idsWith(sought, from === undefined ? 0 : firstOf(index.count(sought), isReached), max));
  }

  countBy(column: string, value: unknown): number {
    const sought = this.#soughtBy(column, value);
    const index = this.#followed?.index(column);
    if (index === undefined || !isValue(sought)) return this.#scanBy(column, sought).length;
    this.#dependOnValue(column, sought);
    return index.count(sought);
  }

  range(column: string, o: RangeOptions): readonly Row[] {
    const { max = Infinity, descending: isDescending = false } = o;
    const [from, below] = [this.#sought(column, o.from), this.#sought(column, o.below)];
    const index = isCount(max) ? this.#columnIndex(column) : undefined;
    const ids = index?.idsWithin({ from, below, max, isDescending });
    if (ids === undefined) {
      const sorted = this.#scan()
        .filter((row) => isWithin(row[column], from, below))
        .sort((a, b) => compared(a[column], b[column]));
      return (isDescending ? sorted.reverse() : sorted).slice(0, max);
    }
    const end = this.#endOf(ids, max, column);
    this.#dependOnRange(column, index, isDescending ? { from: end ?? from, below } : { from, to: end, below });
    return this.#rowsAt(ids);
  }

  /** A computed index may have a column's name, and then hides that column's index. */
  #columnIndex(name: string): MergedIndex | undefined {
    return this.#stored.computed(name) === undefined ? this.#followed?.index(name) : undefined;
  }

  #rowsAt(ids: readonly Key[]): Row[] {
    return ids.map((id) => this.#stored.rowAt(id));
  }

  #sought<Given>(column: string, value: Given): Given | number {
    return soughtIn(this.#stored.columns[column]?.['~column']?.kept.form, value);
  }

  #soughtBy(index: string, value: unknown): unknown {
    return this.#stored.computed(index) === undefined ? this.#sought(index, value) : value;
  }

  /** Returns the value that such a key has in the key's index, or `undefined` if it has no place there. */
  #keyValueOf(key: Row): Value | undefined {
    const { keys } = this.#stored;
    const values = keys.map((name) => key[name]);
    if (!values.every(isValue)) return undefined;
    if (keys.length === 1) return values[0] ?? undefined;
    return keys.every((name) => this.#sortsIn(name, key[name])) ? compoundValue(values) : undefined;
  }

  #sortsIn(column: string, value: unknown): boolean {
    const { kind } = required(formOf(this.#stored.column(column)['~column'].kept));
    if (typeof value === 'string') return kind === 'text' || kind === 'word';
    if (typeof value !== 'number') return value === null || kind === 'flag';
    return (kind === 'integer' || kind === 'decimal') && Number.isSafeInteger(Math.floor(value));
  }

  /** Returns the last value of a full page. A watch of such a page doesn't depend on the rows behind it. */
  #endOf(ids: readonly Key[], max: number, index: string): Value | undefined {
    const last = ids.length < max || watching.reader === undefined ? undefined : ids.at(-1);
    return last === undefined ? undefined : this.#stored.placementOf(last, index)?.values[0];
  }

  #dependOnValue(index: string, value: Value): void {
    if (this.#followed !== undefined) watching.reader?.value(this.#followed, index, value);
  }

  #dependOnRange(name: string, index: MergedIndex | undefined, range: ReadRange): void {
    if (this.#followed !== undefined) watching.reader?.range(this.#followed, name, range, index?.least);
  }

  #scanBy(column: string, sought: unknown): Row[] {
    const computed = this.#stored.computed(column);
    return this.#scan().filter((row) =>
      computed === undefined ? row[column] === sought : computed(row).includes(sought),
    );
  }

  /** Returns all rows in key order. */
  #scan(): Row[] {
    if (this.#followed !== undefined) watching.reader?.whole(this.#followed);
    return this.#rowsAt(this.#stored.ids()).sort((a, b) => this.#compare(a, b));
  }

  #compare(a: Row, b: Row): number {
    for (const name of this.#stored.keys) {
      const hasNull = a[name] === null || b[name] === null;
      const order = hasNull ? compared(compoundKey(a, [name]), compoundKey(b, [name])) : compared(a[name], b[name]);
      if (order !== 0) return order;
    }
    return 0;
  }
}

function isCount(max: number): boolean {
  return max === Infinity || (Number.isInteger(max) && max >= 0);
}

function pageOf(rows: readonly Row[], first: number, max: number): readonly Row[] {
  return first < 0 ? [] : rows.slice(first, first + max);
}

function isWithin(value: unknown, from: unknown, below: unknown): boolean {
  if (value === null) return false;
  return (from === undefined || compared(value, from) >= 0) && (below === undefined || compared(value, below) < 0);
}

/** Returns the first of `count` offsets that is reached, or `count`. All later ones must be reached too. */
function firstOf(count: number, isReached: (offset: number) => boolean): number {
  let [low, high] = [0, count];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isReached(middle)) high = middle;
    else low = middle + 1;
  }
  return low;
}
