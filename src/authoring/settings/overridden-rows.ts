// Builds a sheet as rules see it while some of its cells are overridden, with its keys and indexes.
//
// `settings-reader.ts` calls it. The result depends only on the overrides, so all logs of a process share it.
import { DataRows } from '../data/data-rows.ts';
import type { OverridableSheet } from '../data/overridable-sheet.ts';

/** A later override of the same cell wins. */
export type Override = readonly [place: number, column: string, value: unknown];

/** A sheet keeps this many versions, and then forgets the oldest. They share the rows that nobody overrides. */
const VERSIONS_MAX = 8;

const versions = new WeakMap<OverridableSheet, Map<string, DataRows>>();

export function overriddenRows(sheet: OverridableSheet, overrides: readonly Override[]): DataRows {
  const known = versions.get(sheet) ?? new Map<string, DataRows>();
  const key = JSON.stringify(overrides);
  const found = known.get(key) ?? build(sheet, overrides);
  known.delete(key);
  versions.set(sheet, known.set(key, found));
  if (known.size > VERSIONS_MAX) known.delete(known.keys().next().value ?? key);
  return found;
}

function build({ file }: OverridableSheet, overrides: readonly Override[]): DataRows {
  const rows = [...file.rows];
  for (const [place, column, value] of overrides) rows[place] = Object.freeze({ ...rows[place], [column]: value });
  return new DataRows(Object.freeze(rows), file.columns, file.origin);
}
