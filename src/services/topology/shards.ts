// Adds shards to a topology. Shards are the groups that share the economy's players and their holdings.
//
// `up --shards` calls it for a new world, or for one that grows. The first shard, the hub, has all features that use
// holdings. The others have only holdings, trade and the features that every log has.
import { InvalidInputError, invariant } from '../../base/errors.ts';
import { SHARDS, SHARDS_MAX } from '../../wire/journeys.ts';
import { GOODS_SENDER } from '../../wire/mirrors.ts';
import { systemFeatures } from '../../system/system-features.ts';
import type { Feature } from '../../world/feature.ts';
import { SETUP } from '../../world/world-setup.ts';
import type { GroupPlan, Topology } from './topology.ts';

/** Returns the topology with `count` shards. A world can get more shards, but never fewer. Throws `InvalidInputError`. */
export function withShards(topology: Topology, count: number): Topology {
  const { groups, regions } = topology;
  const shards = shardsOf(topology);
  const [hub] = shards;
  if (hub === undefined) {
    throw new InvalidInputError(`No group of the topology has the feature "${SHARDS}": add it to that of "holdings".`);
  }
  if (count < shards.length || count > SHARDS_MAX) {
    throw new InvalidInputError(
      `The economy has ${shards.length} shards: it may have up to ${SHARDS_MAX}, and never fewer.`,
    );
  }
  const isInEach = ({ name, isSharded, isEverywhere }: Feature): boolean =>
    isSharded === true || (isEverywhere === true && hub.features.includes(name));
  const setup = hub.features.filter((name) => name === SETUP);
  const sender = hub.features.filter((name) => name === GOODS_SENDER);
  const features = [...setup, ...systemFeatures.filter(isInEach).map(({ name }) => name), ...sender];
  const taken = new Set([...groups, ...regions].map(({ number }) => number));
  const names = new Set(groups.map(({ name }) => name));
  const further: GroupPlan[] = [];
  for (let place = shards.length + 1; place <= count; place++) {
    const name = `${hub.name}-${place}`;
    if (names.has(name))
      throw new InvalidInputError(`There is a group ${name} that is no shard: give it another name.`);
    const { members, reads, leaseDriftPerMille, log } = hub;
    const number = firstFree(taken);
    taken.add(number);
    further.push({
      number,
      name,
      members,
      founders: members,
      features,
      ...(reads === undefined ? {} : { reads }),
      ...(leaseDriftPerMille === undefined ? {} : { leaseDriftPerMille }),
      ...(log === undefined ? {} : { log }),
    });
  }
  return { ...topology, groups: [...groups, ...further] };
}

/** The groups that share the economy, the hub first. A world from before shards existed has none. */
export function shardsOf({ groups }: Topology): readonly GroupPlan[] {
  return groups.filter(({ features }) => features.includes(SHARDS));
}

/** The topology with the shards that `other` has added since. They get the members that the hub has in `topology`. */
export function withShardsOf(topology: Topology, other: Topology): Topology {
  const [first, ...further] = shardsOf(other);
  const hub = topology.groups.find(({ name }) => name === first?.name);
  const isNew = (shard: GroupPlan): boolean =>
    topology.groups.every(({ name, number }) => name !== shard.name && number !== shard.number);
  const added = further.filter(isNew);
  if (hub === undefined || added.length === 0) return topology;
  return { ...topology, groups: [...topology.groups, ...added.map((shard) => ({ ...shard, members: hub.members }))] };
}

function firstFree(taken: ReadonlySet<number>): number {
  let number = 1;
  while (taken.has(number)) number += 1;
  invariant(number <= 1_000, 'groups and regions are fewer than their numbers');
  return number;
}
