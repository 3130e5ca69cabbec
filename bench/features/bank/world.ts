// The world of `../real-world.ts`. Each deposit leaves a line in the audit log, and ten rows.
import { feature, holdings, reject, t, table, takes, webhook, world } from 'bluemarble';

const bank = feature('linearizable', {
  holdings,
  receipts: table({ id: t.id, player: t.player.index, note: t.text(32) }),
  grants: table({ player: t.player.key, count: t.counter }),
})
  .commands({
    deposit({ holdings, receipts, player }) {
      for (let made = 0; made < 10; made++) receipts.insert({ player, note: 'a deposit' });
      const refused = holdings.earn(player, 1);
      return refused && reject(refused);
    },
  })
  .queries({ receipts: ({ receipts }) => receipts.count })
  .commandsBy('service', {
    grant: takes({ player: t.player }, ({ grants }, { player }) => grants.add(player, { count: 1 }).count),
    granted: webhook(
      { takes: { id: t.text(64), player: t.player }, read: ({ text }) => JSON.parse(text) },
      ({ grants }, { player }) => void grants.add(player, { count: 1 }),
    ),
  });

export default world({ bank }, { topology: 'small', newPlayers: { gold: 1 } });
