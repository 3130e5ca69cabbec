// A table whose copies are changed apart: each column merges by itself.
//
// A counter adds up, a set keeps what was added, any other column keeps the last write. A row is a struct under its key
// (`protocols/crdt`). Where there are counters no row can be removed: a count from another copy would bring it back.
import { InvalidInputError } from '../../base/errors.ts';
import { addReadSteps, addSteps, STEPS_OF } from '../../base/step-budget.ts';
import { mustFitStore, storedKey, valueOfKey } from './merged-columns.ts';
import { needsRanking, type RangeOptions } from '../core/ranking.ts';
import { type Finding, nullKeyError, type PartOfRows, type Table } from '../core/table.ts';
import { declaredMarks, erasedMarks } from '../core/written-texts.ts';
import type { GMap, Kind } from '../../protocols/crdt/or-map.ts';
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
import { type AnyColumn, type Columns, type Trait, validated } from '../../wire/columns.ts';
import { blankedIn, isAbout, type PersonalMarks, readableBy } from '../../wire/personal-marks.ts';
import { soughtIn } from '../../wire/decimals.ts';
import { formOf } from '../../wire/schema.ts';
import { compoundKey } from '../../world/tables/compound-key.ts';
import { required } from '../../world/tables/inner-values.ts';

/** A field of every row, so that a row exists of which nothing but the key was said. */
export const EXISTS = '$';

type Row = Readonly<Record<string, unknown>>;
type Rows = GMap<Struct<Fields>, Key> | ORMap<Struct<Fields>, Key>;

/** Who changes a copy. */
export interface Changer {
  readonly replica: number;
  readonly nowMs: number;
}

interface MergedTableOptions extends Pick<Table, 'columns' | 'found'> {
  readonly name: string;
  readonly rows: unknown;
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
  readonly #found: Finding;
  readonly #keys: readonly string[];
  readonly #changer: Changer | undefined;
  readonly #isStock: boolean;

  constructor(o: MergedTableOptions) {
    this.#name = o.name;
    this.#rows = o.rows as Rows;
    this.#columns = o.columns;
    this.#found = o.found;
    this.#keys = Object.keys(o.columns).filter((name) => hasTrait(o.columns[name], 'key'));
    this.#changer = o.changer;
    this.#isStock = o.isStock === true;
  }

  get count(): number {
    return this.#rows.size;
  }

  get(key: unknown): Row | undefined {
    if (this.#isImpossible(key)) return undefined;
    const id = this.#idOf(key);
    return this.#rows.has(id) ? this.#rowAt(id) : undefined;
  }

  all(after?: unknown, max: number = Infinity): readonly Row[] {
    const rows = this.#inOrder();
    const from = after === undefined ? 0 : rows.findIndex((row) => this.#compare(row, this.#keyRow(after)) > 0);
    return from < 0 ? [] : rows.slice(from, from + max);
  }

  *[Symbol.iterator](): Iterator<Row> {
    yield* this.#inOrder();
  }

  by(column: string, value: unknown, { from, max }: Partial<PartOfRows<Row>> = {}): readonly Row[] {
    const valuesOf = Object.hasOwn(this.#found, column) ? this.#found[column] : undefined;
    const sought = this.#sought(column, value);
    const rows = this.#inOrder().filter((row) =>
      valuesOf === undefined ? row[column] === sought : valuesOf(row as never).includes(value as never),
    );
    const first = from === undefined ? 0 : rows.findIndex(from);
    return first < 0 ? [] : rows.slice(first, max === undefined ? undefined : first + max);
  }

  countBy(column: string, value: unknown): number {
    return this.by(column, value).length;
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
    const { max = Infinity, descending = false } = o;
    const [from, below] = [this.#sought(column, o.from), this.#sought(column, o.below)];
    const found = this.#inOrder().filter((row) => {
      const value = row[column];
      return (
        value !== null &&
        (from === undefined || compared(value, from) >= 0) &&
        (below === undefined || compared(value, below) < 0)
      );
    });
    const sorted = found.sort((a, b) => compared(a[column], b[column]));
    return (descending ? sorted.reverse() : sorted).slice(0, max);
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
      const column = this.#column(name);
      if (hasTrait(column, 'counter')) this.#mustKeepCounter(id, name, value);
      else if (hasTrait(column, 'set')) this.#replaceMembers(id, name, value as readonly Key[]);
      else this.#write(id, name, value);
    }
    return this.#rowAt(id);
  }

  add(key: unknown, more: Row): Row {
    const id = this.#idOf(key);
    const { replica } = this.#changing();
    if (!this.#rows.has(id)) this.#beginSets(id);
    for (const [name, value] of Object.entries(more)) {
      if (value === undefined) continue;
      const column = this.#column(name);
      if (hasTrait(column, 'counter')) (this.#field(id, name) as PNCounter).add(replica, value as number);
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
      if (member !== undefined) (this.#field(id, name) as ORSet).remove(replica, storedKey(member));
    }
    return this.#rowAt(id);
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
    return this.#inOrder()
      .filter((row) => isAbout(marks, row, player))
      .map((row) => readableBy(marks, row, player));
  }

  /** Blanks what a player wrote, in all columns or in the chosen ones. */
  erase(player: number, isChosen: (column: string) => boolean = () => true): void {
    const marks = this.#marks;
    for (const row of this.#inOrder()) {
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

  #column(name: string): AnyColumn {
    const column = Object.hasOwn(this.#columns, name) ? this.#columns[name] : undefined;
    if (column === undefined)
      throw new InvalidInputError(
        `${this.#name} has no column "${name}", only ${Object.keys(this.#columns).join(', ')}`,
      );
    return column;
  }

  #sought(name: string, value: unknown): unknown {
    return soughtIn(this.#columns[name]?.['~column']?.kept.form, value);
  }

  #field(id: Key, name: string): unknown {
    return this.#rows.at(id).at(name);
  }

  /** Two copies that both set a counter would each add the difference. */
  #mustKeepCounter(id: Key, name: string, given: unknown): void {
    if (given === undefined || given === (this.#field(id, name) as PNCounter).value) return;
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
    const { kept } = this.#column(name)['~column'];
    const [given] = kept.parse([value], `${this.#name}.${name}`) as readonly unknown[];
    const member = storedKey(given);
    const set = this.#field(id, name) as ORSet;
    const form = formOf(kept);
    if (form.kind === 'list' && set.size >= form.max && !set.has(member)) {
      throw new InvalidInputError(`${this.#name}.${name} has ${form.max} members, which is the most: remove one first`);
    }
    set.add(this.#changing().replica, member);
  }

  #replaceMembers(id: Key, name: string, given: readonly Key[]): void {
    const { replica } = this.#changing();
    const values = this.#column(name)['~column'].kept.parse(given, `${this.#name}.${name}`) as
      | readonly unknown[]
      | null;
    // An optional set stores `null` as no members.
    const members = (values ?? []).map((value) => storedKey(value));
    const set = this.#field(id, name) as ORSet;
    for (const member of set.members()) if (!members.includes(member)) set.remove(replica, member);
    for (const member of members) if (!set.has(member)) set.add(replica, member);
  }

  #write(id: Key, name: string, given: unknown): void {
    const { replica, nowMs } = this.#changing();
    const column = this.#column(name);
    if (this.#keys.includes(name))
      throw new InvalidInputError(`the key of a row stays, and ${this.#name}.${name} is in it`);
    const value = column['~column'].kept.parse(given, `${this.#name}.${name}`);
    const stored = isScalar(column) || isWholeDecimal(column, value) ? (value as Value) : JSON.stringify(value);
    mustFitStore(stored, `${this.#name}.${name}`);
    (this.#field(id, name) as LWWRegister).set(replica, stored, nowMs);
  }

  #mark(id: Key): Row {
    const { replica, nowMs } = this.#changing();
    const exists = this.#field(id, EXISTS) as LWWRegister;
    if (exists.value === undefined) exists.set(replica, true, nowMs);
    return this.#rowAt(id);
  }

  #rowAt(id: Key): Row {
    addReadSteps(STEPS_OF.read);
    const keys = this.#keyValuesOf(id);
    const row: Record<string, unknown> = {};
    for (const [name, column] of Object.entries(this.#columns)) {
      const place = this.#keys.indexOf(name);
      row[name] = place >= 0 ? keys[place] : this.#valueOf(id, name, column);
    }
    return Object.freeze(row);
  }

  #keyValuesOf(id: Key): readonly unknown[] {
    if (this.#keys.length > 1) return JSON.parse(String(id)) as readonly unknown[];
    return [valueOfKey(id, formOf(this.#column(this.#keys[0] as string)['~column'].kept))];
  }

  #valueOf(id: Key, name: string, column: AnyColumn): unknown {
    if (hasTrait(column, 'set')) {
      const form = formOf(column['~column'].kept);
      return (this.#field(id, name) as ORSet)
        .members()
        .map((member) => valueOfKey(member, form))
        .sort(compared);
    }
    const { value } = this.#field(id, name) as LWWRegister | PNCounter;
    if (value === undefined) return column['~column'].initial ?? null;
    const isJson = !isScalar(column) || (typeof value === 'string' && this.#wasDecimal(column, value));
    return isJson ? JSON.parse(String(value)) : value;
  }

  /** No publish checks these rows. So a `t.int` may still have the fraction of a former `t.decimal`. */
  #wasDecimal({ '~column': { kept } }: AnyColumn, stored: string): boolean {
    if (required(formOf(kept)).kind !== 'integer') return false;
    return Number.isFinite(Number(stored)) && String(Number(stored)) === stored;
  }

  #inOrder(): Row[] {
    const rows = this.#rows.keys().map((id) => this.#rowAt(id));
    return rows.sort((a, b) => this.#compare(a, b));
  }

  #compare(a: Row, b: Row): number {
    for (const name of this.#keys) {
      const hasNull = a[name] === null || b[name] === null;
      const order = hasNull ? compared(compoundKey(a, [name]), compoundKey(b, [name])) : compared(a[name], b[name]);
      if (order !== 0) return order;
    }
    return 0;
  }

  #keyRow(key: unknown): Row {
    return typeof key === 'object' && key !== null ? (key as Row) : { [this.#keys[0] as string]: key };
  }

  /** Whether the key columns can't have these values, so that no row has them. */
  #isImpossible(key: unknown): boolean {
    const row = this.#keyRow(key);
    // A key without all its columns is a mistake, which `#idOf` names.
    if (this.#keys.some((name) => row[name] === undefined)) return false;
    if (key === null) return true;
    return this.#keys.some((name) => 'issues' in validated(this.#column(name)['~column'].kept, row[name]));
  }

  #idOf(key: unknown): Key {
    const row = this.#keyRow(key);
    const values = this.#keys.map((name) =>
      this.#column(name)['~column'].kept.parse(row[name], `${this.#name}.${name}`),
    );
    const [only] = values;
    if (values.length === 1 && only === null) throw nullKeyError(this.#name);
    return values.length === 1 ? storedKey(only) : JSON.stringify(values);
  }
}

function valuesIn(columns: Columns): readonly (readonly [string, AnyColumn])[] {
  return Object.entries(columns).filter(([, column]) => !hasTrait(column, 'key'));
}

function hasTrait(column: AnyColumn | undefined, trait: Trait): boolean {
  return column?.['~column'].traits.includes(trait) === true;
}

/** What a register holds as it is; anything else lies in it as JSON. */
function isScalar({ '~column': { kept } }: AnyColumn): boolean {
  const form = formOf(kept);
  const { kind } = form.kind === 'optional' ? form.of : form;
  switch (kind) {
    case 'integer':
    case 'text':
    case 'flag':
    case 'word':
      return true;
    case 'decimal':
    case 'nothing':
    case 'list':
    case 'optional':
    case 'object':
    case 'any':
      return false;
  }
}

/** Registers hold no fractions. They hold other decimals like a `t.int`, so a publish can switch between both. */
function isWholeDecimal({ '~column': { kept } }: AnyColumn, value: unknown): boolean {
  return (value === null || Number.isInteger(value)) && required(formOf(kept)).kind === 'decimal';
}

function compared(a: unknown, b: unknown): number {
  const [one, other] = [a as number, b as number];
  return one === other ? 0 : one < other ? -1 : 1;
}
