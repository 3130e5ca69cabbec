// Records the items that a player's home has lent to another shard for one call or event.
//
// `item-shards.ts` owns it. A row ends when its item returns, or when the other shard reports it gone.
// 1. Home goes on showing a lent item in its slot, so a weapon doesn't vanish from a fight during a repair.
// 2. Home settles who has a slot. An item that only kept its slot while away loses it to one that was equipped meanwhile.
import { boolean, integer, text } from '../../wire/schema.ts';
import { type ItemLedger, packedProps } from '../ledger/item-ledger.ts';
import type { PurseItem } from '../goods/stake.ts';
import { createTable } from '../tables/of-tables.ts';
import type { Table } from '../tables/table.ts';

interface LentRow extends Required<PurseItem> {
  readonly player: number;
  /** Another item has taken the slot since this one left. */
  readonly isDisplaced: boolean;
}

const id = integer(0, Number.MAX_SAFE_INTEGER);
const columns = { id, player: id, kind: text(1, 128), packed: packedProps, slot: text(0, 128), isDisplaced: boolean() };

export class LentItems {
  readonly table: Table<LentRow, number>;
  readonly #ledger: ItemLedger;

  constructor(ledger: ItemLedger) {
    this.#ledger = ledger;
    this.table = createTable(
      { name: 'lent', columns, key: 'id', by: ['player'], told: [], isFrozen: false },
      ledger.undoLog,
    );
  }

  has(player: number, item: number): boolean {
    return this.table.get(item)?.player === player;
  }

  /** Returns the lent items that still have their slots. */
  worn(player: number): readonly LentRow[] {
    return this.table.by('player', player).filter((row) => this.#keepsSlot(row));
  }

  lend(player: number, items: readonly PurseItem[]): void {
    for (const { id: item, kind, packed = '', slot = '' } of items) {
      this.#displace(player, slot);
      this.table.put({ id: item, player, kind, packed, slot, isDisplaced: false });
    }
  }

  /** Returns an item that arrives for a player, with the slot that it gets here. */
  settle(player: number, item: PurseItem): PurseItem {
    const { catalogue } = this.#ledger;
    const lent = this.table.get(item.id);
    const hasLostSlot = lent !== undefined && lent.slot === item.slot && !this.#keepsSlot(lent);
    // A publish may have given the kind another slot while the item was between two shards.
    const isOutdated = catalogue.has(item.kind) && catalogue.slotOf(item.kind) !== item.slot;
    const slot = hasLostSlot || isOutdated ? '' : (item.slot ?? '');
    if (lent !== undefined) this.end(lent.player, item.id);
    this.#displace(player, slot);
    return { ...item, slot };
  }

  /** Does nothing unless the player's item is lent. */
  end(player: number, item: number): void {
    const lent = this.table.get(item);
    if (lent?.player !== player) return;
    this.table.delete(item);
    if (lent.slot !== '') this.#ledger.equipment.touchPlayer(player);
  }

  endAll(player: number): void {
    for (const item of this.table.by('player', player).map((row) => row.id)) this.end(player, item);
  }

  #keepsSlot({ player, slot, isDisplaced }: LentRow): boolean {
    return slot !== '' && !isDisplaced && this.#ledger.equipment.of(player).every((worn) => worn.slot !== slot);
  }

  #displace(player: number, slot: string): void {
    if (slot === '') return;
    const rivals = this.table.by('player', player).filter((row) => row.slot === slot);
    for (const rival of rivals) this.table.update(rival.id, { isDisplaced: true });
  }
}
