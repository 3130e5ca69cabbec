// What all secondary indexes by value have in common. An index holds slots and is never saved.
//
// Each index chooses its own layout in memory. Its answers depend only on the rows. So all copies answer alike, whether
// they have loaded or inserted those rows.
import { Slots, type Value } from './slots.ts';

/** The place of a slot's row among all rows, in the order of insertion. */
export type TurnOf = (slot: number) => number;

export interface ValueIndex {
  add(value: Value, slot: number): void;
  remove(value: Value, slot: number): void;
  count(value: Value): number;
  /** In the order of the rows. */
  slots(value: Value): readonly number[];
  /** Called before a row with the value gets another place in the order. */
  reorder?(value: Value): void;
  /** Works like `slots`, for a caller that reads only some of them. The next change may change the list. */
  paged?(value: Value): readonly number[];
  /** The same rows are added again next; then comes `refilled`. */
  clear(): void;
  refilled?(): void;
}

/** One row for each value. Rows without a value, `null`, are not in it. */
export class UniqueIndex implements ValueIndex {
  readonly #slots = new Slots();

  add(value: Value, slot: number): void {
    if (value !== null) this.#slots.set(value, slot);
  }

  remove(value: Value): void {
    if (value !== null) this.#slots.delete(value);
  }

  count(value: Value): number {
    return this.#slots.get(value) < 0 ? 0 : 1;
  }

  slots(value: Value): number[] {
    const slot = this.#slots.get(value);
    return slot < 0 ? [] : [slot];
  }

  clear(): void {
    this.#slots.clear();
  }
}

/** Several values for each row. Most values have one row; those with more have a list, in the order of their rows. */
export class ManyIndex implements ValueIndex {
  readonly #single = new Slots();
  readonly #lists = new Map<Value, number[]>();
  readonly #turnOf: TurnOf;

  constructor(turnOf: TurnOf) {
    this.#turnOf = turnOf;
  }

  add(value: Value, slot: number): void {
    const list = this.#lists.get(value);
    const single = list === undefined ? this.#single.get(value) : -1;
    if (list !== undefined) list.splice(placeIn(list, slot, this.#turnOf), 0, slot);
    else if (single < 0) this.#single.set(value, slot);
    else {
      this.#single.delete(value);
      this.#lists.set(value, this.#turnOf(single) < this.#turnOf(slot) ? [single, slot] : [slot, single]);
    }
  }

  remove(value: Value, slot: number): void {
    const list = this.#lists.get(value);
    if (list === undefined) return this.#single.delete(value);
    list.splice(placeIn(list, slot, this.#turnOf), 1);
    if (list.length > 1) return;
    this.#lists.delete(value);
    this.#single.set(value, list[0] as number);
  }

  count(value: Value): number {
    return this.#lists.get(value)?.length ?? (this.#single.get(value) < 0 ? 0 : 1);
  }

  slots(value: Value): readonly number[] {
    const list = this.#lists.get(value);
    if (list !== undefined) return list;
    const single = this.#single.get(value);
    return single < 0 ? [] : [single];
  }

  clear(): void {
    this.#single.clear();
    this.#lists.clear();
  }
}

/** Returns where the slot stands, or would stand, among slots in the order of their rows. New rows come last. */
export function placeIn(list: readonly number[], slot: number, turnOf: TurnOf): number {
  const turn = turnOf(slot);
  let [low, high] = [0, list.length];
  if (turnOf(list[high - 1] as number) < turn) return high;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (turnOf(list[middle] as number) < turn) low = middle + 1;
    else high = middle;
  }
  return low;
}
