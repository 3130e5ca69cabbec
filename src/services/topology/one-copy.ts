// Says which worlds may keep a log in one copy, and which logs have only one.
//
// A world that was founded on one node may keep one copy until its logs have grown. Rules, changes and nodes ask here.
// Invariant: no command lowers a group or a region to one copy, and none rests at two.
import type { NodeId } from '../../base/id.ts';
import { worldGroupOf } from './sites.ts';
import { storeCopies } from './store-plan.ts';
import { isInLog } from './topology-mode.ts';
import type { NodePlan, Topology } from './topology.ts';

/** Names the step that gives every log three copies. */
export const GROW_TO_THREE = 'Grow to three machines first: see "From one node to three" in docs/operate/grow.md.';

/** The names of the logs that only one node stores. A log stays here until its change to three is finished. */
export interface OnlyCopies {
  readonly groups: readonly string[];
  readonly regions: readonly string[];
  readonly hasStore: boolean;
}

export function wasFoundedOnOneNode(topology: Topology): boolean {
  const group = worldGroupOf(topology);
  return (group?.founders ?? group?.members)?.length === 1;
}

/** Whether a log may have just these nodes. A new world's file must put either all logs on one node, or none. */
export function mayBeOnlyCopy(topology: Topology, ids: readonly NodeId[]): boolean {
  if (ids.length !== 1 || !wasFoundedOnOneNode(topology)) return false;
  const lists = [...topology.groups.map(({ members }) => members), ...topology.regions.map(({ copies }) => copies)];
  return isInLog(topology) || lists.flat().every((id) => id === ids[0]);
}

export function isOnlyNode(ids: readonly NodeId[], node: NodeId | undefined): boolean {
  return ids.length === 1 && ids[0] === node;
}

/** With `node`, it lists only the copies of that node. A log in etcd has its copies there. */
export function onlyCopies(topology: Topology, node?: NodeId): OnlyCopies {
  const isOnly = (ids: readonly NodeId[]): boolean => isOnlyNode(ids, node ?? ids[0]);
  return {
    groups: topology.groups.filter(({ members, log }) => log !== 'etcd' && isOnly(members)).map(({ name }) => name),
    regions: topology.regions.filter(({ copies }) => isOnly(copies)).map(({ name }) => name),
    hasStore: isOnly(storeCopies(topology)),
  };
}

/** Whether some of the world's data lies on one disk only. With `node`, whether it lies on that node's. */
export function hasOnlyCopy(topology: Topology, node?: NodeId): boolean {
  const { groups, regions, hasStore } = onlyCopies(topology, node);
  return groups.length + regions.length > 0 || hasStore;
}

/** Says why a node can't be replaced, if it has an only copy. Its successor would begin empty. */
export function onlyCopyRefusal(topology: Topology, { id, name }: NodePlan): string | undefined {
  if (!hasOnlyCopy(topology, id)) return undefined;
  return (
    `${name} has the only copy, so no other node can fill its successor. If its disk is lost or damaged, ` +
    'run `bluemarble up --backup ADDRESS --replace --data NEW_FOLDER`.'
  );
}
