// A world whose rules never end for an odd amount of ore. Load it with `loadModule`, which makes it count steps.
import { call, event, feature, holdings, t, table, takes, world } from 'bluemarble';
import { integer, nothing, saga, sagaFeature } from 'bluemarble/feature';

const ORE = { ore: t.int(0, 2 ** 30) };

/** Shows tests how far the rules came. */
export const seen = { rounds: 0 };

function barsOf(ore: number): number {
  let bars = 0;
  try {
    for (let left = ore; left !== 0; left -= 2) bars += 1;
  } finally {
    seen.rounds += bars;
  }
  return bars;
}

const branches = (depth: number): number => (depth === 0 ? 1 : branches(depth - 1) + branches(depth - 1));

/** A schema as another library makes it. It throws for a text that isn't JSON. */
const scales = {
  '~standard': {
    version: 1,
    vendor: 'scales',
    types: { input: '' as string, output: 0 as number },
    validate: (text: unknown) => ({ value: barsOf(JSON.parse(String(text))) }),
  },
} as const;

const smith = feature('linearizable', {
  holdings,
  bars: table({ player: t.player.key, count: t.counter }),
  ovens: table({ id: t.id, ...ORE, readyAt: t.time }),
})
  .commands({
    melt: takes(ORE, ({ holdings, bars, player }, { ore }) => {
      holdings.earn(player, 1);
      return bars.add(player, { count: barsOf(ore) }).count;
    }),
    meltQuietly: takes(ORE, ({ bars, player }, { ore }) => {
      bars.add(player, { count: 1 });
      try {
        return barsOf(ore);
      } catch {
        return 0;
      }
    }),
    meltLater: takes(ORE, (async () => barsOf(3)) as () => never),
    weigh: takes(scales, () => true),
    addLater: ({ bars, player }) => void (async () => bars.add(await Promise.resolve(player), { count: 1 }))(),
    branch: () => branches(100),
    stare: ({ bars, player }) => {
      while (bars.get(player) === undefined) seen.rounds += 1;
    },
    fire: takes({ ...ORE, count: t.int(1, 1_000) }, ({ ovens, now }, { ore, count }) => {
      for (let oven = 0; oven < count; oven++) ovens.insert({ ore, readyAt: now + 1_000 + oven });
    }),
  })
  .queries({
    guess: takes(ORE, (_, { ore }) => barsOf(ore)),
    stock: ({ bars, ovens, player }) => ({ bars: bars.get(player)?.count ?? 0, ovens: ovens.count }),
  })
  .at('ovens.readyAt', ({ ovens }, oven) => {
    barsOf(oven.ore);
    ovens.delete(oven.id);
  });

const mine = feature('regional', { dug: event(ORE) }).commands({
  dig: takes(ORE, ({ send }, { ore }) => send('dug', { ore })),
  melt: takes(ORE, (_, { ore }) => barsOf(ore)),
});

const depot = feature('linearizable', { loads: table({ id: t.id, bars: t.int(0, 99) }) })
  .queries({ list: ({ loads }) => loads.all().map(({ bars }) => bars) })
  .on(mine, 'dug', ({ loads }, { ore }) => void loads.insert({ bars: barsOf(ore) }));

const notes = feature('convergent', { sums: table({ player: t.player.key, bars: t.counter }) })
  .commands({
    melt: takes(ORE, ({ sums, player }, { ore }) => sums.add(player, { bars: barsOf(ore) }).bars),
  })
  .queries({ guess: takes(ORE, (_, { ore }) => barsOf(ore)) });

const furnace = feature('linearizable', {}).commandsBy('service', { heat: call({}, () => undefined) });
const heat = { name: 'furnace.heat', args: nothing, value: nothing };
const order = saga('order', 1, integer(0, 99))
  .step('first', heat, () => null)
  .step('second', heat, ({ input }) => {
    barsOf(input);
    return null;
  });

export const foundry = world({ furnace }, sagaFeature({ name: 'orders', version: 1, sagas: [order] }));
export const smithy = world({ smith }, { divisible: false });
export default world({ smith, mine, depot, notes }, { stock: [], newPlayers: { gold: 0, items: [] } });
