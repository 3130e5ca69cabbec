// A world whose own features have the names of stock ones. Their calls and events do too, but take and return other things.
import { event, feature, t, table, takes, world } from 'bluemarble';
import { mail } from 'bluemarble/stock';

const chat = feature('regional', {
  lines: table({ player: t.player.key, words: t.text(20) }),
  heard: event({ player: t.player }),
})
  .commands({
    say: takes({ words: t.text(20) }, ({ lines, player, send }, { words }) => {
      lines.put({ player, words });
      send('heard', { player });
    }),
  })
  .queries({ history: ({ lines, player }) => lines.get(player)?.words ?? '' });

const crafting = feature('regional', { made: table({ player: t.player.key, count: t.counter }) })
  .commands({ start: ({ made, player }) => void made.add(player, { count: 1 }) })
  .queries({ mine: ({ made, player }) => made.get(player)?.count ?? 0 });

const guilds = feature('linearizable', { talkers: table({ player: t.player.key, lines: t.counter }) })
  .on(chat, 'heard', ({ talkers }, { player }) => void talkers.add(player, { lines: 1 }))
  .queries({ audit: ({ talkers }) => talkers.count });

const reports = feature('linearizable', { filed: table({ player: t.player.key, count: t.counter }) }).commands({
  file: ({ filed, player }) => filed.add(player, { count: 1 }),
});

export const ownFeatures = { chat, crafting, guilds, reports };

export default world(ownFeatures, { stock: [mail], newPlayers: { gold: 7, items: ['sword'] } });
