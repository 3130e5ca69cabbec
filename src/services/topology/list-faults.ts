// Checks that each realm has all its players in one shard, if rules with `perRealm` list them.
//
// `realm-faults.ts` calls it, so it holds for each start, each change of the topology and each publish.
import { listed } from '../../base/listed.ts';
import type { Feature } from '../../world/core/feature.ts';
import { hasOlderShards, shardsOf } from './homes.ts';
import type { Topology } from './topology.ts';

/** Names one of the world's rules with `perRealm`, if it has any. */
export function ruleWithPerRealm(features: readonly Feature[]): string | undefined {
  return features.flatMap(({ slots }) => slots?.perRealm ?? [])[0];
}

export function listFaults(topology: Topology, features: readonly Feature[]): readonly string[] {
  const ofRealms = new Set(topology.realms?.map(({ shard }) => shard));
  // A shard that is still draining has players too.
  const others = shardsOf(topology).filter(
    ({ number, drainedPercent }, place) => place > 0 && !ofRealms.has(number) && drainedPercent !== 100,
  );
  const rule = others.length === 0 ? undefined : ruleWithPerRealm(features);
  if (rule === undefined) return [];
  const first = hasOlderShards(topology) ? '`bluemarble shard switch` and then ' : '';
  return [
    `${rule} has perRealm, so its lists would miss the players in ${listed(others.map(({ name }) => name))}. ` +
      'Use realms in place of shards: `bluemarble realm add`, or the option `realms`. ' +
      `If the world has such shards already, empty each with ${first}\`bluemarble shard drain ${others[0]?.name}\`.`,
  ];
}

/** Returns why no player can move to this shard. Its players would be in no realm's lists. */
export function homeFault(topology: Topology, shard: string): string | undefined {
  if (typeof topology.realms?.[0]?.shard !== 'number' || shardsOf(topology)[0]?.name !== shard) return undefined;
  return `${shard} is the home of no realm, so it takes no players. \`bluemarble shard list\` names the other shards.`;
}
