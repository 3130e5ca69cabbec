// A season of four weeks across all realms: the best hundred get gold, and the winner gets a title.
import { feature, t, table, tilemaps, world } from 'bluemarble';
import { seasons } from 'bluemarble/stock';

const season = seasons({
  days: 28,
  pays: (rank) => (rank <= 100 ? { gold: Math.ceil(1_000 / rank) } : undefined),
});

const ring = { rows: ['....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
export const arena = feature('regional', {
  maps: tilemaps({ ring }, { start: 'ring', realms: true }),
  points: season.points,
}).commands({ fight: ({ points, player, random }) => points.award(player, random.int(1, 6)) });

export const titles = feature('linearizable', {
  champions: table({ player: t.player.key, wins: t.counter }).ownedBy('player'),
})
  .on(season, 'placed', ({ champions }, { player, rank }) => champions.add(player, { wins: rank === 1 ? 1 : 0 }), {
    owner: 'player',
  })
  .queries({ wins: ({ champions, player }) => champions.get(player)?.wins ?? 0 });

export default world({ arena, titles }, { stock: [season], topology: 'small' });
