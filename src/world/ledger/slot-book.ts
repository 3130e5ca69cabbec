// Keeps what a ledger needs once players' slots move between shards: counts of items, and copies of locked ones.
//
// `ledger.ts` owns it. It takes no bytes until it's used, so a world without homes saves what it always did.
import { type ByteReader, ByteWriter } from '../../base/bytes.ts';
import { type Loading, savedInSlices, type Slices } from '../../base/slices.ts';
import { integer, text } from '../../wire/schema.ts';
import { createTable } from '../tables/of-tables.ts';
import type { RowOf } from '../tables/plan.ts';
import { SingleRow } from '../tables/single-row.ts';
import type { Table } from '../tables/table.ts';
import type { UndoLog } from '../tables/undo-log.ts';

/** Each shard numbers its items in a span of this size. The hub has the first. */
export const ITEM_SPAN: number = 2 ** 40;
/** Until a loss, the hub counts this many items from 1. So a test's first items keep their numbers with shards. */
export const CONSECUTIVE_MAX = 1_000;
/** All other numbers keep up with the milliseconds since 1 January 2026. */
const FIRST_MS = 1_767_225_600_000;
/** They do so for 30 years. A wrong clock thus can't push them out of their span. */
const TIMED_MAX: number = ITEM_SPAN - 2 ** 37;
/** Begins a ledger that has this book. Any other ledger begins with its count of items, which is far lower. */
const MARK = new ByteWriter().varint(2 ** 50).finish();

const count = integer(0, Number.MAX_SAFE_INTEGER);
const anyText = text(0, Number.MAX_SAFE_INTEGER);
const copy = { id: count, kind: anyText, owner: count, lockedIn: count, packed: anyText };
/** A locked item can't change, so its copy stays true while its owner is elsewhere. */
export type ItemCopy = RowOf<typeof copy>;

/** `made` counts the items that `nextNumber` has numbered, up to `last`. The others count those that came and left in slots. */
const counts = { made: count, last: count, arrived: count, left: count };

export class SlotBook {
  readonly counts: SingleRow<typeof counts>;
  readonly copies: Table<ItemCopy, number>;

  constructor(undoLog: UndoLog) {
    this.counts = new SingleRow(
      { name: 'slotItems', columns: counts, first: { made: 0, last: 0, arrived: 0, left: 0 } },
      undoLog,
    );
    const plan = { name: 'copies', columns: copy, key: 'id', by: ['owner'], told: [], isFrozen: false } as const;
    this.copies = createTable(plan, undoLog);
  }

  get isUsed(): boolean {
    const { made, arrived, left } = this.counts.get();
    return made + arrived + left + this.copies.size > 0;
  }

  add(name: 'arrived' | 'left', more: number): void {
    if (more > 0) this.counts.update({ [name]: this.counts.get()[name] + more });
  }

  /** Numbers an item within a shard's span. Items from lost entries may live on elsewhere, and have lower numbers. */
  nextNumber(nowMs: number, above: number = 0): number {
    const { made, last: before } = this.counts.get();
    const last = Math.max(before + 1, above + 1, Math.min(nowMs - FIRST_MS, TIMED_MAX));
    this.counts.update({ made: made + 1, last });
    return last;
  }

  save(writer: ByteWriter): void {
    if (!this.isUsed) return;
    this.counts.save(writer.raw(MARK));
    this.copies.save(writer);
  }

  slices(): readonly Slices[] {
    if (!this.isUsed) return [];
    const head = new ByteWriter().raw(MARK);
    this.counts.save(head);
    return [savedInSlices(head, [], () => {}), this.copies.slices()];
  }

  *load(reader: ByteReader): Loading<undefined> {
    if (!reader.skipIfNext(MARK)) return;
    this.counts.load(reader);
    yield* this.copies.load(reader);
  }
}
