// Checks all rows of a data file against the table's columns, and reports the mistakes together.
//
// `data-table.ts` calls it. A designer then fixes a file in one go.
import { InvalidInputError } from '../../base/errors.ts';
import type { Columns, Trait } from '../../wire/columns.ts';
import { type DecimalMark, markShownBy, type Notation } from './cell-numbers.ts';
import { hasNumbers, valueOfCell } from './cell-values.ts';
import { type GivenRow, type GivenRows, quoted } from './given-rows.ts';

export type DataRow = Readonly<Record<string, unknown>>;

/** The check ends after this many mistakes. */
export const FAULTS_MAX = 10;

/** Returns frozen rows. Throws `InvalidInputError` with a line for each mistake. */
export function checkedRows({ rows, titles }: GivenRows, columns: Columns, stated?: DecimalMark): readonly DataRow[] {
  const notation = { mark: stated ?? markShownBy(numberCells(rows, columns)), isStated: stated !== undefined };
  // Sorting a whole sheet moves its heading down among the rows.
  const faults = titles
    .filter((title) => readRow(title, columns, notation).faults.length === 0)
    .map((title) => `${title.placeOf()} looks like a row of the table. Move it below the heading, or delete it.`);
  const repeatsIn = repeatFinder(columns);
  const checked: DataRow[] = [];
  for (const given of rows) {
    if (faults.length > FAULTS_MAX) break;
    const read = readRow(given, columns, notation);
    faults.push(...(read.faults.length > 0 ? read.faults : repeatsIn(read.row, given)));
    checked.push(read.row);
  }
  if (faults.length === 0) return frozen(checked);
  throw mistakesError(faults);
}

/** Returns an error with a line for each of the first mistakes. */
export function mistakesError(faults: readonly string[]): InvalidInputError {
  const more = faults.length > FAULTS_MAX ? ['The file has more mistakes.'] : [];
  return new InvalidInputError([...faults.slice(0, FAULTS_MAX), ...more].join('\n'));
}

export function namesWith(columns: Columns, trait: Trait): readonly string[] {
  return Object.keys(columns).filter((name) => columns[name]?.['~column'].traits.includes(trait));
}

function numberCells(rows: readonly GivenRow[], columns: Columns): readonly string[] {
  return Object.entries(columns)
    .filter(([, column]) => hasNumbers(column['~column']))
    .flatMap(([name]) => rows.map(({ cells }) => cells[name]))
    .filter((cell) => typeof cell === 'string');
}

function readRow(given: GivenRow, columns: Columns, notation: Notation): { row: DataRow; faults: readonly string[] } {
  if (given.fault !== undefined) return { row: {}, faults: [`${given.placeOf()}: this ${given.fault}.`] };
  const row: Record<string, unknown> = {};
  const faults: string[] = [];
  for (const [name, column] of Object.entries(columns)) {
    const cell = given.cells[name];
    try {
      row[name] = valueOfCell(cell, column['~column'], notation);
    } catch (cause) {
      if (!(cause instanceof InvalidInputError)) throw cause;
      const found = cell === undefined ? 'missing' : cell === '' ? 'empty' : quoted(cell);
      faults.push(`${given.placeOf(name)}: ${name} is ${found}, but ${cause.message}.`);
    }
  }
  return { row, faults };
}

/** Returns a function that reports each key and unique value that an earlier row had. */
function repeatFinder(columns: Columns): (row: DataRow, given: GivenRow) => readonly string[] {
  const groups = [namesWith(columns, 'key'), ...namesWith(columns, 'unique').map((name) => [name])]
    .filter((names) => names.length > 0)
    .map((names) => ({ names, seen: new Map<string, GivenRow>() }));
  return (row, given) =>
    groups.flatMap(({ names, seen }) => {
      const values = names.map((name) => row[name]);
      const text = JSON.stringify(values);
      const first = seen.get(text);
      if (first === undefined) {
        if (!values.includes(null)) seen.set(text, given);
        return [];
      }
      const shown = names.map((name) => `${name} ${quoted(row[name])}`).join(' with ');
      return [`${given.placeOf(names[0])}: ${shown} is already in ${first.placeOf()}. Change or delete one row.`];
    });
}

/** A rule that changed a row would change it on one server only. */
export function frozen<Value>(value: Value): Value {
  if (typeof value !== 'object' || value === null) return value;
  for (const inner of Object.values(value)) frozen(inner);
  return Object.freeze(value);
}
