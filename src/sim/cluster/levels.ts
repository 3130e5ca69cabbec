// Whether the copies of a log have caught up: all of them hold and have applied what its leader or primary has.
//
// Runs and drills wait for it once faults have ended, and so does `simulate/game.ts`.
import type { Cluster } from './cluster.ts';
import type { NodeStatus } from '../../wire/status/status.ts';
import { type Dot, dotOf } from '../../wire/page/watch.ts';

/** One member leads the group, and all that vote have applied its whole log. */
export function isGroupLevel(cluster: Cluster, group: number): boolean {
  const { globals } = cluster;
  const voters = cluster.votersOf(group).incoming;
  const hosts = voters.flatMap((node) => globals.get(node) ?? []);
  const copies = hosts.flatMap(({ groups }) => groups.get(group) ?? []);
  const alive = hosts.filter(({ isRefused }) => !isRefused);
  const leaders = copies.filter((copy) => copy.isLeader);
  const last = leaders[0]?.node.last;
  return copies.length === alive.length && leaders.length === 1 && copies.every(({ applied }) => applied === last);
}

/** All copies of the group whose processes live have applied its leader's whole log. */
export function haveLivingCopiesApplied({ globals }: Cluster, group: number): boolean {
  const copies = [...globals.values()].flatMap(({ groups }) => groups.get(group) ?? []);
  const last = copies.find(({ isLeader }) => isLeader)?.node.last;
  return copies.every(({ applied }) => applied === last);
}

/** Every region has one primary that serves, and its copies hold all that it has. */
export function areRegionsLevel({ regions, world }: Cluster): boolean {
  if (world.plan.regions === undefined) return true;
  return world.topology.regions.every(({ number, copies }) => {
    const held = copies.flatMap((node) => regions.get(node)?.sets.get(number)?.status() ?? []);
    const primaries = held.filter(({ role, isServing }) => role === 'primary' && isServing);
    const last = primaries[0]?.last;
    const isSame = held.every(({ role, applied }) => role !== 'blank' && applied === last);
    return held.length === copies.length && primaries.length === 1 && isSame;
  });
}

/** Each region's primary knows that a majority has its last entry. */
export function areRegionsCommitted(cluster: Cluster): boolean {
  return cluster.world.topology.regions.every(({ number }) => {
    const status = cluster.regions
      .get(cluster.primaryOf(number) ?? 0)
      ?.sets.get(number)
      ?.status();
    return status === undefined || status.committed === status.last;
  });
}

/** Whoever leads a log has nothing left that must come before other calls, such as a change of its rules. */
export function areLogsOpen(cluster: Cluster): boolean {
  const { topology, plan } = cluster.world;
  const groups = topology.groups.map(({ number }) =>
    cluster.globals.get(cluster.leaderOf(number) ?? 0)?.machines.get(number),
  );
  const primaries = topology.regions.map(({ number }) =>
    cluster.regions.get(cluster.primaryOf(number) ?? 0)?.machines.get(number),
  );
  const machines = [...groups, ...(plan.regions === undefined ? [] : primaries)];
  return machines.every((machine) => machine !== undefined && machine.opening?.() === undefined);
}

// What a supervisor would see of a simulated world at this moment, for the story of a seed. It only reads: a run that is
// looked at is the same run.

export interface ClusterLook {
  /** Of those whose process lives, by name. */
  readonly statuses: ReadonlyMap<string, NodeStatus>;
  readonly players: readonly Dot[];
}

export function lookAt(cluster: Cluster): ClusterLook {
  const { topology, network } = cluster.world;
  const statuses = new Map<string, NodeStatus>();
  const players: Dot[] = [];
  for (const { id, name, kind } of topology.nodes) {
    if (cluster.life(id) === undefined) continue;
    const region = cluster.regions.get(id);
    for (const { regionAt, region: space } of region?.spaces?.open() ?? []) {
      for (const person of space.people()) players.push(dotOf(person, regionAt));
    }
    const placed = topology.regions.flatMap(({ number }) => region?.placed(number) ?? []);
    statuses.set(name, {
      ...{ node: id, name, kind, world: topology.world, version: '', pid: 0, uptimeMs: 0, ready: true },
      ...{ residentBytes: 0, loopLateMsMax: 0, gateway: undefined, troubles: [], seesMajority: true },
      peersConnected: topology.nodes
        .map((other) => other.id)
        .filter((other) => other !== id && network.isLinked(id, other)),
      groups: [...(cluster.globals.get(id)?.groups.values() ?? [])].map((group) => group.status()),
      copies: [...(region?.sets.values() ?? [])].map((set) => set.status()),
      spaces: region?.spaces?.status() ?? [],
      store: region?.storeStatus,
      outcomes: { done: 0, rejected: 0, unavailable: 0, uncertain: 0 },
      placement: kind === 'region' ? { regions: placed, nodes: [] } : undefined,
    });
  }
  return { statuses, players };
}
