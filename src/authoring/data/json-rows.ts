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
  const rows = Array.from(list, (row, number): GivenRow => {
    const isObject = typeof row === 'object' && row !== null && !Array.isArray(row);
    const given = Object.entries(isObject ? row : {}).map(([field, cell]) => ({ field, cell, name: columnOf(field) }));
    const fieldOf = (column?: string) => given.find(({ name }) => name !== undefined && name === column);
    return {
      cells: Object.fromEntries(Object.keys(columns).map((name) => [name, trimmed(fieldOf(name)?.cell)])),
      fault: isObject ? faultIn(given, columns, origin?.repeatedIn(number)) : 'must be an object with the columns',
      placeOf: (column) => origin?.placeOf(number, fieldOf(column)?.field) ?? `row ${number + 1} of the list`,
    };
  });
  return { rows, titles: [] };
}

function trimmed(cell: unknown): unknown {
  if (Array.isArray(cell)) return cell.map(trimmed);
  return typeof cell === 'string' ? trimmedCell(cell) : cell;
}

function faultIn(
  given: readonly { readonly field: string; readonly name: string | undefined }[],
  columns: Columns,
  repeated: string | undefined,
): string | undefined {
  const found = given.map(({ name }) => name);
  const twice = repeated ?? found.find((name, place) => name !== undefined && found.indexOf(name) < place);
  if (twice !== undefined) return `has ${quoted(twice)} twice. Delete one of them`;
  for (const missing of Object.keys(columns).filter((name) => !found.includes(name))) {
    const near = given.find(
      ({ field, name }) => name === undefined && isMisspelling(headingKey(field), headingKey(missing)),
    );
    if (near !== undefined)
      return `has ${quoted(near.field)}, but no "${missing}". Correct the name, or add "${missing}"`;
  }
  return undefined;
}
