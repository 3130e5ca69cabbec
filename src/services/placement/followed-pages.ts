// Describes a topology to one placement group, in commands that stay below 64 KiB.
//
// A witness sends them with `placement.follow` whenever its topology changes.
import type { FollowedPage } from '../../wire/topology/placement.ts';
import { highestOf } from '../topology/growth.ts';
import { foundationOf, type GroupPlan, type Topology } from '../topology/topology.ts';

/** A region takes 17 bytes at most. That leaves room for all the nodes that a world may ever replace. */
const NUMBERS_PER_PAGE = 1_000;

export function followedPages(topology: Topology, { site }: Pick<GroupPlan, 'site'>): readonly FollowedPage[] {
  const { version } = foundationOf(topology);
  const highest = highestOf(topology).log;
  const replaced = topology.nodes.flatMap(({ id: to, replaces = [] }) => replaces.map((from) => ({ from, to })));
  return Array.from({ length: Math.ceil(highest / NUMBERS_PER_PAGE) }, (_, page) => {
    const [above, upTo] = [page * NUMBERS_PER_PAGE, Math.min((page + 1) * NUMBERS_PER_PAGE, highest)];
    const listed = topology.regions.filter(({ number }) => number > above && number <= upTo);
    const regions = listed.filter((region) => region.site === site).map(({ number, copies }) => ({ number, copies }));
    // This topology may be older than the one by which a site has taken over a region.
    const others = site === undefined ? [] : listed.filter((region) => region.site !== site);
    return { version, above, upTo, regions, kept: others.map(({ number }) => number), replaced };
  });
}
