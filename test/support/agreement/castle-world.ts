// A world with maps that uses most kinds of rules. `castle-script.ts` plays it.
import { event, feature, holdings, mirror, push, reject, t, table, takes, tilemaps, world } from 'bluemarble';
import { parties } from 'bluemarble/stock';

const hall = {
  rows: ['....#', '.....', '....#'].map((row) => row.padEnd(300, '.')),
  objects: [
    { type: 'spawn', x: 0.5, y: 1.5 },
    { type: 'door', x: 4.5, y: 1.5 },
    { type: 'lair', x: 11.5, y: 1.5 },
    { type: 'tower', x: 290.5, y: 1.5 },
  ],
};
const vault = {
  rows: ['......'],
  objects: [
    { type: 'spawn', x: 1.5, y: 0.5 },
    { type: 'hound', x: 4.5, y: 0.5 },
  ],
};
const maps = tilemaps({ hall, vault }, { start: 'hall', instanced: ['vault'], metresPerTile: 4, speed: 12 });
const party = parties({ max: 2, queues: { vault: { size: 2 } } });

const shop = feature('linearizable', {
  holdings,
  orders: table({ player: t.player.key, note: t.text(8), dueAt: t.time.optional }),
  visits: table({ player: t.player.key, came: t.counter, went: t.counter }),
  delivered: push({ note: t.text(8) }),
})
  .commands({
    order: takes(
      { gold: t.int, note: t.text(8) },
      ({ holdings: goods, orders, player, now }, { gold, note }) => {
        const refused = goods.spend(player, gold);
        return refused ? reject(refused) : orders.put({ player, note, dueAt: now + 300 }).note;
      },
      { spends: ({ gold }) => ({ gold }) },
    ),
    spoil({ orders, player }) {
      orders.delete(player);
      throw new Error('spoilt');
    },
  })
  .commandsBy('operator', { close: () => null })
  .requests({
    toll: takes({}, ({ holdings: goods, player }) => (goods.spend(player, 60) ? reject('too-poor') : 'paid'), {
      // Without `isAtMost`, a poor player's shard would refuse before the rule could give its own reason.
      spends: () => ({ gold: 60, isAtMost: true }),
    }),
  })
  .queries({
    note: ({ orders, player }) => orders.get(player)?.note ?? null,
    visits: takes({ of: t.player }, ({ visits }, { of }) => [visits.get(of)?.came, visits.get(of)?.went]),
    text: takes({ length: t.int }, (_, { length }) => 'x'.repeat(length)),
  })
  .at('orders.dueAt', ({ tell }, { player, note }) => tell(player, 'delivered', { note }))
  .joined(({ visits, player }) => void visits.add(player, { came: 1 }))
  .left(({ visits, player }) => void visits.add(player, { went: 1 }));

const castle = feature('regional', {
  maps,
  party: mirror(party),
  doors: table({ id: t.int.key, place: t.place, isClosed: t.flag.blocks }).zonedBy('place'),
  lairs: table({ id: t.int.key, place: t.place, ambushes: t.counter.seen }).zonedBy('place'),
  towers: table({ id: t.int.key, place: t.place.seen }).zonedBy('place'),
  hounds: table({ id: t.int.key, place: t.place, prey: t.int.seen, turnsAt: t.time.optional }).zonedBy('place'),
  heroes: table({ player: t.player.key, visits: t.counter.seen }).zonedBy('player'),
  unlocked: event({ player: t.player }),
  news: push({ text: t.text(16) }),
})
  .opened(({ doors, lairs, towers, hounds }, map) => {
    for (const { id, place } of map.objects('door')) doors.put({ id, place, isClosed: true });
    for (const { id, place } of map.objects('lair')) lairs.put({ id, place });
    for (const { id, place } of map.objects('tower')) towers.put({ id, place });
    for (const { id, place } of map.objects('hound')) hounds.put({ id, place, prey: 0 });
  })
  .joined(({ heroes, player }) => void heroes.add(player, { visits: 1 }))
  .commands({
    unlock: takes({ door: t.int }, ({ doors, isNear, send, tellRegion, player }, { door }) => {
      const place = doors.get(door)?.place;
      if (place === undefined || !isNear(place, 8)) return reject('too-far');
      doors.update(door, { isClosed: false });
      send('unlocked', { player });
      return tellRegion('news', { text: 'unlocked' });
    }),
    toll: ({ ask }) => ask(shop, 'toll'),
    count: takes({}, ({ near, standsAt }) => standsAt && near(standsAt, 10).length, { sees: 10 }),
    find: takes({ other: t.player }, ({ placeOf }, { other }) => placeOf(other) !== undefined, {
      locates: (_, { other }) => [other],
    }),
    wake: takes({ hound: t.int }, ({ hounds, now }, { hound }) => void hounds.update(hound, { turnsAt: now })),
    close: ({ maps: all, player }) => void all.close(all.of(player)),
  })
  .queries({ partySize: ({ party: all, player }) => all.of(player).length })
  .met('lairs.place', 15, ({ lairs }, { id, place }) => void lairs.add(id, { place, ambushes: 1 }))
  // The tower is far out of sight.
  .met('towers.place', 1_132, ({ tellRegion }) => tellRegion('news', { text: 'spotted' }))
  .at(
    'hounds.turnsAt',
    ({ hounds, maps: all, near }, { id, place }) => {
      const prey = near(place, 30);
      hounds.update(id, { prey: prey.length, place: all.walk(place, prey[0]?.place, 20) ?? place, turnsAt: null });
    },
    { sees: 30 },
  )
  .on(party, 'matched', ({ maps: all, move }, { players }) => {
    const run = all.open('vault', { lastsMs: 3_600_000 });
    for (const player of players) if (run) move(player, run.spawn);
  });

const prizes = feature('linearizable', { holdings }).on(
  castle,
  'unlocked',
  ({ holdings: goods }, { player }) => void goods.earn(player, 7),
);

const diary = feature('convergent', { pages: table({ player: t.player.key, count: t.counter }) })
  .commands({ write: ({ pages, player }) => void pages.add(player, { count: 1 }) })
  .queries({ mine: ({ pages, player }) => pages.get(player)?.count ?? 0 });

export default world({ shop, castle, prizes, diary }, { stock: [party], newPlayers: { gold: 100, items: [] } });
