// A value that several parts of the page show, and that any part may change.
import { useLayoutEffect, useState } from 'preact/hooks';

export class Cell<Value> {
  #value: Value;
  readonly #readers = new Set<() => void>();

  constructor(value: Value) {
    this.#value = value;
  }

  get value(): Value {
    return this.#value;
  }

  set(value: Value): void {
    this.#value = value;
    for (const reader of this.#readers) reader();
  }

  /** Returns the function that ends the watch. */
  watch(reader: () => void): () => void {
    this.#readers.add(reader);
    return () => void this.#readers.delete(reader);
  }
}

/** Returns the cell's value, and draws the component again when that changes. */
export function useCell<Value>(cell: Cell<Value>): Value {
  const [, setShown] = useState({ value: cell.value });
  useLayoutEffect(() => {
    const show = (): void => setShown((shown) => (shown.value === cell.value ? shown : { value: cell.value }));
    show();
    return cell.watch(show);
  }, [cell]);
  return cell.value;
}
