// What a feature is at run time: its parts, and the functions that its author wrote.
//
// `feature.ts` collects it step by step, `world.ts` makes today's `Feature` of it.
import type { EventShape } from '../wire/events.ts';
import type { NeededStates } from '../world/feature.ts';
import type { Fields, Plan } from '../world/tables/plan.ts';
import type { Answered } from './call.ts';
import type { Guarantee, Parts } from './context.ts';
import type { Spending, Taken } from './takes.ts';

/** A call as its author wrote it, without its types. */
export interface Run {
  (context: object, args?: unknown): unknown;
  readonly args?: Taken;
  /** `undefined` where the compiler alone knows it. */
  readonly answered?: Answered | undefined;
  spends?(args: unknown): Spending;
}
export type Runs = Readonly<Record<string, Run>>;

/** Callers other than players. */
export type OutsideCaller = 'operator' | 'service';

/** Work at the times of a column, named `table.column`. */
export interface DueRun {
  readonly at: string;
  /** How many metres it looks around; absent where it needs no look. */
  readonly sees?: number | undefined;
  /** It runs when a player comes within so many metres, and at no time. */
  readonly metres?: number;
  run(context: object, row: object): unknown;
}

/** An event of another feature, or one with a shape of its own, and what to do with it. */
export interface TakenRun {
  readonly from?: SomeFeature;
  readonly event: string;
  readonly shape?: EventShape<unknown>;
  /** The call that leads to it, in another log: for the audit log. */
  readonly by?: string | undefined;
  run(context: object, value: unknown): unknown;
}

/** How a table was saved before it was described by columns. */
export interface SavedTable<Row = never, Tables = never> {
  /** Its name in the archive. */
  readonly name: string;
  /** The columns that the archive has besides the key: all, unless you say. */
  readonly told?: readonly string[];
  /** What the archive has of a row, if that is no column of it. */
  archived?(row: Row, tables: Tables): Readonly<Record<string, number | string>>;
  /** What the archive keeps of a row that is deleted: nothing, unless you say. */
  archivedLast?(row: Row): Readonly<Record<string, number | string>>;
  /** The columns by which `range` is asked, besides the key and the timer: all with an index, unless you say. Each costs time. */
  readonly ordered?: readonly string[];
  /** The columns that `foundBy` reads, so that a change of others costs less: all, unless you say. */
  readonly manyOf?: readonly string[];
  /** Saved as the values of its one row, without its key. Until it is written, they are the defaults. */
  readonly isSingle?: boolean;
  /** Those that were saved in other bytes than columns are, perhaps with what the features that this one needs know. */
  readonly columns?: Fields | ((needed: NeededStates) => Fields);
  /**
   * Its times are saved behind the rows, as `Timers` does, each with the number in `of`. `isInRow`: in the rows as well.
   */
  readonly timer?: { readonly column: string; readonly of: string; readonly isInRow?: boolean };
}

/** The state of a feature that was written by hand before. */
export interface SavedState {
  readonly version: number;
  readonly tables: Readonly<Record<string, SavedTable>>;
  /** How many due rows one entry of the log sees to, if that was another number than today. */
  readonly duePerEntry?: number | undefined;
}

/** How a stock feature keeps a table in memory. This changes neither its answers nor its saved bytes. */
export type Storage = Pick<Plan<Fields>, 'isPacked' | 'ordered'>;

export interface FeaturePlan {
  /** By table. Only stock features have it. */
  readonly storage?: Readonly<Record<string, Storage>>;
  /** Says which corrections apply to the feature: see `base/api-level.ts`. */
  readonly apiLevel: number;
  readonly guarantee: Guarantee;
  readonly parts: Parts;
  readonly commands: Runs;
  readonly queries: Runs;
  /** Who makes each call. */
  readonly callers: Readonly<Record<string, 'player' | OutsideCaller>>;
  /** What players who come and go bring about. */
  readonly joined: readonly Run[];
  readonly left: readonly Run[];
  /** The name that it had before. */
  readonly formerly: string | undefined;
  /** `undefined` where the state has the form that follows from the tables. */
  readonly saved: SavedState | undefined;
  readonly due: readonly DueRun[];
  readonly taken: readonly TakenRun[];
  /** Its rows are neither frozen nor kept in the order of their keys: see the plan of a table. */
  readonly isStock?: boolean;
}

/** Any feature of this form. */
export interface SomeFeature {
  readonly kind: 'feature';
  readonly guarantee: Guarantee;
  readonly parts: Parts;
  readonly '~plan': FeaturePlan;
}
