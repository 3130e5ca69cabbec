// The listing `potions.ts` of docs/build/across-logs.md.
import { event, feature, holdings, reject, t, table, world } from 'bluemarble';

export const potions = feature('linearizable', { holdings, drank: event({ player: t.player }) }).commands({
  drink: ({ holdings, send, player }) => {
    const refused = holdings.spend(player, 5);
    return refused ? reject(refused) : send('drank', { player }, { player });
  },
});

export const field = feature('regional', { fighters: table({ player: t.player.key, hp: t.counter }) })
  .joined(({ fighters, player }) => void fighters.insert({ player, hp: 60 }))
  .left(({ fighters, player }) => void fighters.delete(player))
  .on(potions, 'drank', ({ fighters }, { player }) => fighters.get(player) && fighters.add(player, { hp: 40 }))
  .commands({ rest: ({ fighters, player }) => fighters.add(player, { hp: 1 }).hp })
  .queries({ hp: ({ fighters, player }) => fighters.get(player)?.hp ?? 0 });

export default world({ potions, field }, { stock: [], newPlayers: { gold: 100, items: [] } });
