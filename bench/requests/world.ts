// The same purchase as a plain command and as a request, beside a plain regional command.
import { feature, t, table, world } from 'bluemarble';

const shop = feature('linearizable', { sales: table({ player: t.player.key, count: t.counter }) })
  .commands({ buy: ({ sales, player }) => sales.add(player, { count: 1 }).count })
  .requests({ sell: ({ sales, player }) => sales.add(player, { count: 1 }).count });

const town = feature('regional', { visits: table({ player: t.player.key, count: t.counter }) }).commands({
  look: ({ visits, player }) => visits.add(player, { count: 1 }).count,
  buy: ({ visits, player, ask }) => {
    visits.add(player, { count: 1 });
    return ask(shop, 'sell');
  },
});

export default world({ shop, town }, { stock: [] });
