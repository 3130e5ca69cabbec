// Sorts the rows of a table into groups, such as those of one tile or one player.
//
// A table builds it when a zoned log first asks, so other logs pay nothing. It's never saved, and it answers in the order
// of the rows. So every copy gets the same answers, whenever it built its groups.
import type { AnyRow } from './row-form.ts';
import { rowBytes } from './rule-use.ts';
import type { Value } from './slots.ts';
import type { TurnOf } from './value-index.ts';

export type GroupOf = (row: AnyRow) => Value;

export class RowGroups {
  readonly #groupOf: GroupOf;
  readonly #turnOf: TurnOf;
  readonly #rowIn: (slot: number) => object;
  readonly #slots = new Map<Value, Set<number>>();
  /** The memory of the groups that `bytesOf` was asked for. */
  readonly #bytes = new Map<Value, number>();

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

  /** Estimates the memory of a group's rows. */
  bytesOf(group: Value): number {
    const [slots, known] = [this.#slots.get(group), this.#bytes.get(group)];
    if (slots === undefined || known !== undefined) return known ?? 0;
    const bytes = slots.values().reduce((sum, slot) => sum + rowBytes(this.#rowIn(slot)), 0);
    this.#bytes.set(group, bytes);
    return bytes;
  }

  add(slot: number, row: AnyRow): void {
    const group = this.#groupOf(row);
    this.#count(group, 1, row);
    this.#slots.set(group, (this.#slots.get(group) ?? new Set<number>()).add(slot));
  }

  remove(slot: number, row: AnyRow): void {
    const group = this.#groupOf(row);
    const slots = this.#slots.get(group);
    this.#count(group, -1, row);
    if (slots?.delete(slot) !== true || slots.size > 0) return;
    this.#slots.delete(group);
    this.#bytes.delete(group);
  }

  change(slot: number, from: AnyRow, to: AnyRow): void {
    const group = this.#groupOf(from);
    if (group === this.#groupOf(to)) {
      this.#count(group, -1, from);
      this.#count(group, 1, to);
      return;
    }
    this.remove(slot, from);
    this.add(slot, to);
  }

  #count(group: Value, sign: 1 | -1, row: AnyRow): void {
    const known = this.#bytes.get(group);
    if (known !== undefined) this.#bytes.set(group, known + sign * rowBytes(row));
  }
}
