// Finds the item that `setProps` or `kindsOf` names. In a world with shards, only its owner leads to it.
//
// The methods of `holdings` call it. Without an owner, the item must be set aside, or the rule must have touched its owner.
import type { HeldItem, Ledger } from '../../world/ledger/ledger.ts';
import { type Bag, isBag } from '../../wire/economy/bags.ts';

/** No item has this ID. */
const NO_ITEM = 0;

/** Returns the owner among a method's further arguments. `lists.map(kindsOf)` passes two of them, and means no owner. */
export function ownerIn(further: readonly unknown[]): number | Bag | undefined {
  const [owner] = further;
  return further.length === 1 && (isBag(owner) || typeof owner === 'number') ? owner : undefined;
}

/** Returns the item of `setProps`, unless it's destroyed or belongs to another player than `owner`. */
export function namedItem(ledger: Ledger, id: number, owner: number | Bag | undefined): HeldItem | undefined {
  // `itemOf` tells the log that the rule needs the owner's goods.
  if (owner !== undefined) return ledger.itemOf(owner, id);
  ledger.checkWithoutOwner(id, 'calls setProps() for an item without its owner');
  return ledger.rows.item(id);
}

/** Returns the result of `kindsOf`. It describes another player's item like a destroyed one. */
export function kindsBy<Item extends { readonly id: number }>(
  ledger: Ledger,
  items: readonly number[],
  owner: number | Bag | undefined,
  describe: (ids: readonly number[]) => readonly Item[],
): readonly Item[] {
  if (owner === undefined) {
    for (const id of items) ledger.checkWithoutOwner(id, 'calls kindsOf() for an item without its owner');
    return describe(items);
  }
  const owned = items.map((id) => (ledger.itemOf(owner, id) === undefined ? NO_ITEM : id));
  return describe(owned).map((item, at) => ({ ...item, id: items[at] ?? item.id }));
}
