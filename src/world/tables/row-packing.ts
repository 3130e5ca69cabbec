// Packs a row into one text, for tables with millions of rows that are seldom read.
//
// `row-pages.ts` keeps such texts in place of objects. A packed row takes about a quarter of the memory, and each read
// decodes it again. Each character is one byte of the row's columns, as their schemas write them.
import { ByteReader, ByteWriter, octetsOf, octetText } from '../../base/bytes.ts';
import type { Schema } from '../../wire/schema.ts';
import type { Fields, Plan } from './plan.ts';
import type { AnyRow } from './row-form.ts';

/** Returns `undefined` for a table whose rows stay objects. */
export function packingOf(plan: Plan<Fields>, blank: AnyRow): RowPacking | undefined {
  return plan.isPacked === true ? new RowPacking(plan, blank) : undefined;
}

export class RowPacking {
  readonly #columns: readonly { readonly name: string; readonly schema: Schema<unknown> }[];
  readonly #blank: AnyRow;
  readonly #writer = new ByteWriter();

  /** Unpacked rows are copies of `blank`, so that all have one shape to the engine. */
  constructor({ columns }: Plan<Fields>, blank: AnyRow) {
    this.#columns = Object.entries(columns).map(([name, schema]) => ({ name, schema }));
    this.#blank = blank;
  }

  pack(row: object): string {
    const writer = this.#writer.reset();
    for (const { name, schema } of this.#columns) schema.encode(writer, (row as AnyRow)[name]);
    return octetText(writer.view());
  }

  unpack(text: string): object {
    const reader = new ByteReader(octetsOf(text));
    const row: Record<string, unknown> = { ...this.#blank };
    for (const { name, schema } of this.#columns) row[name] = schema.decode(reader);
    return row;
  }
}
