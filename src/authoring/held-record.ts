// Records which gold and items a studio's feature has set aside, so that an operator can release them once it is removed.
//
// `holdings.ts` reports each `hold`, `free` and `pass`. The ledger itself knows only that something is locked, not by whom.
import type { Ledger } from '../world/ledger/ledger.ts';
import { GOLD, heldKey, type HeldRow, type HeldTable } from '../world/held-rows.ts';

interface WholeStake {
  readonly gold: number;
  readonly items: readonly number[];
}

/** `order` is the entry that has locked the items. */
export function noteHeld(rows: HeldTable, player: number, { gold, items }: WholeStake, order: number): void {
  addGold(rows, player, gold);
  for (const item of items) rows.put({ player, item, held: order, beyond: 0 });
}

export function noteFreed(rows: HeldTable, player: number, { gold, items }: WholeStake): void {
  addGold(rows, player, -gold);
  for (const item of items) rows.delete(heldKey(player, item));
}

function addGold(rows: HeldTable, player: number, gold: number): void {
  if (gold === 0) return;
  const key = heldKey(player, GOLD);
  const before = rows.get(key);
  const sum = (before?.held ?? 0) + gold;
  const held = Math.min(Math.max(0, sum), Number.MAX_SAFE_INTEGER);
  const beyond = Math.min((before?.beyond ?? 0) + Math.max(0, -sum), Number.MAX_SAFE_INTEGER);
  if (held === 0 && beyond === 0) rows.delete(key);
  else rows.put({ player, item: GOLD, held, beyond });
}

/** Frees what is still locked as the row says. Returns the gold, or 1 for an item. */
export function giveBack(ledger: Ledger, { player, item, held }: HeldRow): number {
  const holder = ledger.holder(player);
  if (holder === undefined) return 0;
  if (item === GOLD) {
    const gold = Math.min(held, holder.goldLocked.balance);
    ledger.move(holder.goldLocked, holder.gold, gold);
    return gold;
  }
  const found = ledger.rows.item(item);
  if (found?.owner !== player || found.lockedIn !== held) return 0;
  ledger.lock(item, 0);
  return 1;
}
