// Lists a player's gold and items for an export.
//
// The feature that keeps the ledger declares this as its personal rows. An erasure leaves them, so that sums balance.
import type { PersonalRow } from '../../wire/personal.ts';
import { ItemLedger } from './item-ledger.ts';
import type { Ledger } from './ledger.ts';

export function ledgerRowsOf(player: number, ledger: Ledger): readonly PersonalRow[] {
  const { rows } = ledger;
  const stacks = ledger instanceof ItemLedger ? ledger.stacks.of(player) : [];
  const detailsOf = (id: number): object =>
    ledger instanceof ItemLedger ? { props: ledger.propsOf(id), slot: ledger.equipment.slotOf(id) ?? null } : {};
  const [balance, items] = [rows.balance(player), rows.itemsOf(player)];
  return [
    ...(balance === undefined ? [] : [{ of: 'balances', key: player, row: { ...balance } }]),
    ...items.map(({ id, kind, lockedIn }) => ({
      of: 'items',
      key: id,
      row: { item: id, kind, isLocked: lockedIn !== 0, ...detailsOf(id) },
    })),
    ...stacks.map((stack) => ({ of: 'stacks', key: stack.kind, row: { ...stack } })),
  ];
}
