// Takes nodes out of a topology: `bluemarble node drain`.
//
// The change marks the nodes, and gives each of their logs a goal without them. `drain-finisher.ts` removes a marked
// node once nothing needs it.
// Invariant: a replacement never puts more members of a log on one machine than the drained node's machine had.
// A log that survived the loss of any machine still does, if running nodes on three machines are left.
import type { NodeId } from '../../base/id.ts';
import { object, oneOf } from '../../wire/schema.ts';
import { holdersOf } from '../topology/growth.ts';
import { DRAINED_MAX } from '../topology/growth-fields.ts';
import { isSpread, spreadNodes } from '../topology/spread-copies.ts';
import { type NodePlan, nodePlan, type Topology } from '../topology/topology.ts';
import { COPIES_MIN } from '../topology/topology-rules.ts';
import { busySentence, candidatesFor, membersFault, nodeKindOf, plainNames, withWanted } from './log-members.ts';
import {
  goalOf,
  changeOf,
  confirmedOf,
  drainClauses,
  isDrained,
  type LogPlan,
  logsOf,
  namesOf,
  noSuchNode,
} from './unfinished-changes.ts';
import type { ChangeFacts, ChangeKind } from './change-kind.ts';
import { withRevoked } from '../topology/revocations.ts';
import { afterLateRevocation, afterRemoval, endedBy, keyWarnings, withEndedKeys } from './ended-keys.ts';
import { canHold } from '../../wire/topology/node-kinds.ts';
import { hostingRealm, requiredSite } from '../topology/log-places.ts';
import { regionsOfRealm } from '../topology/realms.ts';
import { networkOf } from '../topology/network.ts';
import { GROW_TO_THREE } from '../topology/one-copy.ts';

export interface DrainNodes {
  readonly kind: 'drain-nodes';
  readonly nodes: readonly string[];
}

export interface CancelDrain {
  readonly kind: 'cancel-drain';
  readonly nodes: readonly string[];
}

export const drainNodes: ChangeKind<DrainNodes> = {
  schema: object({ kind: oneOf(['drain-nodes']), nodes: plainNames }),
  edit(now, { nodes }, facts) {
    const isKnown = (name: string): boolean => now.nodes.some((node) => node.name === name);
    const unknown = nodes.find((name) => !isKnown(name) && now.drained?.includes(name) !== true);
    if (unknown !== undefined) return noSuchNode(now, unknown);
    const revokes = facts.mayReturn !== true;
    const marks = { isDraining: true, ...(revokes && { losesCertificate: true }) };
    const marked = now.nodes.map((node) =>
      nodes.includes(node.name)
        ? { ...withHandOver(now, revokes ? withEndedKeys(now, node, facts) : node), ...marks }
        : node,
    );
    // A gateway that has drained itself still has its certificate.
    const gone = nodes.filter((name) => revokes && !isKnown(name));
    const revoked = afterLateRevocation(now, withRevoked(now, gone), facts);
    const next = withoutDraining({ ...revoked, nodes: marked }, facts);
    return typeof next === 'string' ? next : (majorityFault(now, next, facts) ?? next);
  },
  awaited(now, { nodes }) {
    const left = now.nodes.filter(({ name }) => nodes.includes(name));
    const stays = left.find(({ isDraining }) => isDraining !== true);
    if (stays !== undefined) return `Another command has cancelled the drain of ${stays.name}, or added it again.`;
    return drainClauses(now, left);
  },
};

export const cancelDrain: ChangeKind<CancelDrain> = {
  schema: object({ kind: oneOf(['cancel-drain']), nodes: plainNames }),
  edit(now, { nodes }, facts) {
    for (const name of nodes) {
      const plan = now.nodes.find((node) => node.name === name);
      if (plan === undefined && now.drained?.includes(name) !== true) return noSuchNode(now, name);
      if (plan === undefined)
        return `It's too late: ${name} has left the world. Add it again with \`bluemarble node add\`.`;
      if (isDrained(now, plan))
        return `It's too late: ${name} holds nothing any more. When it has left, add it again with \`bluemarble node add\`.`;
    }
    const staying = now.nodes.filter(({ name, isDraining }) => isDraining === true && nodes.includes(name));
    let next: Topology = { ...now, nodes: now.nodes.map((node) => (staying.includes(node) ? unmarked(node) : node)) };
    for (const log of logsOf(now)) {
      const confirmed = confirmedOf(log);
      if (staying.some(({ id }) => confirmed.includes(id))) next = withWanted(next, log, confirmed);
    }
    const { store = [] } = now;
    if (staying.some(({ id }) => store.includes(id))) next = { ...next, storeWanted: store };
    return withoutDraining(next, facts);
  },
  awaited(now, { nodes }) {
    const ids = now.nodes.filter(({ name }) => nodes.includes(name)).map(({ id }) => id);
    const logs = logsOf(now).filter((log) => holdersOf(log).some((id) => ids.includes(id)));
    return logs.flatMap((log) => changeOf(now, log) ?? []);
  },
};

/** Removes those of these nodes that hold nothing any more. It remembers their names, so a repeated drain succeeds. */
export function withoutDrained(now: Topology, ids: readonly NodeId[], salt: string): Topology {
  const gone = now.nodes.filter((node) => ids.includes(node.id) && isDrained(now, node));
  if (gone.length === 0) return now;
  const names = gone.map(({ name }) => name);
  const drained = [...(now.drained ?? []).filter((name) => !names.includes(name)), ...names].slice(-DRAINED_MAX);
  const revoked = gone.filter((node) => node.losesCertificate === true).map(({ name }) => name);
  const nodes = now.nodes.filter((node) => !gone.includes(node));
  return afterRemoval({ ...withRevoked(now, revoked), nodes, drained }, gone, salt);
}

/** Says what the drain of these nodes leaves to the operator. `now` has the change. */
export function drainWarnings(now: Topology, names: readonly string[], isApart: boolean): readonly string[] {
  const leaving = now.nodes.filter(({ name }) => names.includes(name));
  const staying = now.nodes.filter(({ isDraining }) => isDraining !== true);
  const hosts = new Set(staying.map(({ host }) => host));
  const keyed = isApart ? leaving.filter(({ host, endsKeys }) => endsKeys === undefined && !hosts.has(host)) : [];
  const ending = keyWarnings(endedBy(leaving, staying));
  const named = (nodes: readonly NodePlan[], between = ', '): string => nodes.map(({ name }) => name).join(between);
  return [
    keyed.length > 0 &&
      `This drain ends no tokens or keys. The world.key of ${named(keyed)} can still make players' tokens, and staff keys unless it's a gateway's half. Delete it there after the drain. If somebody may have a copy, run \`bluemarble access replace-key --certs keys\`.`,
    ...ending,
    ending.length > 0 &&
      `To keep those keys, run \`bluemarble node drain ${named(leaving, ' ')} --keep-keys\` before this drain finishes.`,
  ].filter((warning) => warning !== false);
}

/** `history-keeper.ts` removes this mark once other nodes have the node's audit history. */
function withHandOver(now: Topology, node: NodePlan): NodePlan {
  if (node.isDraining === true || node.isGateway === true) return node;
  const held = logsOf(now).filter((log) => confirmedOf(log).includes(node.id));
  return { ...node, handsOver: held.map(({ number }) => number) };
}

function unmarked({
  isDraining: _,
  losesCertificate: _loses,
  endsKeys: _ends,
  handsOver: _logs,
  ...node
}: NodePlan): NodePlan {
  return node;
}

/** Gives every log a goal without draining nodes. */
function withoutDraining(now: Topology, facts: ChangeFacts): Topology | string {
  const draining = now.nodes.filter(({ isDraining }) => isDraining === true);
  let next = now;
  for (const log of logsOf(now)) {
    const leaving = draining.filter(({ id }) => goalOf(log).includes(id));
    if (leaving.length === 0) continue;
    const goal = goalWithout(next, log, leaving, facts);
    if (typeof goal === 'string') return goal;
    const fault = membersFault(next, log, goal);
    if (fault !== undefined) return fault;
    next = withWanted(next, log, goal);
  }
  return withStoreGoal(next, facts);
}

/** The CRDT store follows the regions. Every region has three nodes that stay, so the store keeps three, too. */
function withStoreGoal(now: Topology, { running }: ChangeFacts): Topology {
  const before = now.storeWanted ?? now.store ?? [];
  let goal = before;
  for (const node of now.nodes.filter(({ id, isDraining }) => isDraining === true && before.includes(id))) {
    const others = goal.filter((id) => id !== node.id);
    const hosts = others.map((id) => nodePlan(now, id).host);
    const free = regionsOfRealm(now)
      .flatMap(goalOf)
      .filter((id) => !others.includes(id));
    const heir = free.find((id) => !hosts.includes(nodePlan(now, id).host)) ?? free[0];
    goal = heir === undefined ? others : [...others, heir];
  }
  if (goal === before) return now;
  return { ...now, storeWanted: isSpread(now, before) ? spreadNodes(now, goal, candidatesFor(now, running)) : goal };
}

function goalWithout(
  now: Topology,
  log: LogPlan,
  leaving: readonly NodePlan[],
  facts: ChangeFacts,
): readonly NodeId[] | string {
  const confirmed = confirmedOf(log);
  let goal = goalOf(log);
  if (goal.length === 1)
    return `Nothing was changed, because ${namesOf(now, goal)} has the only copy of ${log.name}. ${GROW_TO_THREE}`;
  // A node that has yet to join may be drained at any time. That is the way out if it never starts.
  const isChanging = goal.join() !== confirmed.join() || 'isOpening' in log;
  const busy = isChanging && leaving.some(({ id }) => confirmed.includes(id)) ? busySentence(now, log) : undefined;
  if (busy !== undefined) return busy;
  // A region's preferred primary chooses its heir first.
  for (const node of leaving.toSorted((a, b) => Number(b.id === goal[0]) - Number(a.id === goal[0]))) {
    const isExtra = !confirmed.includes(node.id) && goal.length > Math.max(confirmed.length, COPIES_MIN);
    const heir = isExtra ? undefined : heirOf(now, { log, goal, node }, facts);
    if (heir === undefined && goal.length <= COPIES_MIN) return noHeir(now, { log, goal, node }, facts);
    goal = goal.flatMap((id) => (id === node.id ? (heir?.id ?? []) : id));
  }
  return isSpread(now, confirmed) ? spreadNodes(now, goal, candidatesFor(now, facts.running, log)) : goal;
}

interface Vacancy {
  readonly log: LogPlan;
  readonly goal: readonly NodeId[];
  /** The node that leaves. */
  readonly node: NodePlan;
}

function noHeir(now: Topology, vacancy: Vacancy, facts: ChangeFacts): string {
  const { log, node } = vacancy;
  const [kind, { site }] = [nodeKindOf(log), node];
  const needs = `Nothing was changed, because ${log.name} needs ${node.name}: no free ${kind} node runs`;
  const realm = hostingRealm(now, log);
  if (realm !== undefined && !isOfSite(now, log)) {
    const option = realm.site === null ? '' : ` and \`--site ${realm.site}\``;
    return `${needs} on a suitable machine in the realm ${realm.name}. Add one with \`bluemarble node add\`${option}, and drain again.`;
  }
  const invite =
    networkOf(now) === undefined
      ? ''
      : ` For a new machine, run \`bluemarble world invite HOST\`. Add \`--replace ${node.host}\` if that one is lost.`;
  if (site === undefined || !isOfSite(now, log))
    return `${needs} on a suitable machine. Add one with \`bluemarble node add\`, and drain again.${invite}`;
  const allInSite = { ...now, nodes: now.nodes.map((each) => ({ site, ...each })) };
  // A node that runs another realm's logs can't join a realm.
  const outside = realm?.site === site ? undefined : heirOf(allInSite, vacancy, facts);
  return outside === undefined
    ? `${needs} on a suitable machine in site ${site}. Add one with \`bluemarble node add\` and \`--site ${site}\`, and drain again.`
    : `${needs} in site ${site}. Put one there with \`bluemarble world site add ${site} ${outside.name}\`, and drain again.`;
}

function isOfSite(now: Topology, log: LogPlan): boolean {
  return requiredSite(now, log) !== undefined || 'wantedSite' in log;
}

/**
 * Prefers the same site, then a machine without a member, then another machine, then the node with the fewest logs.
 * For a preferred primary, the regions that a node leads count before its other logs.
 */
function heirOf(now: Topology, { log, goal, node }: Vacancy, facts: ChangeFacts): NodePlan | undefined {
  const { running } = candidatesFor(now, facts.running, log);
  const others = goal.filter((id) => id !== node.id).map((id) => nodePlan(now, id));
  const sharing = ({ host }: NodePlan): number => others.filter((other) => other.host === host).length;
  const isFree = (each: NodePlan): boolean =>
    canHold(each, nodeKindOf(log)) &&
    each.isDraining !== true &&
    running.includes(each.name) &&
    !goal.includes(each.id) &&
    sharing(each) <= sharing(node) &&
    (!isOfSite(now, log) || each.site === node.site);
  const led = nodeKindOf(log) === 'region' && goal[0] === node.id ? now.regions.map((each) => goalOf(each)[0]) : [];
  const ranks: readonly ((each: NodePlan) => number)[] = [
    (each) => Number(each.site !== node.site),
    sharing,
    (each) => Number(each.host === node.host),
    (each) => led.filter((id) => id === each.id).length,
    (each) => logsOf(now).filter((other) => goalOf(other).includes(each.id)).length,
  ];
  const byRank = (a: NodePlan, b: NodePlan): number => ranks.map((rank) => rank(a) - rank(b)).find(Boolean) ?? 0;
  return now.nodes.filter(isFree).toSorted(byRank)[0];
}

/** A drain must not leave a log with nodes of which most don't run. */
function majorityFault(before: Topology, next: Topology, { running }: ChangeFacts): string | undefined {
  const former = new Map(logsOf(before).map((log) => [log.number, goalOf(log).join()]));
  for (const log of logsOf(next).filter((each) => goalOf(each).join() !== former.get(each.number))) {
    const down = goalOf(log)
      .map((id) => nodePlan(next, id).name)
      .filter((name) => !running.includes(name));
    if (2 * down.length < goalOf(log).length) continue;
    return `Nothing was changed, because ${log.name} would have no running majority. First start ${down.join(' or ')}.`;
  }
  return undefined;
}
