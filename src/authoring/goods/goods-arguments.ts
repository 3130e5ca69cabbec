// Refuses arguments of which a method of `holdings` would overlook a part. A price such as `{ wood: 5 }` would be free.
//
// Node runs rules without checking their types, and the compiler allows further fields in what `costs` returns.
import { InvalidInputError } from '../../base/errors.ts';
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

/** Returns the count in the options of `give` or `fits`. */
export function countIn(options: { readonly count?: number }): number {
  if (typeof options !== 'object')
    throw new InvalidInputError(`give() and fits() take the amount as an option: write { count: ${String(options)} }`);
  const { count = 1 } = options;
  return count;
}
