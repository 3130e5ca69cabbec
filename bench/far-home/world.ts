// The same purchase with the player's goods alone, and with a shared table. Each returns a rising count.
import { feature, holdings, reject, t, table, world } from 'bluemarble';

const GOLD = 1_000_000;
const shop = feature('linearizable', { holdings, sold: table({ kind: t.text(16).key, count: t.counter }) }).commands({
  buy: ({ holdings, player }) => {
    const refused = holdings.spend(player, 1);
    if (refused) return reject(refused);
    holdings.make(player, 'torch');
    return GOLD - (holdings.of(player)?.gold ?? 0);
  },
  buyFromStock: ({ holdings, sold, player }) => {
    const refused = holdings.spend(player, 1);
    if (refused) return reject(refused);
    holdings.make(player, 'torch');
    return sold.add('torch', { count: 1 }).count;
  },
});

export default world({ shop }, { stock: [], newPlayers: { gold: GOLD, items: [] } });
