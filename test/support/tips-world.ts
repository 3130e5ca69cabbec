// A studio's world file for tests on several machines: players tip each other, and a table counts the tips.
//
// Release 0.4.0 runs its two variants.
import type { OwnCalls } from '../../src/client/index.ts';

export const TIPS_WORLD = `
import { feature, holdings, reject, t, table, takes, world } from 'bluemarble';

const tips = feature('linearizable', { holdings, given: table({ player: t.player.key, count: t.int }) })
  .commands({
    give: takes({ to: t.player }, ({ given, holdings, player }, { to }) => {
      const refused = holdings.hold(player, { gold: 1 }) ?? holdings.pass(player, to, { gold: 1 });
      if (refused) return reject(refused);
      const count = (given.get(player)?.count ?? 0) + 1;
      given.put({ player, count });
      return count;
    }),
  })
  .queries({ mine: ({ given, player }) => given.get(player)?.count ?? 0 });

export default world({ tips }, { newPlayers: { gold: 1000, items: ['lantern', 'compass', 'rope'] }, trade: 'gifts' });
`;

/** Returns the file with further options of `world()`. */
export function tipsWorld(options: string): string {
  return TIPS_WORLD.replace("trade: 'gifts'", `trade: 'gifts', ${options}`);
}

export const TIPS_AT_LEVEL_4: string = tipsWorld('stock: [], apiLevel: 4');
/** In 0.4.0, a file without options has all stock features, gifts and the same first goods. */
export const TIPS_AT_LEVEL_2: string = TIPS_WORLD.replace(/world\(\{ tips \}.*/, 'world({ tips });');

export const TIPS_CALLS: OwnCalls = {
  'tips.give': { kind: 'command', promise: 'linearizable' },
  'tips.mine': { kind: 'query', promise: 'linearizable' },
};
