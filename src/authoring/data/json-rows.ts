// Finds a table's columns in a list of objects, which a JSON file or the studio's code gives.
//
// `data-table.ts` calls it. Other fields are ignored, unless one looks like a misspelling of a column that the row lacks.
import { JSON_ORIGIN, type JsonOrigin } from '../../base/data-file.ts';
import { InvalidInputError } from '../../base/errors.ts';
import { headingKey, trimmedCell } from '../../base/sheet.ts';
import type { Columns } from '../../wire/columns.ts';
import { columnFinder, type GivenRow, type GivenRows, quoted } from './given-rows.ts';
import { isMisspelling } from '../../base/misspelling.ts';

export function jsonRows(list: readonly unknown[], columns: Columns): GivenRows {
  const origin = Reflect.get(list, JSON_ORIGIN) as JsonOrigin | undefined;
  if (origin?.refusal !== undefined) throw new InvalidInputError(origin.refusal);
  const columnOf = columnFinder(columns);
  const all = Array.from(list, (row) =>
    Object.entries(isObject(row) ? row : {}).map(([field, cell]) => ({ field, cell, name: columnOf(field) })),
  );
  const isApart = apartTest(all);
  const rows = all.map((given, number): GivenRow => {
    const fieldOf = (column?: string) => given.find(({ name }) => name !== undefined && name === column);
    return {
      cells: Object.fromEntries(Object.keys(columns).map((name) => [name, trimmed(fieldOf(name)?.cell)])),
      fault: isObject(list[number])
        ? faultIn(given, columns, origin?.repeatedIn(number), isApart)
        : 'must be an object with the columns',
      placeOf: (column) => origin?.placeOf(number, fieldOf(column)?.field) ?? `row ${number + 1} of the list`,
    };
  });
  return { rows, titles: [] };
}

interface GivenField {
  readonly field: string;
  /** The column that the field gives, if any. */
  readonly name: string | undefined;
}

function isObject(row: unknown): row is object {
  return typeof row === 'object' && row !== null && !Array.isArray(row);
}

/** A field that stands beside a column in any row means something else, as `maxAP` beside `maxHP`. */
function apartTest(rows: readonly (readonly GivenField[])[]): (field: string, column: string) => boolean {
  const known = new Map<string, boolean>();
  return (field, column) => {
    const key = `${column} ${field}`;
    const hasBoth = (row: readonly GivenField[]): boolean =>
      row.some((each) => each.field === field) && row.some(({ name }) => name === column);
    const isApart = known.get(key) ?? rows.some(hasBoth);
    known.set(key, isApart);
    return isApart;
  };
}

function trimmed(cell: unknown): unknown {
  if (Array.isArray(cell)) return cell.map(trimmed);
  return typeof cell === 'string' ? trimmedCell(cell) : cell;
}

function faultIn(
  given: readonly GivenField[],
  columns: Columns,
  repeated: string | undefined,
  isApart: (field: string, column: string) => boolean,
): string | undefined {
  const found = given.map(({ name }) => name);
  const twice = repeated ?? found.find((name, place) => name !== undefined && found.indexOf(name) < place);
  if (twice !== undefined) return `has ${quoted(twice)} twice. Delete one of them`;
  for (const missing of Object.keys(columns).filter((name) => !found.includes(name))) {
    const near = given.find(
      ({ field, name }) =>
        name === undefined && isMisspelling(headingKey(field), headingKey(missing)) && !isApart(field, missing),
    );
    if (near !== undefined)
      return `has ${quoted(near.field)}, but no "${missing}". Correct the name, or add "${missing}"`;
  }
  return undefined;
}
