// A table: rows that are found by key and index, undone when a call fails, and saved in slices while calls go on.
//
// Features make one with `createTable` out of a plan. A row is an object that never changes: an update makes a new one, and
// the old one is its undo.
// 1. Two tables with the same rows in the same order answer alike and save the same bytes, however each came to them.
// 2. A call that throws has changed nothing.
// 3. A value is checked before it is stored: nothing is saved as something else than it is.
// 4. Each read reports to `table-reader.ts` what its result depends on.
import type { ByteReader, ByteWriter } from '../../base/bytes.ts';
import { CorruptionError, InvalidInputError } from '../../base/errors.ts';
import { flatCopy } from '../../base/flat-copy.ts';
import { atOnce, type Loading, type Slices } from '../../base/slices.ts';
import type { Fact } from '../../wire/staff/audit-log.ts';
import { areSameRows, type ChangedColumn, changedColumns, changedRow, columnFaults } from './changed-columns.ts';
import { type Column, deepFrozen } from './row-form.ts';
import { ComingIndexes, type RowSlots } from './coming-indexes.ts';
import { RowKey } from './compound-key.ts';
import { writersIn } from './text-writers.ts';
import { hiddenIn, type HiddenValue, type Hiding, withHidden } from './hidden-values.ts';
import type { Bounds } from './ordered-index.ts';
import { type Fields, keyName, keysOf, type Plan } from './plan.ts';
import { type AnyRow, RowForm, shown } from './row-form.ts';
import { type GroupOf, RowGroups } from './row-groups.ts';
import { RowOrder, type RowPlace } from './row-order.ts';
import { packingOf } from './row-packing.ts';
import { RowPages } from './row-pages.ts';
import { TableUse } from './rule-use.ts';
import { Slots, type Value } from './slots.ts';
import { TableBytes } from './table-bytes.ts';
import { type ManyValues, TableIndexes } from './table-indexes.ts';
import { type ReadRange, type ReadTable, watching } from './table-reader.ts';
import { DELETED, type FollowedTable, INSERTED, type KeptTable, type Undoable, type UndoLog } from './undo-log.ts';

/** All rows as they were at one moment, however slowly they are read. */
export interface TableSnapshot<Row> {
  readonly size: number;
  rows(): Generator<Row>;
  /** Of an index that was named when the snapshot began. */
  by(index: string, value: Value): readonly Row[];
  /** To be called when nobody reads it any more. */
  end(): void;
}

/** Selects a page of the rows with one value. An index of `by` or `many` reads no other rows. */
export interface PartOfRows<Row> {
  /** Returns `true` for the page's first row and for all later rows. */
  readonly from?: (row: Row) => boolean;
  readonly max: number;
}

/** About a millisecond. */
const PAGES_PER_SLICE = 8;

// A change says what it concerns in bits, so that it needs no object.
/** The archive has a changed value. */
const TOLD = 1;
/** Rows are found by a changed value. */
const INDEXED = 2;
/** Functions of `many` may read a changed value. */
const IN_MANY = 4;
/** A changed value may have another size. */
const RESIZED = 8;

export class Table<Row extends object = object, Key extends Value = Value> {
  readonly plan: Plan<Fields>;
  readonly name: string;
  /**
   * Hears of each read and write, with the index and the value if there is one. The guard of a shard sets it.
   * It returns `true` if the rows are in another shard.
   */
  onUse: ((index?: string, value?: Value) => boolean | void) | undefined = undefined;
  /** Hears of each row that comes, changes or goes. Copies hear differently, so it serves only caches. */
  onWrite: ((before: object | undefined, after: object | undefined) => void) | undefined = undefined;
  readonly #key: RowKey;
  readonly #keyName: string;
  readonly #undoLog: UndoLog;
  readonly #form: RowForm;
  /** Whether the archive has its rows. */
  readonly #isTold: boolean;
  #keys = new Slots();
  #pages: RowPages<Row>;
  #order: RowOrder;
  #indexes: TableIndexes;
  readonly #bytes: TableBytes;
  /** Stock features have none, because they limit their rows themselves. */
  readonly #use: TableUse | undefined;
  /** Of deleted rows. */
  #free: number[] = [];
  /** How many slots were ever used. */
  #slots = 0;
  /** It's false only if no row has hidden values. Copies may differ in it, so it must decide nothing. */
  #mayHide = false;
  readonly #followed: FollowedTable;
  readonly #undoable: Undoable;
  readonly #rowIn = (slot: number): Row => this.#pages.row(slot);
  /** What undoes `updateLast`, after the update itself. */
  readonly #moving: Undoable;
  readonly #watched: KeptTable & ReadTable;

  constructor(plan: Plan<Fields>, undoLog: UndoLog) {
    this.plan = plan;
    this.name = plan.name;
    this.#key = new RowKey(keysOf(plan));
    this.#keyName = keyName(plan);
    this.#undoLog = undoLog;
    this.#form = new RowForm(plan);
    this.#isTold = plan.told?.length !== 0;
    this.#pages = new RowPages(this.#form.isFrozen, packingOf(plan, this.#form.blank));
    this.#order = new RowOrder(this.#pages as RowPages<object>);
    this.#indexes = new TableIndexes(plan, this.#order.turnOf);
    this.#bytes = new TableBytes(plan, this.#form.blank);
    this.#use = this.#form.isFrozen ? new TableUse(plan) : undefined;
    this.#followed = {
      name: this.name,
      get: (key) => this.get(key as Key),
      keyAt: (slot) => this.#key.of(this.#pages.row(slot) as AnyRow),
    };
    const valuesOf: KeptTable['valuesOf'] = (row, index) => this.#indexes.valuesOf(row as never, index);
    this.#watched = { name: this.name, undoLog, rowIn: this.#rowIn, valuesOf };
    this.#undoable = this.#undoing();
    this.#moving = this.#undoingMoves();
  }

  get size(): number {
    this.onUse?.();
    watching.reader?.members(this.#watched);
    return this.#order.size;
  }

  /** Use it only to choose how to read. A watched query doesn't run again when it changes. */
  get unwatchedSize(): number {
    return this.#order.size;
  }

  get(key: Key): Row | undefined {
    this.onUse?.(this.#keyName, key);
    watching.reader?.value(this.#watched, this.#keyName, key);
    const slot = this.#keys.get(key);
    return slot < 0 ? undefined : this.#pages.row(slot);
  }

  has(key: Key): boolean {
    this.onUse?.(this.#keyName, key);
    watching.reader?.value(this.#watched, this.#keyName, key);
    return this.#keys.get(key) >= 0;
  }

  /** That by which the row is found. */
  keyOf(row: Row): Key {
    return this.#key.of(row as AnyRow) as Key;
  }

  /** Returns the row as the table has it. Throws where the key or a unique value is taken. */
  insert(given: Row): Row {
    return this.#insert(this.#form.checked(given as AnyRow));
  }

  #insert(row: AnyRow): Row {
    const key = this.#key.of(row) as Key;
    this.onUse?.(this.#keyName, key);
    if (this.#keys.get(key) >= 0)
      throw new InvalidInputError(`${this.name} has a row ${shown(this.#key.shown(key))} already: update that one`);
    for (const column of this.#form.columns) if (column.isUnique) this.#mustBeFree(column, row[column.name] as Value);
    const many = this.#indexes.manyOf(row);
    const slot = this.#free.pop() ?? this.#slots++;
    this.#undoLog.begin(this.#undoable, slot, INSERTED, this.#isTold);
    this.#put(slot, key, row as Row, many);
    this.#undoLog.end();
    this.#use?.countRow(1, row, many);
    return row as Row;
  }

  /** Changes some columns, never the key; those that are `undefined` stay. Returns the row as it is now. */
  update(key: Key, changes: Partial<Row>): Row {
    return this.#change(this.#slotToChange(key), changes);
  }

  /** As `update`. The row is then the last of all, as if it had been inserted now. */
  updateLast(key: Key, changes: Partial<Row>): Row {
    const slot = this.#slotToChange(key);
    const row = this.#change(slot, changes);
    if (slot === this.#order.last) return row;
    this.#undoLog.begin(this.#moving, slot, this.#order.placeOf(slot));
    this.#indexes.reorder(slot, row as never, () => this.#order.moveLast(slot));
    this.#undoLog.end();
    return row;
  }

  /** Inserts the row, or puts it where the one with its key is. */
  put(given: Row): Row {
    const known = this.get(this.#key.of(given as AnyRow) as Key);
    const row = this.#form.checked(given as AnyRow, known as AnyRow | undefined);
    const slot = this.#keys.get(this.#key.of(row));
    if (slot < 0) return this.#insert(row);
    const before = this.#pages.row(slot) as AnyRow;
    for (const column of this.#form.columns) {
      const { name, isUnique } = column;
      if (isUnique && row[name] !== before[name]) this.#mustBeFree(column, row[name] as Value);
    }
    const whole = this.#mayHide ? withHidden(row, hiddenIn(before)) : row;
    return this.#write(slot, before, whole, (this.#isTold ? TOLD : 0) | INDEXED | IN_MANY | RESIZED);
  }

  /** Whether a search for hidden values can find any. */
  get mayHide(): boolean {
    return this.#mayHide;
  }

  /** Replaces the hidden values of a row. The archive gets the row again, since it may still have those columns. */
  setHidden(key: Key, hidden: readonly HiddenValue[]): void {
    const slot = this.#slotToChange(key);
    const before = this.#pages.row(slot) as AnyRow;
    this.#mayHide = true;
    this.#write(slot, before, withHidden(before, hidden), this.#isTold ? TOLD : 0);
  }

  /** False when there is no such row. */
  delete(key: Key): boolean {
    this.onUse?.(this.#keyName, key);
    const slot = this.#keys.get(key);
    if (slot < 0) return false;
    const row = this.#pages.row(slot);
    const many = this.#indexes.manyOf(row);
    this.#undoLog.begin(this.#undoable, slot, DELETED, this.#isTold);
    this.#remove(slot, row, many);
    this.#undoLog.end();
    this.#use?.countRow(-1, row, many);
    return true;
  }

  /** Rows with a value, in the order of all rows; with `part` some of them. */
  by(index: string, value: Value, part?: PartOfRows<Row>): Row[] {
    this.onUse?.(index, value);
    const all = this.#indexes[part === undefined ? 'slots' : 'paged'](index, value, this.#pages);
    watching.reader?.value(this.#watched, index, value);
    if (part === undefined) return all.map(this.#rowIn);
    const { from = () => true, max } = part;
    let [low, high] = [0, all.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (from(this.#pages.row(all[middle] as number))) high = middle;
      else low = middle + 1;
    }
    return all.slice(low, low + max).map(this.#rowIn);
  }

  /** Returns the rows with this value in the key or an index. Neither a guard nor a watched query hears of it. */
  peek(index: string, value: Value): Row[] {
    const slots = index === this.#keyName ? [this.#keys.get(value)] : this.#indexes.slots(index, value, this.#pages);
    return slots.filter((slot) => slot >= 0).map(this.#rowIn);
  }

  count(index: string, value: Value): number {
    this.onUse?.(index, value);
    const count = this.#indexes.count(index, value, this.#pages);
    watching.reader?.value(this.#watched, index, value);
    return count;
  }

  /** Rows from one value to another, both included, by value; equal ones by key. */
  *range(column: string, from?: Value, to?: Value): Generator<Row> {
    this.onUse?.();
    if (watching.reader !== undefined) this.dependsOn(column, { from, to });
    for (const slot of this.#indexes.ordered(column).range(from, to)) {
      // Whoever deletes rows while reading them comes past some that are gone.
      if (this.#order.turn(slot) >= 0) yield this.#pages.row(slot);
    }
  }

  /** Rows in the order of their keys, or of an ordered column, equal values by key. */
  inOrder(column: string = this.#keyName, bounds: Bounds = {}): Row[] {
    this.onUse?.();
    if (column === this.#keyName) this.#indexes.orderByKey(this.#order, this.#rowIn);
    const rows = this.#indexes.ordered(column).read(bounds).map(this.#rowIn);
    if (watching.reader !== undefined) this.#readInOrder(column, bounds, rows);
    return rows;
  }

  /** Makes a watched query run again when a row in this range of an ordered index changes. */
  dependsOn(column: string, range: ReadRange): void {
    watching.reader?.range(this.#watched, column, range, this.#indexes.ordered(column).first()?.value);
  }

  /**
   * Counts the rows that `inOrder` returns before this value and key. Without a value it counts all.
   * Callers subtract two counts, so they report the range between them with `dependsOn`.
   */
  countBefore(column: string, value: Value | undefined, key?: Value): number {
    this.onUse?.();
    return this.#indexes.ordered(column).countBefore(value, key);
  }

  /** The first call reads all rows. The table then keeps the groups up to date, and must always get the same function. */
  groupedBy(groupOf: GroupOf): RowGroups {
    this.onUse?.();
    watching.reader?.whole(this.#watched);
    return (this.#indexes.groups ??= new RowGroups(groupOf, this.#order.turnOf, this.#rowIn, this.#order));
  }

  /** The first row by an ordered column. */
  first(column: string): Row | undefined {
    this.onUse?.();
    const first = this.#indexes.ordered(column).first();
    if (watching.reader !== undefined) this.dependsOn(column, { to: first?.value });
    return first === undefined ? undefined : this.#pages.row(first.slot);
  }

  /** The least value in an ordered column. With `from`, it's the first value that `inOrder` finds with these bounds. */
  least(column: string, from?: Value, afterKey?: Value): Value | undefined {
    this.onUse?.();
    const value = this.#indexes.ordered(column).valueBehind(from, afterKey);
    if (watching.reader !== undefined) this.dependsOn(column, from === undefined ? { to: value } : { from, to: value });
    return value;
  }

  /** When the next timer ends. */
  get dueMs(): number | undefined {
    return this.plan.timer === undefined ? undefined : (this.least(this.plan.timer.column) as number | undefined);
  }

  /** In the order of insertion. */
  *[Symbol.iterator](): Generator<Row> {
    this.onUse?.();
    watching.reader?.members(this.#watched);
    for (const slot of this.#order) yield this.#readRow(slot);
  }

  /** The row that was inserted first. */
  get oldest(): Row | undefined {
    this.onUse?.();
    const { first } = this.#order;
    watching.reader?.members(this.#watched);
    return first < 0 ? undefined : this.#readRow(first);
  }

  /** The rows that were inserted last, the newest behind the others. */
  newest(max: number): Row[] {
    this.onUse?.();
    watching.reader?.members(this.#watched);
    const rows: Row[] = [];
    for (let slot = this.#order.last; slot >= 0 && rows.length < max; slot = this.#order.before(slot)) {
      rows.push(this.#readRow(slot));
    }
    return rows.reverse();
  }

  /** Has `take` of the undo log return all rows next. */
  touchAll(): void {
    if (!this.#isTold) return;
    for (const row of this) this.#undoLog.touch(this.#followed, this.#key.of(row as AnyRow));
  }

  /** What the archive has of a row: numbers and texts. */
  factOf(key: Value, row: object | undefined): Fact {
    const fact = {
      of: this.name,
      key: this.#key.shown(key),
      row: row === undefined ? null : (this.plan.archived?.(row as never) ?? this.#form.archived(row as AnyRow)),
    };
    const writers = this.#mayHide && row !== undefined ? writersIn(hiddenIn(row as AnyRow)) : undefined;
    return writers === undefined ? fact : { ...fact, writers };
  }

  save(writer: ByteWriter): void {
    this.#bytes.save(writer, this, this.#timers());
  }

  /** The bytes of `save` at the moment of the first `next`. */
  slices(): Slices {
    return this.#bytes.slices(() => this.snapshot(), this.#timers());
  }

  /** Into an empty table. */
  *load(reader: ByteReader): Loading<undefined> {
    yield* this.#bytes.loadRows(reader, (row) => {
      const key = this.#key.of(row) as Key;
      if (this.#keys.get(key) >= 0)
        throw new CorruptionError(`${this.name} ${shown(this.#key.shown(key))} is saved twice`);
      const whole = this.#form.isFrozen ? deepFrozen(row) : row;
      this.#mayHide ||= hiddenIn(row).length > 0;
      this.#put(this.#slots++, key, whole as Row, this.#indexes.manyOf(whole));
    });
    const { column, of = '' } = this.plan.timer ?? {};
    if (column === undefined) return;
    const isKey = of === this.#keyName;
    yield* this.#bytes.loadTimers(reader, (subject, atMs) => {
      const slot = isKey ? this.#keys.get(subject) : (this.#indexes.slots(of, subject, this.#pages)[0] ?? -1);
      if (slot < 0) throw new CorruptionError(`${this.name} has a timer of ${subject}, which it doesn't have`);
      const before = this.#pages.row(slot) as AnyRow;
      const row = { ...before, [column]: atMs };
      this.#replace(slot, before, this.#form.isFrozen ? Object.freeze(row) : row, INDEXED);
    });
  }

  /**
   * Builds what `next` will need of these rows, slice by slice, while they go on being changed; `undefined` where that is
   * nothing. Without it, or before its end, `takeOver` does the rest.
   */
  preparing(next: Table, columns?: readonly ChangedColumn[]): Generator<undefined, undefined> | undefined {
    const coming = this.#comingFor(next, columns ?? changedColumns(this.plan, next.plan));
    this.#indexes.coming = coming.isEmpty ? undefined : coming;
    return coming.isEmpty ? undefined : coming.build();
  }

  /**
   * Takes over the rows of a table that former rules made: in memory, and without touching one. `former` is as it was if this
   * throws `InvalidInputError`, with sentences for the author about rows that don't fit. Else nobody may use it any more.
   */
  takeOver(
    former: Table,
    columns: readonly ChangedColumn[] = changedColumns(former.plan, this.plan),
    hiding?: Hiding,
  ): void {
    const coming = former.#comingFor(this as unknown as Table, columns);
    atOnce(coming.build());
    const faults =
      former.size === 0 ? [] : [...columnFaults(former.plan, this.plan, columns, former), ...coming.faults()];
    if (faults.length > 0) throw new InvalidInputError(faults.join('. '));
    const isSame = areSameRows(former.plan, columns) && !(former.#mayHide && (hiding?.removed.length ?? 0) > 0);
    const change = isSame ? undefined : changedRow(columns, this.#form.blank, hiding);
    this.#mayHide = former.#mayHide || (hiding?.dropped.length ?? 0) > 0;
    this.#pages = (former.#pages as RowPages<Row>).successor(this.#pages, change);
    this.#order = former.#order.successor(this.#pages as RowPages<object>);
    this.#keys = former.#keys;
    this.#free = former.#free;
    this.#slots = former.#slots;
    this.#indexes = former.#indexes.successor(this.plan, this.#order.turnOf, { columns, coming });
    if (this.#indexes.isManyNew)
      for (const slot of this.#order) this.#indexes.addMany(slot, this.#indexes.manyOf(this.#pages.row(slot)));
  }

  /** Brings rows up to date that nobody has touched since they were taken over, slice by slice; `undefined` where none is old. */
  renewing(): Generator<undefined, undefined> | undefined {
    return this.#pages.isOld ? this.#pages.renew(PAGES_PER_SLICE) : undefined;
  }

  /** `indexes`: those that it is asked by; one such snapshot at a time. */
  snapshot(indexes: readonly string[] = []): TableSnapshot<Row> {
    this.onUse?.();
    watching.reader?.whole(this.#watched);
    const { first, size } = this.#order;
    const pages = this.#pages.snapshot();
    const rings = new Map(indexes.map((name) => [name, this.#indexes.ring(name)]));
    for (const ring of rings.values()) ring.freeze();
    return {
      size,
      rows: () => pages.rowsFrom(first),
      by: (name, value) => (rings.get(name)?.frozenSlots(value) ?? []).map((slot) => pages.row(slot)),
      end() {
        for (const ring of rings.values()) ring.thaw();
        pages.end();
      },
    };
  }

  #readRow(slot: number): Row {
    const row = this.#pages.row(slot);
    watching.reader?.value(this.#watched, this.#keyName, this.keyOf(row));
    return row;
  }

  /** A full page doesn't depend on the rows behind its last one. */
  #readInOrder(column: string, { from, below, max = Infinity, isDescending }: Bounds, rows: readonly Row[]): void {
    const last = rows.length < max ? undefined : rows.at(-1);
    const [end] = last === undefined ? [] : this.#watched.valuesOf(last, column);
    this.dependsOn(column, isDescending ? { from: end ?? from, below } : { from, to: end, below });
  }

  #timers(): ReturnType<TableIndexes['ordered']> | undefined {
    return this.plan.timer === undefined ? undefined : this.#indexes.ordered(this.plan.timer.column);
  }

  /** What was begun for such a plan goes on. */
  #comingFor(next: Table, columns: readonly ChangedColumn[]): ComingIndexes {
    const [indexes, { plan }] = [this.#indexes, next];
    const [order, pages] = [this.#order, this.#pages];
    const rows: RowSlots = {
      turnOf: order.turnOf,
      get slots() {
        return pages.slots;
      },
      at: (slot) => (order.turn(slot) < 0 ? undefined : (pages.row(slot) as AnyRow)),
    };
    const change = areSameRows(this.plan, columns) ? undefined : changedRow(columns, next.#form.blank);
    const nextRow = (row: object): object => (change === undefined ? row : Object.freeze(change(row)));
    const many = indexes.hasManyOf(plan) ? undefined : { functions: plan.many ?? {}, nextRow };
    const coming = new ComingIndexes({ plan, columns, many, ...indexes.known }, rows);
    return indexes.coming?.isLike(coming) === true ? indexes.coming : coming;
  }

  #slotToChange(key: Key): number {
    this.onUse?.(this.#keyName, key);
    const slot = this.#keys.get(key);
    if (slot >= 0) return slot;
    throw new InvalidInputError(
      `${this.name} has no row ${shown(this.#key.shown(key))} to update: look with get() first`,
    );
  }

  #change(slot: number, changes: Partial<Row>): Row {
    const before = this.#pages.row(slot) as AnyRow;
    let row: Record<string, unknown> | undefined;
    let concerns = 0;
    for (const name in changes) {
      const given = changes[name];
      if (given === undefined) continue;
      const column = this.#form.columnToChange(name);
      const value = this.#form.valueIn(column, given);
      if (value === before[name]) continue;
      if (column.isUnique) this.#mustBeFree(column, value as Value);
      row ??= flatCopy(before);
      row[name] = value;
      if (typeof value === 'string' || typeof value === 'object') concerns |= RESIZED;
      concerns |= (column.isTold ? TOLD : 0) | (column.isIndexed ? INDEXED : 0) | (column.isInMany ? IN_MANY : 0);
    }
    return row === undefined ? (before as Row) : this.#write(slot, before, row, concerns);
  }

  #mustBeFree({ name, path }: Column, value: Value): void {
    if (value === null || this.#indexes.count(name, value, this.#pages) === 0) return;
    throw new InvalidInputError(`another row has the ${path} ${shown(value)} already: look with by() first`);
  }

  #write(slot: number, before: AnyRow, row: AnyRow, concerns: number): Row {
    if (this.#form.isFrozen) Object.freeze(row);
    const from = concerns & IN_MANY ? this.#indexes.manyOf(before) : undefined;
    const to = from && this.#indexes.manyOf(row);
    this.#undoLog.begin(this.#undoable, slot, before, (concerns & TOLD) !== 0);
    this.#replace(slot, before, row, concerns);
    if (from !== undefined && to !== undefined) this.#indexes.changeMany(slot, from, to);
    this.#undoLog.end();
    if (concerns & (RESIZED | IN_MANY)) this.#use?.countChange(before, row, from, to);
    return row as Row;
  }

  #put(slot: number, key: Value, row: Row, many: ManyValues): void {
    this.onWrite?.(undefined, row);
    this.#pages.reach(slot);
    this.#pages.setRow(slot, row);
    this.#order.append(slot);
    this.#keys.set(key, slot);
    this.#indexes.add(slot, row as never, many);
  }

  /** The row itself stays in its slot until the entry ends. */
  #remove(slot: number, row: Row, many: ManyValues): void {
    this.onWrite?.(row, undefined);
    this.#keys.delete(this.#key.of(row as AnyRow));
    this.#indexes.remove(slot, row as never, many);
    this.#order.remove(slot);
  }

  #replace(slot: number, before: AnyRow, row: AnyRow, concerns: number): void {
    this.onWrite?.(before, row);
    this.#pages.setRow(slot, row as Row);
    this.#indexes.groups?.change(slot, before, row);
    if (concerns & INDEXED || this.#indexes.coming !== undefined)
      this.#indexes.change(slot, before as never, row as never);
  }

  #undoingMoves(): Undoable {
    return {
      table: this.#watched,
      undo: (slot, place) => {
        this.#indexes.reorder(slot, this.#pages.row(slot) as never, () =>
          this.#order.moveBack(slot, place as RowPlace),
        );
      },
      putBack: (slot, place) => this.#order.setPlace(slot, place as RowPlace),
      rebuild: () => this.#rebuild(),
    };
  }

  /** What the undo log asks for. */
  #undoing(): Undoable {
    const clear = (slot: number): void => {
      if (slot >= this.#pages.slots) return;
      this.#pages.setRow(slot, undefined);
      this.#order.clear(slot);
    };
    const release = (slot: number): void => {
      clear(slot);
      this.#free.push(slot);
    };
    return {
      followed: this.#followed,
      table: this.#watched,
      rowIn: this.#rowIn,
      release,
      undo: (slot, before) => {
        const row = this.#pages.row(slot);
        const many = this.#indexes.manyOf(row);
        if (before === INSERTED) {
          this.#remove(slot, row, many);
          release(slot);
        } else if (before === DELETED) {
          this.#order.putBack(slot);
          this.#keys.set(this.#key.of(row as AnyRow), slot);
          this.#indexes.add(slot, row as never, many);
        } else {
          this.#replace(slot, row as AnyRow, before as AnyRow, INDEXED);
          this.#indexes.changeMany(slot, many, this.#indexes.manyOf(before as AnyRow));
        }
      },
      putBack: (slot, before) => {
        if (before === INSERTED) clear(slot);
        else if (before === DELETED) this.#order.revive(slot);
        else this.#pages.setRow(slot, before as Row);
      },
      rebuild: () => this.#rebuild(),
    };
  }

  /** Order, keys and indexes anew out of the rows. */
  #rebuild(): void {
    this.#keys.clear();
    this.#indexes.clear();
    for (const slot of this.#order.rebuild()) {
      const row = this.#pages.row(slot);
      this.#keys.set(this.#key.of(row as AnyRow), slot);
      this.#indexes.add(slot, row as never, this.#indexes.manyOf(row));
    }
    this.#indexes.refilled();
    this.#free.length = 0;
    this.#slots = Math.min(this.#slots, this.#pages.slots);
    for (let slot = 0; slot < this.#slots; slot++) if (this.#order.isEmpty(slot)) this.#free.push(slot);
  }
}
