// Records which gold and items a studio's feature has set aside, so that an operator can release them once it is removed.
//
// `ledger-holdings.ts` and `item-holdings.ts` report each `hold`, `free` and `pass`.
// The ledger itself knows only that something is locked, not by whom.
import type { Stacks } from '../../wire/economy/goods.ts';
import { ItemLedger } from '../../world/ledger/item-ledger.ts';
import type { Ledger } from '../../world/ledger/ledger.ts';
import {
  GOLD,
  heldKey,
  type HeldRow,
  type HeldTable,
  isAmount,
  STACKS,
  type GoodsRecord,
} from '../../world/goods/held-rows.ts';
import type { FeatureState } from '../core/feature-state.ts';
import type { StateExtension } from '../core/state-extension.ts';
import type { TablePlans } from '../core/table-plans.ts';
import { HOLDINGS } from '../../wire/economy/goods.ts';
import { createTable } from '../../world/tables/of-tables.ts';
import { UndoLog } from '../../world/tables/undo-log.ts';
import { savedTogether } from '../../base/slices.ts';

interface WholeStake {
  readonly gold: number;
  readonly items: readonly number[];
}

/** `order` is the entry that has locked the items. */
export function noteHeld(rows: HeldTable, player: number, { gold, items }: WholeStake, order: number): void {
  addAmount(rows, { player, item: GOLD }, gold);
  for (const item of items) rows.put({ player, item, held: order, beyond: 0 });
}

type Key = Pick<HeldRow, 'player' | 'item'>;

export function noteFreed(rows: HeldTable, key: Key, amount: number): void {
  if (isAmount(key)) addAmount(rows, key, -amount);
  else rows.delete(heldKey(key.player, key.item));
}

/** Notes stacks that were set aside. */
export function noteStacks(
  { ledger, held }: { readonly ledger: ItemLedger; readonly held: HeldTable | undefined },
  player: number,
  stacks: Stacks,
): void {
  if (held === undefined) return;
  for (const { kind, count } of stacks) addAmount(held, { player, item: STACKS + ledger.stacks.numberOf(kind) }, count);
}

function addAmount(rows: HeldTable, { player, item }: Key, amount: number): void {
  if (amount === 0) return;
  const key = heldKey(player, item);
  const before = rows.get(key);
  const sum = (before?.held ?? 0) + amount;
  const held = Math.min(Math.max(0, sum), Number.MAX_SAFE_INTEGER);
  const beyond = Math.min((before?.beyond ?? 0) + Math.max(0, -sum), Number.MAX_SAFE_INTEGER);
  if (held === 0 && beyond === 0) rows.delete(key);
  else rows.put({ player, item, held, beyond });
}

/** Returns how much of the row's gold or stack its player has locked, whoever has locked it. */
export function lockedAmount(ledger: Ledger, { player, item }: Key): number {
  if (item === GOLD) return ledger.holder(player)?.goldLocked.balance ?? 0;
  return ledger instanceof ItemLedger
    ? ledger.stacks.locked(player, ledger.stacks.kindNumbered(item - STACKS) ?? '')
    : 0;
}

/** Frees what is still locked as the row says. Returns the amount, or 1 for an item. */
export function giveBack(ledger: Ledger, { player, item, held }: HeldRow): number {
  const holder = ledger.holder(player);
  if (holder === undefined) return 0;
  if (item === GOLD) {
    const gold = Math.min(held, holder.goldLocked.balance);
    ledger.move(holder.goldLocked, holder.gold, gold);
    return gold;
  }
  if (item > STACKS && ledger instanceof ItemLedger) {
    const kind = ledger.stacks.kindNumbered(item - STACKS) ?? '';
    const count = Math.min(held, ledger.stacks.locked(player, kind));
    if (count > 0) ledger.stacks.unlock(player, [{ kind, count }]);
    return count;
  }
  const found = ledger.rows.item(item);
  if (found?.owner !== player || found.lockedIn !== held) return 0;
  ledger.lock(item, 0);
  return 1;
}

export interface WithLedger {
  /** It's absent unless the feature uses `holdings` in the economy. */
  readonly ledger?: Ledger | undefined;
}

export const economyLedger: StateExtension = {
  open: ({ needed }): WithLedger => ({ ledger: needed.get(HOLDINGS) as Ledger | undefined }),
};

/** Lets a log release what a feature has set aside. Returns `undefined` if the feature keeps no record. */
export function goodsRecordOf(plans: TablePlans): GoodsRecord<FeatureState> | undefined {
  if (!plans.recordsGoods) return undefined;
  return {
    keeper: HOLDINGS,
    rowsOf: ({ held }) => held as HeldTable,
    giveBack: (ledger, row) => giveBack(ledger as Ledger, row),
    lockedAmount: (ledger, row) => lockedAmount(ledger as Ledger, row),
    saveAlone: (rows) => {
      const empty = plans.besideHeld.map((plan) => createTable(plan, new UndoLog()));
      return savedTogether([rows, ...empty].map((table) => table.slices()));
    },
  };
}
