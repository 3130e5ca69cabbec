// Keeps the events that a log couldn't take, until an operator has them taken again or drops them.
//
// `events.ts` has one list in its state. An event may carry gold or items, and its sender forgets it once it's delivered.
// 1. An event leaves the list in the entry that takes it, so it's taken once.
// 2. A full list fails the delivery. The sender then keeps its events, and sends them again.
// 3. An empty list saves no bytes.
// 4. An event whose goods were refused waits in the same rows, so erasures and restores reach it. It doesn't count as
//    skipped, because the log tries it again by itself.
import type { ByteReader, ByteWriter } from '../../base/bytes.ts';
import { InvalidInputError } from '../../base/errors.ts';
import { atOnce } from '../../base/slices.ts';
import { EVENT_NAME_MAX, EVENTS_PER_BATCH_MAX } from '../../wire/events/events.ts';
import { integer, octets, text } from '../../wire/schema.ts';
import {
  PLAYER_WAITING_EVENTS_MAX,
  REJECTED_EVENTS_MAX,
  WAITING_EVENTS_MAX,
  type RetriedEvents,
  SKIPPED_EVENTS_MAX,
  type SkippedCount,
} from '../../wire/events/skipped-events.ts';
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

/** A handler returns this if it has rejected its event. */
export class RejectedEvent {
  /** The event waits for this player's goods, or 0 if it names none. `undefined` leaves it to an operator. */
  readonly waitsFor: number | undefined;
  /** Explains to the author why the event doesn't wait. */
  readonly why: string | undefined;

  /** It's absent unless the event needs another time than the usual one. */
  readonly dueMs: number | undefined;

  constructor(waitsFor: number | undefined, why?: string, dueMs?: number) {
    this.why = why;
    this.waitsFor = waitsFor;
    this.dueMs = dueMs;
  }

  static until(dueMs: number, player: number): RejectedEvent {
    return new RejectedEvent(player, undefined, dueMs);
  }
}

/** A waiting event is tried again after this time, as a rejected timer is. */
const AGAIN_MS = 60_000;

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
const waitingPlan = {
  name: 'waiting',
  columns: { id: count, player: count, dueMs: count },
  key: 'id',
  by: ['player'],
  ordered: ['dueMs'],
  isFrozen: false,
} as const;

/** Says which tables the saved bytes have. Each includes those before it. */
export const SKIPPED_LAYOUTS = ['events', 'takers', 'waiting'] as const;
export type SkippedLayout = (typeof SKIPPED_LAYOUTS)[number];

export class SkippedEvents {
  /** In the order of their arrival, with rising IDs. */
  readonly #rows: Table<SkippedEvent & { readonly id: number }, number>;
  /** A table of its own keeps the bytes of a list whose events all have one taker. */
  readonly #takers: Table<{ readonly id: number; readonly taker: string }, number>;
  readonly #waiting: Table<{ readonly id: number; readonly player: number; readonly dueMs: number }, number>;

  constructor(undoLog: UndoLog) {
    this.#rows = createTable(plan, undoLog);
    this.#takers = createTable(takersPlan, undoLog);
    this.#waiting = createTable(waitingPlan, undoLog);
  }

  /** It's `undefined` for an empty list. */
  get layout(): SkippedLayout | undefined {
    if (this.#waiting.size > 0) return 'waiting';
    return this.#takers.size > 0 ? 'takers' : this.#rows.size > 0 ? 'events' : undefined;
  }

  /** Counts the events that need an operator. */
  get size(): number {
    return this.#rows.size - this.#waiting.size;
  }

  /** Counts the events that the log tries again by itself. */
  get waiting(): number {
    return this.#waiting.size;
  }

  /** When the next waiting event is tried again, in Unix milliseconds. */
  get dueMs(): number | undefined {
    return this.#waiting.size === 0 ? undefined : (this.#waiting.least('dueMs') as number);
  }

  get all(): Iterable<SkippedEvent & { readonly id: number }> {
    return this.#rows;
  }

  get(id: number): (SkippedEvent & { readonly id: number }) | undefined {
    return this.#rows.get(id);
  }

  /** Gives an event other values, after an erasure. */
  rewrite(id: number, body: Uint8Array): void {
    this.#rows.update(id, { body });
  }

  /** Throws if the list is full. */
  keep(skipped: SkippedEvent): void {
    if (this.size >= SKIPPED_EVENTS_MAX) {
      throw new InvalidInputError(
        `the log keeps ${SKIPPED_EVENTS_MAX} skipped events and has no room for "${skipped.event}". Later events of its sender ` +
          'wait. Retry or drop the skipped events, as `bluemarble status` says',
      );
    }
    this.#insert(skipped);
  }

  /** Returns whether the event exceeds a share, so that its senders must pay for it. Throws if both lists are full. */
  keepRejected(skipped: SkippedEvent, { waitsFor, dueMs }: RejectedEvent, nowMs: number): boolean {
    const [isForOperator, player] = [waitsFor === undefined && this.size < REJECTED_EVENTS_MAX, waitsFor ?? 0];
    if (isForOperator || this.waiting >= WAITING_EVENTS_MAX) {
      this.keep(skipped);
      return !isForOperator;
    }
    this.#waiting.insert({ id: this.#insert(skipped), player, dueMs: dueMs ?? nowMs + AGAIN_MS });
    return this.#waiting.count('player', player) > PLAYER_WAITING_EVENTS_MAX || this.waiting > WAITING_EVENTS_MAX / 2;
  }

  /** Takes the next waiting event whose time has come off the list. Those that `canRun` refuses wait on. */
  takeDue(nowMs: number, canRun: (event: SkippedEvent) => boolean): SkippedEvent | undefined {
    for (let due; (due = this.#waiting.first('dueMs')) && due.dueMs <= nowMs;) {
      const event = { ...(this.#rows.get(due.id) as SkippedEvent), taker: this.#takers.get(due.id)?.taker };
      if (canRun(event)) {
        this.#delete(due.id);
        return event;
      }
      this.#waiting.update(due.id, { dueMs: nowMs + AGAIN_MS });
    }
    return undefined;
  }

  #insert({ event, origin, body, taker }: SkippedEvent): number {
    const id = (this.#rows.newest(1)[0]?.id ?? 0) + 1;
    // The body may be a view of a whole batch.
    this.#rows.insert({ id, event, origin, body: Uint8Array.from(body) });
    if (taker !== undefined) this.#takers.insert({ id, taker });
    return id;
  }

  /** Tries one batch of events. `take` returns the takers that still need the event, or `undefined` if none took it. */
  retry(after: number, take: (skipped: SkippedEvent) => readonly string[] | undefined): RetriedEvents {
    const later = this.#skipped.filter(({ id }) => id > after);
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

  /** Returns how many skipped events had this name. Waiting ones stay, because the operator hasn't seen them. */
  drop(name: string, dropped?: (event: SkippedEvent) => void): number {
    const named = this.#skipped.filter(({ event }) => event === name);
    for (const { id } of named) this.#delete(id);
    for (const event of named) dropped?.(event);
    return named.length;
  }

  /** Replaces the list by that of a later state of this log. */
  takeOver(later: SkippedEvents): void {
    for (const { id } of Array.from(this.#rows)) this.#delete(id);
    for (const row of later.#rows) this.#rows.insert(row);
    for (const row of later.#takers) this.#takers.insert(row);
    for (const row of later.#waiting) this.#waiting.insert(row);
  }

  counts(): readonly SkippedCount[] {
    const byName = Map.groupBy(this.#skipped, ({ event }) => event);
    return Array.from(byName, ([event, rows]) => ({ event, count: rows.length }));
  }

  save(writer: ByteWriter): void {
    this.#rows.save(writer);
    if (this.layout !== 'events') this.#takers.save(writer);
    if (this.layout === 'waiting') this.#waiting.save(writer);
  }

  /** The list must be empty. */
  load(reader: ByteReader, layout: SkippedLayout): void {
    atOnce(this.#rows.load(reader));
    if (layout !== 'events') atOnce(this.#takers.load(reader));
    if (layout === 'waiting') atOnce(this.#waiting.load(reader));
  }

  get #skipped(): readonly (SkippedEvent & { readonly id: number })[] {
    return this.size === 0 ? [] : [...this.#rows].filter(({ id }) => !this.#waiting.has(id));
  }

  #delete(id: number): void {
    this.#rows.delete(id);
    this.#takers.delete(id);
    this.#waiting.delete(id);
  }
}
