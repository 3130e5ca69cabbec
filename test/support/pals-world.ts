// One feature under three guarantees, and friends that are made on both sides of a cut.
import { feature, t, table, takes, world } from 'bluemarble';
import { DEMO_OPTIONS } from './demo-options.ts';

const counts = table({ player: t.player.key, count: t.counter });

const everywhere = feature('linearizable', { counts }).commands({
  wave: ({ counts: all, player }) => all.add(player, { count: 1 }),
});
const nearby = feature('regional', { counts }).commands({
  wave: ({ counts: all, player }) => all.add(player, { count: 1 }),
});
const apart = feature('convergent', { counts }).commands({
  wave: ({ counts: all, player }) => all.add(player, { count: 1 }),
});

const pals = feature('convergent', {
  pals: table({ player: t.player.key, friends: t.set(t.player), motto: t.text(80).default('') }),
})
  .commands({
    befriend: takes({ pal: t.player }, ({ pals: all, player }, { pal }) => all.add(player, { friends: pal })),
    say: takes({ motto: t.text(80) }, ({ pals: all, player }, { motto }) => all.add(player, { motto })),
  })
  .queries({ mine: ({ pals: all, player }) => all.get(player)?.friends ?? [] });

export default world({ everywhere, nearby, apart, pals }, DEMO_OPTIONS);
