// Tables: `table({ … })` says what the rows of a feature are, and what its calls can do with them follows.
//
// `table` derives row, key and names once, and everything else reads those: the compiler has less to do, and its
// messages show plain rows. `Marks` are names with their trait, such as `time:endsAt`.
import { InvalidInputError } from '../../base/errors.ts';
import { withinBudget } from '../../base/step-budget.ts';
import {
  type Columns,
  type Named,
  type Removed,
  type Shown,
  t,
  type Trait,
  type ValueOf,
  withoutRemoved,
} from '../../wire/columns.ts';
import type { Spot } from '../../wire/spot.ts';
import {
  type CompoundIndexes,
  type CompoundName,
  type Leading,
  mustBeIndexes,
  type Sortable,
  type SortedBy,
} from './compound-indexes.ts';
import type { SomePart } from './some-part.ts';

type MarkOf<C extends Columns, Kind extends Trait> = Kind extends Trait ? `${Kind}:${Named<C, Kind>}` : never;
/** The names with a mark of this kind. */
export type Marked<Marks, Kind extends Trait> = Marks extends `${Kind}:${infer Name}` ? Name : never;

/** A table as a part of a feature. `table()` makes one. */
export interface Table<Row = unknown, Key = unknown, Free = unknown, Found = unknown, Marks = unknown> {
  readonly kind: 'table';
  /** The table's columns, by name. */
  readonly columns: Columns;
  /** Names the columns and fields that are `removed`. */
  readonly removedColumns: readonly string[];
  /** The table's former name, which `was` sets. */
  readonly formerly: string | undefined;
  /** The computed indexes, which `foundBy` sets. */
  readonly found: Finding;
  /** The compound indexes, which `index` sets. */
  readonly compound: CompoundIndexes;
  /** The check for corrections by staff, which `checkedBy` sets. */
  readonly check: Check | undefined;
  /** The check for deleted rows that a restore brings back, which `checkedBy` sets. */
  readonly returning?: ((row: never) => string | void) | undefined;
  /** The column that decides which zone has a row, which `zonedBy` sets. */
  readonly zoned?: { readonly column: string; readonly of: string | undefined };
  /** The column with the player who owns a row, which `ownedBy` sets. */
  readonly owner?: string;
  /** The column that says who sees a row, which `shownTo` sets. */
  readonly audience?: string;
  /** The megabytes that one player may add, which `storageShare` sets. */
  readonly shareMb?: number;
  /** Whether everybody sees a row whose audience is `null`, which `shownTo` sets. */
  readonly isPublicIfNull?: boolean;
  /** Whether the author has said that each region and realm has its own rows, which `inEachRegion` sets. */
  readonly isInEachRegion?: boolean;
  readonly [SHAPE]?: [Row, Key, Free, Found, Marks];
  /** Names the table's former name in its feature. The table keeps its rows. */
  was(name: string): Table<Row, Key, Free, Found, Marks>;
  /**
   * Adds compound indexes for `range`, `rank` and `countBy`. Each sorts the rows by up to four columns:
   * `{ board: ['season', 'points'] }`. It leaves out rows with `null` in one of them.
   */
  index<const Indexes extends Readonly<Record<string, readonly Sortable<Row>[]>>>(
    indexes: Indexes,
  ): Table<Row, Key, Free, Found | { [Name in keyof Indexes]: [Name, Indexes[Name]] }[keyof Indexes], Marks>;
  /**
   * Adds computed indexes that `by` can search. Each function returns the values under which a row is found:
   * `{ word: ({ text }) => text.split(' ') }`.
   */
  foundBy<const Names extends string>(found: {
    readonly [Name in Names]: (row: Readonly<Row>) => readonly (number | string)[];
  }): Table<Row, Key, Free, Found | Names, Marks>;
  /**
   * Adds a check for rows that staff correct by hand. Return an explanation to refuse a change, for example if gold is
   * set aside for the row. `after` is `undefined` if the row is being deleted. If the feature uses `holdings`, staff
   * can only correct tables that have a check. `bluemarble rows restore` asks it too. That command brings a deleted row
   * back only if you pass `returning`, which refuses in the same way. The row has no bags yet.
   */
  checkedBy(
    check: (before: Readonly<Row>, after: Readonly<Row> | undefined) => string | void,
    returning?: (row: Readonly<Row>) => string | void,
  ): Table<Row, Key, Free, Found, Marks>;
  /**
   * Says which zone has a row once its region is split. Name a `t.place` column if rows live where they stand, and each
   * key is used once in a region. Name a `t.player` column if rows follow that player. With `of`, the column has the key
   * of a row in that table, and both rows stay together: `.zonedBy('beast', { of: 'beasts' })`. If `of` names the feature's
   * maps, the key is the ID of a map's object, and the row stays with that map: `.zonedBy('id', { of: 'maps' })`.
   */
  zonedBy(column: Extract<keyof Row, string>, options?: { readonly of: string }): Table<Row, Key, Free, Found, Marks>;
  /**
   * Shows each row only to the audience in this column: a `t.player`, a group's name, or a list of either. Nobody sees
   * a row with `[]` or `null`, unless you pass `{ ifNull: 'everybody' }`. A feature's `.sight` names a player's groups.
   */
  shownTo(
    column: Extract<keyof Row, string>,
    options?: { readonly ifNull: 'everybody' },
  ): Table<Row, Key, Free, Found, Marks>;
  /**
   * Lets one player's commands add this many megabytes to the table, instead of 32. The share also refills that much
   * faster. Beyond it, a command that adds rows gets `storage-used-up`. The CRDT store ignores it.
   */
  storageShare(megabytes: number): Table<Row, Key, Free, Found, Marks>;
  /**
   * Says that a player may have a row in each region and realm, and so claim its reward in each. `world()` asks for
   * this if a regional rule checks a player's row, writes it and gives a reward.
   */
  inEachRegion(): Table<Row, Key, Free, Found, Marks>;
  /**
   * Gives each row to the player in a `t.player.key` column. With shards, the rows then live in that player's home.
   * Every read must name the owner: by the key, with `by('player', player)`, or in `where`. A player can own 1,000 rows
   * of the table. It needs a linearizable feature.
   */
  ownedBy<Owner extends Key & NumberColumn<Row> & string>(
    column: Owner,
  ): Table<Row, Key, Free, IsOne<Key> extends true ? Found : Found | Owner, Marks>;
}
/** Names the columns that always have a number. */
export type NumberColumn<Row> = { [Name in keyof Row]: Row[Name] extends number ? Name : never }[keyof Row];
/** Returns why staff may not change a row in this way, or nothing if they may. */
export type Check = (before: never, after: never) => string | void;
/** The values by which a row is found, by name. */
export type Finding = Readonly<Record<string, (row: never) => readonly (number | string)[]>>;
declare const SHAPE: unique symbol;

const NO_KEY = 'a table needs a key: write .key behind a column, or t.id for a number that counts up';

/** Defines a table by its columns. It needs a key: write `.key` after a column, or use `t.id`. */
export function table<C extends Columns>(
  columns: [Named<C, 'key'>] extends [never] ? typeof NO_KEY : C,
): Table<
  { [Name in keyof C as C[Name] extends Removed ? never : Name]: ValueOf<C[Name]> },
  Named<C, 'key'>,
  Named<C, 'optional' | 'default'>,
  Named<C, 'index' | 'time'>,
  MarkOf<C, 'auto' | 'bag' | 'unique' | 'time' | 'counter' | 'set' | 'place' | 'seen'>
> {
  const { columns: given, removed: removedColumns } = keptColumns(columns);
  if (!Object.values(given).some((column) => column['~column'].traits.includes('key'))) {
    throw new InvalidInputError(`${NO_KEY}. This one has the columns ${Object.keys(given).join(', ')}`);
  }
  return described({ columns: given, removedColumns, formerly: undefined, found: {}, compound: {}, check: undefined });
}

function described(
  facts: Pick<
    Table,
    | 'columns'
    | 'removedColumns'
    | 'formerly'
    | 'found'
    | 'compound'
    | 'check'
    | 'returning'
    | 'zoned'
    | 'owner'
    | 'audience'
    | 'isPublicIfNull'
    | 'shareMb'
    | 'isInEachRegion'
  >,
): Table<never, never, never, never, never> {
  return {
    kind: 'table',
    ...facts,
    was: (formerly) => described({ ...facts, formerly }),
    index: (more) => described({ ...facts, compound: { ...facts.compound, ...mustBeIndexes(more, facts.columns) } }),
    foundBy: (found) => described({ ...facts, found: budgeted(found) }),
    checkedBy: (check, returning) =>
      described({
        ...facts,
        check: (before, after) => withinBudget('checkedBy', () => check(before, after)),
        returning: returning && ((row) => withinBudget('checkedBy', returning, row)),
      }),
    shownTo: (audience, options) =>
      described({ ...facts, audience: String(audience), isPublicIfNull: options?.ifNull === 'everybody' }),
    storageShare: (megabytes) => described({ ...facts, shareMb: mustBeShare(megabytes) }),
    inEachRegion: () => described({ ...facts, isInEachRegion: true }),
    ownedBy: (owner) => described({ ...facts, owner: String(owner) }),
    zonedBy: (column, options) => described({ ...facts, zoned: { column, of: options?.of } }),
  };
}

function mustBeShare(megabytes: number): number {
  if (Number.isSafeInteger(megabytes) && megabytes >= 1) return megabytes;
  throw new InvalidInputError(`storageShare takes a whole number of megabytes, such as 256, and not ${megabytes}`);
}

/** Copies build an index at different moments, so its steps must not count for the rule that happens to run. */
function budgeted(found: Finding): Finding {
  return Object.fromEntries(
    Object.entries(found).map(([name, valuesOf]) => {
      const rule = `the index ${name}`;
      return [name, (row: never) => withinBudget(rule, valuesOf, row)];
    }),
  );
}

/** Deletes a table, a column or a field with all its values. Put it in the place of that: `lots: removed`. */
export const removed: Removed = { kind: 'removed' } as Removed;

type IsOne<Name, All = Name> = Name extends unknown ? ([All] extends [Name] ? true : false) : never;
/** The value of the key column, or an object with the values of all key columns. */
export type KeyOf<Row, Key> =
  IsOne<Key> extends true ? Row[Key & keyof Row] : { readonly [Name in Key & keyof Row]: Row[Name] };
/** The columns that you give for a new row. The world fills in numbers that count up, and defaults. */
type New<Row, Free, Marks> = Shown<
  { [Name in Exclude<keyof Row, Free | Marked<Marks, 'auto' | 'bag'>>]: Row[Name] } & {
    [Name in Free & keyof Row]?: Row[Name];
  }
>;
/** One value for each set. */
type Members<Row, Marks> = {
  readonly [Name in Marked<Marks, 'set'> & keyof Row]?: Row[Name] extends readonly (infer Member)[] ? Member : never;
};
type Amounts<Row, Marks> = { readonly [Name in Marked<Marks, 'counter'>]?: number } & Members<Row, Marks>;

/** Selects a page of the rows that `by` finds, in the order in which they were inserted. */
export interface PartOfRows<Row> {
  /** Marks the start of the page. It must return `true` for the first row that you want and for all later rows. */
  readonly from?: (row: Row) => boolean;
  /** The largest number of rows to return. */
  readonly max: number;
}
type FoundValue<Row, Name> = Name extends keyof Row ? Row[Name] : number | string;

/** The methods that read a table. Both commands and queries have them. */
export interface Reading<Row, Key, Found> extends Iterable<Readonly<Row>> {
  /** The number of rows. */
  readonly count: number;
  /**
   * Returns the row with this key, or `undefined`. If the table has several key columns, pass an object with all of
   * them.
   */
  get(key: KeyOf<Row, Key>): Readonly<Row> | undefined;
  /** Returns the rows in key order. To get a page, pass the last key that you have as `after`, and a limit as `max`. */
  all(after?: KeyOf<Row, Key>, max?: number): readonly Readonly<Row>[];
  /** Returns the `max` rows that were inserted last. The newest row comes last. */
  newest(max: number): readonly Readonly<Row>[];
  /** Returns the `max` rows that were inserted first. The oldest row comes first. */
  oldest(max: number): readonly Readonly<Row>[];
  /** Returns the rows that have `value` in an indexed column. `part` selects a page of them. */
  by<Name extends Found>(
    column: Name,
    value: FoundValue<Row, Name>,
    part?: PartOfRows<Readonly<Row>>,
  ): readonly Readonly<Row>[];
  /** Returns how many rows `by` would return. For a compound index, pass values for its first columns. */
  countBy<Name extends Found | CompoundName<Found>>(
    column: Name,
    value: Name extends CompoundName<Found> ? Leading<Row, Found, Name> : FoundValue<Row, Name>,
  ): number;
  /** Returns rows in the order of an indexed column or a compound index. Rows that tie are sorted by key. */
  range<Name extends (Found & keyof Row) | CompoundName<Found>>(
    index: Name,
    bounds?: {
      /** Selects the rows with these values in the first columns of a compound index. */
      readonly where?: Leading<Row, Found, Name>;
      /** The lowest value to include. It applies to the first column that `where` leaves open. */
      readonly from?: Row[SortedBy<Row, Found, Name>];
      /** The first value to exclude, in the same column as `from`. */
      readonly below?: Row[SortedBy<Row, Found, Name>];
      /** Skips this many rows. */
      readonly offset?: number;
      /** Returns this row and its neighbours. `where` defaults to its values in all columns but the last. */
      readonly around?: Readonly<Row>;
      /** The largest number of rows to return. */
      readonly max?: number;
      /** Reverses the order, so the highest value comes first. */
      readonly descending?: boolean;
    },
  ): readonly Readonly<Row>[];
  /**
   * Returns a row's rank in an index, from 1. Rows that tie share a rank: 1, 2, 2, 4. The row needn't exist, so you can
   * ask which rank a score would have.
   */
  rank<Name extends (Found & keyof Row) | CompoundName<Found>>(
    index: Name,
    row: Readonly<Pick<Row, SortedBy<Row, Found, Name>>>,
    options?: {
      /** Selects the rows that compete. It defaults to the row's values in all columns of the index but the last. */
      readonly where?: Leading<Row, Found, Name>;
      /** Gives rank 1 to the highest value. */
      readonly descending?: boolean;
    },
  ): number;
  /** Returns the rows with the highest values in an index, each with its `rank`. Rows that tie share a rank. */
  top<Name extends (Found & keyof Row) | CompoundName<Found>>(
    index: Name,
    options?: {
      /** Selects the rows that compete, by the first columns of a compound index. */
      readonly where?: Leading<Row, Found, Name>;
      /** Skips this many rows. */
      readonly offset?: number;
      /** Returns the row with this key and its neighbours. If the index has no such row, the list is empty. */
      readonly around?: KeyOf<Row, Key>;
      /** The largest number of rows to return. The default is 10. */
      readonly max?: number;
      /** Pass `false` if the lowest value is the best, as with lap times. */
      readonly descending?: boolean;
    },
  ): readonly Readonly<Row & { rank: number }>[];
}

/**
 * A table as a command sees it, with methods to read and write. Rows are immutable, so each change returns a new row.
 */
export interface Rows<Row, Key, Free, Found, Marks> extends Reading<Row, Key, Found> {
  /** Returns the rows within `metres` of a place, nearest first. `metres` can be 100 at most. */
  near: [Marked<Marks, 'place'>] extends [never]
    ? Impossible<'only commands find rows by place, in a table with a column t.place'>
    : (place: Spot, metres: number) => readonly Readonly<Row>[];
  /** Adds a row and returns it. Throws if a row with its key exists. */
  insert(row: New<Row, Free, Marks>): Readonly<Row>;
  /** Changes columns of a row and returns the new row. Throws if no row has this key. */
  update(
    key: KeyOf<Row, Key>,
    changes: { readonly [Name in Exclude<keyof Row, Key | Marked<Marks, 'counter' | 'bag'>>]?: Row[Name] },
  ): Readonly<Row>;
  /** Adds a row, or replaces the row with the same key. Returns the new row. */
  put(row: New<Row, Free, Marks>): Readonly<Row>;
  /**
   * Adds to counters and sets, and returns the new row. If no row has this key, it inserts one, unless the key is a
   * `t.id`.
   */
  add(
    key: KeyOf<Row, Key>,
    more: Amounts<Row, Marks> & Omit<New<Row, Free, Marks>, (Key & string) | Marked<Marks, 'counter' | 'set'>>,
  ): Readonly<Row>;
  /** Removes members from a row's sets, and returns the new row. Throws if no row has this key. */
  remove(key: KeyOf<Row, Key>, members: Members<Row, Marks>): Readonly<Row>;
  /** Deletes the row with this key. Returns whether it existed. */
  delete(key: KeyOf<Row, Key>): boolean;
}

/**
 * A table as a command of a convergent or tunable feature sees it. Copies change independently and merge, so it has no
 * `insert`, `newest`, `oldest`, `near`, `rank` or `top`.
 */
export interface Merged<Row, Key, Free, Found, Marks> extends Omit<
  Rows<Row, Key, Free, Found, Marks>,
  'insert' | 'delete' | 'newest' | 'oldest' | 'near' | 'put' | 'rank' | 'top'
> {
  /**
   * Adds a row, or replaces the row with the same key. Its counters keep their values, because only `add` changes them.
   */
  put(row: New<Omit<Row, Marked<Marks, 'counter'>>, Free, Marks>): Readonly<Row>;
  newest: Impossible<'copies that change apart insert rows in no common order: use range with a column of time'>;
  oldest: Impossible<'copies that change apart insert rows in no common order: use range with a column of time'>;
  rank: Impossible<'copies that change apart keep no rows in order: make the feature linearizable or regional'>;
  top: Impossible<'copies that change apart keep no rows in order: make the feature linearizable or regional'>;
  /** Deletes the row with this key, and returns whether it existed. Rows with counters can't be deleted. */
  delete: [Marked<Marks, 'counter'>] extends [never]
    ? Rows<Row, Key, Free, Found, Marks>['delete']
    : Impossible<'a row with counters stays: a count from another copy would bring it back'>;
  insert: Impossible<'two copies can insert the same key at once: write put'>;
}

/**
 * A table as a query sees it. If you call a method that writes, the compiler explains why you can't.
 *
 * It's an interface because the compiler would show only the name of an alias.
 */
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
/**
 * Marks a method or value that your rule can't use, such as `insert` in a query. If you use it anyway, the compiler's
 * error shows the reason, `Because`.
 */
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
    if (isColumn) continue;
    const [uncalled] = Object.entries(t).find(([, maker]) => maker === column) ?? [];
    const advice = uncalled ? `call it, as in t.${uncalled}(…)` : `t has ${Object.keys(t).join(', ')}`;
    throw new InvalidInputError(`"${name}" is no column: ${advice}`);
  }
  return given as Columns;
}

/** Works like `mustBeColumns`, and allows `removed` among them. */
export function keptColumns(given: unknown): ReturnType<typeof withoutRemoved> {
  const kept = withoutRemoved(typeof given === 'object' && given !== null ? (given as Columns) : mustBeColumns(given));
  return { ...kept, columns: mustBeColumns(kept.columns) };
}

/** Returns the column that `zonedBy` names. Its value says where a row lives. */
export function anchorOf({ zoned }: Partial<Table>): string | undefined {
  return zoned?.column;
}

/** Returns the names of a table's columns that have this trait. */
export function having({ columns }: Table, trait: Trait): readonly string[] {
  return Object.keys(columns).filter((name) => columns[name]?.['~column'].traits.includes(trait));
}

export function isTable(part: SomePart | undefined): part is Table {
  return part?.kind === 'table';
}
