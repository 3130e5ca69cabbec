// Defines what a restore needs to know of a feature whose whole state lies in tables.
//
// `authoring/staff/row-keeping.ts` implements it. `host/checkpoints` uses it to give single rows their newest state.
import type { AnyRow } from '../tables/row-form.ts';
import type { Value } from '../tables/slots.ts';
import type { Table } from '../tables/table.ts';
import type { MovingTimers } from '../partitions/moving-timers.ts';

export interface TimedRow {
  readonly table: string;
  readonly key: Value;
}

export interface RowKeeping<State = unknown> {
  /** Leaves out the tables that record row numbers and timers. */
  tables(state: State): readonly Table[];
  timers(state: State): MovingTimers | undefined;
  /** The result must get each written row of the other tables, in order. It returns the row whose timer has moved. */
  followTimers(state: State): (row: AnyRow, table: string) => TimedRow | undefined;
  /** Makes `restored` give out no row number that `newest` has given out. `formerName` takes a table's name in `newest`. */
  continueNumbers(restored: State, newest: State, formerName: (table: string) => string): void;
}
