// Works out what a world's topology means for this machine: the latest kept topology, the local nodes, and edits
// without the log.
//
// `up.ts` and `backup` use it for a world whose nodes may know a later topology than `world.json`.
import { StartError } from '../../adapters/node/start-error.ts';
import { changedParts } from '../../services/changes/topology-parts.ts';
import { isInLog } from '../../services/topology/topology-mode.ts';
import { highestOf, wasChanged } from '../../services/topology/growth.ts';
import { networkOf } from '../../services/topology/network.ts';
import { parseTopology, type Topology } from '../../services/topology/topology.ts';
import { withKeptTopology } from './topology-file.ts';

/** The log may have committed revisions that no node has kept. An edit without the log must outnumber them all. */
const OFFLINE_REVISIONS = 1_000;

/** Says why a command can't act on a world whose topology is still only in files. */
export const NOT_IN_LOG = "the world's log doesn't have its topology yet. Start all nodes once, and try again";

interface PlacedWorld {
  readonly folder: string;
  readonly topology: Topology;
  readonly here?: readonly string[] | undefined;
}

/** Returns the world with the latest topology that one of its local nodes has kept. */
export function withKeptTopologies<Placed extends PlacedWorld>(world: Placed): Placed {
  const { folder, here } = world;
  const names = here ?? world.topology.nodes.map(({ name }) => name);
  const topology = names.reduce((latest, name) => withKeptTopologyIfSound(latest, `${folder}/${name}`), world.topology);
  return topology === world.topology ? world : { ...world, topology, here: nodesHere(world, topology) };
}

/** A node with a damaged topology says so when it starts. The other nodes must start all the same. */
function withKeptTopologyIfSound(topology: Topology, nodeFolder: string): Topology {
  try {
    return withKeptTopology(topology, nodeFolder);
  } catch (cause) {
    if (!(cause instanceof StartError)) throw cause;
    return topology;
  }
}

/**
 * Returns this machine's nodes in a later topology: those that it had and that stay, and new ones at the same hosts.
 */
export function nodesHere(
  { here, topology }: Omit<PlacedWorld, 'folder'>,
  later: Topology,
): readonly string[] | undefined {
  // No other machine can join before this one has saved that `world invite` has opened the world.
  const isOpened = networkOf(topology) === undefined && networkOf(later) !== undefined;
  if (here === undefined) return isOpened ? later.nodes.map(({ name }) => name) : undefined;
  const hosts = topology.nodes.filter(({ name }) => here.includes(name)).map(({ host }) => host);
  const others = new Set(topology.nodes.filter(({ name }) => !here.includes(name)).map(({ id }) => id));
  return later.nodes.filter(({ id, host }) => hosts.includes(host) && !others.has(id)).map(({ name }) => name);
}

/**
 * Returns the local nodes before the other machines are asked. `only` may be years
 * old.
 */
export function namedHere(
  found: PlacedWorld | undefined,
  only: readonly string[] | undefined,
): readonly string[] | undefined {
  if (found === undefined || only === undefined || hasFirstNodes(found.topology)) return only ?? found?.here;
  const { here, topology } = found;
  const near = withNeighbours(topology, here ?? only);
  if (here !== undefined) return near.filter((name) => here.includes(name) || only.includes(name));
  return near.length === 0 ? only : near;
}

/** Returns the nodes that start here, given the latest topology of all machines. */
export function hereAtStart(
  found: PlacedWorld | undefined,
  named: readonly string[],
  latest: Topology,
): readonly string[] {
  if (found === undefined) return hasFirstNodes(latest) ? named : withNeighbours(latest, named);
  return nodesHere({ topology: found.topology, here: named }, latest) ?? named;
}

/** Until a world changes, `--only` can't be outdated. So it names exactly the nodes that start. */
function hasFirstNodes(topology: Topology): boolean {
  return !wasChanged(topology) && (topology.retired ?? []).length === 0;
}

/** Returns these nodes, as far as the topology has them, with all others at their hosts. */
export function withNeighbours({ nodes }: Topology, names: readonly string[]): readonly string[] {
  const hosts = nodes.filter(({ name }) => names.includes(name)).map(({ host }) => host);
  return nodes.filter(({ host }) => hosts.includes(host)).map(({ name }) => name);
}

/** Makes an edit the latest revision without asking the log. The nodes then write it into the log. */
export function editedOffline(before: Topology, edited: Topology): Topology {
  if (!isInLog(before) || changedParts(edited, before).length === 0) return edited;
  return parseTopology({ ...edited, revision: (before.revision ?? 0) + OFFLINE_REVISIONS, highest: highestOf(edited) });
}
