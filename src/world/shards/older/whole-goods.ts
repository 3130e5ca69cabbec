// Turns the goods that a studio's `spends` or `bring` names into amounts that can travel.
//
// An economy with one shard ignores those values, so no test there finds a wrong one. They only say what to fetch.
// So this rounds up, and leaves out what no player can own. The rule then decides as it does with one shard.
import { STACK_MAX, stackList, type Stacks, summedStacks } from '../../../wire/economy/goods.ts';
import type { Travel } from '../../core/feature.ts';

type Named = Pick<Travel, 'gold' | 'items' | 'stacks'>;

export interface WholeGoods {
  readonly gold: number;
  readonly items: readonly number[];
  readonly stacks: Stacks;
}

/** Throws `InvalidInputError` for more kinds of stacks than can travel. */
export function wholeGoods({ gold, items, stacks }: Named): WholeGoods {
  return {
    gold: wholeAmount(gold, Number.MAX_SAFE_INTEGER),
    items: Array.isArray(items) ? items.filter((id) => Number.isSafeInteger(id) && id >= 0) : [],
    stacks: stacks ? stackList(wholeStacks(stacks)) : [],
  };
}

/** Keeps the other fields of `given`. */
export function withWholeGoods<Given extends Named>(given: Given): Given {
  return { ...given, ...wholeGoods(given ?? {}) };
}

function wholeStacks(stacks: NonNullable<Named['stacks']>): Stacks {
  const all: Stacks = Array.isArray(stacks) ? stacks : Object.entries(stacks).map(([kind, count]) => ({ kind, count }));
  return summedStacks(all).map(({ kind, count }) => ({ kind, count: wholeAmount(count, STACK_MAX) }));
}

function wholeAmount(amount: unknown, max: number): number {
  return typeof amount === 'number' && amount > 0 ? Math.min(Math.ceil(amount), max) : 0;
}
