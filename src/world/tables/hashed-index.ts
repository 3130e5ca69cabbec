// A unique index that keeps a hash of each text instead of the text, for tables with packed rows.
//
// It may name a row whose text only has the same hash. `table-indexes.ts` therefore compares the row before it answers.
import { NumberSlots } from './number-slots.ts';
import type { Value } from './slots.ts';
import type { ValueIndex } from './value-index.ts';

export class HashedIndex implements ValueIndex {
  readonly #slots = new NumberSlots();
  /** The few values whose hash was taken when they came. */
  readonly #colliding = new Map<Value, number>();

  add(value: Value, slot: number): void {
    if (value === null) return;
    const hash = hashOf(value);
    if (this.#slots.get(hash) < 0) this.#slots.set(hash, slot);
    else this.#colliding.set(value, slot);
  }

  remove(value: Value): void {
    if (value !== null && !this.#colliding.delete(value)) this.#slots.delete(hashOf(value));
  }

  count(value: Value): number {
    return this.slots(value).length;
  }

  slots(value: Value): readonly number[] {
    const slot = value === null ? -1 : (this.#colliding.get(value) ?? this.#slots.get(hashOf(value)));
    return slot < 0 ? [] : [slot];
  }

  clear(): void {
    this.#slots.clear();
    this.#colliding.clear();
  }
}

/** FNV-1a. The result is negative, because `NumberSlots` expects other numbers to come in rows. */
export function hashOf(value: Value): number {
  const text = String(value);
  let hash = 0x811c9dc5;
  for (let at = 0; at < text.length; at++) hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193);
  return hash | 0x80000000;
}
