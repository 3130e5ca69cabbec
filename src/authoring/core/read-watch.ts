// Shows a listener what a rule reads.
//
// `rows.ts` and `rule-layers.ts` report here. `pending/unsettled-reads.ts` listens, but only while a rule of the log
// waits for the economy. Tables and layers are named as `feature.part`.
import type { LatLon } from '../../base/earth.ts';
import type { Value } from '../../world/tables/slots.ts';
import type { Table } from '../../world/tables/table.ts';

type Row = Readonly<Record<string, unknown>>;

export interface ReadWatch {
  finds(table: Table<Row>, key: Value): void;
  /** The rule lists or counts rows. Without `index`, it takes the whole table. Without `value`, it takes any value. */
  searches(table: Table<Row>, index?: string, value?: unknown): void;
  /** Returns the row that the rule gets in place of this one. It has the same values. */
  gives(table: Table<Row>, row: Row): Row;
  /** The rule runs because of this column of the row. */
  startsAt(table: Table<Row>, key: Value, column: string): void;
  looksAround(table: Table<Row>, place: LatLon, metres: number): void;
  findsTile(layer: string, at: Readonly<Record<'map' | 'x' | 'y', number>>): void;
}

export const reading: { watch: ReadWatch | undefined } = { watch: undefined };
