// The plan of a table: its columns, key and indexes, said once. Everything else follows from it.
import type { Fact } from '../../wire/staff/audit-log.ts';
import type { RowRank } from '../../wire/personal.ts';
import type { PersonalMarks } from '../../wire/personal-marks.ts';
import type { Infer, Schema } from '../../wire/schema.ts';
import type { Value } from './slots.ts';

export type Fields = Readonly<Record<string, Schema<unknown>>>;
export type RowOf<Columns> = { readonly [Name in keyof Columns]: Infer<Columns[Name]> };
type NameIn<Columns> = Extract<keyof Columns, string>;

/** The fields of an object, or of the objects in a list, by name. */
export type InnerFields = Readonly<Record<string, InnerField>>;

export interface InnerField {
  readonly was: string | undefined;
  /** The value in objects that are older than the field. */
  readonly initial: unknown;
  readonly inner: InnerFields | undefined;
}

export interface Plan<Columns, Key extends keyof Columns = keyof Columns> {
  readonly name: string;
  /** In the order in which they are saved. */
  readonly columns: Columns;
  /**
   * There is one row for each value, and it never changes. Several columns make one key together: rows are then found by the
   * `compoundKey` of them.
   */
  readonly key: Key | readonly Key[];
  /** Each row belongs to the player in this column, and moves between shards with their slot. */
  readonly owner?: NameIn<Columns>;
  /** It's a record of held goods whose rows move with their players' slots. */
  readonly isInSlots?: boolean;
  /** These columns hold the bags of each row. */
  readonly bags?: readonly NameIn<Columns>[];
  /** No two rows have the same value; any number may have `null`. */
  readonly unique?: readonly NameIn<Columns>[];
  /** Rows are found by value, in the order of insertion. */
  readonly by?: readonly NameIn<Columns>[];
  /** Rows are found by each of several values, which must depend on the row alone. */
  readonly many?: Readonly<Record<string, (row: RowOf<Columns>) => readonly Value[]>>;
  /** The columns that the functions in `many` read, so that a change of others costs less: all, unless it says. */
  readonly manyOf?: readonly NameIn<Columns>[];
  /** Rows are read from one value to another; those with `null` are left out. */
  readonly ordered?: readonly NameIn<Columns>[];
  /** Indexes that sort rows by several columns, by name. Rows with `null` in one of them are left out. */
  readonly compound?: ReadonlyMap<string, readonly string[]>;
  /**
   * Rows are often read in the order of their keys. Without it a change costs less, and the first to read them so waits until they
   * are sorted: half a second for a million.
   */
  readonly isOrdered?: boolean;
  /**
   * A column of times, or `null`: the earliest is the table's `dueMs`. The times are saved behind the rows as
   * `world/sagas/timers` does, each with the number in `of`, or with `isInRow` like every other column. With `isBehind` as well
   * they are saved both ways, as some older features do.
   */
  readonly timer?: {
    readonly column: NameIn<Columns>;
    readonly of: NameIn<Columns>;
    readonly isInRow?: boolean;
    readonly isBehind?: boolean;
  };
  /** It has one row, which is saved without a number of rows and without its key. Until it is written, it has the defaults. */
  readonly isSingle?: boolean;
  /** The columns that the archive has besides the key: all unless it says. With an empty list it has no row of the table. */
  readonly told?: readonly NameIn<Columns>[];
  /** What the archive has of a row, if that is no column of it. */
  archived?(row: RowOf<Columns>): Fact['row'];
  /** Returns a row's rank in each compound index, for staff. `table` is the table that has this plan. */
  ranksOf?(table: unknown, row: RowOf<Columns>): readonly RowRank[];
  /** Columns that say something of players: exports and erasures find rows by them. */
  readonly personal?: PersonalMarks;
  /** Erasures go by these marks in place of `personal`. They also have each `t.text` of a studio, and each author. */
  readonly erased?: PersonalMarks;
  /** Returns the marks of one row, if rows differ. `personal` must then name a player without an index. */
  personalOf?(row: RowOf<Columns>): PersonalMarks;
  /** What rows have in a column that is younger than they are: constants. */
  readonly defaults?: Partial<RowOf<Columns>>;
  /** The names that columns had before, and that of the table: their values stay. */
  readonly was?: Partial<Readonly<Record<NameIn<Columns>, string>>>;
  readonly wasNamed?: string;
  /** The author deletes the values of these columns, and of these fields as `column.field`. */
  readonly removedColumns?: readonly string[];
  /** The fields of the objects in a column. */
  readonly inner?: Readonly<Record<string, InnerFields | undefined>>;
  /**
   * Whether rows are frozen, with lists and objects in them, so that nobody can change one in place: always, except in stock
   * features. Their authors know this, and their hot path saves 0.1 microseconds a row.
   */
  readonly isFrozen?: boolean;
  /** Each byte counts so much against a player's share of storage. By default it's 1. */
  readonly shareWeight?: number;
  /** Saves memory, and makes each read slower: see `row-packing.ts`. Only for rows that aren't frozen. */
  readonly isPacked?: boolean;
}

/** The columns of the key. */
export function keysOf({ key }: Pick<Plan<Fields>, 'key'>): readonly string[] {
  return typeof key === 'string' ? [key] : key;
}

/** That of its column, or of several with a slash between them: such a name stands for all of them in an index. */
export function keyName(plan: Pick<Plan<Fields>, 'key'>): string {
  return keysOf(plan).join('/');
}

/** A table keeps a compound index under the names of its columns. So the index survives a change of its own name. */
export function compoundName(columns: readonly string[]): string {
  return JSON.stringify(columns);
}

/** The columns of each compound index, by `compoundName`. */
export function compoundsOf({ compound }: Plan<Fields>): ReadonlyMap<string, readonly string[]> {
  return new Map([...(compound?.values() ?? [])].map((columns) => [compoundName(columns), columns]));
}

/** What rows are ordered by. */
export function ordersOf(plan: Plan<Fields>): readonly string[] {
  const { ordered = [], isOrdered = false } = plan;
  const single = isOrdered ? [...new Set([keyName(plan), ...ordered])] : ordered;
  return plan.compound === undefined ? single : [...single, ...compoundsOf(plan).keys()];
}
