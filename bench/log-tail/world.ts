// The world of `log-tail.ts`. Its command writes a long entry and a small row.
import { feature, t, table, takes, world } from 'bluemarble';

const notes = feature('linearizable', { marks: table({ player: t.player.key, count: t.counter }) })
  .commands({ mark: takes({ text: t.text(200) }, ({ marks, player }) => void marks.add(player, { count: 1 })) })
  .queries({ total: ({ marks }) => marks.all().reduce((sum, { count }) => sum + count, 0) });

// With this level, a checkout of 0.4.0 decides as today's engine does.
export default world({ notes }, { stock: [], newPlayers: {}, apiLevel: 4 });
