// A world with the stock `mail`, and a `chat` whose names are the stock chat's but whose types and guarantee aren't.
import { feature, push, t, table, takes, world } from 'bluemarble';
import { mail } from 'bluemarble/stock';

const chat = feature('linearizable', {
  lines: table({ line: t.id, words: t.text(80) }),
  said: push({ words: t.text(80) }),
})
  .commands({
    say: takes({ words: t.text(80) }, ({ lines, player, tell }, { words }) => {
      tell(player, 'said', { words });
      return lines.insert({ words });
    }),
  })
  .queries({ history: ({ lines }) => lines.newest(10) });

export default world({ chat }, { stock: [mail], newPlayers: { gold: 25, items: ['sword'] } });
