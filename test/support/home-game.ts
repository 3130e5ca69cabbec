// A simulated world with a home in a site of its own, so that a test can cut that site off or slow its links.
import { feature, holdings, reject, t, table, takes, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import type { SimulatedGame } from '../../src/sim/simulate/game.ts';

export const unless = <Reason extends string>(refused: Reason | undefined) => refused && reject(refused);

const goods = holdings.with({ kinds: [{ kind: 'sword', slot: 'hand' }], bag: 24 });
const inn = feature('linearizable', { goods, tips: table({ player: t.player.key, gold: t.counter }) })
  .commands({
    loot: ({ goods, player }) => unless(goods.give(player, 'sword')),
    buy: ({ goods, player }) => unless(goods.spend(player, 5) ?? goods.give(player, 'sword')),
    wield: takes({ item: t.int }, ({ goods, player }, { item }) => unless(goods.equip(player, item))),
    tip: ({ goods, tips, player }) => unless(goods.spend(player, 1)) ?? tips.add(player, { gold: 1 }).gold,
  })
  .requests({ sell: ({ goods, player }) => unless(goods.spend(player, 5) ?? goods.give(player, 'sword')) })
  .commandsBy('operator', {
    fine: takes({ player: t.player }, ({ goods }, { player }) => unless(goods.spend(player, 10))),
  })
  .queries({
    purse: ({ goods, player }) => goods.of(player)?.gold,
    worn: ({ goods, player }) => Object.keys(goods.equipped(player)).length,
    tippers: ({ tips }) => tips.count,
    tab: ({ goods, tips, player }) => [goods.of(player)?.gold, tips.get(player)?.gold ?? 0],
    // The hub's first run sees no gold, and so never reaches the shared table.
    ifRich: ({ goods, tips, player }) => ((goods.of(player)?.gold ?? 0) > 0 ? tips.count : -1),
    wealth: takes({ upTo: t.int }, ({ goods }, { upTo }) =>
      Array.from({ length: upTo }, (_, at) => goods.of(at + 1)?.gold ?? 0).reduce((sum, gold) => sum + gold),
    ),
  });
const town = feature('regional', {}).commands({ buy: ({ ask }) => ask(inn, 'sell') });
export const inns = world({ inn, town }, { stock: [], newPlayers: { gold: 100, items: [] }, trade: 'gifts' });

const IN_ASIA = ['global-6', 'global-7', 'global-8'];

/** These nodes have the copies of the region `asia`. */
const SITE = [...IN_ASIA, 'asia', 'na-west', 'eu'];

/** New players of `asia` live in `economy-2`. */
export async function homeGame() {
  const game = await simulate(inns);
  for (const name of IN_ASIA) await game.addNode(name, { kind: 'global' });
  await game.addSite('east', SITE);
  const early = await game.player('early', 'na-east');
  await game.addShard({ members: IN_ASIA });
  const simulated = game as unknown as SimulatedGame;
  // Gateways hear of the shard a moment after the operator.
  await simulated.wait(200);
  const { cluster, nemesis } = simulated.judged;
  const { topology, network } = cluster.world;
  const waysOut = (names: readonly string[]) => {
    const { true: inside = [], false: outside = [] } = Object.groupBy(
      topology.nodes,
      ({ name }) => `${names.includes(name)}`,
    );
    return inside.flatMap((a) => outside.flatMap((b) => [[a.id, b.id] as const, [b.id, a.id] as const]));
  };
  return {
    game,
    cluster,
    /** This player's session is from before the world had homes. */
    early,
    wait: (ms: number) => simulated.wait(ms),
    cutSite: () => nemesis.block(waysOut(SITE), 100),
    slowSite: (ms: number) => waysOut(SITE).forEach(([from, to]) => network.slow(from, to, ms * 1_000)),
    stop(shard: string) {
      for (const node of topology.groups.find(({ name }) => name === shard)?.members ?? []) cluster.kill(node, true);
    },
  };
}
