// A studio's game for the tests of `bluemarble rows`. Its operators write any row, as a faulty rule would.
import { feature, t, table, takes, world } from 'bluemarble';
import type { Loose } from './linked-homes.ts';
import { DEMO_OPTIONS } from './demo-options.ts';

/** Runs steps such as `['crops', 'put', row]`, and returns the last result. */
export const write = takes({ steps: t.text(20_000) }, (context: Loose, { steps }) => {
  const all = JSON.parse(steps) as [string, string, ...unknown[]][];
  return all.map(([part, method, ...args]) => context[part][method](...args)).at(-1) ?? null;
});
export const steps = (...all: readonly (readonly unknown[])[]) => ({ steps: JSON.stringify(all) });

export const farm = feature('linearizable', {
  crops: table({ player: t.player.key, field: t.int.key, kind: t.text(20) }).ownedBy('player'),
  scores: table({ player: t.player.key, season: t.int, points: t.int, note: t.text(20).unexported.default('') })
    .index({ board: ['season', 'points'] })
    .foundBy({ tens: ({ points }) => [Math.floor(points / 10)] }),
  ovens: table({ id: t.id, name: t.text(20).unique, doneAt: t.time.optional, baked: t.int.default(0) }),
})
  .commandsBy('operator', {
    write,
    fill: takes({ from: t.int, to: t.int, points: t.int }, ({ scores }, { from, to, points }) => {
      for (let player = from; player <= to; player++) scores.put({ player, season: player % 2, points });
    }),
  })
  .at('ovens.doneAt', ({ ovens }, { id, baked }) => void ovens.update(id, { baked: baked + 1 }));
export const camp = feature('regional', {
  tents: table({ id: t.id, place: t.place, size: t.int }),
  guests: table({ player: t.player.key, nights: t.int }),
}).commandsBy('operator', { write });
export const wall = feature('convergent', {
  posts: table({ player: t.player.key, text: t.text(20), likes: t.counter }),
}).commands({ post: ({ posts, player }) => void posts.put({ player, text: 'rude' }) });
export const diary = feature('tunable', { pages: table({ player: t.player.key, text: t.text(20) }) }).commands({
  note: ({ pages, player }) => void pages.put({ player, text: 'rain' }),
});
export const fair = feature('linearizable', {
  bids: table({ lot: t.int.key, bidder: t.player.withheld, points: t.int }),
  raids: table({ raid: t.int.key, members: t.list(t.player, 200), points: t.int }),
}).commandsBy('operator', { write });

export default world({ farm, camp, wall, diary, fair }, DEMO_OPTIONS);
