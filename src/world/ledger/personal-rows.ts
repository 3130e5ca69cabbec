// Lists a player's gold and items for an export.
//
// The feature that keeps the ledger declares this as its personal rows. An erasure leaves them, so that sums balance.
import type { PersonalRow } from '../../wire/personal.ts';
import type { Ledger } from './ledger.ts';

export function ledgerRowsOf(player: number, { rows }: Ledger): readonly PersonalRow[] {
  const [balance, items] = [rows.balance(player), rows.itemsOf(player)];
  return [
    ...(balance === undefined ? [] : [{ of: 'balances', key: player, row: { ...balance } }]),
    ...items.map(({ id, kind, lockedIn }) => ({
      of: 'items',
      key: id,
      row: { item: id, kind, isLocked: lockedIn !== 0 },
    })),
  ];
}
