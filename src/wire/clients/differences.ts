// Computes the difference between two lists of rows, and applies it to the old list.
//
// `services/gateway/live-query.ts` computes it, and `client/watches.ts` applies it. Rows are compared by their text, so
// they need no key. The cost depends on the changes, however the list is sorted.

/** Places in the former list, and in the new one. */
export interface Difference {
  readonly gone: readonly number[];
  readonly put: readonly number[];
}

/** As few rows as possible go and come; what is neither stays in its order. */
export function differenceOf(before: readonly string[], after: readonly string[]): Difference {
  let start = 0;
  while (start < before.length && start < after.length && before[start] === after[start]) start++;
  let [endBefore, endAfter] = [before.length, after.length];
  while (endBefore > start && endAfter > start && before[endBefore - 1] === after[endAfter - 1]) {
    endBefore--;
    endAfter--;
  }
  const kept = keptOf(before.slice(start, endBefore), after.slice(start, endAfter));
  const [keptBefore, keptAfter] = [new Set(kept.map(([from]) => from)), new Set(kept.map(([, to]) => to))];
  const others = (length: number, stays: ReadonlySet<number>): number[] =>
    Array.from({ length }, (_, place) => place).flatMap((place) => (stays.has(place) ? [] : [start + place]));
  return { gone: others(endBefore - start, keptBefore), put: others(endAfter - start, keptAfter) };
}

/** The new list. Throws nothing: places that don't fit leave holes out. */
export function patched(
  rows: readonly unknown[],
  { gone, put }: { readonly gone: readonly number[]; readonly put: readonly (readonly [number, unknown])[] },
): readonly unknown[] {
  const left = new Set(gone);
  const stay = rows.filter((_, place) => !left.has(place));
  const after: unknown[] = [];
  let next = 0;
  for (const [place, row] of put) {
    while (after.length < place && next < stay.length) after.push(stay[next++]);
    after.push(row);
  }
  return [...after, ...stay.slice(next)];
}

/**
 * The longest run of rows that stand in both lists in the same order, as pairs of places. Equal rows are matched first to
 * first. Source: patience sorting, Aldous and Diaconis (1999), section 1.1.
 */
function keptOf(before: readonly string[], after: readonly string[]): readonly (readonly [number, number])[] {
  const places = new Map<string, number[]>();
  for (let at = before.length - 1; at >= 0; at--) {
    const text = before[at] as string;
    const known = places.get(text);
    if (known === undefined) places.set(text, [at]);
    else known.push(at);
  }
  interface Link {
    readonly from: number;
    readonly to: number;
    readonly former: Link | undefined;
  }
  /** The last pair of the best run of each length: their places in `before` rise. */
  const ends: Link[] = [];
  for (const [to, text] of after.entries()) {
    const from = places.get(text)?.pop();
    if (from === undefined) continue;
    let [low, high] = [0, ends.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((ends[middle] as Link).from < from) low = middle + 1;
      else high = middle;
    }
    ends[low] = { from, to, former: ends[low - 1] };
  }
  const kept: (readonly [number, number])[] = [];
  for (let link = ends.at(-1); link !== undefined; link = link.former) kept.push([link.from, link.to]);
  return kept;
}
