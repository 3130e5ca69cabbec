// The world of players who buy in a shop, whose sagas go through three logs and a bank, and who fight a boss by a lock.
//
// Some runs with regions have it in the place of the stock world, which it is besides.
import { withAllFeatures } from '../../presets/world-topology.ts';
import { seedTopology, type Topology } from '../../services/topology/topology.ts';
import type { DrawDeed } from '../../world/test-players/deed.ts';
import type { Feature } from '../../world/core/feature.ts';
import { boss } from './boss.ts';
import { drawStockDeed } from './deeds.ts';
import { Bank, shopOf, swords, titles } from './shop.ts';
import { IN_SPACE, simulated, worldOf, type WorldUnderTest } from './worlds.ts';

/** All others stand in the economy. */
const HOMES: Readonly<Record<string, readonly string[]>> = { auth: ['swords'], guild: ['titles', 'boss'] };
const LOCK_MS_MIN = 100;
const LOCK_MS_MAX = 3_000;

const features = [swords, titles, boss, shopOf(new Bank())] as readonly unknown[] as readonly Feature[];

const drawDeed: DrawDeed = (random, player, known) => {
  const dice = random.integer(0, 9);
  if (dice === 0) return { call: random.pick(['shop.buySword', 'shop.buyAtOnce']) ?? '', args: { cents: 300 } };
  if (dice < 5) return drawStockDeed(random, player, known);
  const lock = known.locks?.get(player);
  if (lock === undefined) {
    const forMs = random.integer(LOCK_MS_MIN, LOCK_MS_MAX);
    return random.chance(1, 2)
      ? { call: 'locks.acquire', args: { names: ['boss'], forMs } }
      : { call: 'locks.mine', args: null };
  }
  if (lock.token === 0) return { call: 'locks.mine', args: null };
  if (dice < 8) return { call: 'boss.strike', args: { token: lock.token } };
  return { call: 'locks.release', args: { lock: lock.lock } };
};

export const marketWorld: WorldUnderTest = worldOf(features, drawDeed, topologyOf());

function topologyOf(): Topology {
  const seed = seedTopology({ world: 'simulated' });
  const groups = seed.groups.map((group) => ({
    ...group,
    features: [...group.features, ...(HOMES[group.name] ?? [])],
  }));
  return simulated(withAllFeatures({ ...seed, groups }, features), IN_SPACE);
}
