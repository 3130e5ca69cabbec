// Describes an imported data file, as `dataTable` receives it, and collects the tables that a load makes.
//
// `adapters/node/code/data-imports.ts` makes these values. Worlds keep them with their code, so their shape can only grow.
import type { Sheet } from './sheet.ts';

/** The default export of a `.csv` or `.tsv` file. Pass it to `dataTable`. */
export interface CsvFile {
  readonly kind: 'csv';
  /** The file's path, for messages. */
  readonly file: string;
}

export interface CsvCells extends CsvFile {
  /** One for each delimiter that the file may have. Only the table's columns show which is right. */
  readonly readings: readonly Sheet[];
}

/** Lists from a JSON file have a `JsonOrigin` under this hidden key. Kept code has none, so it must not change a row. */
export const JSON_ORIGIN: unique symbol = Symbol.for('bluemarble.json-origin');

export interface JsonOrigin {
  /** Says why no table may take this list. Other code may still use it. */
  readonly refusal: string | undefined;
  /** Returns the file, line and column of a row, or of one of its fields. */
  placeOf(row: number, field?: string): string;
  /** Returns a field that the row has twice. `JSON.parse` silently takes the last. */
  repeatedIn(row: number): string | undefined;
}

/** A table that `dataTable` has made. */
export interface MadeTable {
  /** The imported CSV file, or the list of objects. */
  readonly given: unknown;
  readonly rows: readonly object[];
}

let madeInLoad: MadeTable[] | undefined;

export function noteDataTable(table: MadeTable): void {
  madeInLoad?.push(table);
}

/** Runs `load`, and adds each table that it makes to `made`. */
export function collectDataTables<Loaded>(made: MadeTable[], load: () => Loaded): Loaded {
  const before = madeInLoad;
  madeInLoad = made;
  try {
    return load();
  } finally {
    madeInLoad = before;
  }
}
