// Loads a node's credentials, and opens its links to the other nodes.
import { systemClock } from '../../adapters/node/clock.ts';
import { folderOf } from '../../adapters/node/files/paths.ts';
import { hasFile } from '../../adapters/node/files/process-files.ts';
import { linkKeyOf } from '../../adapters/node/keys/world-key.ts';
import type { OwnedLogger } from '../../adapters/node/log.ts';
import { FaultGate } from '../../adapters/node/peers/fault-gate.ts';
import { type OpenedPeers, openPeers, type PeerPlan } from '../../adapters/node/peers/peers.ts';
import { writeError } from '../../adapters/node/processes/own-process.ts';
import { Incarnations } from '../../services/topology/incarnations.ts';
import { validGeneration } from '../../services/topology/revocations.ts';
import type { NodePlan, Topology } from '../../services/topology/topology.ts';
import { lostKeyError } from '../core/lost-key.ts';
import { KEY_FILE } from '../core/world-folder.ts';
import { WORLD_FILE } from '../core/world-format.ts';
import { NodeSkips } from '../hangs/node-skips.ts';
import { onceBooted, loadNodeCredentials, type NodeCredentials, requireHosts } from '../machines/booting.ts';
import type { NodeOptions } from './node-options.ts';

/** The machine may just have booted. A supervisor restarts the node by itself, but a service manager may not. */
export function proofsOf(
  topology: Topology,
  plan: NodePlan,
  o: NodeOptions & { readonly isSupervised: boolean },
): Promise<NodeCredentials> {
  const folder = folderOf(o.topologyFile);
  const prove = async (): Promise<NodeCredentials> => {
    // `up` has made the key of a world's folder before any node starts there. So a missing key is lost.
    if (o.isSupervised && hasFile(`${folder}/${WORLD_FILE}`) && !hasFile(`${folder}/${KEY_FILE}`))
      throw lostKeyError(folder);
    await requireHosts([plan]);
    return loadNodeCredentials({ folder, topology, name: plan.name, letsPlain: o.letsOpenLinks });
  };
  return o.isSupervised ? prove() : onceBooted(prove, { clock: systemClock, note: writeError });
}

export function openLinks(o: {
  readonly topology: Topology;
  readonly plan: NodePlan;
  readonly proofs: NodeCredentials;
  readonly logger: OwnedLogger;
  readonly gate: FaultGate;
  readonly incarnations: Incarnations;
  readonly skips: NodeSkips;
}): Promise<OpenedPeers> {
  const { topology, plan, proofs, logger, gate, incarnations } = o;
  const { key, wire } = proofs;
  // Both ends dial, so that whoever starts last is heard at once and needs not wait for the others'
  // next attempt.
  const wanted = topology.nodes.filter(({ id }) => id !== plan.id);
  return openPeers({
    self: plan.id,
    world: topology.world,
    key: linkKeyOf(key, topology.rewind?.branch?.id),
    listen: { host: plan.host, port: plan.peerPort },
    nodes: plansOf(topology),
    dial: wanted.map(({ id }) => id),
    folders: incarnations,
    skipMark: () => o.skips.mark,
    gate,
    wire,
    logger,
  });
}

/** Whoever is lost is let in by nobody. */
export function plansOf(topology: Topology): readonly PeerPlan[] {
  const { nodes, lost = [] } = topology;
  return nodes
    .filter(({ id }) => !lost.includes(id))
    .map(({ id, name, host, peerPort }) => ({
      id,
      name,
      host,
      port: peerPort,
      generationMin: validGeneration(topology, name),
    }));
}
