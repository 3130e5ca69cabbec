// A small world with realms, in which players plant flags and earn gold.
import { feature, holdings, reject, t, table, tilemaps, world } from 'bluemarble';

const town = { rows: ['....', '....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };

const field = feature('regional', {
  maps: tilemaps({ town }, { start: 'town', realms: true }),
  flags: table({ id: t.id, place: t.place.seen, by: t.player }),
})
  .commands({
    plant: ({ flags, standsAt, player }) =>
      standsAt ? flags.insert({ place: standsAt, by: player }).id : reject('away'),
  })
  .queries({ count: ({ flags }) => flags.count }, { perZone: true });

const purse = feature('linearizable', { holdings })
  .commands({ earn: (call) => void call.holdings.earn(call.player, 1) })
  .queries({ gold: (call) => call.holdings.of(call.player)?.gold });

export default world({ field, purse }, { topology: 'small', stock: [], characters: 3, newPlayers: { gold: 0 } });
