// Makes the topology with which a world starts again from a moment of its backup.
//
// `host/backup` and the simulator call it. Changes that were under way stay in the topology, and the nodes finish them.
import { isLoopback } from '../../base/host.ts';
import type { WorldCut } from '../backup/reader.ts';
import { withBackup } from '../topology/backup-plan.ts';
import { withEmbeddedLogs } from '../topology/etcd-logs.ts';
import { highestOf } from '../topology/growth.ts';
import { withRestores } from '../topology/realm-restores.ts';
import { realmHolding } from '../topology/realms.ts';
import { replaceNode } from '../topology/replacement.ts';
import { type MomentRestore, rewindToMoment } from '../topology/rewind.ts';
import { lostIn, parseTopology, type Topology } from '../topology/topology.ts';

/** Tells an operator where the logs of a restored world are, if that world knows an etcd. */
export const LOGS_ARE_EMBEDDED: string =
  "All logs of this world are embedded, so it doesn't touch the old world's keys in etcd. " +
  'To move one there, run `bluemarble world move-log GROUP etcd`.';

const LOOPBACK = '127.0.0.1';
/** A node of the default topology listens for other nodes this far above its port for players. */
const PEER_PORTS_ABOVE = 50;
/** Clients look for a gateway on this machine right after these ports. */
const GLOBAL_PORTS = 5;

/**
 * Returns the topology of a restored world. Its revision is later than the log's, so the nodes write it into the log.
 * All its logs are embedded, because the old world may still use those in etcd.
 */
export function restoredTopology(atCut: Topology, restore: MomentRestore): Topology {
  // This restore also writes the logs of a realm that was being restored.
  const whole = withRestores(withAllNodesWhole(atCut), []);
  return parseTopology({
    ...(restore.isSealed ? { ...withBackup(whole, undefined), engines: {} } : whole),
    revision: (atCut.revision ?? 0) + 1,
    highest: highestOf(whole),
    rewind: rewindToMoment(restore, atCut.rewind),
  });
}

/** Returns the logs of each realm that a cut has at an earlier moment. */
export function silentLogsOf({ silent, topology }: WorldCut): NonNullable<MomentRestore['silent']> {
  const numbers = [...topology.groups, ...topology.regions].map(({ number }) => number);
  return silent.map(({ realm, atMs }) => ({
    logs: numbers.filter((log) => realmHolding(topology, log)?.name === realm),
    fromMs: atMs,
  }));
}

/** Embeds all logs, and gives each lost node a successor. */
export function withAllNodesWhole(atCut: Topology): Topology {
  return lostIn(atCut).reduce((topology, { id }) => replaceNode(topology, id).topology, withEmbeddedLogs(atCut));
}

export function isOnOneMachine({ nodes }: Pick<Topology, 'nodes'>): boolean {
  return nodes.every(({ host }) => isLoopback(host));
}

/** Gives each gateway its latest public address, because an earlier one may lead nowhere by now. */
export function withUrlsOf(latest: Pick<Topology, 'nodes'>, topology: Topology): Topology {
  const urls = new Map(latest.nodes.map(({ name, url }) => [name, url]));
  const nodes = topology.nodes.map((node) => {
    const url = urls.get(node.name);
    return url === undefined || node.kind !== 'region' ? node : { ...node, url };
  });
  return { ...topology, nodes };
}

/** Leaves out the added gateways, which store nothing. */
export function withoutGateways(topology: Topology): Topology {
  const nodes = topology.nodes.filter(({ isGateway }) => isGateway !== true);
  return { ...topology, nodes, highest: highestOf(topology) };
}

/**
 * Puts all nodes on this machine, at ports above `basePort`. Added gateways store nothing, so they're left out. No node
 * keeps its `url`, which would send players to another world. Each gateway then passes players on to their realm.
 */
export function onOneMachine({ network: _network, ...topology }: Topology, basePort: number): Topology {
  const staying = withoutGateways(topology).nodes;
  const globals = staying.filter(({ kind }) => kind === 'global').length;
  const last = { global: 0, region: Math.max(GLOBAL_PORTS, globals) };
  const above = Math.max(PEER_PORTS_ABOVE, GLOBAL_PORTS + staying.length);
  const nodes = staying.map(({ url: _, ...node }) => {
    const httpPort = basePort + ++last[node.kind];
    return { ...node, host: LOOPBACK, httpPort, peerPort: httpPort + above };
  });
  return { ...topology, nodes, highest: highestOf(topology) };
}
