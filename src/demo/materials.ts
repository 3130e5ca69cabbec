// A stock holds the amount of each kind of common material.
//
// `crafting` keeps one per player. There are few kinds, so it's a list in order of first arrival.
import type { Material } from '../wire/calls/regional-calls.ts';

export function countOf(stock: readonly Material[], kind: string): number {
  return stock.find((material) => material.kind === kind)?.count ?? 0;
}

/** Returns a new stock with `more` added. Negative counts subtract, and kinds that run out are removed. */
export function withMore(stock: readonly Material[], more: readonly Material[]): readonly Material[] {
  const counts = new Map(stock.map(({ kind, count }) => [kind, count]));
  for (const { kind, count } of more) counts.set(kind, (counts.get(kind) ?? 0) + count);
  return [...counts].filter(([, count]) => count > 0).map(([kind, count]) => ({ kind, count }));
}
