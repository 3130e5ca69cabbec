// Lets a row take the progress of its timers along to another log.
import type { AnyRow } from '../tables/row-form.ts';
import type { Table } from '../tables/table.ts';
import type { CarriedTimers } from './carried-values.ts';

/** A feature has it if it keeps the progress of its timers outside the rows. */
export interface MovingTimers {
  /** Forgets the timers of a row that leaves, and returns them. */
  leave(table: Table<AnyRow>, row: AnyRow): CarriedTimers | undefined;
  arrive(table: Table<AnyRow>, row: AnyRow, timers: CarriedTimers): void;
}
