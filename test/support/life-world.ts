// A studio's world file that counts each player's commands, in the economy and in a region. Release 0.4.0 runs it too.
import { feature, holdings, reject, t, table, takes, world } from 'bluemarble';
import { auctions, avatars, chat, guilds, mail } from 'bluemarble/stock';

const wages = feature('linearizable', { holdings, paid: table({ player: t.player.key, count: t.counter }) }).commands({
  collect: takes(
    {},
    ({ holdings, paid, player }) => {
      const refused = holdings.earn(player, 1);
      return refused ? reject(refused) : paid.add(player, { count: 1 }).count;
    },
    { spends: () => ({}) },
  ),
});

const mine = feature('regional', { dug: table({ player: t.player.key, count: t.counter }) }).commands({
  dig: ({ dug, player }) => dug.add(player, { count: 1 }).count,
});

export default world(
  { wages, mine },
  { apiLevel: 4, stock: [auctions, avatars, chat, guilds, mail], newPlayers: { gold: 1_000 } },
);
