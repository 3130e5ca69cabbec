// Lets a cost demand numbered items by their kind.
//
// A region writes the demands with `demandOf`. The economy picks the items with `stakeFor`, when it reserves the cost.
import { InvalidInputError } from '../../base/errors.ts';
import { stackCounts, stackList } from '../../wire/economy/goods.ts';
import type { CatalogueIndex } from '../../wire/economy/item-catalogue.ts';
import { GOODS_BYTES_MAX } from '../../wire/economy/orders.ts';
import { fittingJson } from '../core/answer.ts';
import type { ItemHoldings, ItemStake } from '../goods/item-holdings.ts';
import type { Cost } from './cost-types.ts';
import { checkedStake } from './rule-orders.ts';

/** A reservation lists each picked item, and must fit in as many bytes as a cost. */
const PICKED_MAX = 32;
const ID_BYTES_MAX = 17;

interface Demand extends ItemStake {
  readonly ofKind?: readonly { readonly id: number; readonly kind: string }[];
  readonly picked?: readonly { readonly kind: string; readonly count: number }[];
}

/** Returns the JSON of a cost. */
export function demandOf(cost: Cost, index: CatalogueIndex, what: string): string {
  const { items = [] } = cost;
  const ofKind = items.flatMap((item) => (typeof item === 'object' ? [{ id: item.id, kind: item.kind }] : []));
  const isNumbered = ({ kind }: { readonly kind: string }): boolean => index.has(kind) && !index.isStack(kind);
  if (!ofKind.every((item) => isNumbered(item) && Number.isSafeInteger(item.id))) {
    throw new InvalidInputError(
      `${what} an item without an ID or a numbered kind: write { items: [{ id, kind: 'key' }] }, or { stacks: { key: 1 } } for any key`,
    );
  }
  const ids = items.map((item) => (typeof item === 'object' ? item.id : item));
  const stake = checkedStake(typeof cost === 'object' ? { ...cost, items: ids } : cost);
  const counted = stackList(stake.stacks);
  const picked = counted.filter(isNumbered);
  const count = picked.reduce((sum, each) => sum + each.count, 0);
  if (count > PICKED_MAX)
    throw new InvalidInputError(
      `${what} ${count} numbered items by kind, and the limit is ${PICKED_MAX}: demand fewer`,
    );
  const stacks = stackCounts(counted.filter((each) => !isNumbered(each)));
  const demand: Demand = ofKind.length + count === 0 ? stake : { ...stake, stacks, ofKind, picked };
  return fittingJson(demand, what, GOODS_BYTES_MAX - count * ID_BYTES_MAX);
}

/** Returns the goods that meet a cost, or the reason why the player has none. It picks no equipped item. */
export function stakeFor(json: string, player: number, goods: ItemHoldings): ItemStake | string {
  const { ofKind = [], picked = [], ...stake } = JSON.parse(json) as Demand;
  if (ofKind.some(({ id, kind }) => (goods.item(player, id)?.kind ?? kind) !== kind)) return 'wrong-kind';
  if (picked.length === 0) return stake;
  const [held, items] = [goods.of(player)?.items, [...(stake.items ?? [])]];
  if (held === undefined) return 'not-open';
  for (const { kind, count } of picked) {
    const free = held.filter((item) => item.kind === kind && item.slot === null && !items.includes(item.id));
    if (free.length < count) return 'not-enough-items';
    items.push(
      ...free
        .map(({ id }) => id)
        .sort((one, other) => one - other)
        .slice(0, count),
    );
  }
  return { ...stake, items };
}
