// A few values of a state that are no table, such as counters. They are undone with the tables.
import type { ByteReader, ByteWriter } from '../../base/bytes.ts';
import type { Schema } from '../../wire/schema.ts';
import type { Fields, RowOf } from './plan.ts';
import { watching } from './table-reader.ts';
import type { Undoable, UndoLog } from './undo-log.ts';

type AnyRow = Readonly<Record<string, unknown>>;

export class SingleRow<Columns extends Fields> {
  readonly name: string;
  readonly #columns: readonly (readonly [string, Schema<unknown>])[];
  readonly #undoLog: UndoLog;
  readonly #undoable: Undoable;
  #row: RowOf<Columns>;

  constructor(
    o: { readonly name: string; readonly columns: Columns; readonly first: RowOf<Columns> },
    undoLog: UndoLog,
  ) {
    this.name = o.name;
    this.#columns = Object.entries(o.columns);
    this.#undoLog = undoLog;
    this.#row = o.first;
    this.#undoable = { undo: (_slot, before) => void (this.#row = before as RowOf<Columns>) };
  }

  get(): RowOf<Columns> {
    watching.reader?.other(this.#undoLog);
    return this.#row;
  }

  update(changes: Partial<RowOf<Columns>>): void {
    const row = { ...this.#row, ...changes };
    this.#undoLog.begin(this.#undoable, 0, this.#row);
    this.#row = row;
    this.#undoLog.end();
  }

  save(writer: ByteWriter): void {
    for (const [name, schema] of this.#columns) schema.encode(writer, (this.#row as AnyRow)[name]);
  }

  load(reader: ByteReader): void {
    this.#row = Object.fromEntries(
      this.#columns.map(([name, schema]) => [name, schema.decode(reader)]),
    ) as RowOf<Columns>;
  }
}
