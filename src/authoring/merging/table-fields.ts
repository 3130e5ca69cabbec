// Says where the CRDT store keeps the tables and columns of a feature, and erases those that today's code lacks.
//
// The store finds a value by the name and type of its table and column. So a change of either hides the value.
import { branchOf } from '../../protocols/crdt/dot-store.ts';
import { type Fields, type Struct, structOf } from '../../protocols/crdt/index.ts';
import type { State } from '../../protocols/crdt/state.ts';
import { formOf } from '../../wire/schema.ts';
import { kindOf } from '../../world/tables/changed-columns.ts';
import type { TableFields } from '../../world/convergent/feature.ts';
import type { SomeParts } from '../core/some-part.ts';
import { having, type Table } from '../core/table.ts';
import { EXISTS, MergedTable, mergedRow, mergedType } from './merged-table.ts';

/** `tables` are those among the parts. */
export function tableFieldsOf(parts: SomeParts, tables: readonly (readonly [string, Table])[]): TableFields {
  const type = structOf(Object.fromEntries(tables.map(([part, { columns }]) => [part, mergedType(columns)])));
  const placed = tables.map(([part, table]) => {
    const fields = [...mergedRow(table.columns).keys].map(
      ([column, key]) => [column, placeOf(type.keys.get(part), key)] as const,
    );
    return { part, table, places: new Map(fields) };
  });
  const types = placed.flatMap(({ part, table, places }) => [
    [part, placeOf(type.keys.get(part), having(table, 'key').length)] as const,
    ...Object.entries(table.columns).flatMap(([column, { '~column': facts }]) =>
      places.has(column) ? [[`${part}.${column}`, `${places.get(column)} ${kindOf(formOf(facts.kept))}`] as const] : [],
    ),
  ]);
  const known = new Set(placed.flatMap(({ places }) => [...places.values()]));
  return {
    types: new Map(types),
    removed: [
      ...Object.keys(parts).filter((part) => parts[part]?.kind === 'removed'),
      ...tables.flatMap(([part, { removedColumns }]) => removedColumns.map((column) => `${part}.${column}`)),
    ],
    unknownIn: (state, places = placesIn(state)) => new Set([...places].filter((place) => !known.has(place))),
    erase(state, hidden, { player, replica }) {
      for (const { part, table, places } of placed) {
        const isHidden = (column: string): boolean => hidden.has(places.get(column) ?? '');
        if (![...places.keys()].some(isHidden)) continue;
        const rows = (type.at(state) as Struct<Fields>).at(part);
        const merged = new MergedTable({ ...table, name: part, rows, changer: { replica, nowMs: 0 } });
        merged.erase(player, isHidden(EXISTS) ? undefined : isHidden);
      }
    },
  };
}

function placeOf(table: unknown, field: unknown): string {
  return JSON.stringify([table, field]);
}

function placesIn({ store }: State): ReadonlySet<string> {
  const places = new Set<string>();
  for (const [table, rows] of branchOf(store)) {
    const fields = new Set<unknown>();
    for (const row of branchOf(rows).values()) for (const field of branchOf(row).keys()) fields.add(field);
    for (const field of fields) places.add(placeOf(table, field));
  }
  return places;
}
