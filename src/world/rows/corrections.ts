// Corrections of rows by staff: which features allow them, and what they are asked.
//
// `authoring` makes such features. Gateways ask before they have a log change a row.
import type { RestoredRow } from '../../wire/staff/row-search.ts';
import type { EditableColumns } from '../../wire/staff/support-questions.ts';
import type { Feature } from '../core/feature.ts';
import type { Fields, Plan } from '../tables/plan.ts';

/** A sentence of this length fits a refusal in any script. */
export const SENTENCE_MAX = 160;

export interface Correction {
  /** As its feature calls it. */
  readonly table: string;
  /** The row as it was seen. */
  readonly before: Readonly<Record<string, unknown>>;
  /** The columns to change; `null` deletes the row. */
  readonly set: Readonly<Record<string, unknown>> | null;
  readonly nowMs: number;
}

/** Only a studio's linearizable and regional features have this. `all` has at least the features of their log. */
export interface Restorable {
  /** Its rules use goods, or reach something outside their log that may. */
  readonly mayMoveGoods: boolean;
  /** Returns why no row of the table can go back. */
  tableFault(table: string, all: readonly Feature[]): string | undefined;
  rowFault(table: string, row: RestoredRow, all: readonly Feature[], nowMs: number): string | undefined;
}

export interface Correctable {
  /** Describes the author's tables, by the names that rules use. */
  readonly plans: ReadonlyMap<string, Plan<Fields>>;
  /** Why a row can't be changed so, in a sentence; `undefined` if it can. */
  editFault(correction: Correction): string | undefined;
  editableColumns(table: string): EditableColumns;
  /** Whom a row is about: nobody corrects rows of their own players. */
  playersIn(table: string, row: Correction['before']): readonly number[];
}
