// A world's topology after a node was replaced for good: a new identity at the same place.
//
// `host/repair/replacing` writes it down. Ids only grow: whoever comes back with the retired id and its old or
// empty disk is turned away at the handshake, since a member that forgot what it promised could make a
// group forget it too. Founders stay on record: a node that starts with an empty log must not take
// today's members for the first ones.
import { invariant } from '../../base/errors.ts';
import type { NodeId } from '../../base/id.ts';
import { REPLACED_IDS_MAX } from '../../wire/topology/placement.ts';
import { nextNodeId } from './growth.ts';
import type { NodePlan, Topology } from './topology.ts';

/**
 * `id` must be a node of this topology. Returns the new topology and the id in it. `host`: where the new one runs, if
 * not at the address of the old one.
 */
export function replaceNode(
  topology: Topology,
  id: NodeId,
  host?: string,
  fresh: NodeId = nextNodeId(topology),
): { readonly topology: Topology; readonly id: NodeId } {
  const retired = [...(topology.retired ?? []), id];
  invariant(
    topology.nodes.some((node) => node.id === id),
    `node ${id} is in the topology`,
  );
  const exchanged = (node: NodeId): NodeId => (node === id ? fresh : node);
  const listsOf = <Plan extends object>(plan: Plan, names: readonly (keyof Plan)[]): Plan => {
    const given = names.filter((name) => plan[name] !== undefined);
    return { ...plan, ...Object.fromEntries(given.map((name) => [name, (plan[name] as NodeId[]).map(exchanged)])) };
  };
  const successorOf = ({ isGivenUp: _, ...node }: NodePlan): NodePlan => ({
    ...node,
    id: fresh,
    ...(host === undefined ? {} : { host }),
    replaces: [...(node.replaces ?? []), id].slice(-REPLACED_IDS_MAX),
  });
  const { highest, storeChange } = topology;
  return {
    id: fresh,
    topology: {
      ...listsOf(topology, ['store', 'storeWanted']),
      nodes: topology.nodes.map((node) => (node.id === id ? successorOf(node) : node)),
      groups: topology.groups.map((group) => {
        const founders = group.members.includes(id) ? { founders: group.founders ?? group.members } : {};
        return { ...listsOf(group, ['members', 'wanted', 'admitted']), ...founders };
      }),
      regions: topology.regions.map((region) => listsOf(region, ['copies', 'wanted', 'admitted'])),
      retired,
      ...(highest && { highest: { ...highest, node: Math.max(highest.node, fresh) } }),
      ...(storeChange && { storeChange: { ...listsOf(storeChange, ['awaited']), node: exchanged(storeChange.node) } }),
    },
  };
}
