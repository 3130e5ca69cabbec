// A faulty world: its commands change goods past the ledger's methods. The fault tests must find each of them.
import { feature, holdings, itemLedger, t } from '../../../src/authoring/index.ts';
import { world } from '../../../src/authoring/world.ts';
import type { ItemLedger } from '../../../src/world/ledger/item-ledger.ts';
import type { StackRow } from '../../../src/world/ledger/stack-book.ts';
import type { Table } from '../../../src/world/tables/table.ts';

const goods = holdings.with({
  kinds: [
    { kind: 'sword', slot: 'weapon' },
    { kind: 'flask', stack: 10 },
  ],
  props: { bonus: t.int(0, 9) },
});

function stackRows({ stacks }: ItemLedger): Table<StackRow> {
  return stacks.tables[1] as Table<StackRow>;
}

const smith = feature('linearizable', { goods }).commands({
  loot: ({ goods, player }) => {
    goods.give(player, 'flask', { count: 2 });
    goods.equip(player, goods.make(player, 'sword', { bonus: 3 }));
  },
});

const forger = feature('linearizable', { itemLedger }).commands({
  double: ({ itemLedger, player }) => {
    for (const row of itemLedger.stacks.of(player)) stackRows(itemLedger).put({ ...row, count: 2 * row.count });
  },
  /** All sums still balance after this. */
  smuggle: ({ itemLedger, player }) => {
    for (const row of itemLedger.stacks.of(player)) {
      stackRows(itemLedger).put({ ...row, count: row.count - 1 });
      stackRows(itemLedger).put({ ...row, player: player + 1, count: 1 });
    }
  },
  wearAll: ({ itemLedger, player }) => {
    for (const { id } of itemLedger.rows.itemsOf(player))
      itemLedger.equipment.table.put({ item: id, player, slot: 'weapon' });
  },
  /** The audit log never learns of this upgrade. */
  upgrade: ({ itemLedger, player }) => {
    for (const { id } of itemLedger.rows.itemsOf(player)) itemLedger.setProps(id, { bonus: 9 });
    itemLedger.takeFacts();
  },
});

export default world({ smith, forger }, { stock: [], newPlayers: { gold: 0, items: [] } });

export const nextAction = (random: { chance(times: number, of: number): boolean }) => ({
  call: random.chance(1, 20) ? 'forger.double' : 'smith.loot',
  args: null,
});
