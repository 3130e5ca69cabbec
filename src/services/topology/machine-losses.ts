// Works out what the loss of each machine would stop, and how many nodes a world can lose.
//
// Nodes with the same `host` share a machine.
// `status`, `up`, `world topology --check` and the commands that choose nodes report it.
import type { NodeId } from '../../base/id.ts';
import { majority } from '../../base/quorum.ts';
import type { MachineView } from '../../wire/status/world-view.ts';
import { storeCopies } from './store-plan.ts';
import { placementGroupOf } from './sites.ts';
import type { GroupPlan, RegionPlan, Topology } from './topology.ts';

/** At least `needed` of these nodes must run. */
interface Quorum {
  readonly nodes: readonly NodeId[];
  readonly needed: number;
}

/** `down` has the nodes that don't run. A log that has stopped already isn't listed. */
export function machineLosses(topology: Topology, down: ReadonlySet<NodeId> = new Set()): readonly MachineView[] {
  const { nodes, groups, regions } = topology;
  const hosts = new Map(nodes.map(({ id, host }) => [id, host]));
  const neededHosts = (...quorums: readonly Quorum[]): readonly (string | undefined)[] => {
    const running = quorums.map((each) => ({ ...each, nodes: each.nodes.filter((id) => !down.has(id)) }));
    if (running.some((each) => each.nodes.length < each.needed)) return [];
    return running.flatMap(({ nodes: left, needed }) =>
      [...Map.groupBy(left, (id) => hosts.get(id))].flatMap(([host, here]) =>
        left.length - here.length < needed ? [host] : [],
      ),
    );
  };
  const ofGroups = namesByHost(groups, (plan) => neededHosts(groupQuorum(topology, plan)));
  const ofRegions = namesByHost(regions, (plan) => neededHosts(...regionQuorums(topology, plan)));
  const ofStore = neededHosts(mostCopies(topology, storeCopies(topology)));
  return [...Map.groupBy(nodes, ({ host }) => host)].map(([host, here]) => ({
    host,
    nodes: here.map(({ name }) => name),
    lossStops: { groups: ofGroups(host), regions: ofRegions(host), store: ofStore.includes(host) },
  }));
}

/** Returns how many further nodes may fail, whichever they are, before a log stops. */
export function spareNodes(topology: Topology, down: ReadonlySet<number>): number {
  const quorums = [
    ...topology.groups.map((plan) => groupQuorum(topology, plan)),
    ...topology.regions.flatMap((plan) => regionQuorums(topology, plan)),
    mostCopies(topology, storeCopies(topology)),
  ];
  const spares = quorums.map(({ nodes, needed }) => nodes.filter((id) => !down.has(id)).length - needed);
  return Math.max(0, Math.min(...spares));
}

function mostOf({ lost = [] }: Topology, all: readonly NodeId[]): Quorum {
  const counted = all.filter((id) => !lost.includes(id));
  return { nodes: counted, needed: majority(counted.length) };
}

/** Only groups go on without a node that was given up. Its copies count until it's replaced. */
function mostCopies(topology: Topology, all: readonly NodeId[]): Quorum {
  return { ...mostOf(topology, all), needed: majority(all.length) };
}

function groupQuorum(topology: Topology, { members, log }: GroupPlan): Quorum {
  return log === 'etcd' ? { nodes: members, needed: 1 } : mostOf(topology, members);
}

/** A primary needs most of its witnesses for its lease, and their group for a successor. */
function regionQuorums(topology: Topology, plan: RegionPlan): readonly Quorum[] {
  const group = placementGroupOf(topology, plan);
  const ofPlacement = group ? [groupQuorum(topology, group), mostOf(topology, group.members)] : [];
  return [mostCopies(topology, plan.copies), ...ofPlacement];
}

function namesByHost<Plan extends { readonly name: string }>(
  plans: readonly Plan[],
  hostsOf: (plan: Plan) => readonly (string | undefined)[],
): (host: string) => readonly string[] {
  const pairs = plans.flatMap((plan) => [...new Set(hostsOf(plan))].map((host) => ({ host, name: plan.name })));
  const byHost = Map.groupBy(pairs, ({ host }) => host);
  return (host) => (byHost.get(host) ?? []).map(({ name }) => name);
}
