// A market whose lots belong to their sellers, for the tests of `perRealm`.
import { event, feature, holdings, playerRealms, playerStatus, reject, t, table, takes } from '../../src/index.ts';

const PER_REALM = { perRealm: true };
const parts = feature('linearizable', {
  holdings,
  realms: playerRealms,
  status: playerStatus,
  lots: table({
    seller: t.player.key,
    price: t.int.index,
    bidder: t.player.optional,
    checkAt: t.time.optional,
    note: t.text(32).default(''),
  })
    .index({ board: ['note', 'price'] })
    .ownedBy('seller'),
  news: table({ id: t.id, price: t.int }),
  listed: event({ price: t.int }),
  poked: event({ player: t.player }),
});

export const market = parts
  .commands({
    bid: takes({ seller: t.player }, ({ holdings, lots, player }, { seller }) => {
      const lot = lots.get(seller);
      if (!lot || lot.bidder) return reject('no-such-lot');
      lots.update(seller, { bidder: player });
      const refused = holdings.hold(player, { gold: lot.price });
      return refused && reject(refused);
    }),
    close: ({ holdings, lots, player }) => {
      const lot = lots.get(player);
      lots.delete(player);
      const refused = lot?.bidder ? holdings.pass(lot.bidder, player, { gold: lot.price }) : undefined;
      return refused && reject(refused);
    },
    compare: takes(
      { seller: t.player },
      ({ lots, player }, { seller }) => lots.get(player)?.price === lots.get(seller)?.price,
    ),
    pokeFromHub: takes({ player: t.player }, ({ send }, poked) => send('poked', poked)),
  })
  .commands(
    {
      open: takes({ price: t.int(1, 9) }, ({ lots, player }, { price }) =>
        lots.rank('price', lots.get(player) ?? lots.insert({ seller: player, price })),
      ),
      announce: takes({ price: t.int(1, 9) }, ({ send }, listed) => send('listed', listed)),
      poke: takes({ player: t.player }, ({ send }, poked) => send('poked', poked)),
      check: ({ lots, player, now }) => void (lots.get(player) && lots.update(player, { checkAt: now + 1_000 })),
      cheapest: ({ lots }) => lots.range('price', { max: 1 })[0]?.price ?? 0,
      priceOf: takes({ seller: t.player }, ({ lots }, { seller }) => lots.get(seller)?.price ?? 0),
      isNeighbour: takes({ other: t.player }, ({ realms }, { other }) => realms.isLocal(other)),
    },
    PER_REALM,
  )
  .queries(
    {
      sellers: ({ lots }) => lots.range('price').map(({ seller }) => seller),
      notes: ({ lots }) => lots.all().map(({ note }) => note),
      mine: ({ lots, player }) => lots.top('price', { around: player, max: 1 })[0] ?? null,
    },
    PER_REALM,
  )
  .queries({ news: ({ news }) => news.all().map(({ price }) => price) })
  .on(parts, 'listed', ({ news }, listed) => void news.insert(listed))
  .on(
    parts,
    'poked',
    ({ lots }, { player }) => lots.get(player) && lots.update(player, { note: `poked ${lots.count}` }),
    {
      owner: 'player',
      ...PER_REALM,
    },
  )
  .at(
    'lots.checkAt',
    ({ lots }, lot) => lots.update(lot.seller, { note: `checked ${lots.count}`, checkAt: null }),
    PER_REALM,
  )
  .left(({ lots, player }) => void (lots.get(player) && lots.update(player, { note: `left ${lots.count}` })), PER_REALM)
  .changed(
    'status',
    ({ lots, player, status, now }) => {
      if (lots.get(player)) lots.update(player, { note: `${status.of(player, now)} ${lots.count}` });
    },
    PER_REALM,
  );
