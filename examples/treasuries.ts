// A guild's vault, whose goods go to its last leader when the guild disbands.
import { feature, holdings, mirror, reject, t, table, takes, world } from 'bluemarble';
import { guilds } from 'bluemarble/stock';

const goods = holdings.with({ kinds: [{ kind: 'sword' }] });

const hall = feature('linearizable', {
  goods,
  clans: mirror(guilds),
  vaults: table({ guild: t.int.key, bag: goods.bag(99, { guild: 'guild' }) }),
}).commands({
  donate: takes({ items: t.items(8) }, ({ goods, clans, vaults, player }, { items }) => {
    const guild = clans.of(player)?.guild;
    const refused = guild === undefined ? 'no-guild' : goods.move(player, vaults.put({ guild }).bag, { items });
    return refused && reject(refused);
  }),
});

export default world({ hall }, { stock: [guilds] });
