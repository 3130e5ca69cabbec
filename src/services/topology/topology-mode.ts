// Answers what a node may do while its world's topology is still in files. Nothing else depends on a world's mode.
//
// Until a node has the log's first revision of the topology, it links to all nodes and sends pushes to all gateways.
// All global nodes are witnesses then.
import { FOUNDED_REGIONS_MAX } from '../../wire/topology/placement.ts';
import type { Topology } from './topology.ts';

/** A world with more nodes links on demand from the start. */
const MESH_NODES_MAX = 64;

/** Whether the log of the group `world` decides the topology. */
export function isInLog({ revision }: Pick<Topology, 'revision'>): boolean {
  return revision !== undefined;
}

/** Whether nodes link on demand, and relays pass pushes on. */
export function isSparse({ revision, nodes }: Pick<Topology, 'revision' | 'nodes'>): boolean {
  return revision !== undefined || nodes.length > MESH_NODES_MAX;
}

/** Whether each placement group has its members as witnesses. */
export function hasPanels(topology: Pick<Topology, 'revision' | 'nodes' | 'groups' | 'regions'>): boolean {
  if (topology.regions.length > FOUNDED_REGIONS_MAX) return true;
  return isSparse(topology) || topology.groups.some(({ site }) => site !== undefined);
}
