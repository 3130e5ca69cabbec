// Adds shards to a topology. Shards are the groups that share the economy's players and their holdings.
//
// `up --shards` calls it for a stopped world, and `shard add` for a running one. The first
// shard, the hub, has all features that use holdings. The others begin with holdings, trade and the features that
// every log has. A home's log adds the rest by an entry (`log-rules.ts`), and no topology lists those.
import { InvalidInputError } from '../../base/errors.ts';
import type { NodeId } from '../../base/id.ts';
import { FIRST_SHARDS_MAX, SHARDS, SHARDS_MAX } from '../../wire/economy/journeys.ts';
import { GOODS_SENDER } from '../../wire/events/mirrors.ts';
import { systemFeatures } from '../../system/system-features.ts';
import type { Feature } from '../../world/core/feature.ts';
import { SETUP } from '../../world/core/world-setup.ts';
import { placementOfShard, withPlacement } from './etcd-logs.ts';
import { highestOf, nextLogNumber } from './growth.ts';
import { withFirstRules, type WorldCode } from './log-rules.ts';
import type { GroupPlan, Topology } from './topology.ts';
import { featuresAgainstHomes, shardsOf } from './homes.ts';
import { RESERVED_LOG_NUMBERS } from '../../wire/topology/topology-calls.ts';

export { shardsOf };

export const TOO_MANY_OLDER_SHARDS: string = `The older protocol allows ${FIRST_SHARDS_MAX} shards. Run \`bluemarble shard switch\` first.`;

/**
 * Returns the topology with `count` shards. A world can get more shards, but never fewer. With its second shard it gets
 * homes, if its `features` allow that. Throws `InvalidInputError`.
 */
export function withShards(topology: Topology, count: number, features: readonly Feature[] = []): Topology {
  const isOlder = featuresAgainstHomes(topology, features).length > 0;
  return { ...topology, groups: [...topology.groups, ...furtherShards(topology, { count, isOlder })] };
}

/** Adds shards of the older protocol. Tests and the simulator use it. */
export function withOlderShards(topology: Topology, count: number): Topology {
  return { ...topology, groups: [...topology.groups, ...furtherShards(topology, { count, isOlder: true })] };
}

export interface AddedShards {
  /** How many shards the economy is to have, the hub included. */
  readonly count: number;
  /** The members of each new shard. The default is those that the hub has, or is changing to. */
  readonly members?: readonly NodeId[] | undefined;
  /** The code that the world runs. With it, all members found a shard alike even if code is published meanwhile. */
  readonly code?: WorldCode | undefined;
  /** A second shard then gets no homes. Later shards always follow the second. */
  readonly isOlder?: boolean;
  /** The new shards keep their logs themselves, even if the hub's is in etcd. */
  readonly isEmbedded?: boolean;
}

/**
 * The edit of the topology that adds shards to a running world. It changes nothing if the world has `count` shards
 * already.
 */
export function withShardAdded(topology: Topology, added: AddedShards): Topology | string {
  try {
    const further = furtherShards(topology, added);
    const begun = further.map((shard) => withFirstRules(shard, added.code));
    return begun.reduce(withOpeningShard, topology);
  } catch (cause) {
    if (!(cause instanceof InvalidInputError)) throw cause;
    return cause.message;
  }
}

/** Its number is above all others, so every node lists the shards in the same order. */
function withOpeningShard(topology: Topology, shard: GroupPlan): Topology {
  const added = { ...shard, number: nextLogNumber(topology), isAdded: true, isOpening: true };
  const grown = { ...topology, groups: [...topology.groups, added] };
  return { ...grown, highest: highestOf(grown) };
}

function furtherShards(topology: Topology, added: AddedShards): readonly GroupPlan[] {
  const { count, members: given, isOlder, isEmbedded } = added;
  const { groups, regions } = topology;
  const shards = shardsOf(topology);
  const [hub, second] = shards;
  if (hub === undefined) {
    throw new InvalidInputError(`No group of the topology has the feature "${SHARDS}": add it to that of "holdings".`);
  }
  if (count < shards.length || count > SHARDS_MAX) {
    throw new InvalidInputError(
      `The economy has ${shards.length} shards: it may have up to ${SHARDS_MAX}, and never fewer.`,
    );
  }
  if (second?.homes === 'switching' && count > shards.length)
    throw new InvalidInputError('The shards are switching. Finish that first with `bluemarble shard switch`.');
  const hasHomes = second === undefined ? isOlder !== true : second.homes === 'on';
  if (!hasHomes && count > FIRST_SHARDS_MAX) throw new InvalidInputError(TOO_MANY_OLDER_SHARDS);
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
    const { reads, leaseDriftPerMille } = hub;
    const members = given ?? hub.wanted ?? hub.members;
    const number = firstFree(taken);
    taken.add(number);
    further.push({
      number,
      name,
      members,
      founders: members,
      features,
      ...(hasHomes ? { homes: 'on' } : {}),
      ...(reads === undefined ? {} : { reads }),
      ...(leaseDriftPerMille === undefined ? {} : { leaseDriftPerMille }),
      ...(isEmbedded === true ? {} : placementOfShard(topology, hub, members)),
    });
  }
  return further;
}

/**
 * Returns the shard that an addition without a name means. That is the newest one while it has no players, because the
 * previous addition may have been cut off. `newestPlayers` doesn't count while the hub is the only shard.
 */
export function nextShardOf(
  [hub = 'economy', ...further]: readonly string[],
  newestPlayers: number | null | undefined,
): string {
  const newest = further.at(-1);
  return newest !== undefined && newestPlayers === 0 ? newest : `${hub}-${further.length + 2}`;
}

/** The topology with the shards that `other` has added since. They get the members that the hub has in `topology`. */
export function withShardsOf(topology: Topology, other: Topology): Topology {
  const [first, ...further] = shardsOf(other);
  const hub = topology.groups.find(({ name }) => name === first?.name);
  const isNew = (shard: GroupPlan): boolean =>
    topology.groups.every(({ name, number }) => name !== shard.name && number !== shard.number);
  // Only the log brings the shards of `shard add`, and no other kind may follow them.
  const added = [...topology.groups, ...further].some(({ isAdded }) => isAdded) ? [] : further.filter(isNew);
  if (hub === undefined || added.length === 0) return topology;
  // After a restore, `other` may name the old world's log in etcd.
  const placed = added.map((shard) => (topology.rewind && shard.log === 'etcd' ? withPlacement(shard, hub) : shard));
  return { ...topology, groups: [...topology.groups, ...placed.map((shard) => ({ ...shard, members: hub.members }))] };
}

function firstFree(taken: ReadonlySet<number>): number {
  let number = 1;
  while (taken.has(number) || RESERVED_LOG_NUMBERS.includes(number)) number += 1;
  return number;
}
