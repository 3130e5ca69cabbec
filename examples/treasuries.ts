// A guild's vault, whose goods go to its last leader when the guild disbands.
import { feature, holdings, mirror, reject, t, table, takes, world } from 'bluemarble';
import { guilds } from 'bluemarble/stock';

const goods = holdings.with({ kinds: [{ kind: 'sword' }] });

const hall = feature('linearizable', {
  goods,
  clans: mirror(guilds),
  vaults: table({ guild: t.int.key, bag: goods.bag(99, { guild: 'guild' }) }),
})
  .commands({
    donate: takes({ items: t.items(8) }, ({ goods, clans, vaults, player }, { items }) => {
      const guild = clans.of(player)?.guild;
      const refused = guild === undefined ? 'no-guild' : goods.move(player, vaults.put({ guild }).bag, { items });
      return refused && reject(refused);
    }),
    withdraw: takes({ gold: t.int, items: t.items(8) }, ({ goods, clans, vaults, player }, stake) => {
      const clan = clans.of(player);
      if (!clan || clan.rank === 'member') return reject('rank-too-low');
      const refused = goods.move(vaults.put({ guild: clan.guild }).bag, player, stake);
      return refused && reject(refused);
    }),
    sell: takes({ item: t.int }, ({ goods, clans, vaults, player }, { item }) => {
      const refused = goods.take(player, { items: [item] }) ?? goods.earn(player, 100);
      if (refused) return reject(refused);
      const guild = clans.of(player)?.guild;
      if (guild !== undefined) goods.try.move(player, vaults.put({ guild }).bag, { gold: 10 });
    }),
  })
  .queries({
    contents({ goods, clans, vaults, player }) {
      const guild = clans.of(player)?.guild;
      const vault = guild === undefined ? undefined : vaults.get(guild);
      return vault ? goods.of(vault.bag) : reject('no-vault');
    },
  });

export default world({ hall }, { stock: [guilds], newPlayers: { items: ['sword', 'sword'] } });
