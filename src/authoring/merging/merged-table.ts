// A table whose copies are changed apart: each column merges by itself.
//
// A counter adds up, a set keeps what was added, any other column keeps the last write. A row is a struct under its key
// (`protocols/crdt`). Where there are counters no row can be removed: a count from another copy would bring it back.
import { InvalidInputError } from '../../base/errors.ts';
import { addSteps, STEPS_OF } from '../../base/step-budget.ts';
import type { FollowedTable } from './followed-tables.ts';
import { hasTrait, isScalar, mustFitStore, storedKey } from './merged-columns.ts';
import { MergedSearch } from './merged-search.ts';
import { type Row, type Rows, StoredRows } from './stored-rows.ts';
import { mustFitColumn } from '../core/range-bounds.ts';
import { needsRanking, type RangeOptions } from '../core/ranking.ts';
import { nullKeyError, type PartOfRows, type Table } from '../core/table.ts';
import { declaredMarks, erasedMarks } from '../core/written-texts.ts';
import type { Kind } from '../../protocols/crdt/or-map.ts';
import type { StructType } from '../../protocols/crdt/struct.ts';
import {
  type AnyKind,
  type Fields,
  gmapOf,
  LWWRegister,
  mapOf,
  ORMap,
  ORSet,
  PNCounter,
  type Struct,
  structOf,
} from '../../protocols/crdt/index.ts';
import type { Key, Value } from '../../protocols/crdt/scalars.ts';
import { type AnyColumn, type Columns, validated } from '../../wire/columns.ts';
import { blankedIn, isAbout, type PersonalMarks, readableBy } from '../../wire/personal-marks.ts';
import { formOf } from '../../wire/schema.ts';
import { required } from '../../world/tables/inner-values.ts';

/** A field of every row, so that a row exists of which nothing but the key was said. */
export const EXISTS = '$';

/** A query's loop over a table gets this many rows first. If the loop ends among them, no other row is built. */
const FIRST_ROWS = 32;

/** Who changes a copy. */
export interface Changer {
  readonly replica: number;
  readonly nowMs: number;
}

interface MergedTableOptions extends Pick<Table, 'columns' | 'found'> {
  readonly name: string;
  readonly rows: unknown;
  /** Without it, each search scans the table. */
  readonly followed?: FollowedTable | undefined;
  /** Missing in a query. */
  readonly changer?: Changer | undefined;
  /** A stock feature marks each text that an erasure blanks. */
  readonly isStock?: boolean | undefined;
}

export function mergedType(columns: Columns): AnyKind<unknown> {
  const row = mergedRow(columns);
  return row.isPermanent === true ? gmapOf(row) : mapOf(row as Kind<unknown>);
}

export function mergedRow(columns: Columns): StructType<Fields> & AnyKind<Struct<Fields>> {
  const fields = valuesIn(columns).map(([name, column]) => {
    return [name, hasTrait(column, 'counter') ? PNCounter : hasTrait(column, 'set') ? ORSet : LWWRegister] as const;
  });
  return structOf({ ...Object.fromEntries(fields), [EXISTS]: LWWRegister } as Fields);
}

export class MergedTable {
  readonly #name: string;
  readonly #rows: Rows;
  readonly #columns: Columns;
  readonly #stored: StoredRows;
  readonly #search: MergedSearch;
  readonly #keys: readonly string[];
  readonly #changer: Changer | undefined;
  readonly #isStock: boolean;

  constructor(o: MergedTableOptions) {
    this.#name = o.name;
    this.#rows = o.rows as Rows;
    this.#columns = o.columns;
    this.#stored = o.followed?.stored ?? new StoredRows(o);
    this.#search = new MergedSearch(this.#stored, o.followed);
    this.#keys = this.#stored.keys;
    this.#changer = o.changer;
    this.#isStock = o.isStock === true;
  }

  get count(): number {
    return this.#search.count;
  }

  get(key: unknown): Row | undefined {
    if (this.#isImpossible(key)) return undefined;
    return this.#search.get(this.#idOf(key));
  }

  all(after?: unknown, max: number = Infinity): readonly Row[] {
    const [key, second] = this.#keys;
    if (after !== undefined && key !== undefined && second === undefined)
      this.#mustFit(key, 'after', this.#stored.keyRow(after)[key]);
    return this.#search.all(after, max);
  }

  *[Symbol.iterator](): Iterator<Row> {
    // A command may change rows during its loop, so it gets them all as they are now.
    if (this.#changer !== undefined) return yield* this.all();
    const first = this.all(undefined, FIRST_ROWS);
    yield* first;
    if (first.length === FIRST_ROWS) yield* this.all().slice(FIRST_ROWS);
  }

  by(column: string, value: unknown, part: Partial<PartOfRows<Row>> = {}): readonly Row[] {
    return this.#search.by(column, value, part);
  }

  countBy(column: string, value: unknown): number {
    return this.#search.countBy(column, value);
  }

  newest(): never {
    throw new InvalidInputError(
      `copies of ${this.#name} insert rows in no common order: use range with a column of time`,
    );
  }

  oldest(): never {
    return this.newest();
  }

  rank(): never {
    return this.#refuseRanking();
  }

  top(): never {
    return this.#refuseRanking();
  }

  range(column: string, o: RangeOptions = {}): readonly Row[] {
    if (needsRanking(o)) this.#refuseRanking();
    this.#mustFit(column, 'from', o.from);
    this.#mustFit(column, 'below', o.below);
    return this.#search.range(column, o);
  }

  put(row: Row): Row {
    const id = this.#idOf(row);
    for (const [name, column] of valuesIn(this.#columns)) {
      if (hasTrait(column, 'counter')) {
        this.#mustKeepCounter(id, name, row[name]);
        continue;
      }
      const value = row[name] === undefined ? column['~column'].initial : row[name];
      if (hasTrait(column, 'set')) this.#replaceMembers(id, name, value as readonly Key[]);
      else this.#write(id, name, value);
    }
    return this.#mark(id);
  }

  update(key: unknown, changes: Row): Row {
    const id = this.#idOf(key);
    if (!this.#rows.has(id))
      throw new InvalidInputError(`${this.#name} has no row ${String(id)} to update: look with get() first`);
    for (const [name, value] of Object.entries(changes)) {
      if (value === undefined) continue;
      const column = this.#stored.column(name);
      if (hasTrait(column, 'counter')) this.#mustKeepCounter(id, name, value);
      else if (hasTrait(column, 'set')) this.#replaceMembers(id, name, value as readonly Key[]);
      else this.#write(id, name, value);
    }
    return this.#stored.rowAt(id);
  }

  add(key: unknown, more: Row): Row {
    const id = this.#idOf(key);
    const { replica } = this.#changing();
    if (!this.#rows.has(id)) this.#beginSets(id);
    for (const [name, value] of Object.entries(more)) {
      if (value === undefined) continue;
      const column = this.#stored.column(name);
      if (hasTrait(column, 'counter')) (this.#stored.field(id, name) as PNCounter).add(replica, value as number);
      else if (hasTrait(column, 'set')) this.#addMember(id, name, value);
      else this.#write(id, name, value);
    }
    return this.#mark(id);
  }

  remove(key: unknown, members: Row): Row {
    const id = this.#idOf(key);
    const { replica } = this.#changing();
    if (!this.#rows.has(id))
      throw new InvalidInputError(`${this.#name} has no row ${String(id)}: look with get() first`);
    for (const [name, member] of Object.entries(members)) {
      if (member !== undefined) (this.#stored.field(id, name) as ORSet).remove(replica, storedKey(member));
    }
    return this.#stored.rowAt(id);
  }

  delete(key: unknown): boolean {
    if (this.#isImpossible(key)) return false;
    const id = this.#idOf(key);
    const { replica } = this.#changing();
    if (!(this.#rows instanceof ORMap))
      throw new InvalidInputError(
        `${this.#name} has counters, so its rows stay: a count from another copy would bring them back`,
      );
    const exists = this.#rows.has(id);
    this.#rows.remove(replica, id);
    return exists;
  }

  /** As that player may read them. */
  rowsAbout(player: number): readonly Row[] {
    const marks = this.#marks;
    return this.all()
      .filter((row) => isAbout(marks, row, player))
      .map((row) => readableBy(marks, row, player));
  }

  /** Blanks what a player wrote, in all columns or in the chosen ones. */
  erase(player: number, isChosen: (column: string) => boolean = () => true): void {
    const marks = this.#marks;
    for (const row of this.all()) {
      const changes = blankedIn(marks, row, player);
      const names = Object.keys(changes).filter(isChosen);
      const isKey = names.some((name) => this.#keys.includes(name));
      if (isKey && this.#rows instanceof ORMap) this.delete(row);
      else if (names.length > 0)
        this.update(
          row,
          Object.fromEntries(names.filter((name) => !this.#keys.includes(name)).map((name) => [name, changes[name]])),
        );
    }
  }

  get #marks(): PersonalMarks {
    return this.#isStock ? declaredMarks(this.#columns) : erasedMarks({ columns: this.#columns });
  }

  #mustFit(column: string, option: string, bound: unknown): void {
    mustFitColumn({ table: this.#name, column, schema: this.#columns[column]?.['~column'].kept }, option, bound);
  }

  #refuseRanking(): never {
    throw new InvalidInputError(
      `copies of ${this.#name} keep no rows in order, so they have no rank, where, offset or around: make the feature linearizable or regional`,
    );
  }

  #changing(): Changer {
    addSteps(STEPS_OF.write);
    if (this.#changer === undefined) throw new InvalidInputError(`a query changes ${this.#name}: make it a command`);
    return this.#changer;
  }

  /** Two copies that both set a counter would each add the difference. */
  #mustKeepCounter(id: Key, name: string, given: unknown): void {
    if (given === undefined || given === (this.#stored.field(id, name) as PNCounter).value) return;
    throw new InvalidInputError(
      `${this.#name}.${name} is a counter, and copies that change apart can't set it: leave it out, and use add()`,
    );
  }

  #beginSets(id: Key): void {
    for (const [name, column] of valuesIn(this.#columns)) {
      if (hasTrait(column, 'set')) this.#replaceMembers(id, name, column['~column'].initial as readonly Key[]);
    }
  }

  #addMember(id: Key, name: string, value: unknown): void {
    const { kept } = this.#stored.column(name)['~column'];
    const [given] = kept.parse([value], `${this.#name}.${name}`) as readonly unknown[];
    const member = storedKey(given);
    const set = this.#stored.field(id, name) as ORSet;
    const form = formOf(kept);
    if (form.kind === 'list' && set.size >= form.max && !set.has(member)) {
      throw new InvalidInputError(`${this.#name}.${name} has ${form.max} members, which is the most: remove one first`);
    }
    set.add(this.#changing().replica, member);
  }

  #replaceMembers(id: Key, name: string, given: readonly Key[]): void {
    const { replica } = this.#changing();
    const values = this.#stored.column(name)['~column'].kept.parse(given, `${this.#name}.${name}`) as
      | readonly unknown[]
      | null;
    // An optional set stores `null` as no members.
    const members = (values ?? []).map((value) => storedKey(value));
    const set = this.#stored.field(id, name) as ORSet;
    for (const member of set.members()) if (!members.includes(member)) set.remove(replica, member);
    for (const member of members) if (!set.has(member)) set.add(replica, member);
  }

  #write(id: Key, name: string, given: unknown): void {
    const { replica, nowMs } = this.#changing();
    const column = this.#stored.column(name);
    if (this.#keys.includes(name))
      throw new InvalidInputError(`the key of a row stays, and ${this.#name}.${name} is in it`);
    const value = column['~column'].kept.parse(given, `${this.#name}.${name}`);
    const stored = isScalar(column) || isWholeDecimal(column, value) ? (value as Value) : JSON.stringify(value);
    mustFitStore(stored, `${this.#name}.${name}`);
    (this.#stored.field(id, name) as LWWRegister).set(replica, stored, nowMs);
  }

  #mark(id: Key): Row {
    const { replica, nowMs } = this.#changing();
    const exists = this.#stored.field(id, EXISTS) as LWWRegister;
    if (exists.value === undefined) exists.set(replica, true, nowMs);
    return this.#stored.rowAt(id);
  }

  /** Whether the key columns can't have these values, so that no row has them. */
  #isImpossible(key: unknown): boolean {
    const row = this.#stored.keyRow(key);
    // A key without all its columns is a mistake, which `#idOf` names.
    if (this.#keys.some((name) => row[name] === undefined)) return false;
    if (key === null) return true;
    return this.#keys.some((name) => 'issues' in validated(this.#stored.column(name)['~column'].kept, row[name]));
  }

  #idOf(key: unknown): Key {
    const row = this.#stored.keyRow(key);
    const values = this.#keys.map((name) =>
      this.#stored.column(name)['~column'].kept.parse(row[name], `${this.#name}.${name}`),
    );
    const [only] = values;
    if (values.length === 1 && only === null) throw nullKeyError(this.#name);
    return values.length === 1 ? storedKey(only) : JSON.stringify(values);
  }
}

function valuesIn(columns: Columns): readonly (readonly [string, AnyColumn])[] {
  return Object.entries(columns).filter(([, column]) => !hasTrait(column, 'key'));
}

/** Registers hold no fractions. They hold other decimals like a `t.int`, so a publish can switch between both. */
function isWholeDecimal({ '~column': { kept } }: AnyColumn, value: unknown): boolean {
  return (value === null || Number.isInteger(value)) && required(formOf(kept)).kind === 'decimal';
}
