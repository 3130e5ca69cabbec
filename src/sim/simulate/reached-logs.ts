// Looks into the logs that a node of a simulated world can reach. It only reads.
//
// A game waits with it until a sanction or a setting has spread, so that a test's next call already meets it.
import type { NodeId } from '../../base/id.ts';
import { type ServiceCall, serviceRequest, serviceValue } from '../../wire/calls/command.ts';
import type { Cluster } from '../cluster/cluster.ts';

export interface ReadableLog {
  read(request: Uint8Array): Uint8Array;
}

/** Returns whether each log has a leader, and `holds` for those that the node `from` reaches. */
export function holdsInReachedLogs(
  cluster: Cluster,
  from: number,
  holds: (log: ReadableLog | undefined) => boolean,
): boolean {
  const { topology, plan } = cluster.world;
  const groups = topology.groups.map(({ number }) => {
    const node = cluster.leaderOf(number);
    return { node, log: cluster.globals.get(node ?? 0)?.groups.get(number) };
  });
  const regions = (plan.regions === undefined ? [] : topology.regions).map(({ number }) => {
    const node = cluster.primaryOf(number);
    return { node, log: cluster.regions.get(node ?? 0)?.sets.get(number) };
  });
  return [...groups, ...regions].every(
    ({ node, log }) => node !== undefined && (!reaches(cluster, from, node) || holds(log)),
  );
}

export function reaches({ world }: Cluster, from: number, to: number): boolean {
  return from === to || world.network.isLinked(from as NodeId, to as NodeId);
}

export function read<Args, Value>(
  log: ReadableLog | undefined,
  call: ServiceCall<Args, Value>,
  args: Args,
): Value | undefined {
  return log && serviceValue(call, log.read(serviceRequest('query', call, args)));
}
