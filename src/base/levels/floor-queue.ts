// Hands a search its cheapest item first. It's a binary heap.
//
// Replays depend on the order in which items of equal cost leave, so that must never change.

interface Entry<Item> {
  readonly item: Item;
  readonly cost: number;
}

export class FloorQueue<Item> {
  readonly #entries: Entry<Item>[] = [];

  add(item: Item, cost: number): void {
    const entries = this.#entries;
    let at = entries.length;
    for (; at > 0; at = (at - 1) >> 1) {
      const parent = entries[(at - 1) >> 1];
      if (parent === undefined || parent.cost <= cost) break;
      entries[at] = parent;
    }
    entries[at] = { item, cost };
  }

  take(): Item | undefined {
    const entries = this.#entries;
    const [first, last] = [entries[0], entries.pop()];
    if (last === undefined || entries.length === 0) return last?.item;
    let at = 0;
    for (let next = 1; next < entries.length; next = 2 * at + 1) {
      if (next + 1 < entries.length && (entries[next + 1]?.cost ?? 0) < (entries[next]?.cost ?? 0)) next++;
      const child = entries[next];
      if (child === undefined || child.cost >= last.cost) break;
      entries[at] = child;
      at = next;
    }
    entries[at] = last;
    return first?.item;
  }
}
