// Fetches many objects at the same time, and hands them over in their order.
//
// All readers of a backup use it. Invariant: no fetch is still under way when the caller's loop has ended.

/** A window limits the objects that are under way, or wait for their turn. One object always fits. */
export interface FetchWindow<Item> {
  readonly countMax: number;
  readonly bytesMax?: number;
  bytesOf?(item: Item): number;
}

/** A failure counts only in its turn, since the caller may stop before it. */
export async function* fetchAhead<Item, Value>(
  items: Iterable<Item>,
  { countMax, bytesMax = Infinity, bytesOf = () => 0 }: FetchWindow<Item>,
  fetch: (item: Item) => Promise<Value>,
): AsyncGenerator<Value> {
  const window: { readonly bytes: number; readonly value: Promise<Value>; readonly ended: Promise<unknown> }[] = [];
  const rest = items[Symbol.iterator]();
  let [next, heldBytes] = [rest.next(), 0];
  try {
    for (;;) {
      for (; next.done !== true && window.length < countMax; next = rest.next()) {
        const bytes = bytesOf(next.value);
        if (window.length > 0 && heldBytes + bytes > bytesMax) break;
        const value = fetch(next.value);
        window.push({ bytes, value, ended: Promise.allSettled([value]) });
        heldBytes += bytes;
      }
      const first = window.shift();
      if (first === undefined) return;
      yield await first.value;
      heldBytes -= first.bytes;
    }
  } finally {
    await Promise.all(window.map(({ ended }) => ended));
  }
}
