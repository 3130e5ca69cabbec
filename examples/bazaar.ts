// Players block trades with each other, and a death reaches the gold of a buy order.
import { feature, holdings, reject, t, table, takes, world } from 'bluemarble';

const goods = holdings.with({ kinds: [{ kind: 'sword' }] });
const unless = <Reason extends string>(refused: Reason | undefined) => refused && reject(refused);

const bazaar = feature('linearizable', {
  goods,
  blocks: table({ player: t.player.key, others: t.list(t.player, 50) }).ownedBy('player'),
  orders: table({ player: t.player.key, gold: t.int }),
})
  .commands({
    block: takes({ others: t.list(t.player, 50) }, ({ blocks, player }, { others }) => blocks.put({ player, others })),
    order: takes({ gold: t.int(1) }, ({ goods, orders, player }, { gold }) => {
      if (orders.get(player)) return reject('one-at-a-time');
      return unless(goods.hold(player, { gold })) ?? orders.insert({ player, gold });
    }),
    die: ({ goods, player }) => unless(goods.take(player, 'all')),
  })
  .trading(({ blocks }, { from, to }) => (blocks.get(to)?.others.includes(from) ? reject('blocked') : undefined))
  .endOffers(({ goods, orders, player }) => {
    goods.free(player, { gold: orders.get(player)?.gold ?? 0 });
    orders.delete(player);
  });

export default world({ bazaar }, { newPlayers: { gold: 100 } });
