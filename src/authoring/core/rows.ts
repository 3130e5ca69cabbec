// The tables that rules get: `WrittenRows` in the commands of their feature, and `ReadRows` everywhere else.
//
// `table.ts` has their types. Every copy lists rows in the same order. `range` sorts by the column and then by key, and
// `by` keeps the order of insertion.
import { InvalidInputError } from '../../base/errors.ts';
import { addReadSteps, addSteps, STEPS_OF } from '../../base/step-budget.ts';
import type { Columns, Trait } from '../../wire/columns.ts';
import { hasDecimals, soughtIn } from '../../wire/decimals.ts';
import { formOf } from '../../wire/schema.ts';
import { placeAt, type Spot } from '../../wire/spot.ts';
import { compoundKey } from '../../world/tables/compound-key.ts';
import type { Bounds as FoundBounds } from '../../world/tables/ordered-index.ts';
import { keysOf } from '../../world/tables/plan.ts';
import type { Value } from '../../world/tables/slots.ts';
import type { PartOfRows, Table } from '../../world/tables/table.ts';
import { watching } from '../../world/tables/table-reader.ts';
import { rowsNear } from './near-rows.ts';
import { mustFitColumn } from './range-bounds.ts';
import { needsRanking, type RangeOptions, Ranking, type RankOptions } from './ranking.ts';
import { reading } from './read-watch.ts';
import type { IsGone } from './sight.ts';
import { nullKeyError } from './table.ts';
import { noteRead, READ_ROWS_MAX, textMarks } from './typed-texts.ts';
import type { PersonalMarks } from '../../wire/personal-marks.ts';
import type { LatLon } from '../../base/earth.ts';
import type { ListedRows } from '../../world/partitions/realm-rows.ts';

export type Row = Readonly<Record<string, unknown>>;
/** The value of the only key column, or an object with all key columns. */
export type Key = Value | Row;

/** An answer with more rows is too long, unless each is shorter than 6 characters. */
const ANSWER_ROWS_MAX = 10_000;
/** `top` returns so many rows, unless it gets `max`. */
const TOP_ROWS = 10;

interface TopOptions extends Omit<RangeOptions, 'from' | 'below' | 'around'> {
  readonly around?: Key;
}

/** Hears of each access to a table whose rows may lie in several logs. It may throw to refuse one. */
export interface AccessWatch {
  /** It's true if this run lacks a row of another log, and will be undone. */
  readonly isGathering: boolean;
  /** The rule is a timer of this row. */
  startsAt(row: Row): void;
  finds(key: Key): void;
  /** This and `scans` may return the rows to read in place of the table's. */
  searches(index: string, value: unknown): ListedRows | void;
  counts(index?: string, value?: unknown): void;
  /** `how` completes a message, as in "by age". */
  scans(how: string): ListedRows | void;
  looksAround(place: LatLon, metres: number): void;
  lists(rows: readonly Row[]): void;
  writes(values: Row): void;
  /** The table has this row now. */
  wrote?(row: Row): void;
}

export class ReadRows {
  declare watch: AccessWatch | undefined;
  /** Throws if no row can stand at this place. */
  declare checkPlace: ((place: unknown) => void) | undefined;
  /** In a world with maps, it returns the written columns with places that can't lead to a later instance. */
  declare keepPlaces: ((written: Row) => Row) | undefined;
  declare isGone: IsGone | undefined;
  protected readonly table: Table<Row>;
  protected readonly keys: readonly string[];
  /** Explains to an author why a write fails. */
  readonly #refusal: string;
  readonly #hasDecimals: boolean;
  readonly #texts: PersonalMarks | undefined;

  constructor(table: Table<Row>, refusal: string) {
    this.table = table;
    this.keys = keysOf(table.plan);
    this.#refusal = refusal;
    this.#hasDecimals = Object.values(table.plan.columns).map(formOf).some(hasDecimals);
    this.#texts = textMarks(table.plan.erased ?? table.plan.personal);
  }

  /** Returns the rows that this log has, whoever owns them. Only staff read a table in this way. */
  static inLog(rows: ReadRows): ReadRows {
    return rows.table.plan.owner === undefined ? rows : new ReadRows(rows.table, rows.#refusal);
  }

  /** Counts the rows that this log has. A home has none of a shared table. */
  static countInLog(rows: ReadRows): number {
    return rows.table.unwatchedSize;
  }

  get count(): number {
    const rows = this.watch?.scans('by count') ?? this.table;
    this.watch?.counts();
    reading.watch?.searches(this.table);
    return rows.size;
  }

  get(key: Key): Row | undefined {
    const row = this.table.get(this.keyOf(key));
    if (this.#texts !== undefined && row !== undefined) noteRead(this.#texts, [row]);
    return row && this.given(row);
  }

  all(after?: Key, max?: number): readonly Row[] {
    const rows = this.watch?.scans('as a whole') ?? this.table;
    reading.watch?.searches(this.table);
    if (after === undefined) return this.read(rows, undefined, { max });
    const from = this.keyOf(after, false);
    if (this.keys.length === 1) this.#mustFit(this.keys[0] as string, 'after', from);
    return this.read(rows, undefined, { from, afterKey: from, max });
  }

  by(column: string, value: Value, part?: PartOfRows<Row>): readonly Row[] {
    if (this.#hasDecimals) value = this.#sought(column, value);
    const rows = this.watch?.searches(column, value) ?? this.table;
    reading.watch?.searches(this.table, column, value);
    if (this.table.plan.compound?.has(column) !== true) return this.listed(rows.by(column, value, part));
    throw new InvalidInputError(`${this.table.name}.${column} is a compound index: use range('${column}', { where })`);
  }

  countBy(column: string, value: Value | Row): number {
    addReadSteps(STEPS_OF.read);
    if (this.#hasDecimals) value = this.#sought(column, value);
    const rows = this.watch?.searches(column, value) ?? this.table;
    this.watch?.counts(column, value);
    reading.watch?.searches(this.table, column, value);
    if (this.table.plan.compound?.has(column) === true) return new Ranking(rows, column).count(value as Row);
    return rows.count(column, value as Value);
  }

  range(column: string, options: RangeOptions = {}): readonly Row[] {
    const { from, below, max, descending } = this.#hasDecimals ? this.#soughtRange(column, options) : options;
    const rows = this.watch?.searches(column, options.where) ?? this.table;
    reading.watch?.searches(this.table, column);
    if (this.table.plan.compound?.has(column) === true || needsRanking(options)) {
      const ranking = new Ranking(rows, column);
      return this.read(rows, ranking.index, ranking.bounds(options));
    }
    if (from !== undefined) this.#mustFit(column, 'from', from);
    if (below !== undefined) this.#mustFit(column, 'below', below);
    return this.read(rows, column, { from, below, max, isDescending: descending });
  }

  rank(index: string, row: Row, options: RankOptions = {}): number {
    addReadSteps(STEPS_OF.read);
    const rows = this.watch?.searches(index, options.where ?? row) ?? this.table;
    this.watch?.counts(index, options.where ?? row);
    reading.watch?.searches(this.table, index);
    return new Ranking(rows, index).rank(row, options);
  }

  top(index: string, options: TopOptions = {}): readonly Row[] {
    const { where, offset, max = TOP_ROWS, descending = true } = options;
    const all = this.watch?.searches(index, where) ?? this.table;
    reading.watch?.searches(this.table, index);
    if (Object.hasOwn(this.table.plan.columns, 'rank'))
      throw new InvalidInputError(`top would hide the column ${this.table.name}.rank: use range and rank instead`);
    const ranking = new Ranking(all, index);
    const around = options.around === undefined ? undefined : this.get(options.around);
    if (options.around !== undefined && (around === undefined || !ranking.has(around, where))) return [];
    const rows = all.inOrder(ranking.index, ranking.bounds({ where, offset, around, max, descending }));
    // Without `where` and `around`, the list has the whole index, so all rows compete.
    const rivals = { where: around === undefined ? (where ?? {}) : where, descending };
    return this.listed(rows).map((row) => ({ ...row, rank: ranking.rank(row, rivals) }));
  }

  newest(max: number): readonly Row[] {
    this.watch?.scans('by age');
    reading.watch?.searches(this.table);
    return this.listed(this.table.newest(max));
  }

  oldest(max: number): readonly Row[] {
    this.watch?.scans('by age');
    reading.watch?.searches(this.table);
    const rows: Row[] = [];
    for (const row of this.table) {
      if (rows.length >= max) break;
      rows.push(row);
    }
    return this.listed(rows);
  }

  /** Lists the rows that exist when the loop begins. */
  [Symbol.iterator](): Iterator<Row> {
    return this.all()[Symbol.iterator]();
  }

  insert(_row: Row): Row {
    throw this.#refused();
  }
  update(_key: Key, _changes: Row): Row {
    throw this.#refused();
  }
  put(_row: Row): Row {
    throw this.#refused();
  }
  add(_key: Key, _more: Row): Row {
    throw this.#refused();
  }
  remove(_key: Key, _members: Row): Row {
    throw this.#refused();
  }
  delete(_key: Key): boolean {
    throw this.#refused();
  }

  protected read(rows: ListedRows, column: string | undefined, bounds: FoundBounds): readonly Row[] {
    const { max = this.table.unwatchedSize } = bounds;
    if (Math.min(max, this.table.unwatchedSize) <= ANSWER_ROWS_MAX) return this.listed(rows.inOrder(column, bounds));
    // Without `max`, a watch also depends on rows that come behind the last one.
    const most = bounds.max ?? (watching.reader === undefined && rows === this.table ? max : Infinity);
    return longList(ANSWER_ROWS_MAX, (first = most) => this.listed(rows.inOrder(column, { ...bounds, max: first })));
  }

  /** Counts the rows as steps of the running rule. */
  protected listed(rows: readonly Row[]): readonly Row[] {
    addReadSteps(STEPS_OF.read + rows.length);
    this.watch?.lists(rows);
    if (this.#texts !== undefined) noteRead(this.#texts, rows.slice(0, READ_ROWS_MAX));
    return reading.watch === undefined ? rows : rows.map((row) => this.given(row));
  }

  /** Returns the row as the rule gets it. */
  protected given(row: Row): Row {
    return reading.watch === undefined ? row : reading.watch.gives(this.table, row);
  }

  /** `isNeeded` is false for a key that only marks a place in the order. */
  protected keyOf(key: Key, isNeeded = true): Value {
    addReadSteps(STEPS_OF.read);
    if (isNeeded) this.watch?.finds(key);
    const found = this.#storedKey(key);
    if (isNeeded) reading.watch?.finds(this.table, found);
    return found;
  }

  #storedKey(key: Key): Value {
    const isObject = typeof key === 'object' && key !== null;
    if (this.keys.length === 1 && !isObject) return key;
    if (isObject && hasAll(key, this.keys)) {
      return this.keys.length === 1 ? (key[this.keys[0] as string] as Value) : compoundKey(key, this.keys);
    }
    throw this.noKey(key);
  }

  protected noKey(key: Key): InvalidInputError {
    const form = this.keys.length === 1 ? `its ${this.keys[0]}` : `{ ${this.keys.join(', ')} }`;
    return new InvalidInputError(`a row of ${this.table.name} is found by ${form}, and not by ${JSON.stringify(key)}`);
  }

  #mustFit(column: string, option: string, bound: unknown): void {
    mustFitColumn({ table: this.table.name, column, schema: this.table.plan.columns[column] }, option, bound);
  }

  #sought<Given>(column: string, value: Given): Given | number {
    return soughtIn(this.table.plan.columns[column]?.form, value);
  }

  #soughtRange(column: string, options: RangeOptions): FoundBounds & Pick<RangeOptions, 'descending'> {
    return { ...options, from: this.#sought(column, options.from), below: this.#sought(column, options.below) };
  }

  #refused(): InvalidInputError {
    return new InvalidInputError(`${this.table.name} can't be changed here: ${this.#refusal}`);
  }
}

/** Fills the columns that the world writes, and that rules can't change. */
export interface RowFiller {
  /** Returns the written columns with its own. `former` is `undefined` for a new row. */
  filled(written: Row, former: Row | undefined): Row;
  deleted(row: Row): void;
}

/** Numbers a table's new rows, and hears of its writes. */
export interface Following {
  /** The next number of `t.id`. */
  nextId(): number;
  /** Makes `t.id` count on from there at least. Missing where entries give rows their numbers. */
  skipIds?(count: number): void;
  /** The world's time in the call under way. */
  nowMs(): number;
  /** Whether `put` refuses a row without its key before the columns are checked. Replayed logs need the same error. */
  readonly needsWholeKey?: true;
  /** It's absent unless the table has a timer, or notes who writes its texts. */
  readonly written?: ((key: Value, former: Row | undefined, row: Row) => void) | undefined;
  deleted(row: Row): void;
  readonly filler?: RowFiller | undefined;
}

export class WrittenRows extends ReadRows {
  readonly #counters: ReadonlySet<string>;
  readonly #sets: ReadonlySet<string>;
  readonly #defaults: readonly (readonly [string, unknown])[];
  readonly #id: string | undefined;
  readonly #place: string | undefined;
  readonly #following: Following;
  /** Columns in which a written `null` stays, though they have a default. */
  readonly #nullable: ReadonlySet<string>;
  /** Further columns that count up, which get the same number as `#id`. */
  readonly #moreIds: readonly string[];

  constructor(table: Table<Row>, columns: Columns, following: Following) {
    super(table, '');
    const facts = Object.entries(columns).map(([name, { '~column': column }]) => ({ name, ...column }));
    const having = (trait: Trait): ReadonlySet<string> =>
      new Set(facts.flatMap(({ name, traits }) => (traits.includes(trait) ? [name] : [])));
    this.#counters = having('counter');
    this.#sets = having('set');
    this.#defaults = facts.flatMap(({ name, initial }) => (initial === undefined ? [] : [[name, initial] as const]));
    this.#id = facts.find(({ traits }) => traits.includes('auto'))?.name;
    this.#nullable = having('optional');
    this.#moreIds = [...having('auto')].slice(1);
    this.#place = facts.find(({ traits }) => traits.includes('place'))?.name;
    this.#following = following;
  }

  /** Leaves out the first `count` numbers of `t.id`, if the table hasn't passed them. No studio's rule uses it. */
  static skipIds(rows: object, count: number): void {
    (rows as WrittenRows).#following.skipIds?.(count);
  }

  static countersOf(rows: WrittenRows): ReadonlySet<string> {
    return rows.#counters;
  }

  static hasId(rows: WrittenRows): boolean {
    return rows.#id !== undefined;
  }

  static placeIn(rows: WrittenRows, row: Row): Spot | undefined {
    return (row[rows.#place ?? ''] as Spot | null | undefined) ?? undefined;
  }

  /** Inserts a row with the `t.id` that it once had. The filler treats it as a new row. */
  static insertAsIs(rows: WrittenRows, row: Row): Row {
    return rows.#written(undefined, rows.table.insert(rows.#following.filler?.filled(row, undefined) ?? row));
  }

  /** Rows within so many metres, the nearest first. */
  near(place: Spot, metres: number): readonly Row[] {
    if (this.#place === undefined)
      throw new InvalidInputError(`rows of ${this.table.name} stand nowhere: add a column t.place`);
    if (this.isGone?.(place) === true) return [];
    this.checkPlace?.(place);
    this.watch?.looksAround(placeAt(place, this.#following.nowMs()), metres);
    reading.watch?.looksAround(this.table, placeAt(place, this.#following.nowMs()), metres);
    return this.listed(rowsNear(this.table, this.#place, { place, metres, nowMs: this.#following.nowMs() }));
  }

  /** A command may change rows that it goes through. */
  protected override read(rows: ListedRows, column: string | undefined, bounds: FoundBounds): readonly Row[] {
    return this.listed(rows.inOrder(column, bounds));
  }

  override insert(row: Row): Row {
    const whole = this.#whole(row, this.#id);
    this.checkPlace?.(whole[this.#place ?? '']);
    this.watch?.writes(whole);
    return this.#written(undefined, this.table.insert(this.#following.filler?.filled(whole, undefined) ?? whole));
  }

  override update(key: Key, changes: Row): Row {
    return this.#update(this.keyOf(key), changes);
  }

  #update(found: Value, changes: Row): Row {
    addSteps(STEPS_OF.write);
    changes = this.keepPlaces?.(changes) ?? changes;
    this.checkPlace?.(changes[this.#place ?? '']);
    this.watch?.writes(changes);
    // An exception would end this try at its first absent player, and the log would fetch them one by one.
    if (this.watch?.isGathering === true && !this.table.has(found)) return changes;
    changes = this.#following.filler?.filled(changes, this.table.get(found)) ?? changes;
    const former = this.#following.written && this.table.get(found);
    const row = this.table.update(found, changes);
    this.watch?.wrote?.(row);
    this.#following.written?.(found, former, row);
    return this.given(row);
  }

  override put(row: Row): Row {
    const id = this.#id;
    if (id !== undefined && row[id] !== undefined && this.get(row) === undefined) {
      throw new InvalidInputError(
        `${this.table.name} has no row ${String(row[id])} to replace: leave out ${id}, and the new row gets a number`,
      );
    }
    const whole = this.#whole(row, row[id ?? ''] === undefined ? id : undefined);
    if (this.#following.needsWholeKey === true && !hasAll(whole, this.keys)) throw this.noKey(whole);
    this.checkPlace?.(whole[this.#place ?? '']);
    this.watch?.writes(whole);
    const former = this.#following.written === undefined ? undefined : this.#stored(whole);
    return this.#written(former, this.table.put(this.#following.filler?.filled(whole, this.#stored(whole)) ?? whole));
  }

  #stored(key: Key): Row | undefined {
    return this.table.get(this.keyOf(key));
  }

  override add(key: Key, more: Row): Row {
    const found = this.keyOf(key);
    const former = this.table.get(found);
    const begun = former ?? this.#begun(key);
    const changes: Record<string, unknown> = {};
    for (const name of Object.keys(more)) {
      if (more[name] !== undefined) changes[name] = this.#sum(name, begun[name], more[name]);
    }
    return former === undefined ? this.insert({ ...begun, ...changes }) : this.#update(found, changes);
  }

  override remove(key: Key, members: Row): Row {
    const former = this.get(key);
    if (former === undefined) throw new InvalidInputError(`${this.table.name} has no such row: look with get() first`);
    const rest = Object.entries(members).map(([name, member]) => [
      name,
      membersIn(former[name]).filter((each) => each !== member),
    ]);
    return this.update(key, Object.fromEntries(rest));
  }

  override delete(key: Key): boolean {
    const found = this.keyOf(key);
    const row = this.table.get(found);
    if (row !== undefined) this.#following.deleted(row);
    if (row !== undefined) this.#following.filler?.deleted(row);
    return row !== undefined && this.table.delete(found);
  }

  /** The row that `add` begins with where the key has none. */
  #begun(key: Key): Row {
    const given = typeof key === 'object' && key !== null ? key : { [this.keys[0] as string]: key };
    const id = [this.#id, ...this.#moreIds].find((name) => name !== undefined && this.keys.includes(name));
    if (id !== undefined) {
      throw new InvalidInputError(
        `${this.table.name} has no row ${String(given[id])} to add to: the world numbers new rows, so insert one first`,
      );
    }
    return Object.fromEntries([...this.#defaults, ...this.keys.map((name) => [name, given[name]])]) as Row;
  }

  /** Adds the defaults, and puts the next number into the column `id`. */
  #whole(given: Row, id: string | undefined): Row {
    const row = this.keepPlaces?.(given) ?? given;
    if (id === undefined && this.#defaults.length === 0) return row;
    const whole: Record<string, unknown> = { ...row };
    for (let at = 0; at < this.#defaults.length; at++) {
      const { 0: name, 1: initial } = this.#defaults[at] as readonly [string, unknown];
      if (whole[name] !== null || !this.#nullable.has(name)) whole[name] ??= initial;
    }
    if (id !== undefined) whole[id] = this.#following.nextId();
    if (id !== undefined) for (const name of this.#moreIds) whole[name] = whole[id];
    if (this.keys.length === 1 && whole[this.keys[0] as string] === null) throw nullKeyError(this.table.name);
    return whole;
  }

  #written(former: Row | undefined, row: Row): Row {
    addSteps(STEPS_OF.write);
    this.watch?.wrote?.(row);
    this.#following.written?.(this.table.keyOf(row), former, row);
    return this.given(row);
  }

  #sum(name: string, former: unknown, more: unknown): unknown {
    if (this.#counters.has(name)) return Number(former ?? 0) + Number(more);
    return this.#sets.has(name) ? [...new Set([...membersIn(former), more as Value])].sort(inOrder) : more;
  }
}

function hasAll(row: Row, names: readonly string[]): boolean {
  for (let at = 0; at < names.length; at++) if (row[names[at] as string] === undefined) return false;
  return true;
}

function membersIn(set: unknown): readonly Value[] {
  return (set as readonly Value[] | undefined) ?? [];
}

function inOrder(a: Value, b: Value): number {
  return a === b ? 0 : (a as number) < (b as number) ? -1 : 1;
}

// A long list reads its rows only as far as its user looks. A query gets one from a table with a million rows.
//
// `answer.ts` stops once an answer is too long. So the query is refused within milliseconds, and no other call of the log
// waits for all rows. To other code it's a usual array, which reads all rows when it needs more than its first ones.

type Read<Row> = (max?: number) => readonly Row[];

/** `read` returns the rows in their order, at most `max` of them. Nothing may change them while the list is in use. */
export function longList<Row>(first: number, read: Read<Row>): readonly Row[] {
  let whole: readonly Row[] | undefined;
  const all = (): readonly Row[] => (whole ??= read());
  function* rows(): Generator<Row> {
    for (const row of read(first)) yield row;
    for (let place = first; place < all().length; place++) yield all()[place] as Row;
  }
  return new Proxy<readonly Row[]>([], {
    get(_none, name) {
      if (name === Symbol.iterator) return rows;
      const value: unknown = Reflect.get(all(), name);
      // Methods would come back here for each row.
      return typeof value === 'function' ? value.bind(all()) : value;
    },
    has: (none, name) => (typeof name === 'string' && isPlace(name) ? name in all() : name in none),
    ownKeys: () => Reflect.ownKeys(all()),
    getOwnPropertyDescriptor: (_none, name) => Reflect.getOwnPropertyDescriptor(all(), name),
  });
}

function isPlace(name: string): boolean {
  return String(Number(name)) === name;
}
