// Refuses arguments of which a method of `holdings` would overlook a part. A price such as `{ wood: 5 }` would be free.
//
// Node runs rules without checking their types, and the compiler allows further fields in what `costs` returns.
import { InvalidInputError } from '../../base/errors.ts';
import { type StackCounts, stackList, type Stacks } from '../../wire/economy/goods.ts';
import type { CatalogueIndex } from '../../wire/economy/item-catalogue.ts';
import type { RuleAuthor } from '../core/capability.ts';

const STAKE_FORM = 'write them as { gold: 5, items: [id], stacks: { wood: 2 } }';

/** A rule may pass a whole row or its arguments. So further fields are fine beside goods, unless they name goods too. */
export function mustBeStake(given: unknown, author: RuleAuthor | undefined, index?: CatalogueIndex): void {
  // The compiler has checked the rules of stock features.
  if (author === undefined) return;
  if (typeof given !== 'object' || given === null || Array.isArray(given))
    throw new InvalidInputError(`these goods are no object, so nothing would move: ${STAKE_FORM}`);
  const hasGoods = 'gold' in given || 'items' in given || 'stacks' in given;
  for (const [field, value] of Object.entries(given)) {
    if (field === 'gold' || field === 'items' || field === 'stacks') {
      // A price list may lack the entry that a player has asked for.
      if ((value ?? null) === null)
        throw new InvalidInputError(
          `"${field}" of these goods is ${String(value)}, so it would count as nothing: reject the call first, or leave the field out`,
        );
    } else if (!hasGoods || field === 'stack' || field === 'item' || index?.has(field) === true)
      throw new InvalidInputError(`goods have no field "${field}", so it would count as nothing: ${STAKE_FORM}`);
  }
}

/** Names goods that an owner may get together. `items` counts numbered items, and `stacks` may name any kinds. */
export interface Products {
  readonly gold?: number | undefined;
  readonly items?: number | undefined;
  readonly stacks?: StackCounts | Stacks | undefined;
}

export interface CountedProducts {
  readonly gold: number;
  readonly items: number;
  readonly stacks: Stacks;
}

/** Reads the goods of `fits` or `room`. A rule may pass a stake, whose `items` are IDs. */
export function productsIn(given: Products, author: RuleAuthor | undefined, index: CatalogueIndex): CountedProducts {
  mustBeStake(given, author, index);
  const { gold = 0, items: named = 0, stacks } = given;
  const items = Array.isArray(named) ? named.length : named;
  if (![gold, items].every((amount) => Number.isSafeInteger(amount) && amount >= 0))
    throw new InvalidInputError('gold and items are counted in whole amounts from 0: write { gold: 5, items: 2 }');
  return { gold, items, stacks: stackList(stacks) };
}

/** Reads both forms of `fits`. Returns `undefined` if the catalogue lacks a kind. */
export function askedToFit(
  [asked, options = {}]: readonly [asked: string | Products, options?: { readonly count?: number } | undefined],
  author: RuleAuthor | undefined,
  index: CatalogueIndex,
): CountedProducts | undefined {
  if (typeof asked === 'object' && asked !== null) {
    const products = productsIn(asked, author, index);
    return products.stacks.every(({ kind }) => index.has(kind)) ? products : undefined;
  }
  const count = countIn(options);
  const stacks = stackList([{ kind: asked, count }]);
  if (!index.has(asked)) return undefined;
  return index.isStack(asked) ? { gold: 0, items: 0, stacks } : { gold: 0, items: count, stacks: [] };
}

/** Returns the count in the options of `give` or `fits`. */
export function countIn(options: { readonly count?: number }): number {
  if (typeof options !== 'object')
    throw new InvalidInputError(`give() and fits() take the amount as an option: write { count: ${String(options)} }`);
  const { count = 1 } = options;
  return count;
}
