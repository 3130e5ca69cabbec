// Says what a bag will hold once the economy has decided the orders under way.
//
// `foresight.ts` checks orders with it, and `of(bag)` shows it. An order is sure if the region has checked all that it needs.
// Invariant: whichever unsure orders are refused, the bag holds at least `least` and at most `most`. So no rule counts
// goods that a player has only promised.
import { GOLD_MAX } from '../../wire/calls/calls.ts';
import { STACK_MAX, type StackCounts, type Stacks, summedStacks } from '../../wire/economy/goods.ts';
import type { CatalogueIndex, Props } from '../../wire/economy/item-catalogue.ts';
import type { BagRefusal } from '../../world/ledger/item-ledger.ts';
import type { Copy, Expected } from './orders-state.ts';

/** An ordered item has this ID until the economy has made it. */
export const UNNUMBERED = 0;

export interface BagGoods {
  readonly gold: number;
  /** The kind of a player's item is empty, because a region can't know it. */
  readonly items: readonly {
    readonly id: number;
    readonly kind: string;
    readonly props?: Props;
  }[];
  readonly stacks: Stacks;
}

/** Says what one order does to one bag. */
export type BagChange =
  | { readonly kind: 'adds' | 'removes'; readonly goods: BagGoods }
  | { readonly kind: 'empties' }
  | { readonly kind: 'adds-unknown' };

export const NO_GOODS: BagGoods = { gold: 0, items: [], stacks: [] };

export class BagForecast {
  least: BagGoods;
  /** It's `undefined` while unknown goods may come. */
  most: BagGoods | undefined;
  /** The bag will hold exactly `least`. */
  isExact: boolean;
  /** An open order may take any goods, because code of an older level has placed it, or a restore has lost it. */
  readonly isBlind: boolean;

  constructor({ json, openOrders }: Copy, expected: readonly Expected[]) {
    const copied = JSON.parse(json || '{}') as Partial<Omit<BagGoods, 'stacks'>> & { readonly stacks?: StackCounts };
    const stacks = Object.entries(copied.stacks ?? {}).map(([kind, count]) => ({ kind, count }));
    this.least = this.most = { ...NO_GOODS, ...copied, stacks };
    this.isBlind = openOrders > expected.reduce((sum, { orders }) => sum + orders, 0);
    this.isExact = true;
    for (const { changes, isSure } of expected)
      for (const change of JSON.parse(changes) as readonly BagChange[]) this.apply(change, isSure);
  }

  apply(change: BagChange, isSure: boolean): void {
    if (change.kind === 'adds') {
      this.most &&= sumOf(this.most, change.goods);
      if (isSure) this.least = sumOf(this.least, change.goods);
    } else if (change.kind === 'removes') {
      this.least = without(this.least, change.goods);
      if (isSure) this.most &&= without(this.most, change.goods);
    } else if (change.kind === 'empties') {
      this.least = NO_GOODS;
      if (isSure) [this.most, this.isExact] = [NO_GOODS, true];
    } else this.most = undefined;
    this.isExact &&= isSure && this.most !== undefined;
  }

  /** Returns why the bag may lack these goods, in the ledger's words. */
  takeRefusal({ gold, items, stacks }: BagGoods, index: CatalogueIndex): string | undefined {
    const { least } = this;
    if (least.gold < gold) return 'not-enough-gold';
    if (items.some(({ id }) => !least.items.some((held) => held.id === id))) return 'not-yours';
    if (items.some(({ id }) => id === UNNUMBERED)) return 'item-locked';
    const short = stacks.find(({ kind, count }) => countIn(least.stacks, kind) < count);
    return short && (index.isStack(short.kind) ? 'not-enough-items' : 'unknown-kind');
  }

  /** Returns why a bag of this size may have no room for these goods, in the ledger's words. */
  roomRefusal(goods: BagGoods, size: number, index: CatalogueIndex): BagRefusal | undefined {
    if (this.most === undefined) return 'bag-full';
    const after = sumOf(this.most, goods);
    const placesOf = ({ items, stacks }: BagGoods): number =>
      stacks.reduce((sum, { kind, count }) => sum + index.placesOf(kind, count), items.length);
    if (after.stacks.some(({ count }) => count > STACK_MAX)) return 'too-many-items';
    // A bag that is too full already may fill its stacks. An unsure stack may never come, so it offers no such room.
    if (placesOf(after) > Math.max(size, this.isExact ? placesOf(this.most) : 0)) return 'bag-full';
    return after.gold > GOLD_MAX ? 'too-much-gold' : undefined;
  }
}

function sumOf(held: BagGoods, { gold, items, stacks }: BagGoods): BagGoods {
  return {
    gold: held.gold + gold,
    items: [...held.items, ...items],
    stacks: summedStacks([...held.stacks, ...stacks]),
  };
}

function without(held: BagGoods, { gold, items, stacks }: BagGoods): BagGoods {
  return {
    gold: Math.max(0, held.gold - gold),
    items: held.items.filter(({ id }) => !items.some((gone) => gone.id === id)),
    stacks: held.stacks
      .map(({ kind, count }) => ({ kind, count: count - countIn(stacks, kind) }))
      .filter(({ count }) => count > 0),
  };
}

function countIn(stacks: Stacks, kind: string): number {
  return stacks.find((each) => each.kind === kind)?.count ?? 0;
}
