// Says which groups keep their logs in etcd.
//
// A new world, an added shard, `world move-log` and both kinds of restore ask it.
// Invariant: no two worlds have the same keys in etcd. A restore embeds all logs, and a later move gives them a suffix.
import type { NodeId } from '../../base/id.ts';
import { findNode, type GroupPlan, type Topology } from './topology.ts';

type LogPlacement = Pick<GroupPlan, 'log' | 'logSuffix'>;
type GivenPlacement = { readonly [Field in keyof LogPlacement]?: LogPlacement[Field] | undefined };

export function groupsInEtcd({ groups }: Pick<Topology, 'groups'>): readonly GroupPlan[] {
  return groups.filter(({ log }) => log === 'etcd');
}

/** Returns the fields that say where the group's log is. An embedded log has none. */
function placementOf({ log, logSuffix }: GivenPlacement): LogPlacement {
  return log === 'etcd' ? { log, ...(logSuffix !== undefined && { logSuffix }) } : {};
}

export function withPlacement({ log: _log, logSuffix: _suffix, ...plan }: GroupPlan, place: GivenPlacement): GroupPlan {
  return { ...plan, ...placementOf(place) };
}

export function withEmbeddedLogs(topology: Topology): Topology {
  return { ...topology, groups: topology.groups.map((plan) => withPlacement(plan, {})) };
}

/** Puts a new world's logs into etcd. Those of sites and added realms stay embedded, to work while they're cut off. */
export function withLogsInEtcd(topology: Topology): Topology {
  const ofRealms = new Set(topology.realms?.flatMap(({ shard, site }) => (site === null ? [] : shard)));
  const isLocal = ({ number, site }: GroupPlan): boolean => site !== undefined || ofRealms.has(number);
  return { ...topology, groups: topology.groups.map((plan) => (isLocal(plan) ? plan : { ...plan, log: 'etcd' })) };
}

/** A new shard's log lies where the hub's does, unless the shard is at one site and the hub isn't all there. */
export function placementOfShard(topology: Topology, hub: GroupPlan, members: readonly NodeId[]): LogPlacement {
  const [site] = members.map((id) => findNode(topology, id)?.site);
  const isThere = (id: NodeId): boolean => findNode(topology, id)?.site === site;
  return site !== undefined && members.every(isThere) && !hub.members.every(isThere) ? {} : placementOf(hub);
}

/** Returns the suffix for a log that moves into etcd. A world that may come from a backup takes `fresh` for its first. */
export function suffixFor(topology: Topology, fresh: string): string | undefined {
  if (topology.rewind === undefined) return undefined;
  return groupsInEtcd(topology).find(({ logSuffix }) => logSuffix !== undefined)?.logSuffix ?? fresh;
}
