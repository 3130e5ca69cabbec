// The bytes of a table: its rows in order, column by column, then its timers, where it has any.
//
// They are those that features wrote by hand before there were tables, so that the worlds of their time open.
// Hidden values stand before the rows, and take no bytes while no row has any.
import { type ByteReader, ByteWriter } from '../../base/bytes.ts';
import { loadedInSlices, type Loading, savedInSlices, savedTogether, type Slices } from '../../base/slices.ts';
import type { Schema } from '../../wire/schema.ts';
import { hiddenIn, type HiddenValue, withHidden } from './hidden-values.ts';
import type { OrderedIndex } from './ordered-index.ts';
import { type Fields, keysOf, type Plan } from './plan.ts';
import type { Value } from './slots.ts';

type Row = Readonly<Record<string, unknown>>;

/** Begins the bytes of a table with hidden values. It reads as an impossible count. */
const HIDDEN_MARK: Uint8Array = new ByteWriter().varint(2 ** 41).finish();

/** The place of a row among all, and its hidden values. */
type HiddenOfRow = readonly [place: number, values: readonly HiddenValue[]];

interface SavedColumn {
  readonly name: string;
  readonly schema: Schema<unknown>;
}

interface RowsSnapshot {
  readonly size: number;
  rows(): Iterable<object>;
  end(): void;
}

export class TableBytes {
  readonly #columns: readonly SavedColumn[];
  readonly #blank: Row;
  /** Of a table with one row: what it has until that is written. */
  readonly #first: Row | undefined;
  readonly #hasTimers: boolean;

  /** `blank`: what loaded rows are made of. */
  constructor(plan: Plan<Fields>, blank: Row) {
    const { columns, timer, isSingle = false, defaults } = plan;
    const keys = isSingle ? keysOf(plan) : [];
    const all = Object.entries(columns).flatMap(([name, schema]) => (keys.includes(name) ? [] : [{ name, schema }]));
    this.#first = isSingle ? { ...blank, ...defaults } : undefined;
    this.#columns =
      timer === undefined || timer.isInRow === true ? all : all.filter(({ name }) => name !== timer.column);
    this.#blank = blank;
    this.#hasTimers = this.#columns.length < all.length || timer?.isBehind === true;
  }

  save(
    writer: ByteWriter,
    rows: Iterable<object> & { readonly size: number; readonly mayHide: boolean },
    timers: OrderedIndex | undefined,
  ): void {
    const hidden = rows.mayHide ? Array.from(rows).flatMap(hiddenOfRow) : [];
    if (hidden.length > 0) writer.raw(HIDDEN_MARK).varint(hidden.length);
    for (const each of hidden) writeHidden(writer, each);
    if (this.#first === undefined) writer.varint(rows.size);
    for (const row of this.#allOf(rows.size, rows)) this.#write(writer, row);
    if (timers === undefined || !this.#hasTimers) return;
    writer.varint(timers.size);
    const write = timerWriter();
    for (const timer of timers.entries()) write(writer, timer);
  }

  slices(snapshot: () => RowsSnapshot, timers: OrderedIndex | undefined): Slices {
    const rows = this.#rowSlices(snapshot);
    return timers === undefined || !this.#hasTimers ? rows : savedTogether([rows, timerSlices(timers)]);
  }

  /** `add` gets each row; a column of times that is saved behind the rows is still `null`. */
  *loadRows(reader: ByteReader, add: (row: Row) => void): Loading<undefined> {
    const columns = this.#columns;
    const hidden = new Map<number, readonly HiddenValue[]>();
    if (this.#first === undefined && reader.skipIfNext(HIDDEN_MARK))
      yield* loadedInSlices(
        reader,
        reader.varint(),
        () => void hidden.set(reader.varint(), JSON.parse(reader.text()) as HiddenValue[]),
      );
    let place = 0;
    yield* loadedInSlices(reader, this.#first === undefined ? reader.varint() : 1, () => {
      const row: Record<string, unknown> = { ...(this.#first ?? this.#blank) };
      for (let at = 0; at < columns.length; at++) {
        const { name, schema } = columns[at] as SavedColumn;
        row[name] = schema.decode(reader);
      }
      const values = hidden.size === 0 ? undefined : hidden.get(place++);
      add(values === undefined ? row : withHidden(row, values));
    });
  }

  /** `set` gets the number that a timer is of, and its time. */
  *loadTimers(reader: ByteReader, set: (subject: number, atMs: number) => void): Loading<undefined> {
    if (!this.#hasTimers) return;
    let atMs = 0;
    yield* loadedInSlices(reader, reader.varint(), () => {
      const subject = reader.varint();
      atMs += reader.varint();
      set(subject, atMs);
    });
  }

  *#rowSlices(snapshot: () => RowsSnapshot): Slices {
    const rows = snapshot();
    const head = new ByteWriter();
    if (this.#first === undefined) head.varint(rows.size);
    const hidden: HiddenOfRow[] = [];
    let place = 0;
    const parts = yield* savedInSlices(head, this.#allOf(rows.size, rows.rows()), (writer, row) => {
      if (hiddenIn(row).length > 0) hidden.push([place, hiddenIn(row)]);
      place += 1;
      this.#write(writer, row);
    });
    rows.end();
    if (hidden.length === 0) return parts;
    return [
      ...(yield* savedInSlices(new ByteWriter().raw(HIDDEN_MARK).varint(hidden.length), hidden, writeHidden)),
      ...parts,
    ];
  }

  #allOf(size: number, rows: Iterable<object>): Iterable<object> {
    return size === 0 && this.#first !== undefined ? [this.#first] : rows;
  }

  #write(writer: ByteWriter, row: object): void {
    const columns = this.#columns;
    for (let at = 0; at < columns.length; at++) {
      const { name, schema } = columns[at] as SavedColumn;
      schema.encode(writer, (row as Row)[name]);
    }
  }
}

function hiddenOfRow(row: object, place: number): readonly HiddenOfRow[] {
  return hiddenIn(row).length === 0 ? [] : [[place, hiddenIn(row)]];
}

function writeHidden(writer: ByteWriter, [place, values]: HiddenOfRow): void {
  writer.varint(place).text(JSON.stringify(values));
}

function* timerSlices(timers: OrderedIndex): Slices {
  const { size } = timers;
  return yield* savedInSlices(new ByteWriter().varint(size), timers.snapshot(), timerWriter());
}

/** Each time is written as what it is later than the one before. */
function timerWriter(): (writer: ByteWriter, timer: readonly [Value, Value]) => void {
  let beforeMs = 0;
  return (writer, [atMs, subject]) => {
    writer.varint(subject as number).varint((atMs as number) - beforeMs);
    beforeMs = atMs as number;
  };
}
