// A regional counter for each player. `promotion.ts` needs a command that is done however often players call it.
import { feature, t, table, world } from '../src/index.ts';
import { chat } from '../src/presets/stock.ts';

const tally = feature('regional', { counts: table({ player: t.player.key, count: t.counter }) })
  .commands({ add: ({ counts, player }) => counts.add(player, { count: 1 }).count })
  .queries({ count: ({ counts, player }) => counts.get(player)?.count ?? 0 });

export default world({ tally }, { stock: [chat] });
