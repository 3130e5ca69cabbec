// Finds the absent nodes that a publish must wait for.
//
// Nodes and supervisors both ask it. A majority of each log must have the code before any log takes it. The nodes that
// miss it can then decide nothing among themselves, and no log misses a version with its migrations.
import type { NodeId } from '../../base/id.ts';
import { majority } from '../../base/quorum.ts';
import type { Topology } from './topology.ts';

export function neededNodes(topology: Topology, absent: ReadonlySet<NodeId>): ReadonlySet<NodeId> {
  const { groups, regions, engines, lost = [] } = topology;
  // These services would bring a node new entries and events past its fence.
  if (absent.size === 0 || engines?.log !== undefined || engines?.events !== undefined) return absent;
  const voters = [...groups.map(({ members }) => members), ...regions.map(({ copies }) => copies)];
  return new Set(
    voters.flatMap((all) => {
      const counted = all.filter((id) => !lost.includes(id));
      const missing = counted.filter((id) => absent.has(id));
      return counted.length - missing.length < majority(counted.length) ? missing : [];
    }),
  );
}
