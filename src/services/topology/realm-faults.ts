// Checks that each realm of a topology can play by itself. Returns each fault as a sentence.
//
// `validateTopology` calls it, so no change of the topology and no publish can break a realm either.
import { type RealmPlan, realmRegionName } from '../../wire/topology/realms.ts';
import type { Feature } from '../../world/core/feature.ts';
import { allowsRealms } from '../../world/maps/realms-option.ts';
import { regionAt } from '../../world/space/region-map.ts';
import { MAPS_ORIGIN } from '../../world/terrain/terrain.ts';
import { findRegion, holdersOf } from './growth.ts';
import { shardsOf, siteOfShard } from './homes.ts';
import { findRealm, realmOfLog, realmOfSite } from './realms.ts';
import { findNode, nodeName, type Topology } from './topology.ts';
import { listFaults } from './list-faults.ts';
import { isOfMergedRealm } from './log-places.ts';

export const NO_REALMS_OPTION = 'Realms need the option `realms: true` in tilemaps(). Add it to the world file';

export function realmFaults(topology: Topology, features: readonly Feature[]): readonly string[] {
  const { realms } = topology;
  if (realms === undefined) return listFaults(topology, features);
  if (!allowsRealms(features)) return [`This world has realms. ${NO_REALMS_OPTION}.`];
  if (!isSoundList(topology, realms))
    return ['The list "realms" doesn\'t fit the world\'s logs. Leave it to `bluemarble realm add` and `up --realms`.'];
  return [...regionFaults(topology, realms), ...shardFaults(topology), ...listFaults(topology, features)];
}

function isSoundList(topology: Topology, realms: readonly RealmPlan[]): boolean {
  const homes = new Set<unknown>(
    shardsOf(topology).flatMap(({ number, homes: state }) => (state === 'on' ? number : [])),
  );
  const fits = ({ name, region, shard, site }: RealmPlan, place: number): boolean => {
    const plan = findRegion(topology, region);
    if (place > 0) return homes.has(shard) && plan?.site === site && plan.name === realmRegionName(name);
    return site === null && (shard === null || homes.has(shard)) && plan === regionAt(topology.regions, MAPS_ORIGIN);
  };
  const isUnique = (field: keyof RealmPlan): boolean =>
    new Set(realms.map((realm) => realm[field])).size === realms.length;
  const endsOpen = (realm: RealmPlan | undefined, steps = realms.length): boolean =>
    realm !== undefined && steps > 0 && (realm.into === null || endsOpen(findRealm(topology, realm.into), steps - 1));
  return (
    realms.some(({ state }) => state === 'open') &&
    realms.every((realm, place) => fits(realm, place) && endsOpen(realm)) &&
    (['name', 'shard', 'site'] as const).every(isUnique)
  );
}

/** A node has spaces only for the regions of its own realm. `siteFaults` keeps a realm's regions in its site. */
function regionFaults(topology: Topology, realms: readonly RealmPlan[]): readonly string[] {
  const bySite = new Map<unknown, RealmPlan>(realms.map((realm) => [realm.site, realm]));
  return topology.regions.flatMap((plan) =>
    holdersOf(plan).flatMap((id) => {
      const realm = bySite.get(findNode(topology, id)?.site);
      if (realm === undefined || realm.region === (plan.zoneOf ?? plan.number) || isOfMergedRealm(topology, plan))
        return [];
      return `${nodeName(topology, id)} can't be in the realm ${realm.name} and have a copy of ${plan.name}: use another node.`;
    }),
  );
}

function shardFaults(topology: Topology): readonly string[] {
  return shardsOf(topology).flatMap((plan) => {
    const realm = realmOfLog(topology, plan.number);
    const site = siteOfShard(topology, { ...plan, members: plan.wanted ?? plan.members });
    if (realm === realmOfSite(topology, site) || isOfMergedRealm(topology, plan)) return [];
    return `${plan.name} belongs to the realm ${realm?.name}: keep most of its members on that realm's nodes.`;
  });
}
