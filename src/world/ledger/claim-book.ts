// Remembers which job has consumed each item that is in work, in case the job's region loses the answer.
//
// `ledger.ts` owns it. It takes no bytes while it's empty.
import { type ByteReader, ByteWriter } from '../../base/bytes.ts';
import { type Loading, savedInSlices, type Slices } from '../../base/slices.ts';
import { integer, text } from '../../wire/schema.ts';
import { createTable } from '../tables/of-tables.ts';
import type { RowOf } from '../tables/plan.ts';
import type { Table } from '../tables/table.ts';
import type { UndoLog } from '../tables/undo-log.ts';

/** Begins a ledger that has this book. It differs from the mark of `slot-book.ts`. */
const MARK = new ByteWriter().varint(2 ** 50 + 1).finish();

const columns = { item: integer(0, Number.MAX_SAFE_INTEGER), job: text(0, 64) };

export class ClaimBook {
  readonly rows: Table<RowOf<typeof columns>, number>;

  constructor(undoLog: UndoLog) {
    this.rows = createTable({ name: 'claims', columns, key: 'item', by: ['job'], told: [], isFrozen: false }, undoLog);
  }

  save(writer: ByteWriter): void {
    if (this.rows.size > 0) this.rows.save(writer.raw(MARK));
  }

  slices(): readonly Slices[] {
    return this.rows.size > 0 ? [savedInSlices(new ByteWriter().raw(MARK), [], () => {}), this.rows.slices()] : [];
  }

  *load(reader: ByteReader): Loading<undefined> {
    if (reader.skipIfNext(MARK)) yield* this.rows.load(reader);
  }
}
