// Says which nodes a change of copies waits for, in a region or in the CRDT store.
import type { NodeId } from '../../base/id.ts';
import { nodeName, type Topology } from '../topology/topology.ts';
import type { Task } from '../core/reconciler.ts';

/** `name` names the region or the store. `remedy` returns the command that helps if a node is gone for good. */
export function copiesTask(
  topology: Topology,
  name: string,
  awaited: readonly NodeId[],
  remedy: (node: string) => string,
): Task {
  const names = awaited.map((id) => nodeName(topology, id));
  const [first] = names;
  const waiting =
    first &&
    `${name}: the change of copies waits for ${names.join(', ')} to catch up. The other copies go on. ` +
      `Start ${first}. If it's gone for good, run \`bluemarble ${remedy(first)}\``;
  return { about: `copies of ${name}`, waiting };
}
