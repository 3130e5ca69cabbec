// An index in the order of a value, equal values by key: sorted runs, each of a bounded length.
//
// Texts are compared by UTF-16 units, never by a locale. Rows without a value, `null`, are not in it.
// Its answers depend only on its entries. Runs, gaps and hints may differ between copies.
//
// A postponed timer is the common change. It needs no search: a hint finds its run, and its new time mostly comes last.
import { GAP, IndexRun } from './index-run.ts';
import { RunCounts } from './run-counts.ts';
import type { Value } from './slots.ts';

const RUN_MAX = 512;

/** Which rows to read. */
export interface Bounds {
  /** This value or more. */
  readonly from?: Value | undefined;
  /** Of the rows with the value `from`, only those behind this key. */
  readonly afterKey?: Value | undefined;
  /** Less than this value. */
  readonly below?: Value | undefined;
  /** Skips so many rows at the start. */
  readonly offset?: number | undefined;
  readonly max?: number | undefined;
  /** From the highest value down. */
  readonly isDescending?: boolean | undefined;
}

/** Points before a row of the index, by the row's run and its place there. */
interface IndexPosition {
  readonly run: number;
  readonly at: number;
}

const START: IndexPosition = { run: 0, at: 0 };

export class OrderedIndex {
  #runs: IndexRun[] = [];
  #snapshots = 0;
  /** Absent until somebody counts rows, and again whenever the list of runs changes. */
  #counts: RunCounts | undefined;
  /** Has the run of each slot that `move` has placed. A hint of a replaced run would keep that run in memory. */
  #hints: (IndexRun | undefined)[] = [];

  get size(): number {
    return this.#runs.reduce((sum, { size }) => sum + size, 0);
  }

  add(value: Value, key: Value, slot: number): void {
    if (value !== null) this.#add(value, key, slot, false);
  }

  #add(value: Value, key: Value, slot: number, isHinted: boolean): void {
    if (this.#runs.length === 0) {
      this.#runs.push(new IndexRun(this.#snapshots));
      this.#counts = undefined;
    }
    // New times and numbers mostly come last, and need no search.
    const last = this.#runs.length - 1;
    const isLate = last === 0 || (this.#runs[last] as IndexRun).isBefore(0, value, key);
    const place = isLate ? last : Math.min(this.#runOf(value, key), last);
    const run = this.#writable(place);
    const { length } = run.slots;
    const at = isLate && length > 0 && run.isBefore(length - 1, value, key) ? length : run.placeOf(value, key);
    run.insert(at, value, key, slot);
    this.#counts?.add(place, 1);
    if (isHinted) this.#hints[slot] = run;
    if (run.size <= RUN_MAX) return;
    run.closeGaps();
    this.#counts = undefined;
    // If entries keep coming last, the run before them stays full.
    const later = run.split(place === last && at > RUN_MAX >> 1 ? Math.min(at, RUN_MAX) : RUN_MAX >> 1);
    this.#runs.splice(place + 1, 0, later);
    this.#passHints(run, later);
  }

  remove(value: Value, key: Value): void {
    if (value === null) return;
    const place = this.#runOf(value, key);
    const run = this.#writable(place);
    const at = run.placeOf(value, key);
    const slot = run.slots[at] as number;
    if (slot < this.#hints.length) this.#hints[slot] = undefined;
    run.remove(at);
    this.#counts?.add(place, -1);
    if (run.size > 0) return;
    this.#runs.splice(place, 1);
    this.#counts = undefined;
  }

  /**
   * Gives a slot another value, or its first one after `null`. It's faster than `remove` and `add`.
   * The index then keeps eight bytes for each slot, and no two entries may have the same slot.
   */
  move(from: Value, to: Value, key: Value, slot: number): void {
    if (from !== null && !this.#removeByHint(slot)) this.remove(from, key);
    if (to === null) return;
    // A write far behind its end would turn the list into a hash table.
    while (this.#hints.length < slot) this.#hints.push(undefined);
    this.#add(to, key, slot, true);
  }

  /** Returns false if the removal needs the run's place, or if a snapshot may read the run. */
  #removeByHint(slot: number): boolean {
    const run = this.#hints[slot];
    if (run?.since !== this.#snapshots || run.size === 1 || this.#counts !== undefined) return false;
    const at = run.slots.indexOf(slot);
    if (at < 0) return false;
    this.#hints[slot] = undefined;
    run.remove(at);
    return true;
  }

  clear(): void {
    this.#runs = [];
    this.#hints = [];
    this.#counts = undefined;
  }

  /** Counts the rows with a lower value, and those with this value and a lower key. Without a value it counts all. */
  countBefore(value: Value | undefined, key?: Value): number {
    return this.#countTo(value === undefined ? { run: this.#runs.length, at: 0 } : this.#placeOf(value, key));
  }

  first(): { readonly value: Value; readonly slot: number } | undefined {
    const run = this.#runs[0];
    return run === undefined ? undefined : { value: run.values[0] as Value, slot: run.slots[0] as number };
  }

  /** Slots from one value up to another, both included, as they are when the first is read. */
  *range(from?: Value, to?: Value): Generator<number> {
    const first = from === undefined ? 0 : this.#runOf(from, undefined);
    const runs = this.#runs.slice(first);
    this.#snapshots += 1;
    let at = from === undefined ? 0 : (runs[0]?.placeOf(from, undefined) ?? 0);
    for (const { values, slots } of runs) {
      for (; at < slots.length; at++) {
        if (to !== undefined && (to as number) < (values[at] as number)) return;
        if (slots[at] !== GAP) yield slots[at] as number;
      }
      at = 0;
    }
  }

  /** The slots within the bounds, in their order. */
  read({ from, afterKey, below, offset = 0, max = Infinity, isDescending = false }: Bounds): number[] {
    let first = from === undefined ? START : this.#placeBehind(from, afterKey);
    let last = below === undefined ? { run: this.#runs.length, at: 0 } : this.#placeOf(below);
    if (offset > 0 && isDescending) last = this.#moved(last, -offset);
    else if (offset > 0) first = this.#moved(first, offset);
    const slots: number[] = [];
    if (isDescending) {
      for (let { run, at } = last; slots.length < max && (run > first.run || (run === first.run && at > first.at));) {
        if (at > 0) keep(slots, (this.#runs[run] as IndexRun).slots[--at] as number);
        else at = (this.#runs[--run] as IndexRun).slots.length;
      }
      return slots;
    }
    for (let { run, at } = first; slots.length < max && (run < last.run || (run === last.run && at < last.at));) {
      const own = (this.#runs[run] as IndexRun).slots;
      if (at < own.length) keep(slots, own[at++] as number);
      else [run, at] = [run + 1, 0];
    }
    return slots;
  }

  /** Returns the first value that `read` would find from this value and behind this key. */
  valueBehind(from: Value | undefined, afterKey: Value | undefined): Value | undefined {
    let { run, at } = from === undefined ? START : this.#placeBehind(from, afterKey);
    for (; run < this.#runs.length; run++, at = 0) {
      const { values, slots } = this.#runs[run] as IndexRun;
      for (; at < slots.length; at++) if (slots[at] !== GAP) return values[at];
    }
    return undefined;
  }

  /** The slots of one value, by key. */
  equal(value: Value): number[] {
    const slots: number[] = [];
    for (let { run, at } = this.#placeOf(value); run < this.#runs.length; run++, at = 0) {
      const { values, slots: own } = this.#runs[run] as IndexRun;
      for (; at < own.length; at++) {
        if (values[at] !== value) return slots;
        keep(slots, own[at] as number);
      }
    }
    return slots;
  }

  /** Returns the position of the first row that isn't before this value and key. */
  #placeOf(value: Value, key?: Value): IndexPosition {
    const run = this.#runOf(value, key);
    return { run, at: this.#runs[run]?.placeOf(value, key) ?? 0 };
  }

  /** Works like `#placeOf`, but leaves out the row with this value and key. */
  #placeBehind(value: Value, key: Value | undefined): IndexPosition {
    const { run, at } = this.#placeOf(value, key);
    const found = this.#runs[run];
    const isThere = key !== undefined && found?.values[at] === value && found.keys[at] === key;
    return { run, at: isThere ? at + 1 : at };
  }

  /** Returns the position that lies so many rows further on. It stops at the ends of the index. */
  #moved(from: IndexPosition, rows: number): IndexPosition {
    const counts = this.#counted();
    const { run, at } = counts.find(
      Math.max(0, Math.min(this.#countTo(from) + rows, counts.before(this.#runs.length))),
    );
    return { run, at: this.#runs[run]?.placeAfter(at) ?? at };
  }

  #countTo({ run, at }: IndexPosition): number {
    return this.#counted().before(run) + (this.#runs[run]?.countBefore(at) ?? 0);
  }

  #counted(): RunCounts {
    return (this.#counts ??= new RunCounts(this.#runs));
  }

  /** Values and keys. Nothing may change meanwhile. */
  entries(): Generator<readonly [Value, Value]> {
    return inOrder(this.#runs);
  }

  /** Values and keys as they are now, however slowly they are read. */
  snapshot(): Generator<readonly [Value, Value]> {
    this.#snapshots += 1;
    return inOrder(this.#runs.slice());
  }

  #writable(place: number): IndexRun {
    const run = this.#runs[place] as IndexRun;
    if (run.since === this.#snapshots) return run;
    const copy = run.copy(this.#snapshots);
    this.#passHints(run, copy);
    return (this.#runs[place] = copy);
  }

  /** `to` has taken over some or all entries of `from`. */
  #passHints(from: IndexRun, to: IndexRun): void {
    for (const slot of to.slots) if (slot !== GAP && this.#hints[slot] === from) this.#hints[slot] = to;
  }

  /** The first run whose last entry is not before it. */
  #runOf(value: Value, key: Value | undefined): number {
    let low = 0;
    let high = this.#runs.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const run = this.#runs[middle] as IndexRun;
      if (run.isBefore(run.slots.length - 1, value, key)) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

function keep(slots: number[], slot: number): void {
  if (slot !== GAP) slots.push(slot);
}

function* inOrder(runs: readonly IndexRun[]): Generator<readonly [Value, Value]> {
  for (const { values, keys, slots } of runs) {
    for (let at = 0; at < slots.length; at++) if (slots[at] !== GAP) yield [values[at] as Value, keys[at] as Value];
  }
}
