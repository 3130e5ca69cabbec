// Finds the owner of each lock on a player's gold, items and stacks.
//
// The ledger stores only that something is locked. A stock feature owns what its rows name, and a studio's feature owns
// what its record names (`held-rows.ts`). So the locks of stored worlds have owners too, and no saved byte changes.
import { NO_STACKS, summedStacks } from '../../wire/economy/goods.ts';
import type { Surroundings } from '../core/feature.ts';
import { GOLD, heldKey, type HeldRow, type HeldTable, isAmount, STACKS } from '../goods/held-rows.ts';
import { runningFeaturesOf } from '../core/log-features.ts';
import { traitsOf } from '../core/stock-mark.ts';
import { ItemLedger } from './item-ledger.ts';
import { Ledger } from './ledger.ts';
import type { Lock, Stake } from '../goods/stake.ts';

/** A feature owns this much of a player's locked gold or stack. The amount of an item is 1. */
export interface Claim {
  readonly feature: string;
  readonly amount: number;
}

/** Returns the claims of stock features. `item` names gold, an item or a stack, as the column of `HeldRow` does. */
export function stockClaims(ledger: Ledger, here: Surroundings, player: number, item: number): readonly Claim[] {
  return runningFeaturesOf({ here }).flatMap(({ feature, state }) => {
    const locks = traitsOf(feature).locks?.(state, player, item) ?? [];
    const amount = locks.reduce((sum, lock) => sum + amountIn(lock, item, ledger), 0);
    return amount === 0 ? [] : [{ feature: feature.name, amount }];
  });
}

/** Returns how much of a player's gold, item or stack a feature has on record. */
export function onRecord(
  ledger: Ledger,
  rows: HeldTable | undefined,
  { player, item }: Pick<HeldRow, 'player' | 'item'>,
): number {
  const row = rows?.get(heldKey(player, item));
  if (row === undefined) return 0;
  return isAmount(row) ? row.held : Number(ledger.rows.item(item)?.lockedIn === row.held);
}

export function claimedBy(claims: readonly Claim[]): number {
  return claims.reduce((sum, { amount }) => sum + amount, 0);
}

/**
 * Returns the goods of a lock that are still locked: the lock itself, unless some are missing. A feature that changes
 * the ledger directly can free them, and a stored state may lack them.
 */
export function stillLocked(lock: Lock, player: number, here: Surroundings | undefined): Stake {
  if (here === undefined) return lock;
  const ledger = runningFeaturesOf({ here }).find(({ state }) => state instanceof Ledger)?.state;
  if (!(ledger instanceof Ledger)) return lock;
  const { rows } = ledger;
  const { stacks = NO_STACKS } = lock;
  const lockedOf = (kind: string): number => (ledger instanceof ItemLedger ? ledger.stacks.locked(player, kind) : 0);
  const gold = Math.min(lock.gold, rows.balance(player)?.goldLocked ?? 0);
  const items = lock.items.filter((id) => rows.item(id)?.lockedIn === lock.number);
  const hasStacks = stacks.every(({ kind, count }) => count <= lockedOf(kind));
  if (gold === lock.gold && items.length === lock.items.length && hasStacks) return lock;
  return {
    gold,
    items,
    stacks: summedStacks(stacks.map(({ kind, count }) => ({ kind, count: Math.min(count, lockedOf(kind)) }))),
  };
}

/** Returns whether all goods of a lock are still locked. */
export function isIntact(lock: Lock, player: number, here: Surroundings): boolean {
  return stillLocked(lock, player, here) === lock;
}

function amountIn({ number, gold, items, stacks }: Lock, item: number, ledger: Ledger): number {
  if (item === GOLD) return gold;
  if (item < STACKS) return Number(items.includes(item) && ledger.rows.item(item)?.lockedIn === number);
  const kind = ledger instanceof ItemLedger ? ledger.stacks.kindNumbered(item - STACKS) : undefined;
  return stacks?.find((each) => each.kind === kind)?.count ?? 0;
}
