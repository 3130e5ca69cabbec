// The feature on the first page of the project. `fragments.test.ts` compares it.
import { feature, holdings, reject, t, table, world } from 'bluemarble';

const shop = feature('linearizable', {
  holdings,
  torches: table({ player: t.player.key, count: t.counter }),
}).commands({
  buyTorch: ({ holdings, torches, player }) => {
    const refused = holdings.spend(player, 5);
    if (refused) return reject(refused);
    return torches.add(player, { count: 1 });
  },
});

export default world({ shop }, { newPlayers: { gold: 100 } });
