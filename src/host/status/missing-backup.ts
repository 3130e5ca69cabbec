// Reports in `status` that a public world has no continuous backup.
//
// It's a warning and no problem. So `status` keeps its exit code for a studio that takes one-time copies.
import { isSealed } from '../../services/topology/rewind.ts';
import type { Topology } from '../../services/topology/topology.ts';
import type { NodeStatus } from '../../wire/status/status.ts';

export const MISSING_BACKUP =
  'this public world has no continuous backup, so lost disks would lose its players. Run `bluemarble backup --to ADDRESS`';

/** A world counts as public if a node has a port or a URL for players. */
export function lacksBackup(topology: Topology, statuses: readonly Pick<NodeStatus, 'playersPort'>[]): boolean {
  if (topology.backup !== undefined || isSealed(topology)) return false;
  const hasUrl = topology.nodes.some(({ url }) => url !== undefined);
  return hasUrl || statuses.some(({ playersPort }) => playersPort !== undefined);
}
