// A game whose rules print, and throw at the number 13. Tests of exceptions, output and `replay` play it.
import { event, feature, holdings, reject, t, table, takes, world } from 'bluemarble';

function check(count: number, note: string = ''): void {
  if (count === 13) throw new Error(`unlucky ${note}`);
}

const field = feature('regional', {
  digs: table({ player: t.player.key, count: t.counter }),
  moles: table({ id: t.id, owner: t.player, place: t.place, count: t.int, turnsAt: t.time.optional }),
  dug: event({ digger: t.player, count: t.int }),
})
  .commands({
    dig: takes({ count: t.int }, ({ digs, player, send }, { count }) => {
      console.log('dig', count);
      digs.add(player, { count });
      send('dug', { digger: player, count });
    }),
    help: takes({ friend: t.player, count: t.int }, ({ digs }, { friend, count }) => {
      console.log('help', count);
      digs.add(friend, { count });
      check(count);
    }),
    release: takes({ owner: t.player, place: t.place, count: t.int }, ({ moles, now }, mole) => {
      moles.insert({ ...mole, turnsAt: now + 100 });
    }),
  })
  .at(
    'moles.turnsAt',
    ({ moles, digs }, { id, owner, count }) => {
      console.log('turn', count);
      digs.add(owner, { count });
      check(count);
      moles.delete(id);
    },
    { sees: 10 },
  )
  .queries({
    dugBy: takes({ friend: t.player }, ({ digs }, { friend }) => {
      console.log('dugBy');
      return digs.get(friend)?.count ?? 0;
    }),
  });

const shop = feature('linearizable', {
  holdings,
  sales: table({ player: t.player.key, count: t.counter }),
  orders: table({ id: t.id, buyer: t.player, count: t.int, dueAt: t.time }),
})
  .commands({
    buy: takes(
      { count: t.int, giftCode: t.text(40), note: t.text(40) },
      ({ holdings, sales, player, random }, args) => {
        console.log('buy', args.count, args.giftCode);
        const refused = holdings.spend(player, args.count);
        if (refused) return reject(refused);
        const { count } = sales.add(player, { count: args.count });
        check(args.count, args.note);
        return { count, luck: random.int(1, 1_000_000) };
      },
    ),
    order: takes({ count: t.int }, ({ orders, player, now }, { count }) => {
      orders.insert({ buyer: player, count, dueAt: now + 100 });
    }),
  })
  .at('orders.dueAt', ({ orders, holdings }, { id, buyer, count }) => {
    console.log('deliver', count);
    holdings.earn(buyer, count);
    check(count);
    orders.delete(id);
  })
  .on(field, 'dug', ({ holdings }, { digger, count }) => {
    console.log('pay', count);
    holdings.earn(digger, count);
    check(count);
  })
  .queries({
    price: takes({ count: t.int }, ({ sales, player }, { count }) => {
      console.log('price', count);
      const sold = sales.get(player)?.count ?? 0;
      check(count);
      return count + sold;
    }),
  });

const likes = feature('convergent', { given: table({ player: t.player.key, count: t.counter }) }).commands({
  like: takes({ count: t.int }, ({ given, player }, { count }) => {
    console.log('like', count);
    given.add(player, { count });
    check(count);
  }),
});

function board(guarantee: 'linearizable' | 'regional' | 'convergent') {
  const motto = t.visibleText(40);
  return feature(guarantee as 'regional', {
    mottos: table({ player: t.player.key, motto: motto.writtenBy('player') }),
  }).commands({
    write: takes({ motto, after: t.player }, ({ mottos, player }, args) => {
      console.log('read', mottos.get(args.after)?.motto);
      mottos.put({ player, motto: args.motto });
    }),
  });
}
const boards = { hall: board('linearizable'), inn: board('regional'), wall: board('convergent') };

export default world({ field, shop, likes, ...boards }, { stock: [], newPlayers: { gold: 100, items: [] } });
