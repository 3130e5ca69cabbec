// The world of `fault sim --realms`: heroes loot, shop, bid and travel, and each rule writes down what it has done.
//
// `traveller.ts` plays it. Each call brings a number of its own, so `travel-checks.ts` sees one that is lost or doubled.
import type { ContextOf } from '../../authoring/builder/feature.ts';
import { takes } from '../../authoring/builder/takes.ts';
import { event } from '../../authoring/core/push.ts';
import { reject } from '../../authoring/core/reject.ts';
import { table } from '../../authoring/core/table.ts';
import { feature } from '../../authoring/define-feature.ts';
import { holdings } from '../../authoring/holdings.ts';
import { tilemaps } from '../../authoring/maps/tilemaps.ts';
import { mirror } from '../../authoring/mirrors/mirror.ts';
import { playerRealms } from '../../authoring/travel/player-realms.ts';
import { world } from '../../authoring/world.ts';
import { t } from '../../wire/columns.ts';

export const FIRST_GOLD = 1_000;
export const FARE = 7;
const LOT_MS = 2_500;
/** A hero may have left the realm when this loot drops. */
const DROP_MS = 1_000;
const PER_REALM = { perRealm: true };
const realm = t.text(32);
const signed = t.int(-1_000_000, 1_000_000);
const numbered = { deed: t.int };

const parts = feature('linearizable', {
  goods: holdings,
  realms: playerRealms,
  heroes: table({ player: t.player.key, deeds: t.counter, links: t.counter }).ownedBy('player'),
  /** A row says how one deed has changed the hero's goods. The end of a lot has the lot's number, negated. */
  deeds: table({ id: t.id, player: t.player.key, deed: signed, gold: signed, items: signed }).ownedBy('player'),
  /** A row stands for one change of realm, or for its fare. */
  trips: table({ player: t.player.key, id: t.id, from: realm, to: realm, isFare: t.flag }).ownedBy('player'),
  parcels: table({ player: t.player.key, deed: t.int.key, at: t.time }).ownedBy('player'),
  lots: table({
    seller: t.player.key,
    deed: t.int,
    item: t.int,
    price: t.int,
    bidder: t.player.optional,
    endsAt: t.time,
  }).ownedBy('seller'),
});

const fieldParts = feature('regional', {
  maps: tilemaps(
    { town: { rows: ['....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] } },
    { start: 'town', realms: true },
  ),
  realms: playerRealms,
  heroes: mirror(parts, 'heroes'),
  present: table({ player: t.player.key }),
  drops: table({ player: t.player.key, deed: t.int.key, at: t.time }),
  posted: event({ player: t.player, deed: t.int }),
  dropped: event({ player: t.player, deed: t.int }),
});

type Books = Pick<ContextOf<typeof parts>, 'goods' | 'deeds' | 'heroes'>;

function note({ deeds, heroes }: Books, player: number, deed: number, { gold = 0, items = 0 } = {}): void {
  deeds.insert({ player, deed, gold, items });
  heroes.add(player, { deeds: 1 });
}

function payLoot(call: Books, { player, deed }: { readonly player: number; readonly deed: number }): void {
  call.goods.earn(player, 5);
  note(call, player, deed, { gold: 5 });
}

const market = parts
  .commands(
    {
      sell: takes(numbered, (call, { deed }) => {
        const { goods, lots, player, now } = call;
        if (lots.get(player)) return reject('lot-open');
        const item = goods.make(player, 'ring');
        goods.hold(player, { items: [item] });
        lots.insert({ seller: player, deed, item, price: 0, endsAt: now + LOT_MS });
        return note(call, player, deed, { items: 1 });
      }),
    },
    PER_REALM,
  )
  .commands({
    bid: takes({ ...numbered, seller: t.player }, (call, { deed, seller }) => {
      const { goods, lots, realms, player } = call;
      const lot = lots.get(seller);
      if (!lot || seller === player) return reject('no-such-lot');
      if (lot.bidder) goods.free(lot.bidder, { gold: lot.price });
      const refused = goods.hold(player, { gold: lot.price + 1 });
      if (refused) return reject(refused);
      lots.update(seller, { bidder: player, price: lot.price + 1 });
      note(call, player, deed);
      // The question takes a bid to the hub. The other bids may visit the seller's home.
      return deed % 2 === 0 ? realms.of(seller) : null;
    }),
  })
  .requests({
    buy: takes(numbered, (call, { deed }) => {
      const refused = call.goods.spend(call.player, 3);
      return refused ? reject(refused) : note(call, call.player, deed, { gold: -3 });
    }),
  })
  .queries({ lots: ({ lots }) => lots.count }, PER_REALM)
  .queries({
    books: ({ goods, heroes, deeds, trips, lots, realms, player }) => ({
      realm: realms.of(player),
      gold: goods.of(player)?.gold ?? 0,
      items: goods.of(player)?.items.length ?? 0,
      links: heroes.get(player)?.links ?? 0,
      deeds: deeds.by('player', player),
      trips: trips.by('player', player),
      lot: lots.get(player) ?? null,
    }),
  })
  .at('lots.endsAt', (call, { seller, deed, item, price, bidder }) => {
    const { goods, lots } = call;
    lots.delete(seller);
    note(call, seller, -deed, bidder ? { gold: price, items: -1 } : {});
    if (!bidder) return goods.free(seller, { items: [item] });
    goods.pass(seller, bidder, { items: [item] });
    goods.pass(bidder, seller, { gold: price });
    note(call, bidder, -deed, { gold: -price, items: 1 });
  })
  .on(fieldParts, 'dropped', payLoot, { owner: 'player' })
  // These two rules must follow the hero to their realm.
  .on(fieldParts, 'posted', ({ parcels, now }, loot) => void parcels.insert({ ...loot, at: now + DROP_MS }), {
    owner: 'player',
    ...PER_REALM,
  })
  .at(
    'parcels.at',
    (call, parcel) => {
      call.parcels.delete(parcel);
      payLoot(call, parcel);
    },
    PER_REALM,
  )
  .joined(({ heroes, player }) => void heroes.add(player, { links: 1 }))
  .left(({ heroes, player }) => void heroes.add(player, { links: -1 }))
  .departing(({ goods, trips, player }, trip) => {
    trips.insert({ player, ...trip, isFare: true });
    const refused = goods.spend(player, FARE);
    return refused && reject(refused);
  })
  // It refuses some heroes who have paid already.
  .departing(({ random }) => (random.int(1, 6) === 1 ? reject('storm') : undefined))
  .travelled(({ trips, player }, trip) => void trips.insert({ player, ...trip, isFare: false }));

const field = fieldParts
  .commands({
    loot: takes(numbered, ({ drops, player, now }, { deed }) => void drops.insert({ player, deed, at: now + DROP_MS })),
    buy: takes(numbered, ({ ask }, args) => ask(market, 'buy', args)),
  })
  .queries({ seen: ({ heroes, realms, player }) => ({ realm: realms.here(), deeds: heroes.get(player)?.deeds ?? 0 }) })
  .at('drops.at', ({ drops, send }, { player, deed }) => {
    drops.delete({ player, deed });
    send(deed % 2 === 0 ? 'dropped' : 'posted', { player, deed });
  })
  .joined(({ present, player }) => void present.insert({ player }))
  .left(({ present, player }) => void present.delete(player));

export const travelWorld = world(
  { market, field },
  { topology: 'small', stock: [], newPlayers: { gold: FIRST_GOLD, items: [] } },
);
