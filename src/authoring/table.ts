// Tables: `table({ … })` says what the rows of a feature are, and what its calls can do with them follows.
//
// `table` derives row, key and names once, and everything else reads those: the compiler has less to do, and its
// messages show plain rows. `Marks` are names with their trait, such as `time:endsAt`.
import { InvalidInputError } from '../base/errors.ts';
import { type Columns, type Named, type Shown, t, type Trait, type ValueOf } from '../wire/columns.ts';
import type { Spot } from '../wire/spot.ts';

type MarkOf<C extends Columns, Kind extends Trait> = Kind extends Trait ? `${Kind}:${Named<C, Kind>}` : never;
/** The names with a mark of this kind. */
export type Marked<Marks, Kind extends Trait> = Marks extends `${Kind}:${infer Name}` ? Name : never;

/** A table as a part of a feature. */
export interface Table<Row = unknown, Key = unknown, Free = unknown, Found = unknown, Marks = unknown> {
  readonly kind: 'table';
  readonly columns: Columns;
  readonly formerly: string | undefined;
  readonly found: Finding;
  readonly check: Check | undefined;
  readonly [SHAPE]?: [Row, Key, Free, Found, Marks];
  /** The name that the table had before in its feature: its rows stay. */
  was(name: string): Table<Row, Key, Free, Found, Marks>;
  /** Has `by` find rows by values that follow from them, by one or several each: `{ word: ({ text }) => text.split(' ') }`. */
  foundBy<const Names extends string>(found: {
    readonly [Name in Names]: (row: Readonly<Row>) => readonly (number | string)[];
  }): Table<Row, Key, Free, Found | Names, Marks>;
  /**
   * Staff can correct rows by hand. Return a sentence for a change that would break what the row promises, such as gold that is set aside
   * for it. `after`: missing for a row that is to be deleted. Without this, nobody corrects rows of a feature that uses `holdings`.
   */
  checkedBy(
    check: (before: Readonly<Row>, after: Readonly<Row> | undefined) => string | void,
  ): Table<Row, Key, Free, Found, Marks>;
}
/** Says why a row can't be changed so. */
export type Check = (before: never, after: never) => string | void;
/** The values by which a row is found, by name. */
export type Finding = Readonly<Record<string, (row: never) => readonly (number | string)[]>>;
declare const SHAPE: unique symbol;

const NO_KEY = 'a table needs a key: write .key behind a column, or t.id for a number that counts up';

/** Describes a table by its columns. */
export function table<C extends Columns>(
  columns: [Named<C, 'key'>] extends [never] ? typeof NO_KEY : C,
): Table<
  { [Name in keyof C]: ValueOf<C[Name]> },
  Named<C, 'key'>,
  Named<C, 'optional' | 'default'>,
  Named<C, 'index' | 'time'>,
  MarkOf<C, 'auto' | 'unique' | 'time' | 'counter' | 'set' | 'place' | 'seen'>
> {
  const given = mustBeColumns(columns);
  if (!Object.values(given).some((column) => column['~column'].traits.includes('key'))) {
    throw new InvalidInputError(`${NO_KEY}. This one has the columns ${Object.keys(given).join(', ')}`);
  }
  return described({ columns: given, formerly: undefined, found: {}, check: undefined });
}

function described(
  facts: Pick<Table, 'columns' | 'formerly' | 'found' | 'check'>,
): Table<never, never, never, never, never> {
  return {
    kind: 'table',
    ...facts,
    was: (formerly) => described({ ...facts, formerly }),
    foundBy: (found) => described({ ...facts, found }),
    checkedBy: (check) => described({ ...facts, check }),
  };
}

/** In the place of a table that the feature had before: its rows are deleted. */
export interface Removed {
  readonly kind: 'removed';
}
/** What `update` returns to remove a row. */
export const removed: Removed = { kind: 'removed' };

type IsOne<Name, All = Name> = Name extends unknown ? ([All] extends [Name] ? true : false) : never;
/** The value of the key column, or an object with the values of all key columns. */
type KeyOf<Row, Key> =
  IsOne<Key> extends true ? Row[Key & keyof Row] : { readonly [Name in Key & keyof Row]: Row[Name] };
/** What an author says of a new row: not what the world counts up, and what may be left out if need be. */
type New<Row, Free, Marks> = Shown<
  { [Name in Exclude<keyof Row, Free | Marked<Marks, 'auto'>>]: Row[Name] } & { [Name in Free & keyof Row]?: Row[Name] }
>;
/** One value for each set. */
type Members<Row, Marks> = {
  readonly [Name in Marked<Marks, 'set'> & keyof Row]?: Row[Name] extends readonly (infer Member)[] ? Member : never;
};
type Amounts<Row, Marks> = { readonly [Name in Marked<Marks, 'counter'>]?: number } & Members<Row, Marks>;

/** At most `max` rows, in the order in which they were inserted. `from`: true of the first that you want and of all that follow. */
export interface PartOfRows<Row> {
  readonly from?: (row: Row) => boolean;
  readonly max: number;
}
type FoundValue<Row, Name> = Name extends keyof Row ? Row[Name] : number | string;

/** What every call can do with a table. */
export interface Reading<Row, Key, Found> extends Iterable<Readonly<Row>> {
  readonly count: number;
  get(key: KeyOf<Row, Key>): Readonly<Row> | undefined;
  /** The rows in the order of their keys: all of them, or at most `max` after a key. */
  all(after?: KeyOf<Row, Key>, max?: number): readonly Readonly<Row>[];
  /** At most `max` rows that were inserted last, the newest behind the others. */
  newest(max: number): readonly Readonly<Row>[];
  /** At most `max` rows that were inserted first, the oldest before the others. */
  oldest(max: number): readonly Readonly<Row>[];
  /** The rows with this value in a column with an index. */
  by<Name extends Found>(
    column: Name,
    value: FoundValue<Row, Name>,
    part?: PartOfRows<Readonly<Row>>,
  ): readonly Readonly<Row>[];
  /** How many rows `by` would return. */
  countBy<Name extends Found>(column: Name, value: FoundValue<Row, Name>): number;
  /**
   * The rows in the order of a column with an index: at most `max` whose value is `from` or more, and less than `below`.
   * With `descending` the highest come first.
   */
  range<Name extends Found & keyof Row>(
    column: Name,
    bounds?: {
      readonly from?: Row[Name];
      readonly below?: Row[Name];
      readonly max?: number;
      readonly descending?: boolean;
    },
  ): readonly Readonly<Row>[];
}

/** What a command can do besides. Rows are values: a change makes a new row. */
export interface Rows<Row, Key, Free, Found, Marks> extends Reading<Row, Key, Found> {
  /** The rows within so many metres, 100 at most, the nearest first. */
  near: [Marked<Marks, 'place'>] extends [never]
    ? Impossible<'only commands find rows by place, in a table with a column t.place'>
    : (place: Spot, metres: number) => readonly Readonly<Row>[];
  /** Adds a row; there must be none with its key. */
  insert(row: New<Row, Free, Marks>): Readonly<Row>;
  /** Changes a row that exists. */
  update(
    key: KeyOf<Row, Key>,
    changes: { readonly [Name in Exclude<keyof Row, Key | Marked<Marks, 'counter'>>]?: Row[Name] },
  ): Readonly<Row>;
  /** Adds a row, or replaces the one with its key. */
  put(row: New<Row, Free, Marks>): Readonly<Row>;
  /** Adds to counters and sets. If there is no row with this key, adds one, unless the key is a `t.id`. */
  add(
    key: KeyOf<Row, Key>,
    more: Amounts<Row, Marks> & Omit<New<Row, Free, Marks>, (Key & string) | Marked<Marks, 'counter' | 'set'>>,
  ): Readonly<Row>;
  /** Removes members from sets. */
  remove(key: KeyOf<Row, Key>, members: Members<Row, Marks>): Readonly<Row>;
  /** Returns whether there was such a row. */
  delete(key: KeyOf<Row, Key>): boolean;
}

/** The same where copies are changed apart. */
export interface Merged<Row, Key, Free, Found, Marks> extends Omit<
  Rows<Row, Key, Free, Found, Marks>,
  'insert' | 'delete' | 'newest' | 'oldest' | 'near' | 'put'
> {
  /** Adds a row, or replaces the one with its key. Its counters stay: only `add` changes them. */
  put(row: New<Omit<Row, Marked<Marks, 'counter'>>, Free, Marks>): Readonly<Row>;
  newest: Impossible<'copies that change apart insert rows in no common order: use range with a column of time'>;
  oldest: Impossible<'copies that change apart insert rows in no common order: use range with a column of time'>;
  delete: [Marked<Marks, 'counter'>] extends [never]
    ? Rows<Row, Key, Free, Found, Marks>['delete']
    : Impossible<'a row with counters stays: a count from another copy would bring it back'>;
  insert: Impossible<'two copies can insert the same key at once: write put'>;
}

/** What a query can do with a table, and a sentence for the rest. An alias of it would be all that the compiler shows. */
export interface ToRead<Row, Key, Found> extends Reading<Row, Key, Found> {
  near: Impossible<'only commands find rows by place, in a table with a column t.place'>;
  insert: Impossible<'a query only reads: make it a command'>;
  update: Impossible<'a query only reads: make it a command'>;
  put: Impossible<'a query only reads: make it a command'>;
  add: Impossible<'a query only reads: make it a command'>;
  remove: Impossible<'a query only reads: make it a command'>;
  delete: Impossible<'a query only reads: make it a command'>;
}

declare const WHY: unique symbol;
/** A sentence in place of a type, where something can't be done: nothing is assignable to it, and it can't be called. */
export interface Impossible<Because extends string> {
  readonly [WHY]: Because;
}

/** For a rule that writes a row whose only key column is `null`. */
export function nullKeyError(name: string): InvalidInputError {
  return new InvalidInputError(`null can't be the key of a row of ${name}: give the key column a value`);
}

/** Node runs world files without checking their types. Throws `InvalidInputError` with a sentence for the author. */
export function mustBeColumns(given: unknown): Columns {
  if (typeof given !== 'object' || given === null)
    throw new InvalidInputError('give an object with columns, such as { gold: t.int }');
  for (const [name, column] of Object.entries(given)) {
    const isColumn =
      (typeof column === 'object' || typeof column === 'function') && column !== null && '~column' in column;
    if (!isColumn) throw new InvalidInputError(`"${name}" is no column: t has ${Object.keys(t).join(', ')}`);
  }
  return given as Columns;
}
