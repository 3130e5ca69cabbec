// Reads an owned table as one realm has it: with the rows of its lent slots, and without those of borrowed ones.
//
// `authoring/homes/owner-watch.ts` makes one for each list. Few slots are away at once, so it corrects each answer of
// the table's own indexes. It stores nothing, and a write costs no more than without it.
import { indexedValue } from '../tables/compound-key.ts';
import type { Bounds } from '../tables/ordered-index.ts';
import { compoundsOf, keyName } from '../tables/plan.ts';
import type { AnyRow as Row } from '../tables/row-form.ts';
import type { Value } from '../tables/slots.ts';
import type { ReadRange } from '../tables/table-reader.ts';
import type { PartOfRows, Table } from '../tables/table.ts';

/** Lists, ranks and counts need only this much of a table. */
export type ListedRows = Pick<
  Table<Row>,
  'name' | 'plan' | 'size' | 'keyOf' | 'by' | 'count' | 'inOrder' | 'countBefore' | 'dependsOn'
>;

export interface Corrections {
  /** These rows belong to the realm, but the table lacks them. */
  readonly lent: readonly Row[];
  /** The table has these rows of other realms. */
  readonly borrowed: readonly Row[];
}

/** Without a key, it comes before all rows with its value. */
interface Position {
  readonly value: Value;
  readonly key?: Value | undefined;
}

interface Placed extends Position {
  readonly row: Row;
}

type PlacedCorrections = Readonly<Record<keyof Corrections, readonly Placed[]>>;

export class RealmRows implements ListedRows {
  readonly name: string;
  readonly plan: ListedRows['plan'];
  readonly #table: Table<Row>;
  readonly #corrections: Corrections;
  readonly #byIndex = new Map<string, PlacedCorrections>();

  constructor(table: Table<Row>, corrections: Corrections) {
    this.name = table.name;
    this.plan = table.plan;
    this.#table = table;
    this.#corrections = corrections;
  }

  get size(): number {
    return this.#table.size + this.#corrections.lent.length - this.#corrections.borrowed.length;
  }

  keyOf(row: Row): Value {
    return this.#table.keyOf(row);
  }

  dependsOn(index: string, range: ReadRange): void {
    this.#table.dependsOn(index, range);
  }

  /** Sorts by key, because each loan changes the order of insertion. */
  by(column: string, value: Value, part?: PartOfRows<Row>): Row[] {
    const lent = this.#corrections.lent.filter((row) => row[column] === value);
    const all = this.#placed(keyName(this.plan), [...this.#withoutBorrowed(this.#table.by(column, value)), ...lent]);
    const rows = all.sort(compare).map(({ row }) => row);
    return rows.filter((row) => part?.from?.(row) ?? true).slice(0, part?.max);
  }

  count(column: string, value: Value): number {
    const countIn = (rows: readonly Row[]): number => rows.filter((row) => row[column] === value).length;
    return this.#table.count(column, value) + countIn(this.#corrections.lent) - countIn(this.#corrections.borrowed);
  }

  countBefore(index: string, value: Value | undefined, key?: Value): number {
    const isBefore = (each: Placed): boolean => value === undefined || compare(each, { value, key }) < 0;
    return this.#table.countBefore(index, value, key) + this.#surplus(index, isBefore);
  }

  inOrder(index: string = keyName(this.plan), bounds: Bounds = {}): Row[] {
    const { offset = 0, max = Infinity, isDescending } = bounds;
    const corrections = this.#correctionsIn(index);
    const lent = corrections.lent.filter((each) => isWithin(each, bounds));
    if (lent.length + corrections.borrowed.length === 0) return this.#table.inOrder(index, bounds);
    // The page lies within these rows, wherever the lent and borrowed ones sort.
    const skipped = Math.max(0, offset - lent.length);
    const count = Math.max(0, Math.ceil(max));
    const wider = { ...bounds, offset: skipped, max: offset - skipped + count + corrections.borrowed.length };
    const stored = this.#table.inOrder(index, wider);
    const [first] = this.#placed(index, stored.slice(0, 1));
    const inTurn = (a: Position, b: Position): number => (isDescending ? compare(b, a) : compare(a, b));
    const isSkipped = (each: Placed): boolean => skipped > 0 && (first === undefined || inTurn(each, first) < 0);
    const start = offset - skipped - this.#surplus(index, (each) => isWithin(each, bounds) && isSkipped(each));
    return [...this.#placed(index, this.#withoutBorrowed(stored)), ...lent.filter((each) => !isSkipped(each))]
      .sort(inTurn)
      .slice(start, start + count)
      .map(({ row }) => row);
  }

  /** Returns how many more of these rows the realm has than the table. */
  #surplus(index: string, matches: (each: Placed) => boolean): number {
    const { lent, borrowed } = this.#correctionsIn(index);
    return lent.filter(matches).length - borrowed.filter(matches).length;
  }

  #withoutBorrowed(rows: readonly Row[]): readonly Row[] {
    const { owner = '' } = this.plan;
    const guests = new Set(this.#corrections.borrowed.map((row) => row[owner]));
    return rows.filter((row) => !guests.has(row[owner]));
  }

  #correctionsIn(index: string): PlacedCorrections {
    const { lent, borrowed } = this.#corrections;
    const placed = this.#byIndex.get(index) ?? {
      lent: this.#placed(index, lent),
      borrowed: this.#placed(index, borrowed),
    };
    this.#byIndex.set(index, placed);
    return placed;
  }

  /** No index has a row with `null`. */
  #placed(index: string, rows: readonly Row[]): Placed[] {
    if (rows.length === 0) return [];
    const [columns, isKey] = [compoundsOf(this.plan).get(index), index === keyName(this.plan)];
    return rows.flatMap((row) => {
      const key = this.keyOf(row);
      const values = columns?.map((name) => row[name] as Value);
      const value = isKey ? key : values === undefined ? (row[index] as Value) : indexedValue(values);
      return value === null ? [] : { row, key, value };
    });
  }
}

function isWithin(each: Placed, { from, afterKey, below }: Bounds): boolean {
  if (below !== undefined && compare(each, { value: below }) > 0) return false;
  return from === undefined || compare(each, { value: from, key: afterKey }) > 0;
}

function compare(a: Position, b: Position): number {
  return compareValues(a.value, b.value) || (b.key === undefined ? 1 : compareValues(a.key, b.key));
}

function compareValues(a: unknown, b: unknown): number {
  return Number((a as number) > (b as number)) - Number((a as number) < (b as number));
}
