// Finds the nodes that can run another zone of a region.
//
// `region zone split` chooses among them, and `status` suggests `node add` if there is none.
import type { NodePlan, RegionPlan, Topology } from './topology.ts';
import { canHold } from '../../wire/topology/node-kinds.ts';
import { nodesOfRealm, realmOfLog } from './realms.ts';

/** Returns the running nodes that may hold a copy of this region or zone. `running` has the names of nodes. */
export function usableNodes(
  topology: Topology,
  { number, site }: RegionPlan,
  running: readonly string[],
): readonly NodePlan[] {
  return nodesOfRealm(topology, realmOfLog(topology, number)).filter(
    (node) =>
      canHold(node, 'region') &&
      node.isDraining !== true &&
      (site === undefined || node.site === site) &&
      running.includes(node.name),
  );
}

/** Returns the usable nodes that are the home of no log in use. Those with a spare zone of the region come first. */
export function freeNodes(now: Topology, region: RegionPlan, running: readonly string[]): readonly NodePlan[] {
  const inUse = now.regions.filter(({ isSpare }) => isSpare !== true);
  const homes = new Set(inUse.flatMap((plan) => [plan.copies[0], plan.wanted?.[0]]));
  const hasSpare = ({ id }: NodePlan): number =>
    Number(now.regions.some((plan) => plan.zoneOf === region.number && plan.copies[0] === id));
  return usableNodes(now, region, running)
    .filter(({ id }) => !homes.has(id))
    .toSorted((one, other) => hasSpare(other) - hasSpare(one));
}
