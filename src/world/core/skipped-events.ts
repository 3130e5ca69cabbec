// Keeps the events that a log couldn't take, until an operator has them taken again or drops them.
//
// `events.ts` has one list in its state. An event may carry gold or items, and its sender forgets it once it's delivered.
// 1. An event leaves the list in the entry that takes it, so it's taken once.
// 2. A full list fails the delivery. The sender then keeps its events, and sends them again.
// 3. An empty list saves no bytes.
import type { ByteReader, ByteWriter } from '../../base/bytes.ts';
import { InvalidInputError } from '../../base/errors.ts';
import { atOnce } from '../../base/slices.ts';
import { EVENT_NAME_MAX, EVENTS_PER_BATCH_MAX } from '../../wire/events/events.ts';
import { integer, octets, text } from '../../wire/schema.ts';
import { type RetriedEvents, SKIPPED_EVENTS_MAX, type SkippedCount } from '../../wire/events/skipped-events.ts';
import { createTable } from '../tables/of-tables.ts';
import type { Table } from '../tables/table.ts';
import type { UndoLog } from '../tables/undo-log.ts';

export interface SkippedEvent {
  readonly event: string;
  /** The log that sent it. */
  readonly origin: number;
  readonly body: Uint8Array;
  /** The feature that still needs it, if the event has several takers. The list has it once for each that failed. */
  readonly taker?: string | undefined;
}

const count = integer(0, Number.MAX_SAFE_INTEGER);
/** Shards send a player's goods in pieces, and the whole event may be far longer than one piece. */
const wholeEvent = octets(Number.MAX_SAFE_INTEGER);
const plan = {
  name: 'skipped',
  columns: { id: count, event: text(0, EVENT_NAME_MAX), origin: count, body: wholeEvent },
  key: 'id',
  isFrozen: false,
} as const;

const takersPlan = { name: 'takers', columns: { id: count, taker: text(1, 64) }, key: 'id', isFrozen: false } as const;

export class SkippedEvents {
  /** In the order of their arrival, with rising IDs. */
  readonly #rows: Table<SkippedEvent & { readonly id: number }, number>;
  /** A table of its own keeps the bytes of a list whose events all have one taker. */
  readonly #takers: Table<{ readonly id: number; readonly taker: string }, number>;

  constructor(undoLog: UndoLog) {
    this.#rows = createTable(plan, undoLog);
    this.#takers = createTable(takersPlan, undoLog);
  }

  /** Whether any event waits for one of several takers. */
  get namesTakers(): boolean {
    return this.#takers.size > 0;
  }

  get size(): number {
    return this.#rows.size;
  }

  get all(): Iterable<SkippedEvent & { readonly id: number }> {
    return this.#rows;
  }

  /** Gives an event other values, after an erasure. */
  rewrite(id: number, body: Uint8Array): void {
    this.#rows.update(id, { body });
  }

  /** Throws if the list is full. */
  keep({ event, origin, body, taker }: SkippedEvent): void {
    if (this.size >= SKIPPED_EVENTS_MAX) {
      throw new InvalidInputError(
        `the log keeps ${SKIPPED_EVENTS_MAX} skipped events and has no room for "${event}". Later events of its sender ` +
          'wait. Retry or drop the skipped events, as `bluemarble status` says',
      );
    }
    const id = (this.#rows.newest(1)[0]?.id ?? 0) + 1;
    // The body may be a view of a whole batch.
    this.#rows.insert({ id, event, origin, body: Uint8Array.from(body) });
    if (taker !== undefined) this.#takers.insert({ id, taker });
  }

  /** Tries one batch of events. `take` returns the takers that still need the event, or `undefined` if none took it. */
  retry(after: number, take: (skipped: SkippedEvent) => readonly string[] | undefined): RetriedEvents {
    const later = [...this.#rows].filter(({ id }) => id > after);
    const batch = later.slice(0, EVENTS_PER_BATCH_MAX);
    let taken = 0;
    for (const row of batch) {
      const failed = take({ ...row, taker: this.#takers.get(row.id)?.taker });
      if (failed === undefined) continue;
      this.#delete(row.id);
      for (const taker of failed) this.keep({ ...row, taker });
      if (failed.length === 0) taken += 1;
    }
    return { taken, left: this.size, next: later.length > batch.length ? (batch.at(-1)?.id ?? 0) : 0 };
  }

  /** Returns how many events had this name. */
  drop(name: string): number {
    const named = [...this.#rows].filter(({ event }) => event === name);
    for (const { id } of named) this.#delete(id);
    return named.length;
  }

  /** Replaces the list by that of a later state of this log. */
  takeOver(later: SkippedEvents): void {
    for (const { id } of Array.from(this.#rows)) this.#delete(id);
    for (const row of later.#rows) this.#rows.insert(row);
    for (const row of later.#takers) this.#takers.insert(row);
  }

  counts(): readonly SkippedCount[] {
    const byName = Map.groupBy(this.#rows, ({ event }) => event);
    return Array.from(byName, ([event, rows]) => ({ event, count: rows.length }));
  }

  save(writer: ByteWriter): void {
    this.#rows.save(writer);
    if (this.namesTakers) this.#takers.save(writer);
  }

  /** The list must be empty. */
  load(reader: ByteReader, namesTakers: boolean): void {
    atOnce(this.#rows.load(reader));
    if (namesTakers) atOnce(this.#takers.load(reader));
  }

  #delete(id: number): void {
    this.#rows.delete(id);
    this.#takers.delete(id);
  }
}
