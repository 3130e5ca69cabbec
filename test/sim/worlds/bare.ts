// A world without any stock feature, whose players start with nothing. It has one feature of each guarantee.
import { feature, t, table, world } from 'bluemarble';

const counts = () => table({ player: t.player.key, count: t.counter });

export const clicks = feature('linearizable', { counts: counts() })
  .commands({ click: ({ counts: all, player }) => all.add(player, { count: 1 }) })
  .queries({ mine: ({ counts: all, player }) => all.get(player)?.count ?? 0 });

const steps = feature('regional', { counts: counts() })
  .commands({ step: ({ counts: all, player }) => all.add(player, { count: 1 }) })
  .queries({ mine: ({ counts: all, player }) => all.get(player)?.count ?? 0 });

const likes = feature('convergent', { counts: counts() })
  .commands({ like: ({ counts: all, player }) => all.add(player, { count: 1 }) })
  .queries({ mine: ({ counts: all, player }) => all.get(player)?.count ?? 0 });

export default world({ clicks, steps, likes }, { stock: [], newPlayers: { gold: 0, items: [] } });
