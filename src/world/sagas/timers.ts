// What is to happen at a time of the log, each once, whatever dies meanwhile.
//
// A feature keeps one in its state: `due` says when the next one ends and `advance` takes those that have. They
// are saved with the state, so a restart, another leader or a week without a call changes nothing. With an undo log they
// are taken back with the rest of it.
// Equal times are in the order of their subjects, on every copy alike.
import { type ByteReader, ByteWriter } from '../../base/bytes.ts';
import { CorruptionError } from '../../base/errors.ts';
import { savedInSlices, type Slices } from '../../base/slices.ts';
import type { Undoable, UndoLog } from '../tables/undo-log.ts';

/** Of timers that are moved or cancelled so many may stay in the heap besides as many as there are others. */
const LEFT_OVER_MAX = 64;

interface Timer {
  readonly subject: number;
  readonly atMs: number;
}

/**
 * A set of timers for a feature that writes its own bytes. Keep it in your state and save it, so that each timer fires
 * once despite failures. Return `dueMs` from the feature's `due`, and call `take` in `advance`.
 */
export class Timers {
  /** When each subject's timer ends: one at most. */
  readonly #atMs = new Map<number, number>();
  /** A heap, the earliest first. One that was moved or cancelled stays until its turn comes, or there are many. */
  #heap: Timer[] = [];
  /** While it is being saved: when the timers ended that have changed since; `undefined` for none. */
  #before: Map<number, number | undefined> | undefined;
  readonly #undoLog: UndoLog | undefined;
  readonly #undoable: Undoable = {
    undo: (subject, atMs) => this.#change(subject, atMs as number | undefined),
    rebuild: () => void (this.#heap = this.#inOrder()),
  };

  /** Pass the undo log of the feature's state, if it has one. An undone call then leaves the timers unchanged. */
  constructor(undoLog?: UndoLog) {
    this.#undoLog = undoLog;
  }

  /** The number of timers that are set. */
  get size(): number {
    return this.#atMs.size;
  }

  /** When the next timer is due, in Unix milliseconds. It's `undefined` if no timer is set. */
  get dueMs(): number | undefined {
    return this.#first()?.atMs;
  }

  /** Returns when a subject's timer is due, in Unix milliseconds, or `undefined` if it has none. */
  endOf(subject: number): number | undefined {
    return this.#atMs.get(subject);
  }

  /**
   * Sets or moves a subject's timer. A subject is a whole number from 0, such as a row's ID. It has one timer at most.
   */
  set(subject: number, atMs: number): void {
    this.#note(subject);
    this.#change(subject, atMs);
    this.#undoLog?.end();
  }

  /** Removes a subject's timer, if it has one. */
  cancel(subject: number): void {
    if (!this.#atMs.has(subject)) return;
    this.#note(subject);
    this.#change(subject, undefined);
    this.#undoLog?.end();
  }

  /** Removes the earliest timer that is due, and returns its subject. Returns `undefined` if none is due. */
  take(nowMs: number): number | undefined {
    const first = this.#first();
    if (first === undefined || first.atMs > nowMs) return undefined;
    this.cancel(first.subject);
    return first.subject;
  }

  /** Writes all timers. */
  save(writer: ByteWriter): void {
    const timers = this.#inOrder();
    writer.varint(timers.length);
    const save = saving();
    for (const timer of timers) save(writer, timer);
  }

  /** Writes the same bytes as `save`, in slices. Run only one such generator at a time. */
  *slices(): Slices {
    const writer = new ByteWriter().varint(this.size);
    const heap = this.#heap.slice();
    const before = new Map<number, number | undefined>();
    this.#before = before;
    const atMsOf = (subject: number): number | undefined =>
      before.has(subject) ? before.get(subject) : this.#atMs.get(subject);
    const parts = yield* savedInSlices(writer, inOrderOf(heap, atMsOf), saving());
    this.#before = undefined;
    return parts;
  }

  /** Reads the timers that `save` or `slices` wrote. */
  static load(reader: ByteReader, undoLog?: UndoLog): Timers {
    const timers = new Timers(undoLog);
    let atMs = 0;
    for (let rest = reader.varint(); rest > 0; rest--) {
      const subject = reader.varint();
      atMs += reader.varint();
      if (timers.#atMs.has(subject)) throw new CorruptionError(`the timer of ${subject} is saved twice`);
      timers.set(subject, atMs);
    }
    return timers;
  }

  #note(subject: number): void {
    this.#undoLog?.begin(this.#undoable, subject, this.#atMs.get(subject));
  }

  #change(subject: number, atMs: number | undefined): void {
    this.#keep(subject);
    if (atMs === undefined) this.#atMs.delete(subject);
    else {
      this.#atMs.set(subject, atMs);
      push(this.#heap, { subject, atMs });
    }
    this.#tidy();
  }

  /** To be called before the timer of a subject changes. */
  #keep(subject: number): void {
    if (this.#before?.has(subject) === false) this.#before.set(subject, this.#atMs.get(subject));
  }

  #inOrder(): Timer[] {
    return Array.from(this.#atMs, ([subject, atMs]): Timer => ({ subject, atMs })).sort(compare);
  }

  /** What is in order is a heap, too. */
  #tidy(): void {
    if (this.#heap.length > 2 * this.#atMs.size + LEFT_OVER_MAX) this.#heap = this.#inOrder();
  }

  #first(): Timer | undefined {
    for (let first = this.#heap[0]; first !== undefined; first = this.#heap[0]) {
      if (this.#atMs.get(first.subject) === first.atMs) return first;
      pop(this.#heap);
    }
    return undefined;
  }
}

/** What ends next of these, again and again; without those that were moved or cancelled. */
function* inOrderOf(heap: Timer[], atMsOf: (subject: number) => number | undefined): Generator<Timer> {
  let last: Timer | undefined;
  for (let timer = heap[0]; timer !== undefined; timer = heap[0]) {
    pop(heap);
    // One that was set to the same time twice stands there twice, one behind the other.
    const isNew = last === undefined || compare(last, timer) !== 0;
    if (isNew && atMsOf(timer.subject) === timer.atMs) yield timer;
    last = timer;
  }
}

/** Writes timers, the earliest first. */
function saving(): (writer: ByteWriter, timer: Timer) => void {
  let beforeMs = 0;
  return (writer, { subject, atMs }) => {
    writer.varint(subject).varint(atMs - beforeMs);
    beforeMs = atMs;
  };
}

function push(heap: Timer[], timer: Timer): void {
  let place = heap.length;
  while (place > 0) {
    const above = (place - 1) >> 1;
    if (compare(at(heap, above), timer) <= 0) break;
    heap[place] = at(heap, above);
    place = above;
  }
  heap[place] = timer;
}

function pop(heap: Timer[]): void {
  const last = heap.pop();
  if (last === undefined || heap.length === 0) return;
  let place = 0;
  for (;;) {
    let below = place * 2 + 1;
    if (below >= heap.length) break;
    if (below + 1 < heap.length && compare(at(heap, below + 1), at(heap, below)) < 0) below += 1;
    if (compare(last, at(heap, below)) <= 0) break;
    heap[place] = at(heap, below);
    place = below;
  }
  heap[place] = last;
}

function compare(a: Timer, b: Timer): number {
  return a.atMs - b.atMs || a.subject - b.subject;
}

function at(heap: readonly Timer[], place: number): Timer {
  return heap[place] as Timer;
}
