// Decides whether a log's changes in one topic touch what a query has read of it.
//
// `live-source.ts` asks for each result and each news, so it searches the sorted lists and never pairs them all.
import type { TopicNews, TopicRead } from '../../wire/clients/live-news.ts';

/** Only changes after the entry `order` count. */
export function overlaps(read: TopicRead, { allAt, digests, marks }: TopicNews, order: number): boolean {
  if (allAt > order) return true;
  if (marks.length > 0) return read.ranges.some(({ from, to }) => hasBetween(marks, from, to, order));
  if (read.digests.length < digests.length) return read.digests.some((each) => hasBetween(digests, each, each, order));
  return digests.some(({ value, order: changedAt }) => changedAt > order && includes(read.digests, value));
}

function includes(sorted: readonly number[], value: number): boolean {
  return sorted[countWhile(sorted, (each) => each < value)] === value;
}

function hasBetween<Value extends number | string>(
  changes: readonly { readonly value: Value; readonly order: number }[],
  from: Value,
  to: Value,
  order: number,
): boolean {
  for (let at = countWhile(changes, ({ value }) => value < from); ; at++) {
    const change = changes[at];
    if (change === undefined || change.value > to) return false;
    if (change.order > order) return true;
  }
}

/** `isBefore` holds for the first items, and for no later ones. */
function countWhile<Item>(sorted: readonly Item[], isBefore: (item: Item) => boolean): number {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isBefore(sorted[middle] as Item)) low = middle + 1;
    else high = middle;
  }
  return low;
}
