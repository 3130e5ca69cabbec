// Sorts the rows of a table into groups, such as those of one tile or one player.
//
// A table builds it when a zoned log first asks, so other logs pay nothing. It's never saved, and it answers in the order
// of the rows. So every copy gets the same answers, whenever it built its groups.
import type { AnyRow } from './row-form.ts';
import type { Value } from './slots.ts';
import type { TurnOf } from './value-index.ts';

export type GroupOf = (row: AnyRow) => Value;

export class RowGroups {
  readonly #groupOf: GroupOf;
  readonly #turnOf: TurnOf;
  readonly #rowIn: (slot: number) => object;
  readonly #slots = new Map<Value, Set<number>>();

  constructor(groupOf: GroupOf, turnOf: TurnOf, rowIn: (slot: number) => object, slots: Iterable<number>) {
    this.#groupOf = groupOf;
    this.#turnOf = turnOf;
    this.#rowIn = rowIn;
    for (const slot of slots) this.add(slot, rowIn(slot) as AnyRow);
  }

  /** How many groups have rows. */
  get size(): number {
    return this.#slots.size;
  }

  /** Lists the groups that have rows. Their order differs between copies. */
  names(): Iterable<Value> {
    return this.#slots.keys();
  }

  /** Returns the rows of these groups, in the order of all rows. */
  rowsOf(groups: readonly Value[]): readonly AnyRow[] {
    const slots = groups.flatMap((group) => [...(this.#slots.get(group) ?? [])]);
    return slots.sort((a, b) => this.#turnOf(a) - this.#turnOf(b)).map((slot) => this.#rowIn(slot) as AnyRow);
  }

  add(slot: number, row: AnyRow): void {
    const group = this.#groupOf(row);
    this.#slots.set(group, (this.#slots.get(group) ?? new Set<number>()).add(slot));
  }

  remove(slot: number, row: AnyRow): void {
    const group = this.#groupOf(row);
    const slots = this.#slots.get(group);
    if (slots?.delete(slot) === true && slots.size === 0) this.#slots.delete(group);
  }

  change(slot: number, from: AnyRow, to: AnyRow): void {
    if (this.#groupOf(from) === this.#groupOf(to)) return;
    this.remove(slot, from);
    this.add(slot, to);
  }
}
