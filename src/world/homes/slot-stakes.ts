// Divides a slot's goods into a stake and the rest, joins them again, and finds the stake that a rule has needed.
//
// Both sides of a pledge use it (`pledges.ts`, `shown-slots.ts`). A stake and its rest always add up to the whole.
import type { GoodsOrder, SlotGoods, SlotStake } from '../../wire/economy/home-letters.ts';

type Stack = SlotGoods['stacks'][number];
type Item = SlotGoods['items'][number];

export const NO_STAKE: SlotStake = { gold: 0, goldLocked: 0, items: [], stacks: [], features: [] };

/** Returns as much of the wanted goods as there is. Equipped items are never at stake. */
export function stakeIn(goods: SlotGoods, wanted: SlotStake): SlotGoods {
  const ids = new Set(wanted.items).difference(new Set(goods.worn.map(({ item }) => item)));
  return {
    isOpen: goods.isOpen,
    gold: Math.min(goods.gold, wanted.gold),
    goldLocked: Math.min(goods.goldLocked, wanted.goldLocked),
    items: goods.items.filter(({ id }) => ids.has(id)),
    worn: [],
    stacks: combined(goods.stacks, wanted.stacks, Math.min),
  };
}

/** Returns the goods that `whole` has beyond `part`. An item that has changed counts as another item. */
export function without(whole: SlotGoods, part: SlotGoods): SlotGoods {
  const items = new Map(part.items.map((item) => [item.id, item]));
  const worn = new Map(part.worn.map(({ item, slot }) => [item, slot]));
  return {
    isOpen: whole.isOpen,
    gold: beyond(whole.gold, part.gold),
    goldLocked: beyond(whole.goldLocked, part.goldLocked),
    items: whole.items.filter((item) => !isSame(item, items.get(item.id))),
    worn: whole.worn.filter(({ item, slot }) => worn.get(item) !== slot),
    stacks: combined(whole.stacks, part.stacks, beyond),
  };
}

/** Adds a returning stake to the rest. Goods that `order` doesn't name come last. */
export function joinedGoods(rest: SlotGoods, stake: SlotGoods, order: GoodsOrder): SlotGoods {
  const stacks = combined(rest.stacks, stake.stacks, (one, other) => one + other);
  return {
    ...rest,
    gold: rest.gold + stake.gold,
    goldLocked: rest.goldLocked + stake.goldLocked,
    items: inOrder([...rest.items, ...stake.items], order.items, ({ id }) => id),
    stacks: inOrder(stacks, order.stacks, ({ kind }) => kind),
  };
}

export function orderOf({ items, stacks }: SlotGoods): GoodsOrder {
  return { items: items.map(({ id }) => id), stacks: stacks.map(({ kind }) => kind) };
}

export function isEmpty({ gold, goldLocked, items, worn, stacks }: SlotGoods): boolean {
  return gold + goldLocked + items.length + worn.length + stacks.length === 0;
}

export function stakeOf({ gold, goldLocked, items, stacks }: SlotGoods, features: readonly string[]): SlotStake {
  return { gold, goldLocked, items: items.map(({ id }) => id), stacks, features };
}

function beyond(amount: number, part: number): number {
  return Math.max(0, amount - part);
}

function isSame(item: Item, other: Item | undefined): boolean {
  return item.kind === other?.kind && item.lockedIn === other.lockedIn && item.packed === other.packed;
}

/** Combines the amounts of each kind, and leaves out the kinds of which nothing remains. */
function combined(
  ones: readonly Stack[],
  others: readonly Stack[],
  combine: (one: number, other: number) => number,
): readonly Stack[] {
  const byKind = (stacks: readonly Stack[]) => new Map(stacks.map((stack) => [stack.kind, stack]));
  const [first, second] = [byKind(ones), byKind(others)];
  return [...new Set([...first.keys(), ...second.keys()])].flatMap((kind) => {
    const [one, other] = [first.get(kind), second.get(kind)];
    const [count, locked] = [
      combine(one?.count ?? 0, other?.count ?? 0),
      combine(one?.locked ?? 0, other?.locked ?? 0),
    ];
    return count + locked === 0 ? [] : [{ kind, count, locked }];
  });
}

function inOrder<Row, Key>(rows: readonly Row[], order: readonly Key[], keyOf: (row: Row) => Key): readonly Row[] {
  const places = new Map(order.map((key, place) => [key, place]));
  const placeOf = (row: Row): number => places.get(keyOf(row)) ?? order.length;
  return rows.toSorted((one, other) => placeOf(one) - placeOf(other));
}
