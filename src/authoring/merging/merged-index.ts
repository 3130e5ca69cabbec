// Keeps the rows of a convergent table in the order of one column, or of a computed index.
//
// `followed-tables.ts` marks the rows that change, and `merged-search.ts` reads. Nothing of it is saved or sent.
// 1. Rows that tie are in key order, so every copy gives the same answer.
// 2. No publish checks these rows, so a column may hold values of several types. Each type has an order of its own.
// 3. A time limit may end a query anywhere. An index that it has torn is built again.
import type { Key } from '../../protocols/crdt/scalars.ts';
import { type Bounds, OrderedIndex } from '../../world/tables/ordered-index.ts';
import type { Value } from '../../world/tables/slots.ts';

/** Sorts after the `keyOrder` of every row. */
const AFTER_ALL_KEYS = '\uffff';
/** `OrderedIndex` leaves `null` out, so this stands in for it in an order of its own. */
const NULL_VALUE = 0;
/** An index keeps this many marks, and two more for each row. Beyond that, its next read builds it again. */
const SPARE_MARKS_MAX = 1_024;

/** Says where one row stands in an index. */
export interface Placement {
  /** The row's key as a `compoundValue`. */
  readonly keyOrder: string;
  readonly values: readonly Value[];
}

/** The rows, as an index needs them. */
export interface IndexedRows {
  ids(): Iterable<Key>;
  has(id: Key): boolean;
  /** Returns `undefined` if the row has no place in the index, such as a row whose value is a list. */
  placementOf(id: Key, index: string): Placement | undefined;
}

interface Entry extends Placement {
  readonly id: Key;
}

export class MergedIndex {
  readonly #name: string;
  /** By the type of their values. */
  readonly #orders = new Map<string, OrderedIndex>();
  readonly #slots = new Map<Key, number>();
  #entries: (Entry | undefined)[] = [];
  #freeSlots: number[] = [];
  readonly #unplaced = new Set<Key>();
  readonly #changed = new Set<Key>();
  #isTorn = true;
  /** Counts the rows at the start of the latest build. An unfinished build still has their marks. */
  #rowsAtStart = 0;

  constructor(name: string) {
    this.#name = name;
  }

  /** Whether every row has its place. If not, only a scan gives the right answer. */
  get isComplete(): boolean {
    return this.#unplaced.size === 0;
  }

  /** The lowest value, unless the index is empty or has several types. */
  get least(): Value | undefined {
    const [only, second] = this.#sortedOrders();
    return second === undefined ? only?.first()?.value : undefined;
  }

  /** Notes that a row may have changed, come or gone. */
  mark(id: Key): void {
    if (this.#isTorn) return;
    this.#changed.add(id);
    // The next read may never come, so marks must not pile up. A new build now costs no more than these marks.
    if (this.#changed.size > 2 * Math.max(this.#slots.size, this.#rowsAtStart) + SPARE_MARKS_MAX) this.#isTorn = true;
  }

  /** Call it before each read. It looks only at the marked rows. */
  refresh(rows: IndexedRows): void {
    if (this.#isTorn) this.#restart(rows);
    for (const id of this.#changed) {
      const exists = rows.has(id);
      const placement = exists ? rows.placementOf(id, this.#name) : undefined;
      this.#isTorn = true;
      this.#place(id, placement);
      if (exists && placement === undefined) this.#unplaced.add(id);
      else this.#unplaced.delete(id);
      this.#changed.delete(id);
      this.#isTorn = false;
    }
  }

  /** Counts the rows with this value. */
  count(value: Value): number {
    const [order, sorted] = [this.#orders.get(typeof value), value ?? NULL_VALUE];
    return order === undefined ? 0 : order.countBefore(sorted, AFTER_ALL_KEYS) - order.countBefore(sorted);
  }

  /** Returns up to `max` of the rows with this value, in key order. It skips the first `offset`. */
  idsWith(value: Value, offset: number, max: number): readonly Key[] {
    const bounds = { from: value ?? NULL_VALUE, offset, max: Math.min(max, this.count(value) - offset) };
    return this.#idsOf(this.#orders.get(typeof value), bounds);
  }

  /** Leaves out `null`. Returns `undefined` unless all values and both ends have the same type. */
  idsWithin(bounds: Bounds): readonly Key[] | undefined {
    const [only, second] = this.#sortedOrders();
    if (only === undefined) return [];
    const fits = (end: unknown): boolean =>
      end === undefined || (isValue(end) && this.#orders.get(typeof end) === only);
    return second === undefined && fits(bounds.from) && fits(bounds.below) ? this.#idsOf(only, bounds) : undefined;
  }

  /** Works like `idsWithin`, for the rows with a higher value. */
  idsAfter(value: Value | undefined, max: number): readonly Key[] | undefined {
    return this.idsWithin({ from: value, afterKey: AFTER_ALL_KEYS, max });
  }

  #idsOf(order: OrderedIndex | undefined, bounds: Bounds): readonly Key[] {
    return order?.read(bounds).flatMap((slot) => this.#entries[slot]?.id ?? []) ?? [];
  }

  #sortedOrders(): readonly OrderedIndex[] {
    return [...this.#orders].flatMap(([type, order]) => (type === typeof null || !order.first() ? [] : order));
  }

  #restart(rows: IndexedRows): void {
    for (const each of [this.#orders, this.#slots, this.#unplaced, this.#changed]) each.clear();
    [this.#entries, this.#freeSlots] = [[], []];
    for (const id of rows.ids()) this.#changed.add(id);
    this.#rowsAtStart = this.#changed.size;
    this.#isTorn = false;
  }

  #place(id: Key, placement: Placement | undefined): void {
    const known = this.#slots.get(id);
    const former = known === undefined ? undefined : this.#entries[known];
    if (former !== undefined && placement !== undefined && isSame(former.values, placement.values)) return;
    if (known !== undefined && former !== undefined) {
      for (const value of former.values) this.#orderOf(value).remove(value ?? NULL_VALUE, former.keyOrder);
      this.#entries[known] = undefined;
      this.#slots.delete(id);
      this.#freeSlots.push(known);
    }
    if (placement === undefined) return;
    const { keyOrder, values } = placement;
    const slot = this.#freeSlots.pop() ?? this.#entries.length;
    this.#entries[slot] = { id, keyOrder, values };
    this.#slots.set(id, slot);
    for (const value of values) this.#orderOf(value).add(value ?? NULL_VALUE, keyOrder, slot);
  }

  #orderOf(value: Value): OrderedIndex {
    const order = this.#orders.get(typeof value) ?? new OrderedIndex();
    this.#orders.set(typeof value, order);
    return order;
  }
}

/** Returns whether an index can hold or find this. */
export function isValue(value: unknown): value is Value {
  if (typeof value === 'number') return !Number.isNaN(value);
  return value === null || typeof value === 'string' || typeof value === 'boolean';
}

function isSame(one: readonly Value[], other: readonly Value[]): boolean {
  return one.length === other.length && one.every((value, place) => value === other[place]);
}
