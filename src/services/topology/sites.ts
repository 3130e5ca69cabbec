// Answers which group appoints a region's primary, who that group's witnesses are, and which nodes they watch.
//
// The group `world` appoints all regions that have no `site`. A site's own placement group appoints the others.
import type { NodeId } from '../../base/id.ts';
import { SITE_TIMING, type Timing, WORLD_TIMING } from '../../protocols/liveness/timing.ts';
import { holdersOf } from './growth.ts';
import type { GroupPlan, RegionPlan, Topology } from './topology.ts';

export const PLACEMENT = 'placement';

export function placementGroups({ groups }: Pick<Topology, 'groups'>): readonly GroupPlan[] {
  return groups.filter(({ features }) => features.includes(PLACEMENT));
}

/** Returns the placement group of a site. Without a site, it returns the world's. */
export function groupOfSite(topology: Pick<Topology, 'groups'>, site: string | undefined): GroupPlan | undefined {
  return topology.groups.find((group) => group.site === site && group.features.includes(PLACEMENT));
}

/** The topology lives in the group that appoints the world's primaries. */
export function worldGroupOf(topology: Pick<Topology, 'groups'>): GroupPlan | undefined {
  return groupOfSite(topology, undefined);
}

/**
 * Returns the group that appoints this region. During `world site add`, the site's group may have taken over already.
 */
export function placementGroupOf(
  topology: Pick<Topology, 'groups'>,
  { site }: Pick<RegionPlan, 'site'>,
): GroupPlan | undefined {
  return groupOfSite(topology, site);
}

/** Whether a group has no work yet: a shard that is opening, or the group of a site without a region. */
export function isNewGroup({ regions }: Pick<Topology, 'regions'>, { isOpening, site }: GroupPlan): boolean {
  return isOpening === true || (site !== undefined && regions.every((region) => region.site !== site));
}

/** Returns the placement group that is nearest to a node. */
export function homeGroupOf(topology: Pick<Topology, 'groups' | 'nodes'>, node: NodeId): GroupPlan | undefined {
  const site = topology.nodes.find(({ id }) => id === node)?.site;
  return groupOfSite(topology, site) ?? groupOfSite(topology, undefined);
}

export function timingOf({ site }: Pick<GroupPlan, 'site'>): Timing {
  return site === undefined ? WORLD_TIMING : SITE_TIMING;
}

/** Returns the members that the world counts on. A wanted member becomes a witness only when it has caught up. */
export function witnessesOf({ lost = [] }: Pick<Topology, 'lost'>, { members }: GroupPlan): readonly NodeId[] {
  return members.filter((member) => !lost.includes(member));
}

/** Returns the nodes that send heartbeats to a group: the holders of the regions that it appoints, or soon will. */
export function watchedBy({ regions }: Pick<Topology, 'regions'>, { site }: GroupPlan): readonly NodeId[] {
  const own = regions.filter((region) => region.site === site || (site !== undefined && region.wantedSite === site));
  return [...new Set(own.flatMap(holdersOf))].toSorted((a, b) => a - b);
}
