// Finds the topology that a world had at a moment, and makes the topology with which it starts again.
//
// `host/backup` and the simulator call it. Changes that were under way stay in the topology, and the nodes finish them.
import { isLoopback } from '../../base/host.ts';
import type { StoredState } from '../../runtime/stored-log.ts';
import { serviceQuery, serviceValue } from '../../wire/calls/command.ts';
import { TOPOLOGY_FEATURE, type TopologyPart, topologySince } from '../../wire/topology/topology-calls.ts';
import { withOthersRemoved, withParts } from '../changes/topology-parts.ts';
import { withBackup } from '../topology/backup-plan.ts';
import { highestOf } from '../topology/growth.ts';
import { withHistory } from '../topology/lineage.ts';
import { replaceNode } from '../topology/replacement.ts';
import { type MomentRestore, rewindToMoment } from '../topology/rewind.ts';
import { worldGroupOf } from '../topology/sites.ts';
import { lostIn, parseTopology, type Topology } from '../topology/topology.ts';
import { withZoneFeatures } from '../topology/zone-features.ts';
import { openPastLog, type PastRules } from './past-log.ts';

const SINCE = { name: `${TOPOLOGY_FEATURE}.since`, shape: topologySince };
const LOOPBACK = '127.0.0.1';
/** A node of the default topology listens for other nodes this far above its port for players. */
const PEER_PORTS_ABOVE = 50;

/**
 * `stored` is the cut of the group `world`. `known.topology` may be older or newer than the cut. It gives the fields that
 * the log lacks, such as the logs' features.
 */
export function topologyAtCut(known: PastRules, stored: StoredState | undefined): Topology {
  const { topology, code } = known;
  const { machine, end } = openPastLog(known, worldGroupOf(topology)?.number ?? 0, stored);
  const parts: TopologyPart[] = [];
  for (;;) {
    const request = serviceQuery(SINCE, { revision: 0, after: parts.at(-1)?.key ?? '' });
    const page = serviceValue(SINCE, machine.machine.query(request, 0, end.timeMs));
    if (page === undefined || page.latest === 0) return topology;
    parts.push(...page.parts);
    if (!page.isLast) continue;
    const logged = withParts(topology, withOthersRemoved(parts, topology), page.latest);
    return withZoneFeatures(withHistory(logged, { ...topology, revision: 0 }), code.features);
  }
}

/** Returns the topology of a restored world. Its revision is later than the log's, so the nodes write it into the log. */
export function restoredTopology(atCut: Topology, restore: MomentRestore): Topology {
  const whole = lostIn(atCut).reduce((topology, { id }) => replaceNode(topology, id).topology, atCut);
  return parseTopology({
    ...(restore.isSealed ? { ...withBackup(whole, undefined), engines: {} } : whole),
    revision: (atCut.revision ?? 0) + 1,
    highest: highestOf(whole),
    rewind: rewindToMoment(restore, atCut.rewind),
  });
}

export function isOnOneMachine({ nodes }: Pick<Topology, 'nodes'>): boolean {
  return nodes.every(({ host }) => isLoopback(host));
}

/**
 * Puts all nodes on this machine, at ports above `basePort`. Added gateways store nothing, so they're left out. No node
 * keeps its `url`, which would send players to another world.
 */
export function onOneMachine(topology: Topology, basePort: number): Topology {
  const staying = topology.nodes.filter(({ isGateway }) => isGateway !== true);
  const areIdsLow = staying.every(({ id }) => id < PEER_PORTS_ABOVE);
  const nodes = staying.map(({ url: _, ...node }, at) => {
    const httpPort = basePort + (areIdsLow ? node.id : at + 1);
    return { ...node, host: LOOPBACK, httpPort, peerPort: httpPort + Math.max(PEER_PORTS_ABOVE, staying.length) };
  });
  return { ...topology, nodes, highest: highestOf(topology) };
}
