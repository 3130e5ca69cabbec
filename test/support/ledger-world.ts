// A game with realms whose rules write down each call. A ledger outside the world can then compare.
import { feature, holdings, reject, t, table, takes, tilemaps, world } from 'bluemarble';

const town = { rows: ['....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const land = feature('regional', { maps: tilemaps({ town }, { start: 'town', realms: true }) });

const bank = feature('linearizable', {
  holdings,
  lines: table({ id: t.id, player: t.player.key, deed: t.int, gold: t.int(-100, 100) }).ownedBy('player'),
})
  .commands({
    earn: takes({ deed: t.int }, ({ holdings: goods, lines, player }, { deed }) => {
      const refused = goods.earn(player, 5);
      return refused ? reject(refused) : void lines.insert({ player, deed, gold: 5 });
    }),
    give: takes({ deed: t.int, to: t.player }, ({ holdings: goods, lines, player }, { deed, to }) => {
      const refused = goods.pay(player, to, 3);
      if (refused) return reject(refused);
      lines.insert({ player, deed, gold: -3 });
      return void lines.insert({ player: to, deed, gold: 3 });
    }),
  })
  .queries({
    books: ({ holdings: goods, lines, player }) => ({
      gold: goods.of(player)?.gold ?? 0,
      lines: lines.by('player', player),
    }),
  });

export default world({ land, bank }, { topology: 'small', stock: [], newPlayers: { gold: 1_000, items: [] } });
