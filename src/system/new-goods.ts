// Creates the goods of a gift, a reward or a letter from the studio.
//
// Callers name kinds that may be older than the catalogue. So a kind among `items` that stacks today adds one to its
// stack, and a kind that the catalogue lacks is a refusal.
import type { itemHoldings } from '../authoring/index.ts';
import { STACK_MAX, type Stacks, STAKE_KINDS_MAX } from '../wire/economy/goods.ts';
import { reject } from '../authoring/core/reject.ts';
import type { Rejection } from '../wire/calls/offer.ts';
import type { CarriedGoods } from './carried-goods.ts';

type Holdings = ReturnType<typeof itemHoldings.open>;
type KindRejection = Rejection<'unknown-kind'> | Rejection<'too-many-items'>;
type MintRejection = KindRejection | Rejection<'not-open'> | Rejection<'too-much-gold'> | Rejection<'bag-full'>;

interface Goods<Item> {
  readonly gold: number;
  readonly items: readonly Item[];
  readonly stacks: Stacks;
}

/** Creates all of the goods, or none. `wanted.items` lists kinds, and the result's `items` lists IDs. */
export function mintGoods(
  { hasCatalogue }: CarriedGoods,
  holdings: Holdings,
  player: number,
  wanted: Goods<string>,
): Goods<number> | MintRejection {
  const sorted = hasCatalogue ? sortByCatalogue(holdings, wanted) : wanted;
  if ('reason' in sorted) return sorted;
  const { gold, items: kinds, stacks } = sorted;
  const refused = holdings.room(player, { gold, items: kinds.length, stacks });
  if (refused) return reject(refused) as MintRejection;
  holdings.earn(player, gold);
  const items = kinds.map((kind) => holdings.make(player, kind));
  if (hasCatalogue) for (const { kind, count } of stacks) holdings.give(player, kind, { count });
  return { gold, items, stacks };
}

/** Moves the kinds that stack from `items` to `stacks`. */
export function sortByCatalogue(
  holdings: Pick<Holdings, 'kind'>,
  { gold, items, stacks }: Goods<string>,
): Goods<string> | KindRejection {
  const unknown = items.find((kind) => holdings.kind(kind) === undefined);
  if (unknown !== undefined) return reject('unknown-kind', `the catalogue has no kind "${unknown}"`);
  const single = stacks.find(({ kind }) => holdings.kind(kind) !== 'stack');
  if (single !== undefined) return reject('unknown-kind', `the catalogue has no stack or currency "${single.kind}"`);
  const counts = new Map(stacks.map(({ kind, count }) => [kind, count]));
  for (const kind of items) if (holdings.kind(kind) === 'stack') counts.set(kind, (counts.get(kind) ?? 0) + 1);
  const merged = [...counts].map(([kind, count]) => ({ kind, count }));
  if (merged.length > STAKE_KINDS_MAX || merged.some(({ count }) => count > STACK_MAX)) return reject('too-many-items');
  return { gold, items: items.filter((kind) => holdings.kind(kind) === 'item'), stacks: merged };
}
