// A world that sells gems, gold and a mount through three stores in memory, and counts the events of `purchases`.
import { feature, holdings, reject, t, table, takes, world } from 'bluemarble';
import { purchases } from 'bluemarble/stock';
import { TestStore } from './test-store.ts';

const goods = holdings.with({
  kinds: [{ kind: 'mount' }, { kind: 'rock' }],
  currencies: ['gems'],
  untradeable: ['gems'],
  bag: 3,
});
const unless = <Reason extends string>(refused: Reason | undefined) => refused && reject(refused);

export function shopParts(
  stores = { web: new TestStore('web'), app: new TestStore('app'), overlay: new TestStore('overlay') },
  gems = 550,
) {
  const shop = purchases({
    stores: { web: stores.web.store, app: stores.app.store, overlay: stores.overlay.store },
    products: {
      gems: { gives: { stacks: { gems } }, web: 'gems', app: 'gems', overlay: 'gems' },
      purse: { gives: { gold: 100 }, web: 'purse', app: 'purse' },
      mount: { gives: { items: ['mount'] }, web: 'mount' },
    },
  });
  const game = feature('linearizable', {
    goods,
    heard: table({ id: t.id, player: t.player.index, text: t.identifier(64) }),
  })
    .commands({
      spend: takes({ gems: t.int }, ({ goods, player }, stacks) => unless(goods.take(player, { stacks }))),
      find: takes({ kind: t.text(9), count: t.int }, ({ goods, player }, { kind, count }) =>
        unless(goods.give(player, kind, { count })),
      ),
      drop: takes({ item: t.int }, ({ goods, player }, { item }) => unless(goods.useUp(player, [item]))),
    })
    .queries({ heard: ({ heard, player }) => heard.by('player', player).map(({ text }) => text) })
    .on(
      shop,
      'paid',
      ({ heard }, { player, product, quantity }) => void heard.insert({ player, text: `paid:${product}:${quantity}` }),
    )
    .on(shop, 'refunded', ({ heard }, { player, product, isDispute, isOwed }) => {
      heard.insert({ player, text: `${isDispute ? 'disputed' : 'refunded'}:${product}${isOwed ? ':owed' : ''}` });
    });
  return { shop, game, stores };
}

export function shopWorld(...words: Parameters<typeof shopParts>) {
  const { shop, game, stores } = shopParts(...words);
  return { stores, file: world({ game }, { stock: [shop], characters: 2 }) };
}
