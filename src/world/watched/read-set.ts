// Collects what one run of a watched query reads of tables.
//
// `watched-parts.ts` makes one for each run. Invariant: it may widen a read, and never leaves one out.
import { READ_RANGES_MAX, READ_VALUES_MAX, type TopicRead } from '../../wire/clients/live-news.ts';
import type { Value } from '../tables/slots.ts';
import type { ReadRange, ReadTable, TableReader } from '../tables/table-reader.ts';
import { digestOf, type MarkRange, marksOf, type TableTopic } from './topics.ts';

/** Both maps are by index. */
interface Reads {
  readonly digests: Map<string, Set<number>>;
  readonly ranges: Map<string, readonly MarkRange[]>;
  hasMembers: boolean;
  values: number;
}

export interface TableRead extends Omit<TopicRead, 'topic'> {
  readonly undoLog: object;
  readonly topic: TableTopic;
}

export class ReadSet implements TableReader {
  /** The query has read values outside tables in the states with these undo logs. */
  readonly others: Set<object> = new Set();
  readonly #partly = new Map<ReadTable, Reads>();
  readonly #whole = new Set<ReadTable>();
  #values = 0;

  value(table: ReadTable, index: string, value: Value): void {
    const reads = this.#readsOf(table);
    if (reads === undefined) return;
    const digests = reads.digests.get(index) ?? new Set();
    const digest = digestOf(value);
    if (digests.has(digest)) return;
    reads.digests.set(index, digests.add(digest));
    reads.values += 1;
    if (++this.#values <= READ_VALUES_MAX) return;
    const [largest] = [...this.#partly].reduce((most, each) => (each[1].values > most[1].values ? each : most));
    this.whole(largest);
  }

  range(table: ReadTable, index: string, range: ReadRange, least: Value | undefined): void {
    const reads = this.#readsOf(table);
    if (reads === undefined) return;
    const isOpen = range.from === undefined && range.to === undefined && range.below === undefined;
    const marks = isOpen || least === undefined ? undefined : marksOf(range, least);
    const ranges = marks && withRange(reads.ranges.get(index) ?? [], marks);
    if (ranges === undefined || ranges.length > READ_RANGES_MAX) this.whole(table);
    else reads.ranges.set(index, ranges);
  }

  members(table: ReadTable): void {
    const reads = this.#readsOf(table);
    if (reads !== undefined) reads.hasMembers = true;
  }

  whole(table: ReadTable): void {
    this.#values -= this.#partly.get(table)?.values ?? 0;
    this.#partly.delete(table);
    this.#whole.add(table);
  }

  other(undoLog: object): void {
    this.others.add(undoLog);
  }

  *tableReads(): Generator<TableRead> {
    for (const { name, undoLog } of this.#whole) yield { undoLog, topic: [name, 'whole', ''], digests: [], ranges: [] };
    for (const [{ name, undoLog }, reads] of this.#partly) {
      if (reads.hasMembers) yield { undoLog, topic: [name, 'members', ''], digests: [], ranges: [] };
      for (const [index, digests] of reads.digests)
        yield { undoLog, topic: [name, 'value', index], digests: [...digests].sort((a, b) => a - b), ranges: [] };
      for (const [index, ranges] of reads.ranges) yield { undoLog, topic: [name, 'range', index], digests: [], ranges };
    }
  }

  /** Returns `undefined` for a table that counts as read whole. */
  #readsOf(table: ReadTable): Reads | undefined {
    const known = this.#partly.get(table);
    if (known !== undefined || this.#whole.has(table)) return known;
    const reads: Reads = { digests: new Map(), ranges: new Map(), hasMembers: false, values: 0 };
    this.#partly.set(table, reads);
    return reads;
  }
}

/** Joins ranges that overlap, as those of a leaderboard's ranks do. */
function withRange(ranges: readonly MarkRange[], added: MarkRange): readonly MarkRange[] {
  let { from, to } = added;
  if (from > to) return ranges;
  const apart: MarkRange[] = [];
  for (const range of ranges) {
    if (range.to < from || range.from > to) apart.push(range);
    else [from, to] = [range.from < from ? range.from : from, range.to > to ? range.to : to];
  }
  return [...apart, { from, to }];
}
