// A game with vaults whose rows own goods, for the tests of bags.
import { feature, holdings, reject, t, table, takes, world } from 'bluemarble';
import { auctions, mail } from 'bluemarble/stock';

export const goods = holdings.with({
  kinds: [{ kind: 'sword', slot: 'hand' }, { kind: 'medal' }, { kind: 'stone', stack: 50 }],
  props: { edge: t.int(0, 9) },
  currencies: ['honour'],
  untradeable: ['medal', 'honour'],
  bag: 8,
});
const unless = <Reason extends string>(refused: Reason | undefined) => refused && reject(refused);
const named = { id: t.int };
const moved = { ...named, gold: t.int.default(0), items: t.items(4).default([]), stone: t.int.default(0) };
export const vaultColumns = { id: t.id, builder: t.player, name: t.visibleText(20).default('mine') };

export const bank = feature('linearizable', {
  goods,
  vaults: table({ ...vaultColumns, bag: goods.bag(4) }).checkedBy(() => undefined),
})
  .commands({
    build: ({ vaults, player }) => vaults.insert({ builder: player }),
    raze: takes(named, ({ vaults }, { id }) => vaults.delete(id)),
    dig: ({ goods, player }) => unless(goods.give(player, 'stone', { count: 50 })),
    win: takes({ kind: t.text(9) }, ({ goods, player }, { kind }) => unless(goods.give(player, kind))),
    wield: takes({ item: t.int }, ({ goods, player }, { item }) => unless(goods.equip(player, item))),
    store: takes(moved, ({ goods, vaults, player }, { id, gold, items, stone }) => {
      const vault = vaults.get(id);
      return unless(vault ? goods.move(player, vault.bag, { gold, items, stacks: { stone } }) : 'gone');
    }),
    fetch: takes(moved, ({ goods, vaults, player }, { id, gold, items, stone }) => {
      const vault = vaults.get(id);
      return unless(vault ? goods.move(vault.bag, player, { gold, items, stacks: { stone } }) : 'gone');
    }),
    loot: takes(named, ({ goods, vaults, player }, { id }) => {
      const vault = vaults.get(id);
      vaults.delete(id);
      return unless(vault ? goods.move(vault.bag, player, 'all') : 'gone');
    }),
    die: takes({ isAll: t.flag }, ({ goods, vaults, player }, { isAll }) => {
      const { bag } = vaults.insert({ builder: player });
      return goods.try.move(player, bag, 'all', isAll ? {} : { endOffers: false }) ?? 'dropped';
    }),
  })
  .queries({
    look: takes(named, ({ goods, vaults }, { id }) => {
      const vault = vaults.get(id);
      return (vault && goods.of(vault.bag)) ?? reject('gone');
    }),
  });

export const bankOptions = {
  stock: [mail, auctions],
  trade: 'gifts' as const,
  newPlayers: { gold: 100, items: ['sword'] },
};
export default world({ bank }, bankOptions);
