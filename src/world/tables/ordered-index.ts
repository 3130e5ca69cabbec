// An index in the order of a value, equal values by key: sorted runs, each of a bounded length.
//
// Texts are compared by UTF-16 units, never by a locale. Rows without a value, `null`, are not in it.
import { RunCounts } from './run-counts.ts';
import type { Value } from './slots.ts';

const RUN_MAX = 512;

/** Never changed once a snapshot reads it: then a copy is. */
interface Run {
  readonly since: number;
  readonly values: Value[];
  readonly keys: Value[];
  readonly slots: number[];
}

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

/** Before a row of the index: its run, and how many of the run come before it. */
interface IndexPosition {
  readonly run: number;
  readonly at: number;
}

export class OrderedIndex {
  #runs: Run[] = [];
  #snapshots = 0;
  /** Absent until somebody counts rows, and again whenever the list of runs changes. */
  #counts: RunCounts | undefined;

  get size(): number {
    return this.#runs.reduce((sum, { slots }) => sum + slots.length, 0);
  }

  add(value: Value, key: Value, slot: number): void {
    if (value === null) return;
    if (this.#runs.length === 0) {
      this.#runs.push({ since: this.#snapshots, values: [], keys: [], slots: [] });
      this.#counts = undefined;
    }
    if (this.#append(value, key, slot)) return;
    const place = Math.min(this.#runOf(value, key), this.#runs.length - 1);
    const run = this.#writable(place);
    const at = placeIn(run, value, key);
    run.values.splice(at, 0, value);
    run.keys.splice(at, 0, key);
    run.slots.splice(at, 0, slot);
    this.#counts?.add(place, 1);
    if (run.slots.length <= RUN_MAX) return;
    this.#counts = undefined;
    // New values mostly come last: then the run before stays full.
    const from = at === RUN_MAX && place === this.#runs.length - 1 ? RUN_MAX : RUN_MAX >> 1;
    const [values, keys, slots] = [run.values.splice(from), run.keys.splice(from), run.slots.splice(from)];
    this.#runs.splice(place + 1, 0, { since: this.#snapshots, values, keys, slots });
  }

  /** New times and numbers mostly come last, and need no search. Returns false if this one doesn't, or the run is full. */
  #append(value: Value, key: Value, slot: number): boolean {
    const { since, values, keys, slots } = this.#runs[this.#runs.length - 1] as Run;
    const last = slots.length - 1;
    if (last < 0 || slots.length >= RUN_MAX || since !== this.#snapshots) return false;
    if (!isBefore(values[last] as Value, keys[last] as Value, value, key)) return false;
    values.push(value);
    keys.push(key);
    slots.push(slot);
    this.#counts?.add(this.#runs.length - 1, 1);
    return true;
  }

  remove(value: Value, key: Value): void {
    if (value === null) return;
    const place = this.#runOf(value, key);
    const run = this.#writable(place);
    const at = placeIn(run, value, key);
    run.values.splice(at, 1);
    run.keys.splice(at, 1);
    run.slots.splice(at, 1);
    this.#counts?.add(place, -1);
    if (run.slots.length > 0) return;
    this.#runs.splice(place, 1);
    this.#counts = undefined;
  }

  clear(): void {
    this.#runs = [];
    this.#counts = undefined;
  }

  /** Counts the rows with a lower value, and those with this value and a lower key. Without a value it counts all. */
  countBefore(value: Value | undefined, key?: Value): number {
    const run = value === undefined ? this.#runs.length : this.#runOf(value, key);
    return this.#counted().before(run) + (value === undefined ? 0 : placeIn(this.#runs[run], value, key));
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
    let at = from === undefined ? 0 : placeIn(runs[0], from, undefined);
    for (const { values, slots } of runs) {
      for (; at < slots.length; at++) {
        if (to !== undefined && isBefore(to, undefined, values[at] as Value, undefined)) return;
        yield slots[at] as number;
      }
      at = 0;
    }
  }

  /** The slots within the bounds, in their order. */
  read({ from, afterKey, below, offset = 0, max = Infinity, isDescending = false }: Bounds): number[] {
    let first = from === undefined ? { run: 0, at: 0 } : this.#placeOf(from, afterKey);
    let last = below === undefined ? { run: this.#runs.length, at: 0 } : this.#placeOf(below);
    if (offset > 0 && isDescending) last = this.#moved(last, -offset);
    else if (offset > 0) first = this.#moved(first, offset);
    const slots: number[] = [];
    if (isDescending) {
      for (let { run, at } = last; slots.length < max && (run > first.run || (run === first.run && at > first.at));) {
        if (at > 0) slots.push((this.#runs[run] as Run).slots[--at] as number);
        else at = (this.#runs[--run] as Run).slots.length;
      }
      return slots;
    }
    for (let { run, at } = first; slots.length < max && (run < last.run || (run === last.run && at < last.at));) {
      const own = (this.#runs[run] as Run).slots;
      if (at < own.length) slots.push(own[at++] as number);
      else [run, at] = [run + 1, 0];
    }
    return slots;
  }

  /** The slots of one value, by key. */
  equal(value: Value): number[] {
    const slots: number[] = [];
    for (let { run, at } = this.#placeOf(value); run < this.#runs.length; run++, at = 0) {
      const { values, slots: own } = this.#runs[run] as Run;
      for (; at < own.length; at++) {
        if (values[at] !== value) return slots;
        slots.push(own[at] as number);
      }
    }
    return slots;
  }

  /** Of the first row with this value or a higher one; of the first one behind a key. */
  #placeOf(value: Value, afterKey?: Value): IndexPosition {
    const run = this.#runOf(value, afterKey);
    const found = this.#runs[run];
    const at = placeIn(found, value, afterKey);
    const isThere = afterKey !== undefined && found?.values[at] === value && found.keys[at] === afterKey;
    return { run, at: isThere ? at + 1 : at };
  }

  /** Returns the position that lies so many rows further on. It stops at the ends of the index. */
  #moved({ run, at }: IndexPosition, rows: number): IndexPosition {
    const counts = this.#counted();
    return counts.find(Math.max(0, Math.min(counts.before(run) + at + rows, counts.before(this.#runs.length))));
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

  #writable(place: number): Run {
    const run = this.#runs[place] as Run;
    if (run.since === this.#snapshots) return run;
    const copy = {
      since: this.#snapshots,
      values: run.values.slice(),
      keys: run.keys.slice(),
      slots: run.slots.slice(),
    };
    this.#runs[place] = copy;
    return copy;
  }

  /** The first run whose last entry is not before it. */
  #runOf(value: Value, key: Value | undefined): number {
    let low = 0;
    let high = this.#runs.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const { values, keys } = this.#runs[middle] as Run;
      const last = values.length - 1;
      if (isBefore(values[last] as Value, keys[last] as Value, value, key)) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

function* inOrder(runs: readonly Run[]): Generator<readonly [Value, Value]> {
  for (const { values, keys } of runs) {
    for (let at = 0; at < values.length; at++) yield [values[at] as Value, keys[at] as Value];
  }
}

function placeIn(run: Run | undefined, value: Value, key: Value | undefined): number {
  if (run === undefined) return 0;
  const { values, keys } = run;
  let low = 0;
  let high = values.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isBefore(values[middle] as Value, keys[middle] as Value, value, key)) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Without a key: before all of the value. */
function isBefore(value: Value, key: Value | undefined, other: Value, otherKey: Value | undefined): boolean {
  if (value !== other) return (value as number) < (other as number);
  return key !== undefined && otherKey !== undefined && (key as number) < (otherKey as number);
}
