// `dataTable`: designers' data from a CSV or JSON file, as a typed table that rules can only read.
//
// A world file calls it while it loads, so a bad cell fails the load and the world keeps its code. A replay calls it
// again. So kept code must get the same rows, and a new check calls `refuseNewCode`.
import { type CsvCells, type CsvFile, noteDataTable } from '../../base/data-file.ts';
import { InvalidInputError } from '../../base/errors.ts';
import type { Columns, Named, ValueOf } from '../../wire/columns.ts';
import { type Impossible, type KeyOf, mustBeColumns } from '../core/table.ts';
import type { DecimalMark } from './cell-numbers.ts';
import { checkedRows, namesWith } from './checked-rows.ts';
import { csvRows } from './csv-rows.ts';
import { DataRows } from './data-rows.ts';
import type { GivenRows } from './given-rows.ts';
import { jsonRows } from './json-rows.ts';
import { OverridableSheet } from './overridable-sheet.ts';

/** A read-only table of designers' data. `dataTable()` makes one. Its rows keep the order of the file. */
export interface DataTable<Row = unknown, Key = never, Found = never> extends Iterable<Readonly<Row>> {
  /** The table's columns, by name. */
  readonly columns: Columns;
  /** The number of rows. */
  readonly count: number;
  /** Returns the row with this key, or `undefined`. With several key columns, pass an object with all of them. */
  readonly get: [Key] extends [never]
    ? Impossible<'this table has no key: write .key behind a column'>
    : (key: KeyOf<Row, Key>) => Readonly<Row> | undefined;
  /** Returns all rows. */
  all(): readonly Readonly<Row>[];
  /** Returns the rows that have `value` in a column with `.index` or `.unique`. */
  by<Name extends Found & keyof Row>(column: Name, value: Row[Name]): readonly Readonly<Row>[];
  /**
   * Fails the load unless each value of `column` is a key of `target`, or is in `except`. It checks each value of a
   * list, and skips empty cells. `'drops.kind'` names a field of objects. Returns this table.
   */
  refersTo(
    target: Pick<DataTable, 'columns' | 'count'>,
    column: (keyof Row & string) | `${keyof Row & string}.${string}`,
    options?: { readonly except?: readonly (string | number)[] },
  ): this;
  /** Fails the load unless each object of this type on the maps has a key of this table as its name. Returns this table. */
  describes(maps: { readonly '~atlas': unknown }, type: string): this;
}

/** The options of `dataTable`. */
export interface DataOptions {
  /** Decides whether `1,200` is 1200 or 1.2. Without it, the file's other numbers must show the mark. */
  readonly decimalMark?: DecimalMark;
}

/** A table with the option `overridable`. Rules read those columns through `settings()`. */
export interface OverridableTable<Row = unknown, Key = never, Found = never, Live = never> extends DataTable<
  {
    [Name in keyof Row]: Name extends Live
      ? Impossible<'staff can override it: read this table through settings()'>
      : Row[Name];
  },
  Key,
  Exclude<Found, Live>
> {
  /** The table as `settings()` gives it to rules. It's only a type. */
  readonly '~overridable': { readonly table: DataTable<Row, Key, Found>; readonly cells: Pick<Row, Live & keyof Row> };
}

/**
 * Makes a read-only table from an imported CSV file, or from a list of objects such as an imported JSON file. Throws
 * `InvalidInputError` with the file, line and column of each bad cell.
 */
export function dataTable<C extends Columns>(
  rows: CsvFile | readonly object[],
  columns: C,
  options?: DataOptions,
): DataTable<{ [Name in keyof C]: ValueOf<C[Name]> }, Named<C, 'key'>, Named<C, 'index'>>;
/** Makes a table in which staff can override the cells of some columns, such as prices. List it in `settings()`. */
export function dataTable<C extends Columns, const Live extends Exclude<keyof C & string, Named<C, 'key' | 'unique'>>>(
  rows: CsvFile | readonly object[],
  columns: C,
  options: DataOptions & { readonly overridable: readonly Live[] },
): OverridableTable<{ [Name in keyof C]: ValueOf<C[Name]> }, Named<C, 'key'>, Named<C, 'index'>, Live>;
export function dataTable(
  rows: CsvFile | readonly object[],
  columns: Columns,
  options?: DataOptions & { readonly overridable?: readonly string[] },
): unknown {
  if (Object.keys(mustBeColumns(columns)).length === 0) {
    throw new InvalidInputError('dataTable needs columns, such as { kind: t.text(32).key, price: t.int }');
  }
  const { decimalMark, overridable, ...unknown } = options ?? {};
  if (Object.keys(unknown).length > 0 || ![undefined, '.', ','].includes(decimalMark)) {
    throw new InvalidInputError("dataTable has two options: decimalMark, which is '.' or ',', and overridable");
  }
  const checked = checkedRows(givenIn(rows, columns), columns, decimalMark);
  noteDataTable({ given: rows, rows: checked });
  const name = 'file' in rows ? rows.file : `the table of ${Object.keys(columns).slice(0, 3).join(', ')}`;
  const origin = { name, given: () => givenIn(rows, columns) };
  if (overridable === undefined) return new DataRows(checked, columns, origin);
  const sheet = new OverridableSheet({ rows: checked, columns, origin }, overridable);
  return new DataRows(sheet.guardedRows(), columns, origin, sheet);
}

function givenIn(rows: unknown, columns: Columns): GivenRows {
  if (Array.isArray(rows)) return jsonRows(rows, columns);
  const fields: Readonly<Record<string, unknown>> = typeof rows === 'object' ? { ...rows } : {};
  if (fields['kind'] === 'csv' && Array.isArray(fields['readings'])) return csvRows(rows as CsvCells, columns);
  const advice = adviceFor(fields, columns);
  throw new InvalidInputError(`dataTable takes an imported CSV file, or a list of objects. ${advice}.`);
}

function adviceFor(fields: Readonly<Record<string, unknown>>, columns: Columns): string {
  const list = Object.keys(fields).find((name) => Array.isArray(fields[name]));
  if (list !== undefined) return `Pass the list in its field "${list}"`;
  const hasRows = Object.values(fields).some((row) => typeof row === 'object' && row !== null);
  if (!hasRows) return "Write import rows from './items.csv'";
  const [key = 'key'] = namesWith(columns, 'key');
  return `For a row under each key, pass Object.entries(rows).map(([${key}, row]) => ({ ...row, ${key} }))`;
}
