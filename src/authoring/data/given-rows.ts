// The rows of a data file before their cells are checked, and the places that messages name.
//
// `csv-rows.ts` and `json-rows.ts` make them for `data-table.ts`.
import { headingKey } from '../../base/sheet.ts';
import type { Columns } from '../../wire/columns.ts';

const SHOWN_CHARS_MAX = 60;

export interface GivenRow {
  /** By the name of the column. */
  readonly cells: Readonly<Record<string, unknown>>;
  /** A sentence about the row as a whole. It lacks its subject. */
  readonly fault: string | undefined;
  /** Returns the file and the line of the row, or also the column of a cell. */
  placeOf(column?: string): string;
}

export interface GivenRows {
  readonly rows: readonly GivenRow[];
  /** The rows above the heading that have several cells. They're skipped, unless they fit the columns. */
  readonly titles: readonly GivenRow[];
}

/** Returns a function that finds the column of a heading. A column also answers to the name in its `.was()`. */
export function columnFinder(columns: Columns): (heading: string) => string | undefined {
  const names = new Map<string, string>();
  for (const [name, { '~column': facts }] of Object.entries(columns)) {
    if (facts.formerly !== undefined) names.set(headingKey(facts.formerly), name);
  }
  for (const name of Object.keys(columns)) names.set(headingKey(name), name);
  return (heading) => (Object.hasOwn(columns, heading) ? heading : names.get(headingKey(heading)));
}

/** Quotes a value for a message, on one short line. */
export function quoted(value: unknown): string {
  const text = JSON.stringify(value) ?? String(value);
  return text.length > SHOWN_CHARS_MAX ? `${text.slice(0, SHOWN_CHARS_MAX)}…` : text;
}
