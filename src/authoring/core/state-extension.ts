// Lets a subject join each new state of a feature, whatever its parts are.
//
// `logged-feature.ts` lists the extensions, and `feature-state.ts` calls them in that order.
import type { NeededStates } from '../../world/core/feature.ts';
import type { Table as Stored } from '../../world/tables/table.ts';
import type { WatchedPart } from '../../world/watched/watched-parts.ts';
import type { Reached } from './due-rows.ts';
import type { Call } from './entry.ts';
import type { ReadRows, Row, RowFiller } from './rows.ts';
import type { Table } from './table.ts';
import type { Described } from './described.ts';
import type { UndoLog } from '../../world/tables/undo-log.ts';
import type { HeldTable } from '../../world/goods/held-rows.ts';

/** A table that stores a part. */
export interface OwnTable {
  readonly part: string;
  readonly table: Table;
  readonly stored: Stored<Row>;
}

/** A state that is being built, as extensions see it. */
export interface NewState {
  readonly feature: Described;
  readonly needed: NeededStates;
  readonly undoLog: UndoLog;
  readonly call: Call;
  readonly held: HeldTable | undefined;
  /** `views` has the objects by which commands, queries and other features reach a table's rows. */
  readonly tables: readonly (OwnTable & { readonly views: readonly ReadRows[] })[];
  readonly watched: Map<string, WatchedPart>;
  /** Add a member here to give it to each rule that writes. A part with the same name wins. */
  readonly members: Record<string, unknown>;
}

/** Serves a subject that concerns a whole feature, or any of its tables. Its methods never run for an entry. */
export interface StateExtension {
  /** Returns `undefined` unless the subject fills columns of this table. It may keep its counts in `reached`. */
  fillerOf?(table: OwnTable, call: Call, reached: Reached): RowFiller | undefined;
  /** Runs once all parts are open. The state gets the fields of the result. */
  open?(state: NewState): object | void;
}
