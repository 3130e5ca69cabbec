// Starts the shipped node in a simulated process, with the ports that both kinds of node have.
//
// `global-host.ts` and `region-host.ts` call it. They add the disks, and the probe for their kind of node.
import { InvariantError } from '../../base/errors.ts';
import type { Entropy, Logger, Peers } from '../../runtime/ports.ts';
import type { NodeProbe } from '../../services/node-probe.ts';
import type { NodePorts } from '../../services/node-role.ts';
import { startWorldNode, type WorldNode } from '../../services/node.ts';
import { Incarnations } from '../../services/topology/incarnations.ts';
import type { Topology } from '../../services/topology/topology.ts';
import type { Place } from '../../wire/calls/calls.ts';
import { INCARNATION_BYTES, type KnownNode } from '../../wire/peers/incarnation.ts';
import type { Fault } from '../../world/entry-work.ts';
import { throwIfStock } from '../../world/faults.ts';
import type { VirtualProcess } from '../machine/process.ts';
import { quickSecrets } from '../machine/quick-secrets.ts';
import type { World } from './setting.ts';

/** The side of a parcel, in the units of a `Place`: a few hundred metres. */
const PARCEL_SIDE = 50_000;
const PARCEL_DIGITS = 7;
/** A real node logs these bugs and goes on. A simulated run must fail at them. */
const BUGS: ReadonlySet<string> = new Set(['unreadable-peer-message', 'player-frame-broke']);

/** The disks of a node. A node that opens one that isn't given has a bug. */
export type DiskPorts = Partial<
  Pick<NodePorts, 'openStorage' | 'openCopy' | 'setCopyAside' | 'openStore' | 'setStoreAside'>
>;

interface HostedParts {
  readonly peers: Peers;
  readonly disks: DiskPorts;
  readonly probe: NodeProbe;
}

/** Returns the links of a process. It admits only the nodes of the topology that it starts with. */
export function joinNetwork({ network, topology }: World, life: VirtualProcess): Peers {
  return network.join(life, (id) => topology.nodes.some((node) => node.id === id));
}

/** Returns the topology that nodes start with. In a run without regions, region nodes are only gateways. */
export function topologyOfNodes({ plan, topology }: World): Topology {
  return plan.regions === undefined ? { ...topology, regions: [] } : topology;
}

export function startShippedNode(world: World, life: VirtualProcess, { peers, disks, probe }: HostedParts): WorldNode {
  const { features, studio, plan } = world;
  const topology = topologyOfNodes(world);
  const { node, clock } = life;
  const entropy = entropyOf(world, life);
  const store = { found: () => settledFolders(world), keep() {} };
  const doors: NodePorts = {
    clock,
    entropy,
    logger,
    peers,
    incarnations: new Incarnations({ topology, self: node, store, entropy }),
    secrets: quickSecrets,
    machine: { pid: node, residentBytes: () => 0 },
    openStorage: missingDisk,
    openCopy: missingDisk,
    setCopyAside: missingDisk,
    ...disks,
    loadLand: () => () => true,
    parcelOf,
    fail: (cause) => life.end(cause),
  };
  const threw = (fault: Fault): void => {
    throwIfStock(fault);
    world.failed?.(fault);
  };
  const trustsOwnClock = plan.hasOneClock === true;
  return startWorldNode({ topology, features, studio, node, doors }, 'simulated', { ...probe, threw, trustsOwnClock });
}

function entropyOf({ queue, random }: World, { node }: VirtualProcess): Entropy {
  const own = random.split(`entropy ${node} at ${queue.nowUs}`);
  return { bytes: (count) => Uint8Array.from({ length: count }, () => own.integer(0, 255)) };
}

/** All nodes know each other's folders from the start. Faults begin at once, and could keep a new world from forming. */
function settledFolders({ topology }: World): readonly KnownNode[] {
  return topology.nodes.map(({ id }) => ({ node: id, incarnation: hex(id, 2 * INCARNATION_BYTES), isSettled: true }));
}

const logger: Logger = {
  log(_level, event, { cause } = {}) {
    if (BUGS.has(event)) throw cause instanceof Error ? cause : new InvariantError(`${event}: ${String(cause)}`);
  },
};

function missingDisk(): never {
  throw new InvariantError('this simulated node has no such disk');
}

/** Parcels are the squares of a grid. The real grid and coasts need packages that the simulator doesn't have. */
function parcelOf({ lat, lon }: Place): string {
  const row = Math.floor((lat + 900_000_000) / PARCEL_SIDE);
  const column = Math.floor((lon + 1_800_000_000) / PARCEL_SIDE);
  return `8${hex(row, PARCEL_DIGITS)}${hex(column, PARCEL_DIGITS)}`;
}

function hex(count: number, digits: number): string {
  return count.toString(16).padStart(digits, '0');
}
