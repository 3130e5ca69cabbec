// A world of both forms for `bluemarble fault sim --world`: an auction and a hunt described once, a candle written by hand.
import { event, feature, holdings, reject, t, table, world } from 'bluemarble';
import type { DrawDeed } from 'bluemarble/feature';
import { auction, waves } from '../../support/auction-world.ts';
import { candle } from '../../support/candle-feature.ts';
import { DEMO_OPTIONS } from '../../support/demo-options.ts';

const hunt = feature('regional', {
  trophies: table({ player: t.player.key, count: t.counter, restsAt: t.time }),
  shot: event({ player: t.player, gold: t.int }),
})
  .commands({
    shoot: ({ trophies, player, now, random, send }) => {
      if ((trophies.get(player)?.restsAt ?? 0) > now) return reject('tired');
      send('shot', { player, gold: random.int(1, 6) });
      return trophies.add(player, { count: 1, restsAt: now + 500 });
    },
  })
  .at('trophies.restsAt', ({ trophies }, { player }) => void trophies.add(player, { count: 1, restsAt: 0 }));

const bounty = feature('linearizable', { holdings, paid: table({ player: t.player.key, gold: t.counter }) })
  .on(hunt, 'shot', ({ holdings: purses, paid }, { player, gold }) => {
    const refused = purses.earn(player, gold);
    if (refused) return reject(refused);
    paid.add(player, { gold });
  })
  .queries({ mine: ({ paid, player }) => paid.get(player)?.gold ?? 0 });

const pals = feature('convergent', {
  pals: table({ player: t.player.key, friends: t.set(t.player), waves: t.counter }),
})
  .commands({ befriend: ({ pals: all, player, random }) => all.add(player, { friends: random.int(1, 9), waves: 1 }) })
  .queries({ mine: ({ pals: all, player }) => all.get(player) });

export default world({ waves, auction, hunt, bounty, pals }, DEMO_OPTIONS, candle('linearizable', true));

const CALLS = [
  'waves.wave',
  'hunt.shoot',
  'hunt.shoot',
  'bounty.mine',
  'auction.lots',
  'pals.befriend',
  'pals.mine',
  'candle.look',
] as const;

export const drawDeed: DrawDeed = (random) => {
  if (random.chance(1, 6)) return { call: 'auction.open', args: { title: 'a rope' } };
  if (random.chance(1, 2))
    return { call: 'auction.bid', args: { lot: random.integer(1, 20), gold: random.integer(1, 100) } };
  if (random.chance(1, 8)) return { call: 'candle.light', args: { forMs: random.integer(1, 900) } };
  const call = random.pick(CALLS) ?? 'waves.wave';
  return { call, args: call === 'auction.lots' ? { after: 0 } : null };
};
