// What the groups of a world lack of its topology after nodes were replaced or lost, and the next step towards it.
//
// `finishing.ts` takes the step at every look, `view.ts` shows what is left, and `bluemarble promote` says what a loss costs. The
// topology is the goal: nothing else remembers a replacement or a loss, so that nobody who restarts can forget one. Pure.
import type { NodeId } from '../base/id.ts';
import { majority } from '../base/quorum.ts';
import { ageOf, type GroupPlan, lostIn, type NodePlan, type Topology } from '../services/topology/topology.ts';
import type { GroupStatus, NodeStatus } from '../wire/status.ts';
import type { TroubleView } from '../wire/world-view.ts';
import type { NodeFacts } from './view.ts';

export interface Exchange {
  readonly group: string;
  /** New nodes that do not vote yet. */
  readonly come: readonly NodePlan[];
  /** Who shall vote as of now: of the new nodes those that run. `undefined` while none of the missing ones does. */
  readonly next: readonly NodeId[] | undefined;
}

export interface Membership {
  /** By the group's leader, now or when it had one last; `undefined` where nobody ever said. */
  membersOf(group: string): readonly NodeId[] | undefined;
  /** Whether the node's process answers. */
  isUp(node: NodeId): boolean;
}

/** Of every group that still counts on a replaced node, or not yet on its successor. */
export function exchangesIn(topology: Topology, known: Membership): readonly Exchange[] {
  return topology.groups.flatMap((plan) => exchangeIn(topology, plan, known) ?? []);
}

function exchangeIn(
  { nodes, retired = [] }: Topology,
  { name: group, members: wanted, founders = wanted }: GroupPlan,
  { isUp, membersOf }: Membership,
): Exchange | undefined {
  const present = membersOf(group);
  if (present === undefined) return undefined;
  const others = present.filter((node) => !wanted.includes(node));
  // A node that this topology never had: others know a later one, and act by it.
  if (others.some((node) => !retired.includes(node))) return undefined;
  const missing = wanted.filter((node) => !present.includes(node) && !founders.includes(node));
  if (others.length === 0 && missing.length === 0) return undefined;
  const come = missing.filter(isUp);
  // For each that has not come yet a predecessor stays: a group does not shrink by a replacement.
  const stay = others.slice(0, missing.length - come.length);
  const next = [...wanted.filter((node) => present.includes(node)), ...come, ...stay];
  const isStep = come.length > 0 || stay.length < others.length;
  // While a predecessor stays, the newest members hear their leader and do not vote yet.
  const newest = wanted.filter((node) => !founders.includes(node)).toSorted((a, b) => b - a);
  const awaited = new Set([...missing, ...newest.slice(0, others.length)]);
  return { group, come: nodes.filter(({ id }) => awaited.has(id)), next: isStep ? next : undefined };
}

export type Statuses = ReadonlyMap<string, NodeStatus>;

/** Nodes that are to be sent the topology, since they go by an earlier one. */
export function toTeach(topology: Topology, statuses: Statuses): readonly string[] {
  const age = ageOf(topology);
  return [...statuses].flatMap(([name, { replaced = age }]) => (replaced < age ? [name] : []));
}

/** Nodes of an earlier release, which learn only by starting again: they have no link to a node that runs. */
export function unawareIn(topology: Topology, statuses: Statuses): readonly string[] {
  if (ageOf(topology) === 0) return [];
  // A retired one may still run on a machine that was cut off.
  const running = topology.nodes.flatMap(({ id, name }) => (statuses.get(name)?.node === id ? [id] : []));
  return [...statuses].flatMap(([name, { node, peersConnected, replaced }]) => {
    const isLinked = running.every((other) => other === node || peersConnected.includes(other));
    return replaced === undefined && !isLinked ? [name] : [];
  });
}

/** A sentence for each new node that groups wait for, and what helps. */
export function awaitedTroubles(
  topology: Topology,
  known: Membership & { readonly statuses: Statuses },
  facts: readonly NodeFacts[],
): readonly TroubleView[] {
  const exchanges = exchangesIn(topology, known);
  if (exchanges.length === 0) return [];
  const unaware = unawareIn(topology, known.statuses).map((node) => troubleOf(node, UNAWARE));
  const awaited = topology.nodes.flatMap((plan): readonly TroubleView[] => {
    const groups = exchanges.filter(({ come }) => come.includes(plan)).map(({ group }) => group);
    if (groups.length === 0) return [];
    const condition = facts.find(({ name }) => name === plan.name)?.condition;
    const text = `${groups.join(', ')} still ${groups.length === 1 ? 'counts' : 'count'} on the node that it replaces${cureOf(plan, condition)}`;
    return [troubleOf(plan.name, text)];
  });
  return [...awaited, ...unaware];
}

const UNAWARE =
  'it runs an earlier release, and learns of the new node only by a restart. It restarts as soon as its groups can spare it. ' +
  'Otherwise upgrade its machine or restart it yourself. Players then wait for some seconds';

function troubleOf(node: string, text: string): TroubleView {
  return { node, about: 'replacement', text, times: 1, lastsMs: 0 };
}

function cureOf({ host, name }: NodePlan, condition: NodeFacts['condition'] | undefined): string {
  const risk = 'Until then, one more loss can stop players';
  if (condition === 'away') return `. Start it on ${host} with \`bluemarble up --only ${name}\`. ${risk}`;
  if (condition === 'down' || condition === 'failed') return `. Start it with \`bluemarble restart ${name}\`. ${risk}`;
  return ' until it has caught up';
}

// Groups that have lost most of their members for good: who of the rest goes on, and what that costs.

export interface Survivor {
  readonly node: string;
  readonly status: GroupStatus;
}

export interface StrandedGroup {
  readonly group: string;
  readonly size: number;
  /** Those that answer, the one that has most of the log first. */
  readonly survivors: readonly Survivor[];
  readonly silent: readonly NodePlan[];
  /** As far as any survivor has heard, all up to here was decided. */
  readonly decided: number;
}

/** The groups without a leader of which no majority answers. A log that others keep needs none. */
export function strandedIn({ groups, nodes }: Topology, statuses: Statuses): readonly StrandedGroup[] {
  return groups.flatMap((plan) => {
    const answering = answeringOf(plan, statuses);
    const survivors = answering.filter(({ isBlank }) => !isBlank);
    const isLed = survivors.some(({ status }) => status.role === 'leader');
    // A replaced member counts until its successor votes, and will not come back.
    const voters = survivors.filter(({ status }) => status.role !== 'learner');
    if (plan.log === 'etcd' || isLed || voters.length >= majority(plan.members.length)) return [];
    const silent = nodes.filter(
      ({ id, name }) => plan.members.includes(id) && !answering.some(({ node }) => node === name),
    );
    if (silent.length === 0) return [];
    const decided = Math.max(0, ...survivors.map(({ status }) => status.decided));
    return [{ group: plan.name, size: plan.members.length, survivors, silent, decided }];
  });
}

export interface TakeOver {
  readonly group: string;
  readonly node: string;
  readonly lost: readonly NodeId[];
}

/**
 * Who is to go on with its group now, since most members are lost by the topology. Nobody, while one of the others does not
 * answer: it may have the longest log, or have taken over already. Nor while any node would still let in the lost ones.
 */
export function takeOversIn(topology: Topology, all: Statuses): readonly TakeOver[] {
  const { lost = [] } = topology;
  const statuses = withoutLostIn(topology, all);
  if (lost.length === 0 || toTeach(topology, statuses).length > 0 || unteachableIn(statuses).length > 0) return [];
  // Such a log-in would get the number of a lost player.
  if ([...statuses.values()].some(({ staleLogIns = 0 }) => staleLogIns > 0)) return [];
  return strandedIn(topology, statuses).flatMap(({ group, silent, survivors: [first] }) => {
    if (first === undefined || silent.some(({ id }) => !lost.includes(id))) return [];
    return [{ group, node: first.node, lost: silent.map(({ id }) => id) }];
  });
}

/** The statuses of nodes that the world counts on: a lost or replaced one may run where nobody can stop it. */
export function withoutLostIn({ lost = [], retired = [] }: Topology, statuses: Statuses): Statuses {
  return new Map([...statuses].filter(([, { node }]) => !lost.includes(node) && !retired.includes(node)));
}

/** Nodes of an earlier release: they would go on hearing the lost ones, and do not report how much they have. */
export function unteachableIn(statuses: Statuses): readonly string[] {
  return [...statuses].flatMap(([name, { replaced }]) => (replaced === undefined ? [name] : []));
}

/** Nodes of an earlier release: they can't learn that a loss ends all sessions. */
export function keepingSessionsIn(statuses: Statuses): readonly string[] {
  return [...statuses].flatMap(([name, { staleLogIns }]) => (staleLogIns === undefined ? [name] : []));
}

/**
 * Of equal logs, the one of the node that comes first in the topology: every supervisor must choose alike. `isBlank`: it
 * takes a replaced node's place, and has not come to the group yet.
 */
function answeringOf(
  { founders, members, name }: GroupPlan,
  statuses: Statuses,
): readonly (Survivor & { readonly isBlank: boolean })[] {
  const answering = [...statuses].flatMap(([node, { groups, node: id }]) => {
    const status = members.includes(id) ? groups.find(({ group }) => group === name) : undefined;
    if (status === undefined) return [];
    return [{ node, id, status, isBlank: status.last === 0 && founders?.includes(id) === false }];
  });
  return answering.sort((a, b) => hasMore(b.status, a.status) || a.id - b.id);
}

/**
 * By the last entry's term and then by length, as voters compare logs. That a disk lost entries says nothing of those that
 * it still has: only of equal logs the whole one goes first.
 */
function hasMore(one: GroupStatus, other: GroupStatus): number {
  const [healing, alsoHealing] = [one.role === 'healing' ? 0 : 1, other.role === 'healing' ? 0 : 1];
  return (one.lastTerm ?? 0) - (other.lastTerm ?? 0) || one.last - other.last || healing - alsoHealing;
}

/** A sentence for each lost node that nobody has replaced yet. */
export function lostTroubles(topology: Topology): readonly TroubleView[] {
  return lostIn(topology).map(({ id, name }) => {
    const groups = topology.groups.filter(({ members }) => members.includes(id)).map(({ name: group }) => group);
    const text = `${groups.join(', ')} ${groups.length === 1 ? 'continues' : 'continue'} without it, and can't lose many more nodes: run \`bluemarble replace ${name}\``;
    return { node: name, about: 'lost', text, times: 1, lastsMs: 0 };
  });
}
