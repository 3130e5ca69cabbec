// A world that hears of players who come and go, and that an operator closes.
import { feature, reject, t, table, world } from 'bluemarble';
import { DEMO_OPTIONS } from './demo-options.ts';

const lobby = feature('linearizable', {
  here: table({ player: t.player.key }),
  seen: table({ player: t.player.key, times: t.counter }),
  door: table({ door: t.int.key, isClosed: t.flag }),
})
  .joined(({ here, seen, player }) => {
    here.insert({ player });
    seen.add(player, { times: 1 });
  })
  .left(({ here, player }) => void here.delete(player))
  .commands({ knock: ({ door }) => (door.get(1)?.isClosed === true ? reject('closed') : undefined) })
  .commandsBy('operator', { close: ({ door }) => void door.insert({ door: 1, isClosed: true }) })
  .queries({ here: ({ here }) => here.count, seen: ({ seen, player }) => seen.get(player)?.times ?? 0 });

export default world({ lobby }, DEMO_OPTIONS);
