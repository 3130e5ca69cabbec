// Checks that each site of a topology can run its regions by itself. Returns each fault as a sentence.
//
// `validateTopology` calls it, so no change of the topology can strand a site's region either.
import type { Feature } from '../../world/core/feature.ts';
import { holdersOf } from './growth.ts';
import { groupOfSite, PLACEMENT, placementGroups } from './sites.ts';
import { findNode, type GroupPlan, type RegionPlan, type Topology } from './topology.ts';
import { BEATING_NODES_MAX } from '../../wire/topology/placement.ts';
import { isOfMergedRealm } from './log-places.ts';

export const SITE_MEMBERS_MIN = 3;
/** Each holder of a copy sends four heartbeats a second to each witness. */
export const SITE_MEMBERS_MAX = 5;

export function siteFaults(topology: Topology, features: readonly Feature[]): readonly string[] {
  const everywhere = features.filter(({ isEverywhere }) => isEverywhere === true).map(({ name }) => name);
  const groups = topology.groups.filter(({ site }) => site !== undefined);
  const lacksWorld = placementGroups(topology).length > 0 && groupOfSite(topology, undefined) === undefined;
  return [
    ...(lacksWorld
      ? [`Only groups with a site hold "${PLACEMENT}": add it to a group without one, such as world.`]
      : []),
    ...groups.flatMap((group) => groupFaults(topology, group, everywhere)),
    ...topology.regions.flatMap((region) => regionFaults(topology, region)),
    ...crowdFaults(topology),
  ];
}

/** A witness describes all nodes that it watches in one command. */
function crowdFaults({ regions }: Topology): readonly string[] {
  return [...Map.groupBy(regions, ({ site, wantedSite }) => wantedSite ?? site)].flatMap(([site, own]) => {
    if (new Set(own.flatMap(holdersOf)).size <= BEATING_NODES_MAX) return [];
    const where = site === undefined ? 'without a site' : `of site ${site}`;
    return `The regions ${where} can have copies on ${BEATING_NODES_MAX} nodes at most: add a realm or a site.`;
  });
}

function groupFaults(topology: Topology, group: GroupPlan, everywhere: readonly string[]): string[] {
  const { name, site, features, members, wanted = members, log } = group;
  const faults: string[] = [];
  const others = features.filter((feature) => feature !== PLACEMENT && !everywhere.includes(feature));
  if (!features.includes(PLACEMENT) || others.length > 0) {
    return [
      `Group ${name} has a site, so it only appoints primaries: give it the feature "${PLACEMENT}" and no other.`,
    ];
  }
  const first = groupOfSite(topology, site);
  if (first !== group) faults.push(`Groups ${first?.name} and ${name} both have the site ${site}: remove one.`);
  const world = groupOfSite(topology, undefined);
  if (world !== undefined && topology.groups.indexOf(world) > topology.groups.indexOf(group)) {
    faults.push(`Group ${name} has a site: list it after group ${world.name}.`);
  }
  if (wanted.length > SITE_MEMBERS_MAX) {
    faults.push(
      `Group ${name} has ${wanted.length} members, but a site has ${SITE_MEMBERS_MIN} to ${SITE_MEMBERS_MAX} witnesses: remove some.`,
    );
  }
  if (log === 'etcd') faults.push(`Group ${name} must work while its site is cut off: keep its log out of etcd.`);
  for (const node of namesOutside(topology, group, site)) {
    faults.push(`Group ${name} of site ${site} names ${node}, which is elsewhere: use a global node of that site.`);
  }
  return faults;
}

function regionFaults(topology: Topology, region: RegionPlan): string[] {
  const { name, wanted, wantedSite, site = wantedSite } = region;
  if (site === undefined) return [];
  const faults: string[] = [];
  if (groupOfSite(topology, site) === undefined) {
    faults.push(
      `Region ${name} has the site ${site}, but no group has: add a group with that site and the feature "${PLACEMENT}".`,
    );
  }
  if (wantedSite !== undefined && region.site !== undefined) {
    faults.push(`Region ${name} belongs to site ${site} for good: remove its wantedSite.`);
  }
  if (wantedSite !== undefined && wanted !== undefined) {
    faults.push(
      `Region ${name} can't change its copies and its site at once: wait until \`bluemarble status\` is calm.`,
    );
  }
  for (const node of namesOutside(topology, region, site)) {
    faults.push(
      `Region ${name} of site ${site} has a copy on ${node}, which is elsewhere: use a region node of that site.`,
    );
  }
  return faults;
}

/** Nobody plays in a merged realm, so its logs may leave its site. */
function namesOutside(topology: Topology, log: GroupPlan | RegionPlan, site: string | undefined): readonly string[] {
  return (isOfMergedRealm(topology, log) ? [] : holdersOf(log))
    .flatMap((id) => findNode(topology, id) ?? [])
    .filter((node) => node.site !== site)
    .map(({ name }) => name);
}
