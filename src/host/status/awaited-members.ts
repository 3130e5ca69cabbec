// Compares each group's members with the topology after nodes were replaced or lost, and computes the next step.
//
// `finishing.ts` takes that step at every poll, and `view.ts` shows what is left. `bluemarble node promote` reports
// what a loss costs. The topology is the only record of a replacement or a loss, so no restart can forget one. These
// functions are pure.
import type { NodeId } from '../../base/id.ts';
import { hasQuorum, majority } from '../../base/quorum.ts';
import { holdersOf } from '../../services/topology/growth.ts';
import { realmHolding } from '../../services/topology/realms.ts';
import { isNewGroup } from '../../services/topology/sites.ts';
import { ageOf, type GroupPlan, lostIn, type NodePlan, type Topology } from '../../services/topology/topology.ts';
import { isStatusTooOld } from '../../wire/peers/oldest-release.ts';
import type { GroupStatus, NodeStatus } from '../../wire/status/status.ts';
import type { TroubleView } from '../../wire/status/world-view.ts';
import type { NodeFacts } from './view.ts';

export interface Exchange {
  readonly group: string;
  /** New nodes that do not vote yet. */
  readonly come: readonly NodePlan[];
  /** The voters after the next step, including the new nodes that run. It's `undefined` while none of those runs. */
  readonly next: readonly NodeId[] | undefined;
}

export interface Membership {
  /** Returns the members that the group's latest leader reported, or `undefined` if no leader ever has. */
  membersOf(group: string): readonly NodeId[] | undefined;
  /** Whether the node's process answers. */
  isUp(node: NodeId): boolean;
}

/** Returns an exchange for each group that still includes a replaced node, or still lacks its successor. */
export function exchangesIn(topology: Topology, known: Membership): readonly Exchange[] {
  // The leader of the other groups is changing its members to match the topology, and reports itself if that is stuck.
  const steady = topology.groups.filter(({ wanted, admitted }) => (wanted ?? admitted) === undefined);
  return steady.flatMap((plan) => exchangeIn(topology, plan, known) ?? []);
}

function exchangeIn(
  { nodes, retired = [] }: Topology,
  { name: group, members: wanted, founders = wanted }: GroupPlan,
  { isUp, membersOf }: Membership,
): Exchange | undefined {
  const present = membersOf(group);
  if (present === undefined) return undefined;
  const others = present.filter((node) => !wanted.includes(node));
  // This topology never had that member. Other machines know a newer topology, and act on it.
  if (others.some((node) => !retired.includes(node))) return undefined;
  const missing = wanted.filter((node) => !present.includes(node) && !founders.includes(node));
  if (others.length === 0 && missing.length === 0) return undefined;
  const come = missing.filter(isUp);
  // Keep one predecessor for each successor that hasn't joined yet, so that a replacement never shrinks a group.
  const stay = others.slice(0, missing.length - come.length);
  const next = [...wanted.filter((node) => present.includes(node)), ...come, ...stay];
  const isStep = come.length > 0 || stay.length < others.length;
  // While a predecessor stays, the newest members follow their leader but don't vote yet.
  const newest = wanted.filter((node) => !founders.includes(node)).toSorted((a, b) => b - a);
  const awaited = new Set([...missing, ...newest.slice(0, others.length)]);
  return { group, come: nodes.filter(({ id }) => awaited.has(id)), next: isStep ? next : undefined };
}

export type Statuses = ReadonlyMap<string, NodeStatus>;

/** Returns the nodes that have an older topology, and need the current one. */
export function nodesWithOldTopology(topology: Topology, statuses: Statuses): readonly string[] {
  const age = ageOf(topology);
  const { revision: latest = 0 } = topology;
  return [...statuses].flatMap(([name, { replaced = age, revision = 0 }]) => {
    return replaced < age || revision < latest ? [name] : [];
  });
}

/** Reports each new node that groups wait for, and how to fix it. */
export function awaitedTroubles(
  topology: Topology,
  known: Membership & { readonly statuses: Statuses },
  facts: readonly NodeFacts[],
): readonly TroubleView[] {
  const exchanges = exchangesIn(topology, known);
  if (exchanges.length === 0) return [];
  return topology.nodes.flatMap((plan): readonly TroubleView[] => {
    const groups = exchanges.filter(({ come }) => come.includes(plan)).map(({ group }) => group);
    if (groups.length === 0) return [];
    const condition = facts.find(({ name }) => name === plan.name)?.condition;
    const text = `${groups.join(', ')} still ${groups.length === 1 ? 'counts' : 'count'} on the node that it replaces${cureOf(plan, condition)}`;
    return [troubleOf(plan.name, text)];
  });
}

function troubleOf(node: string, text: string): TroubleView {
  return { node, about: 'replacement', text, times: 1, lastsMs: 0 };
}

function cureOf({ host, name }: NodePlan, condition: NodeFacts['condition'] | undefined): string {
  const risk = 'Until then, one more loss can stop players';
  if (condition === 'away') return `. Start it on ${host} with \`bluemarble up --only ${name}\`. ${risk}`;
  if (condition === 'down' || condition === 'failed')
    return `. Start it with \`bluemarble node restart ${name}\`. ${risk}`;
  return ' until it has caught up';
}

// The code below handles groups that have lost their majority for good: which survivor leads, and what is lost.

export interface Survivor {
  readonly node: string;
  readonly status: GroupStatus;
}

export interface StrandedGroup {
  readonly group: string;
  readonly size: number;
  /** The members that answer, with the most complete log first. */
  readonly survivors: readonly Survivor[];
  readonly silent: readonly NodePlan[];
  /** The highest commit index that any survivor knows of. */
  readonly decided: number;
  /** A running founder of a new group that has no survivor. It opens the group once the silent ones are given up. */
  readonly opener?: string | undefined;
}

/** Returns the groups that have no leader and no answering majority. A group with its log in etcd needs no majority. */
export function groupsWithoutMajority(topology: Topology, statuses: Statuses): readonly StrandedGroup[] {
  const { groups, nodes } = topology;
  // A new member runs without the group until most others have confirmed its folder.
  const runs = ({ id, name }: NodePlan): boolean => statuses.get(name)?.node === id;
  return groups.flatMap((plan) => {
    const answering = answeringOf(plan, statuses);
    const survivors = answering.filter(({ isOutside }) => !isOutside);
    const isLed = answering.some(({ status }) => status.role === 'leader');
    // In the middle of a change, the longest log says who votes.
    const logged = answering[0]?.status.membership;
    // A replaced member counts until its successor votes, and will not come back.
    const voters = survivors.filter(({ status }) => status.role !== 'learner');
    const hasMajority =
      logged === undefined
        ? voters.length >= majority(plan.members.length)
        : hasQuorum(logged, (node) => answering.some(({ id }) => id === node));
    if (plan.log === 'etcd' || isLed || hasMajority) return [];
    const silent = nodes.filter(
      (node) => holdersOf(plan).includes(node.id) && !runs(node) && !answering.some(({ id }) => id === node.id),
    );
    if (silent.length === 0) return [];
    const decided = Math.max(0, ...survivors.map(({ status }) => status.decided));
    const founders = isNewGroup(topology, plan) && survivors.length === 0 ? (plan.founders ?? plan.members) : [];
    const opener = nodes.find((node) => founders.includes(node.id) && runs(node))?.name;
    return [{ group: plan.name, size: (logged?.incoming ?? plan.members).length, survivors, silent, decided, opener }];
  });
}

export interface TakeOver {
  readonly group: string;
  readonly node: string;
  readonly lost: readonly NodeId[];
}

/**
 * Returns the survivors that should now take over their groups, because the topology marks most members as lost. A
 * group waits while a member that isn't lost is silent. That member may have the longest log, or have taken over
 * already. All groups wait while any node would still accept the lost members.
 */
export function takeOversIn(topology: Topology, all: Statuses): readonly TakeOver[] {
  const { lost = [] } = topology;
  const statuses = withoutLostIn(topology, all);
  if (
    lost.length === 0 ||
    nodesWithOldTopology(topology, statuses).length > 0 ||
    statuses.values().some(isStatusTooOld)
  )
    return [];
  // A stale login would get the number of a lost player.
  if ([...statuses.values()].some(({ staleLogIns = 0 }) => staleLogIns > 0)) return [];
  return groupsWithoutMajority(topology, statuses).flatMap(({ group, silent, survivors: [first] }) => {
    if (first === undefined || silent.some(({ id }) => !lost.includes(id))) return [];
    return [{ group, node: first.node, lost: silent.map(({ id }) => id) }];
  });
}

/** Drops the statuses of lost and replaced nodes. Such a node may still run where nobody can stop it. */
export function withoutLostIn({ lost = [], retired = [] }: Topology, statuses: Statuses): Statuses {
  return new Map([...statuses].filter(([, { node }]) => !lost.includes(node) && !retired.includes(node)));
}

interface Answering extends Survivor {
  readonly id: NodeId;
  /** Whether the node hasn't joined the group yet, or has left it. It can't take over then. */
  readonly isOutside: boolean;
}

/**
 * Returns the answering members, best log first. Ties go to the lowest node ID, because every supervisor must choose
 * the same node.
 */
function answeringOf(plan: GroupPlan, statuses: Statuses): readonly Answering[] {
  const { founders, name } = plan;
  // A node that is joining may vote already, and have the longest log.
  const members = holdersOf(plan);
  const answering = [...statuses].flatMap(([node, { groups, node: id }]) => {
    const status = members.includes(id) ? groups.find(({ group }) => group === name) : undefined;
    if (status === undefined) return [];
    const isBlank = status.last === 0 && founders?.includes(id) === false;
    const isUnnamed = status.membership !== undefined && !Object.values(status.membership).flat().includes(id);
    return [{ node, id, status, isOutside: isBlank || isUnnamed }];
  });
  return answering.sort((a, b) => hasMore(b.status, a.status) || a.id - b.id);
}

/**
 * Compares logs as voters do: by the last entry's term, then by length. A disk that lost entries still has valid ones.
 * So an undamaged log only wins a tie.
 */
function hasMore(one: GroupStatus, other: GroupStatus): number {
  const [healing, alsoHealing] = [one.role === 'healing' ? 0 : 1, other.role === 'healing' ? 0 : 1];
  return (one.lastTerm ?? 0) - (other.lastTerm ?? 0) || one.last - other.last || healing - alsoHealing;
}

/** Reports each lost node that hasn't been replaced yet. */
export function lostTroubles(topology: Topology): readonly TroubleView[] {
  const { lost = [] } = topology;
  return lostIn(topology).map(({ id, name }) => {
    const held = topology.groups.filter(({ members }) => members.includes(id));
    const emptied = held.find(
      (plan) =>
        plan.log !== 'etcd' && !isNewGroup(topology, plan) && holdersOf(plan).every((node) => lost.includes(node)),
    );
    const groups = held.map(({ name: group }) => group);
    const text =
      emptied === undefined
        ? `${groups.join(', ')} ${groups.length === 1 ? 'continues' : 'continue'} without it, and can't lose many more nodes: run \`bluemarble node replace ${name}\``
        : `${emptied.name} has lost all its members, so its calls fail. To bring it back, ${restoreAdvice(topology, emptied.name)}`;
    return { node: name, about: 'lost', text, times: 1, lastsMs: 0 };
  });
}

/** Returns a clause that says how a group without any member comes back. */
export function restoreAdvice(topology: Topology, group: string): string {
  const { number = 0 } = topology.groups.find(({ name }) => name === group) ?? {};
  const realm = realmHolding(topology, number) ?? topology.realms?.[0];
  return realm === undefined
    ? 'start from a backup with `bluemarble up --backup ADDRESS --replace`'
    : `restore its realm from the backup with \`bluemarble realm restore ${realm.name}\``;
}
