// Keeps a topology within the limits of 0.3.0, whose nodes can't read a larger one.
//
// `node.ts` checks each change with it until the world's upgrade has finished.
import { FIRST_SHARDS_MAX } from '../../wire/economy/journeys.ts';
import { groupsInEtcd } from './etcd-logs.ts';
import { highestOf } from './growth.ts';
import { shardsOf } from './homes.ts';
import { FIRST_MACHINES_MAX } from './network.ts';
import type { Topology } from './topology.ts';
import { FORMER_LOGS_MAX, FORMER_NODES_MAX } from '../../wire/widened.ts';

export function formerLimitFaults(topology: Topology): readonly string[] {
  const counts = [
    ['nodes', topology.nodes.length, FORMER_NODES_MAX],
    ['logs', highestOf(topology).log, FORMER_LOGS_MAX],
    ['shards', shardsOf(topology).length, FIRST_SHARDS_MAX],
    ['invited machines', topology.network?.machines.length ?? 0, FIRST_MACHINES_MAX],
  ] as const;
  const allowed = counts.flatMap(([what, count, max]) => (count > max ? `${max} ${what}` : []));
  if (topology.zonesByLoad !== undefined) allowed.push('no zones by load');
  if (groupsInEtcd(topology).some(({ wanted }) => wanted !== undefined))
    allowed.push('no other members for a log in etcd');
  return allowed.map((what) => `Release 0.3.0 allows ${what}. Finish the upgrade first: see \`bluemarble status\`.`);
}
