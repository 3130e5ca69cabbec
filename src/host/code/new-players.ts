// Describes how a changed file changes the goods that new players get.
//
// `publish.ts` prints it among the changes. A file that only gains options changes these goods too, which is easy to miss.
import { type StartingGoods, startingGoodsOf } from '../../system/holdings.ts';
import type { Feature } from '../../world/core/feature.ts';
import { grouped } from '../core/lines.ts';

/** Returns no line if new players get the same goods with both lists of features. */
export function newPlayersLines(before: readonly Feature[], after: readonly Feature[]): readonly string[] {
  const [from, to] = [describe(startingGoodsOf(before)), describe(startingGoodsOf(after))];
  return from === to ? [] : [`new players get ${to}, instead of ${from}`];
}

function describe({ gold, items }: StartingGoods): string {
  return `${grouped(gold)} gold and ${items.length === 0 ? 'no items' : items.map((kind) => `"${kind}"`).join(', ')}`;
}
