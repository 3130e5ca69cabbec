// Finds the absent nodes that a publish must wait for, and the logs that it leaves behind.
//
// Nodes and supervisors both ask it. A majority of each log must have the code before any log takes it. The nodes that
// miss it can then decide nothing among themselves. An added realm is the exception: it plays on by its former rules,
// and later takes each publish that it has missed (`missed-publishes.ts`).
import type { NodeId } from '../../base/id.ts';
import { majority } from '../../base/quorum.ts';
import type { RealmPlan } from '../../wire/topology/realms.ts';
import { hostingRealm } from './log-places.ts';
import type { GroupPlan, RegionPlan, Topology } from './topology.ts';

type Log = GroupPlan | RegionPlan;

/** `realm` is that of the node that asks. Its logs need only that realm's nodes. The default is the first realm. */
export function neededNodes(
  topology: Topology,
  absent: ReadonlySet<NodeId>,
  realm: RealmPlan | undefined = topology.realms?.[0],
): ReadonlySet<NodeId> {
  const own = logsWithoutMajority(topology, absent).filter((log) => hostingRealm(topology, log) === realm);
  return new Set(own.flatMap((log) => votersOf(topology, log).filter((id) => absent.has(id))));
}

/** Returns the logs of added realms that can't take a publish without these nodes. */
export function logsLeftBehind(topology: Topology, absent: ReadonlySet<NodeId>): readonly Log[] {
  return logsWithoutMajority(topology, absent).filter((log) => hostingRealm(topology, log) !== topology.realms?.[0]);
}

function logsWithoutMajority(topology: Topology, absent: ReadonlySet<NodeId>): readonly Log[] {
  if (absent.size === 0) return [];
  return [...topology.groups, ...topology.regions].filter((log) => {
    const voters = votersOf(topology, log);
    return voters.filter((id) => !absent.has(id)).length < majority(voters.length);
  });
}

function votersOf({ lost = [] }: Topology, log: Log): readonly NodeId[] {
  return ('members' in log ? log.members : log.copies).filter((id) => !lost.includes(id));
}
