// Works out what the loss of each machine would stop. Nodes with the same `host` share a machine.
//
// `status`, `up`, `topology --check` and the commands that choose nodes report it.
import type { NodeId } from '../../base/id.ts';
import { majority } from '../../base/quorum.ts';
import type { MachineView } from '../../wire/status/world-view.ts';
import { storeCopies } from './store-plan.ts';
import { placementGroupOf } from './sites.ts';
import type { GroupPlan, Topology } from './topology.ts';

/** At least `needed` of these nodes must run. */
interface Quorum {
  readonly nodes: readonly NodeId[];
  readonly needed: number;
}

/** `down` has the nodes that don't run. A log that has stopped already isn't listed. */
export function machineLosses(topology: Topology, down: ReadonlySet<NodeId> = new Set()): readonly MachineView[] {
  const { nodes, groups, regions, lost = [] } = topology;
  const hosts = new Map(nodes.map(({ id, host }) => [id, host]));
  const mostOf = (all: readonly NodeId[]): Quorum => {
    const counted = all.filter((id) => !lost.includes(id));
    return { nodes: counted, needed: majority(counted.length) };
  };
  const quorumOf = ({ members, log }: GroupPlan): Quorum =>
    log === 'etcd' ? { nodes: members, needed: 1 } : mostOf(members);
  const neededHosts = (...quorums: readonly Quorum[]): readonly (string | undefined)[] => {
    const running = quorums.map((each) => ({ ...each, nodes: each.nodes.filter((id) => !down.has(id)) }));
    if (running.some((each) => each.nodes.length < each.needed)) return [];
    return running.flatMap(({ nodes: left, needed }) =>
      [...Map.groupBy(left, (id) => hosts.get(id))].flatMap(([host, here]) =>
        left.length - here.length < needed ? [host] : [],
      ),
    );
  };
  const ofGroups = namesByHost(groups, (plan) => neededHosts(quorumOf(plan)));
  // A primary needs most of its witnesses for its lease, and their group for a successor.
  const ofRegions = namesByHost(regions, (plan) => {
    const group = placementGroupOf(topology, plan);
    return neededHosts(mostOf(plan.copies), ...(group ? [quorumOf(group), mostOf(group.members)] : []));
  });
  const ofStore = neededHosts(mostOf(storeCopies(topology)));
  return [...Map.groupBy(nodes, ({ host }) => host)].map(([host, here]) => ({
    host,
    nodes: here.map(({ name }) => name),
    lossStops: { groups: ofGroups(host), regions: ofRegions(host), store: ofStore.includes(host) },
  }));
}

function namesByHost<Plan extends { readonly name: string }>(
  plans: readonly Plan[],
  hostsOf: (plan: Plan) => readonly (string | undefined)[],
): (host: string) => readonly string[] {
  const pairs = plans.flatMap((plan) => [...new Set(hostsOf(plan))].map((host) => ({ host, name: plan.name })));
  const byHost = Map.groupBy(pairs, ({ host }) => host);
  return (host) => (byHost.get(host) ?? []).map(({ name }) => name);
}
