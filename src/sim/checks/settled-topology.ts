// Checks that a simulated world has become what its topology says, once faults and changes have ended.
//
// `nemesis/growth.ts` and `run.ts` call it. It looks at the logs and nodes themselves, and doesn't trust the topology's
// word that a change is finished.
import { nodeId } from '../../base/id.ts';
import { areSameNodes } from '../../base/quorum.ts';
import { confirmedOf, logsOf, unfinishedChanges } from '../../services/changes/unfinished-changes.ts';
import type { Topology } from '../../services/topology/topology.ts';
import { uncovered } from '../../wire/staff/audit-spans.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { World } from '../cluster/setting.ts';
import { topologyOfNodes } from '../cluster/shipped-node.ts';

/** Returns a clause about the first difference, or `undefined` if there is none. */
export function unsettledTopology(cluster: Cluster): string | undefined {
  const topology = topologyOfNodes(cluster.world);
  const [change] = unfinishedChanges(topology);
  if (change !== undefined) return change;
  if (topology.storeChange !== undefined) return 'the copies of the store have not confirmed its change';
  return unsettledNode(cluster, topology) ?? unsettledLog(cluster, topology);
}

function unsettledNode(cluster: Cluster, topology: Topology): string | undefined {
  const running = cluster.running();
  if (running.size !== topology.nodes.length) return `${running.size} nodes run, of ${topology.nodes.length}`;
  for (const { id, name } of topology.nodes) {
    const node = running.get(id);
    if (node?.isReady() !== true) return `${name} isn't ready`;
    if (node.topology().revision !== topology.revision) return `${name} has an old topology`;
    const open = new Set([
      ...(cluster.globals.get(id)?.groups.keys() ?? []),
      ...(cluster.regions.get(id)?.sets.keys() ?? []),
    ]);
    const wrong = logsOf(topology).find((log) => confirmedOf(log).includes(id) !== open.has(log.number));
    if (wrong !== undefined) return `${name} ${open.has(wrong.number) ? 'still runs' : 'lacks'} ${wrong.name}`;
  }
  return undefined;
}

function unsettledLog(cluster: Cluster, { groups, regions }: Topology): string | undefined {
  for (const { number, name, members } of groups) {
    const { incoming, outgoing } = cluster.votersOf(number);
    if (outgoing.length > 0 || !areSameNodes(incoming, members)) return `${name} has the voters ${incoming.join(', ')}`;
  }
  for (const { number, name, copies } of regions) {
    const counted = cluster.world.regionInvariants.histories.get(number)?.copies ?? [];
    if (counted.join() !== copies.join()) return `placement counts the copies ${counted.join(', ')} of ${name}`;
  }
  return undefined;
}

/**
 * Returns a clause about a part of a log's audit history that no node of the world has any more. It excuses only the
 * parts that were on the disks of the `replaced` nodes.
 */
export function lostHistory(
  world: Pick<World, 'plan' | 'topology' | 'folders'>,
  replaced: ReadonlySet<number>,
): string | undefined {
  const topology = topologyOfNodes(world);
  const nodes = [...topology.nodes.map(({ id }) => id), ...[...replaced].map(nodeId)];
  for (const plan of logsOf(topology)) {
    const { name } = plan;
    const extents = nodes.map((id) => ({ id, ...world.folders.auditLogsOf(id).extentOf(name) }));
    const last = Math.max(...extents.map(({ end }) => end));
    // A holder marks each span that it skips. So it has applied the entries after its last line, and they had no lines.
    const kept = extents.flatMap(({ id, end, gaps }) =>
      uncovered({ after: 0, upTo: confirmedOf(plan).includes(id) ? last : end }, gaps),
    );
    const [lost] = uncovered({ after: 0, upTo: last }, kept);
    if (lost !== undefined) return `no node has the audit history of ${name} from ${lost.after + 1} to ${lost.upTo}`;
  }
  return undefined;
}
