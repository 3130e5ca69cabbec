// A studio's world file that counts each player's commands, in the economy and in a region. Version 0.3.0 runs it too.
import { feature, holdings, reject, t, table, takes, world } from 'bluemarble';
import { DEMO_OPTIONS } from './demo-options.ts';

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

export default world({ wages, mine }, DEMO_OPTIONS);
