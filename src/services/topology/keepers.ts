// Says which shard keeps the bags of each region and zone. The hub keeps those that aren't listed.
import type { Keeper } from '../../wire/economy/realm-bags.ts';
import type { Topology } from './topology.ts';
import { GOODS } from '../../wire/economy/orders.ts';
import { shardsOf } from './homes.ts';

const lists = new WeakMap<Topology, readonly Keeper[]>();

/** Returns the same list for the same topology. */
export function keepersOf(topology: Topology): readonly Keeper[] {
  const known = lists.get(topology);
  if (known !== undefined) return known;
  const found = keepersIn(topology);
  lists.set(topology, found);
  return found;
}

function keepersIn({ realms = [], regions }: Topology): readonly Keeper[] {
  const shards = new Map(realms.map(({ region, shard }) => [region, shard]));
  return regions.flatMap(({ number: log, zoneOf = log }) => {
    const shard = shards.get(zoneOf) ?? null;
    return shard === null ? [] : [{ log, shard }];
  });
}

/** Returns the shards that may have the bags of regions. A merged realm's shard keeps those that wait for an heir. */
export function shardsWithBags(topology: Topology): readonly number[] {
  const [hub] = shardsOf(topology);
  if (hub?.features.includes(GOODS) !== true) return [];
  return [hub.number, ...(topology.realms ?? []).flatMap(({ shard }) => shard ?? [])];
}
