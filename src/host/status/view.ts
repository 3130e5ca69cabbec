// Builds the view of a running world that the live screen, the plain lines and `bluemarble status` show.
//
// `watch.ts` builds one every second from the nodes' reports and the supervisor's facts. It's pure. Rates come from two
// samples, and a counter that went down means that the process restarted.
import type { NodeId } from '../../base/id.ts';
import { majority } from '../../base/quorum.ts';
import { playersAddress } from '../../crowd/gateways.ts';
import { EDGES_MS, quantileMs } from '../../services/gateway/answer-times.ts';
import { isPlanned, lossesOf, lostEntries } from '../../services/placement/placed-copy.ts';
import { unfinishedChanges } from '../../services/changes/unfinished-changes.ts';
import { storeCopies } from '../../services/topology/store-plan.ts';
import { holdersOf } from '../../services/topology/growth.ts';
import { machineLosses, spareNodes } from '../../services/topology/machine-losses.ts';
import { type GroupPlan, nodeName, type RegionPlan, type Topology } from '../../services/topology/topology.ts';
import type { PlacedRegion } from '../../wire/topology/placement.ts';
import type { GroupStatus, NodeAudit, NodeStatus, OutcomeCounts, SpaceStatus } from '../../wire/status/status.ts';
import type {
  CrowdStats,
  GatewayView,
  GroupView,
  NodeFacts,
  NodeView,
  PlacedView,
  RegionView,
  StoreCopyView,
  TroubleView,
  TrustState,
  WorldView,
} from '../../wire/status/world-view.ts';
import { agedTroubles, holdingsTotals, stuckSagas } from './audits.ts';
import { foundRules } from './found-rules.ts';
import { waitingGifts } from './waiting-gifts.ts';
import { pausedKeys } from './key-troubles.ts';
import { lonePrimaries } from './lone-primaries.ts';
import { loadView, overloadedRegions } from './overloaded-regions.ts';
import { slowQueries, slowRules } from './long-pauses.ts';
import { strandedGoods } from './removed-goods.ts';
import { sealedCopy } from './sealed-copy.ts';
import { keptEvents, waitingView } from './skipped-events.ts';
import { emptySites, mostlyBlankRegions, stalledRecounts } from './stuck-logs.ts';
import { copiesNeeded, isRecount } from '../../world/placement/copy-steps.ts';
import { waitingErrands } from './waiting-errands.ts';
import { unfinishedPlans } from './unfinished-plans.ts';
import { zoneView } from './zone-view.ts';
import { hangingRules } from './hanging-rules.ts';
import { canHoldGroups } from '../../wire/topology/node-kinds.ts';
import { homesIn, homeTroubles } from './homes-view.ts';
import { hasOlderShards } from '../../services/topology/homes.ts';
import { ordersView } from './orders-view.ts';
import { lacksHub, withRealmViews } from './realm-view.ts';
import { lacksBackup } from './missing-backup.ts';
import { isOfMergedRealm } from '../../services/topology/log-places.ts';

export type * from '../../wire/status/world-view.ts';
import { hasOnlyCopy } from '../../services/topology/one-copy.ts';

type Statuses = ReadonlyMap<string, NodeStatus>;

/** The nodes' answers to one poll, by node name. Nodes that didn't answer are missing. */
export interface Sample {
  readonly atMs: number;
  readonly statuses: Statuses;
  readonly audits: ReadonlyMap<string, NodeAudit>;
}

/** The parts of a view that don't come from the nodes' answers. */
export interface SupervisorFacts {
  readonly upMs: number;
  readonly nodes: readonly NodeFacts[];
  readonly leaderChanges: number;
  readonly linkFaults: readonly string[];
  readonly inHand?: string | undefined;
  /** The problems that the supervisor has detected from outside the nodes. */
  readonly troubles?: readonly TroubleView[];
  readonly backup?: WorldView['backup'];
  readonly crowd: CrowdStats | undefined;
}

export function viewOf(
  topology: Topology,
  now: Sample,
  before: Sample | undefined,
  around: SupervisorFacts,
): WorldView {
  const { revision } = topology;
  const audited = [...now.audits.values()].flatMap(({ groups }) => groups);
  const homes = homesIn(audited, topology);
  const nodes = around.nodes.map((facts) => nodeView(topology, facts, now));
  const down = topology.nodes.filter(({ name }) => !now.statuses.has(name)).map(({ id }) => id);
  const regions = regionViews(topology, now, before);
  return withRealmViews(topology, {
    world: topology.world,
    upMs: around.upMs,
    nodes,
    groups: topology.groups.map((plan) => groupView(topology, plan, now, nodes)),
    regions,
    gateways: gatewayViews(topology, now, before),
    connections: [...now.statuses.values()].reduce((sum, { gateway }) => sum + (gateway?.connections ?? 0), 0),
    outcomesPerSecond: outcomeRates(now, before),
    ...answerTimes(now, before),
    ...doorIn(now.statuses),
    leaderChanges: around.leaderChanges,
    store: storeView(topology, now.statuses),
    troubles: [
      ...hangingRules(topology, nodes),
      ...(around.troubles ?? []),
      ...slowQueries(audited),
      ...lonePrimaries(regions, nodes),
      ...mostlyBlankRegions(regions, now.statuses),
      ...[emptySites, sealedCopy].flatMap((find) => find(topology, nodes)),
      ...[stalledRecounts, overloadedRegions].flatMap((find) => find(regions)),
      ...homeTroubles(homes),
      ...slowRules(now.statuses),
      ...waitingErrands([...now.statuses.values()].flatMap(({ store }) => store ?? [])),
      ...[stuckSagas, unfinishedPlans, waitingGifts, pausedKeys, strandedGoods, keptEvents].flatMap((find) =>
        agedTroubles(audited, find),
      ),
      ...[...now.statuses].flatMap(([node, { troubles }]) => troubles.map((trouble) => ({ node, ...trouble }))),
    ],
    ...rulesView(now),
    ...waitingView(audited),
    archive: [...now.statuses.values()].flatMap(({ archive }) => archive ?? []),
    ...(around.backup && { backup: around.backup }),
    ...(lacksBackup(topology, [...now.statuses.values()]) && { lacksBackup: true }),
    ...(hasOnlyCopy(topology) && { hasOneCopy: true }),
    linkFaults: around.linkFaults,
    inHand: around.inHand,
    ...(revision === undefined ? {} : { revision, unfinished: unfinishedChanges(topology) }),
    ...(hasOlderShards(topology) && { hasOlderShards: true }),
    machines: machineLosses(topology, new Set(down)),
    spareNodes: spareNodes(topology, unreliableNodes(topology, now)),
    crowd: around.crowd,
    holdings: holdingsTotals(now),
    ...(homes.length === 0 ? {} : { homes }),
  });
}

function regionViews(topology: Topology, now: Sample, before: Sample | undefined): readonly RegionView[] {
  return topology.regions.map((plan) => {
    const [first] = plan.copies;
    const home = first === undefined ? '' : nodeName(topology, first);
    const placed = placedView(topology, plan, now.statuses);
    const load = loadView(topology, plan, now.statuses);
    // On another realm's nodes, the log of a merged realm has no space for players.
    const merged = isOfMergedRealm(topology, plan) && { isAnswering: now.statuses.has(placed.primary ?? '') };
    return { ...regionView(plan.name, home, now, before), ...merged, ...placed, ...zoneView(topology, plan), ...load };
  });
}

/** A node that is still catching up or filling a copy can't make up for the loss of another. */
function unreliableNodes({ nodes }: Topology, { statuses }: Sample): ReadonlySet<number> {
  const isReliable = (status: NodeStatus | undefined): boolean =>
    status?.ready === true &&
    status.seesMajority &&
    [...status.groups, ...status.copies].every(({ role }) => role !== 'learner' && role !== 'blank');
  return new Set(nodes.filter(({ name }) => !isReliable(statuses.get(name))).map(({ id }) => id));
}

/** Returns the node that claims to lead the group in the highest term, with its status. */
export function leaderStatus(
  sample: Pick<Sample, 'statuses'>,
  group: string,
): { readonly node: string; readonly status: GroupStatus } | undefined {
  let best: { readonly node: string; readonly status: GroupStatus } | undefined;
  for (const [node, { groups }] of sample.statuses) {
    const status = groups.find((each) => each.group === group);
    if (status?.role !== 'leader') continue;
    if (best === undefined || status.term > best.status.term) best = { node, status };
  }
  return best;
}

function nodeView(topology: Topology, facts: NodeFacts, now: Sample): NodeView {
  const status = now.statuses.get(facts.name);
  const isSilent = facts.condition === 'up' && status === undefined;
  // A node without a supervisor may still run.
  const isAlone = facts.condition === 'away' && status !== undefined;
  const plan = topology.nodes.find(({ name }) => name === facts.name);
  return {
    ...facts,
    ...(isAlone ? { condition: 'up', pid: status.pid, cause: undefined } : {}),
    ...(isSilent ? { condition: 'silent' } : {}),
    kind: plan?.kind ?? 'global',
    playersAt:
      plan?.kind === 'region'
        ? playersAddress({ host: plan.host, httpPort: status?.playersPort ?? plan.httpPort })
        : undefined,
    ...(plan?.url !== undefined && { url: plan.url }),
    residentBytes: status?.residentBytes,
    loopLateMsMax: status?.loopLateMsMax,
    standing: standingOf(topology, facts, now.statuses),
    seesMajority: status?.seesMajority ?? true,
    ...(plan?.isGateway === true && { isGateway: true }),
    ...(plan?.isCombined === true && { isCombined: true }),
    ...(plan?.isDraining === true && { isDraining: true }),
    ...(status !== undefined && lacksHub(topology, status) && { lacksHub: true }),
  };
}

/** Returns the reports of a group's members that have answered. */
export function memberStatuses({ statuses }: Pick<Sample, 'statuses'>, group: string): readonly GroupStatus[] {
  return [...statuses.values()].flatMap((status) => status.groups.filter((each) => each.group === group));
}

function groupView(
  topology: Topology,
  { name: group, members }: GroupPlan,
  now: Sample,
  nodes: readonly NodeView[],
): GroupView {
  const leader = leaderStatus(now, group);
  const statuses = memberStatuses(now, group);
  const isSilent = (id: NodeId | undefined): boolean =>
    id !== undefined && nodes.some(({ name, condition }) => condition === 'silent' && name === nodeName(topology, id));
  const mayBeLed = (): boolean =>
    statuses.some((status) => isSilent(status.leader)) || members.filter(isSilent).length >= majority(members.length);
  const highest = (pick: (status: GroupStatus) => number): number =>
    statuses.reduce((most, status) => Math.max(most, pick(status)), 0);
  return {
    group,
    leader: leader?.node,
    ...(leader === undefined && mayBeLed() && { mayHaveLeader: true }),
    term: leader?.status.term ?? highest((status) => status.term),
    commit: leader?.status.commit ?? highest((status) => status.commit),
    waiting: statuses.reduce((sum, status) => sum + status.waiting, 0),
    members: members.map((id) => {
      const name = nodeName(topology, id);
      const member = leader?.status.members.find((each) => each.node === id);
      return { name, lag: now.statuses.has(name) ? member?.lag : undefined };
    }),
  };
}

function regionView(
  region: string,
  home: string,
  now: Sample,
  before: Sample | undefined,
): Omit<RegionView, keyof PlacedView> {
  const holder = [...now.statuses.keys()].find((node) => spaceOf(region, now.statuses.get(node)));
  const space = holder === undefined ? undefined : spaceOf(region, now.statuses.get(holder));
  const ticksOf = (status: NodeStatus): number => spaceOf(region, status)?.ticks ?? 0;
  return {
    region,
    isAnswering: space !== undefined,
    players: space?.players ?? 0,
    ticksPerSecond: holder === undefined ? 0 : rate(holder, ticksOf, now, before),
    tickMsMax: space?.tickMsMax ?? 0,
    ...(space?.instances && { instances: space.instances }),
    ...trafficOf(home, now, before),
  };
}

/** A realm that is cut off may differ from the others. Maintenance that keeps somebody out counts first. */
function doorIn(statuses: Statuses): Pick<WorldView, 'maintenance' | 'lowestVersion'> {
  const gateways = [...statuses.values()].flatMap(({ gateway }) => gateway ?? []);
  const known = gateways.flatMap(({ maintenance }) => maintenance ?? []);
  const maintenance = known.find(({ isOn }) => isOn) ?? known[0];
  const lowestVersion = gateways.find((each) => each.lowestVersion !== undefined)?.lowestVersion;
  return { ...(maintenance && { maintenance }), ...(lowestVersion && { lowestVersion }) };
}

function gatewayViews({ nodes, regions }: Topology, now: Sample, before: Sample | undefined): readonly GatewayView[] {
  return nodes
    .filter(({ id, kind }) => kind === 'region' && regions.every(({ copies }) => copies[0] !== id))
    .map(({ name }) => gatewayView(name, now, before));
}

function gatewayView(name: string, now: Sample, before: Sample | undefined): GatewayView {
  const { connections = 0, players = 0 } = now.statuses.get(name)?.gateway ?? {};
  const isAnswering = now.statuses.has(name);
  return { gateway: name, isAnswering, links: connections, players, ...trafficOf(name, now, before) };
}

/** Returns the player traffic of this node's gateway. */
function trafficOf(
  node: string,
  now: Sample,
  before: Sample | undefined,
): Pick<GatewayView, 'bytesOutPerSecond' | 'bytesInPerSecond' | 'framesSkipped'> {
  return {
    bytesOutPerSecond: rate(node, ({ gateway }) => gateway?.bytesOut ?? 0, now, before),
    bytesInPerSecond: rate(node, ({ gateway }) => gateway?.bytesIn ?? 0, now, before),
    framesSkipped: now.statuses.get(node)?.gateway?.framesSkipped ?? 0,
  };
}

function spaceOf(region: string, status: NodeStatus | undefined): SpaceStatus | undefined {
  return status?.spaces.find((each) => each.region === region);
}

function outcomeRates(now: Sample, before: Sample | undefined): OutcomeCounts {
  const rates = { done: 0, rejected: 0, unavailable: 0, uncertain: 0 };
  for (const node of now.statuses.keys()) {
    for (const kind of ['done', 'rejected', 'unavailable', 'uncertain'] as const) {
      rates[kind] += rate(node, ({ outcomes }) => outcomes[kind], now, before);
    }
  }
  return rates;
}

function answerTimes(now: Sample, before: Sample | undefined): Pick<WorldView, 'answers'> {
  const counts = EDGES_MS.concat(0).map((_, at) => {
    return [...now.statuses.keys()].reduce((sum, node) => {
      return sum + rate(node, ({ gateway }) => gateway?.answers?.counts[at] ?? 0, now, before);
    }, 0);
  });
  if (counts.every((count) => count === 0)) return {};
  return { answers: { p50Ms: quantileMs(counts, 0.5), p99Ms: quantileMs(counts, 0.99) } };
}

/**
 * Returns a counter's growth per second. It uses the node's own clock, because the node may have missed polls. A
 * restarted process counts from zero.
 */
function rate(node: string, counter: (status: NodeStatus) => number, now: Sample, before: Sample | undefined): number {
  const [status, former] = [now.statuses.get(node), before?.statuses.get(node)];
  if (status === undefined || former === undefined) return 0;
  const [count, formerCount] = [counter(status), counter(former)];
  const isAnew = status.uptimeMs < former.uptimeMs || count < formerCount;
  const [grown, ms] = isAnew ? [count, status.uptimeMs] : [count - formerCount, status.uptimeMs - former.uptimeMs];
  return ms === 0 ? 0 : (grown * 1_000) / ms;
}

// The code below computes the lag of the CRDT store's copies. The store has no single order, and so no leader to ask.
// It's pure.

/** A copy's lag is the largest backlog that any other copy reports for it. */
export function storeView(topology: Topology, statuses: Statuses): readonly StoreCopyView[] {
  const stores = [...statuses.values()].flatMap(({ store }) => store ?? []);
  if (stores.length === 0) return [];
  const copies = storeCopies(topology);
  const holders = topology.nodes.filter(({ id }) => copies.includes(id));
  return holders.map(({ id, name }) => {
    const own = statuses.get(name)?.store;
    const lacks = stores.flatMap((store) => store.copies.filter(({ node }) => node === id).map(({ behind }) => behind));
    return {
      name,
      lag: own === undefined ? undefined : Math.max(0, ...lacks),
      isBlank: own !== undefined && own.role !== 'copy',
    };
  });
}

// The code below combines the nodes' reports on primaries, copies and liveness.

/**
 * Any region node may be behind, so use the newest report. Reports are ordered by epoch, then by the epoch that copies
 * are asked to promise.
 */
function placedView(topology: Topology, plan: RegionPlan, statuses: Statuses): PlacedView {
  const placed = newest(plan.number, statuses);
  const losses = placed === undefined ? [] : lossesOf(placed);
  // In the middle of a change, placement counts other copies than the topology has confirmed.
  const counted = ((plan.wanted ?? plan.admitted) === undefined ? undefined : placed?.copies) ?? plan.copies;
  return {
    primary: topology.nodes.find((node) => node.id === placed?.primary)?.name,
    epoch: placed?.epoch ?? 0,
    isSought: placed?.fence !== null,
    ...(placed?.fence && isPlanned(placed.fence) ? { isHandedOver: true } : {}),
    ...(placed && isRecount(placed.fence) ? { copiesNeeded: copiesNeeded(counted, placed.fence) } : {}),
    copies: counted.map((id) => {
      const name = nodeName(topology, id);
      const copy = statuses.get(name)?.copies.find(({ region }) => region === plan.name);
      // A copy that missed the newest epoch measures its lag against a former primary.
      const isOfOld = copy !== undefined && copy.epoch < (placed?.epoch ?? 0);
      const { lagEntries, lagMs, isHealthy = false } = isOfOld ? {} : (copy ?? {});
      const last = copy?.role === 'blank' ? undefined : copy?.last;
      // An empty copy doesn't know its lag, and can't be promoted.
      const isSound = isHealthy && lagEntries !== undefined;
      const { applied, checkpoint: saved } = copy ?? {};
      return { name, lagEntries, lagMs, isHealthy: isSound, last, applied, saved };
    }),
    heard: farthest(plan.name, statuses),
    lost: lostEntries(losses),
    losses,
  };
}

/** Returns the worst standing that any node has read from placement. A verdict needs a majority of the witnesses. */
function standingOf(topology: Topology, { name, condition }: NodeFacts, statuses: Statuses): TrustState | undefined {
  const { id, kind } = topology.nodes.find((node) => node.name === name) ?? {};
  const globals = topology.nodes.filter((node) => canHoldGroups(node) && !topology.lost?.includes(node.id)).length;
  // No witness watches a gateway without copies, so its own answer counts.
  const isUnwatched = topology.regions.every((plan) => holdersOf(plan).every((node) => node !== id));
  const ifSilent = ['down', 'failed', 'away', 'paused'].includes(condition) ? 'failed' : undefined;
  if (kind === 'region' && isUnwatched) return statuses.has(name) ? 'trusted' : ifSilent;
  let standing: TrustState | undefined;
  for (const { placement } of statuses.values()) {
    const known = placement?.nodes.find(({ node }) => node === id);
    if (known === undefined) continue;
    const half = (known.witnesses ?? globals) / 2;
    if (known.failedBy > half) return 'failed';
    if (known.suspectedBy > half) standing = 'suspected';
    else standing ??= 'trusted';
  }
  return standing;
}

function newest(number: number, statuses: Statuses): PlacedRegion | undefined {
  let best: PlacedRegion | undefined;
  for (const { placement } of statuses.values()) {
    const known = placement?.regions.find((region) => region.number === number);
    if (known !== undefined && (best === undefined || isNewer(known, best))) best = known;
  }
  return best;
}

function isNewer(one: PlacedRegion, other: PlacedRegion): boolean {
  if (one.epoch !== other.epoch) return one.epoch > other.epoch;
  return (one.fence?.epoch ?? 0) > (other.fence?.epoch ?? 0);
}

function farthest(region: string, statuses: Statuses): number {
  const copies = [...statuses.values()].flatMap(({ copies: held }) => held.filter((copy) => copy.region === region));
  const places = copies.flatMap((copy) => [copy, ...copy.copies]);
  return places.reduce((most, { last = 0 }) => Math.max(most, last), 0);
}

function rulesView({ statuses }: Sample): Pick<WorldView, 'findings' | 'refusedOrders' | 'riskyRules'> {
  return { findings: foundRules(statuses.values()), ...ordersView([...statuses.values()]) };
}
