// One process of the world: everything a node is made of, put together out of the topology.
//
// `host/run-node.ts` opens the ports and calls `startWorldNode`; tests hand in ports of their own. What is
// peculiar to a kind of node is in its role; links, readiness, status and the end are here.
import { encodePeerMessage } from '../wire/peers/peer.ts';
import { CorruptionError } from '../base/errors.ts';
import type { NodeId } from '../base/id.ts';
import { isLinked, type PlayerListener } from '../runtime/ports.ts';
import { TimeShares } from '../runtime/time-shares.ts';
import { Troubles } from '../runtime/troubles.ts';
import type { ArchivedStatus, NodeAudit, NodeStatus } from '../wire/status/status.ts';
import { findingsIn } from '../world/findings/findings.ts';
import type { MarkedLogs } from './backup/marked-logs.ts';
import { NodeBackup, type NodeBackupOptions } from './backup/node-backup.ts';
import { isClosed } from './backup/timeline.ts';
import { CommonClock } from './clock/common-clock.ts';
import { openGlobalNode } from './global-node.ts';
import { Reconciler } from './core/reconciler.ts';
import { DrainFinisher } from './changes/drain-finisher.ts';
import { TopologyLog } from './changes/topology-log.ts';
import type { ChangeAuthor, TopologyEdit, EditResult } from './core/topology-edits.ts';
import { SteadyClock } from './moments/steady-clock.ts';
import { metricsText } from './monitoring/metrics.ts';
import { missingSecrets, missingWebhookSecrets } from './sagas/missing-secrets.ts';
import { describedWorld, type DescribedWorld } from './calls/described-world.ts';
import { AuditRoom } from './history/audit-room.ts';
import { OutcomeChecks } from './core/outcome-checks.ts';
import { LimitReports } from './monitoring/limit-reports.ts';
import { MomentClock } from './moments/moment-clock.ts';
import { nodeSizes } from './monitoring/node-sizes.ts';
import { listenToPeers } from './peer-listener.ts';
import { findAccount } from './log-ins/find-account.ts';
import { MemoryWatch, type MemoryWatchOptions } from './core/memory-watch.ts';
import { PlayerRoom } from './core/player-room.ts';
import { Preparations } from './core/preparations.ts';
import { networkOf } from './topology/network.ts';
import { isWorldRevised, Releases, type ReleasesOptions, worldRevision } from './core/releases.ts';
import type { NodeProbe } from './node-probe.ts';
import type { WorldNodeOptions, NodeRole, NodeSetting } from './core/node-role.ts';
import { NodeLinks, type NodeLinksOptions, type LinkedSetting } from './links/node-links.ts';
import { watchUse } from './links/node-use.ts';
import { RecentMax } from '../base/recent-max.ts';
import { nextTickMs } from '../base/ticks.ts';
import { RealmReturns } from './realms/realm-returns.ts';
import { openRegionNode } from './region-node.ts';
import { logsWithoutSanctions } from './restore/later-access.ts';
import { unerasedLogs } from './restore/later-erasures.ts';
import { isInLog, isSparse } from './topology/topology-mode.ts';
import { holdersOf } from './topology/growth.ts';
import { KnownTopology, lostSentence } from './topology/lineage.ts';
import { featuresNow } from './topology/log-rules.ts';
import { lastRestoreOf } from './topology/rewind.ts';
import { worldGroupOf } from './topology/sites.ts';
import { runsStore } from './topology/store-plan.ts';
import { ageOf, findNode, lostIn, nodeName, nodePlan, type Topology } from './topology/topology.ts';
import { validateTopology } from './topology/topology-rules.ts';
import { watchEngine } from './core/watch-engine.ts';
import { HistoryKeeper } from './history/history-keeper.ts';
import { canHoldGroups } from '../wire/topology/node-kinds.ts';
import { combineRoles } from './combined-node.ts';
import { alertsOf, orderAlertsIn } from '../world/findings/order-alerts.ts';
import { undrainedShards } from './topology/homes.ts';
import { type MergedNames, type RealmSurvey, surveyMerge } from './changes/realm-survey.ts';
import { guardOnlyCopies } from './core/only-copies.ts';

const READY_POLL_MS = 10;
const LATENESS_PERIOD_MS = 100;
const OUTDATED = 'this node has missed a publish. It serves nobody until its supervisor has fetched the code';

/** A running node. `startWorldNode` returns it. */
export interface WorldNode {
  /** The listener to pass to the WebSocket adapter. It's `undefined` on global nodes, where no players connect. */
  readonly players: PlayerListener | undefined;
  /** Returns whether the node is ready to serve. */
  isReady(): boolean;
  /** Resolves when the node is ready for the first time, or needs published code from its supervisor. */
  whenReady(): Promise<void>;
  /** Names the logs that haven't applied the world's first `count` erasures. */
  unerasedLogs(count: number): Promise<readonly string[]>;
  /** Names the logs that lack some of the world's sanctions, or don't answer. */
  logsWithoutSanctions(): Promise<readonly string[]>;
  /** Begins a moment for a one-time backup. A node that can't back up returns `undefined`. */
  markMoment(moment: number): Promise<MarkedLogs> | undefined;
  /** Returns the node's status, as `/v1/status` shows it. */
  status(): NodeStatus;
  /** Returns the node's status as Prometheus metrics. */
  metrics(): string;
  /** Carries out an operator's request from the supervisor, if it applies to this node. */
  operate(message: unknown): void;
  /** Returns this node's players for the dashboard. Only a supervisor may call it. It's `undefined` on global nodes. */
  readonly share: NodeRole['share'];
  /** Returns the dashboard's views of the world's maps, under the same conditions as `share`. */
  readonly maps: NodeRole['maps'];
  /**
   * Runs a query on this node's own copy of a log. Only a supervisor may call it. It's `undefined` on nodes without
   * groups.
   */
  readonly read: NodeRole['read'];
  /**
   * Returns the audit of this node's copies. With `fresh`, it waits for a new count. Otherwise it returns the latest
   * count with its age.
   */
  audit(fresh: boolean): Promise<NodeAudit>;
  /**
   * Switches to a later topology of this world. Returns the topology that the node now uses. If `later` is no such
   * topology, it returns `undefined` and changes nothing.
   */
  adopt(later: unknown): Topology | undefined;
  /** Says whether another world has taken this one's place. The node then serves no player. */
  isClosed(): boolean;
  /** Returns the topology that the node uses now. */
  topology(): Topology;
  /** Changes the topology through its log, for all nodes. */
  changeTopology(edit: TopologyEdit, author?: ChangeAuthor): Promise<EditResult>;
  /** Counts what the merge of one realm into another would move and leave behind. */
  surveyMerge(names: MergedNames): Promise<RealmSurvey | undefined>;
  /** Announces that the whole world is stopping, so that nodes which leave don't count as failed. Call `stop` next. */
  worldEnds(): void;
  /** Hands the logs that this node leads to other nodes, and goes on running. Resolves to whether none is left. */
  handOver(): Promise<boolean>;
  /** Performs one step of moving a group's log to or from an external service. Only global nodes have it. */
  readonly moveLog: NodeRole['moveLog'];
  /** Makes a call for an operator or a studio's service. It's `undefined` on global nodes. */
  readonly call: NodeRole['call'];
  /** Checks a webhook, and makes its command. It's `undefined` on global nodes. */
  readonly webhook: NodeRole['webhook'];
  /** Answers a browser whose player logs in through another service. It's `undefined` on global nodes. */
  readonly logInPages: NodeRole['logInPages'];
  /**
   * Pauses calls that the next code would misread, until `become`. Resolves once none of them is running. It's
   * `undefined` on global nodes.
   */
  readonly hold: NodeRole['hold'];
  /**
   * Lets players call the world's current features, and resumes the calls that `hold` paused. It's `undefined` on
   * global nodes.
   */
  readonly become: NodeRole['become'];
  /**
   * Builds what upcoming rules need, while the logs keep running under their current rules. Resolves when that is done.
   */
  prepare(): Promise<void>;
  /**
   * Returns a JSON description of the calls that players may make. Returns `undefined` on global nodes, or if the
   * description is too long.
   */
  describedCalls(): string | undefined;
  /**
   * Stops the node gracefully. It hands over leadership and regions, sends players to other gateways, and closes
   * connections and files. This takes about one election at most, or one second if a region finds no new primary
   * immediately.
   */
  stop(): Promise<void>;
}

/**
 * Starts one node of a world inside your own program. Check the topology with `validateTopology` first, because it must
 * have no faults. `version` is the release that the node reports. Only BlueMarble's simulator passes `probe`.
 */
export function startWorldNode(given: WorldNodeOptions, version: string, probe: NodeProbe = {}): WorldNode {
  const parts: SharedParts = sharedParts(given, version, probe, {
    route: () => role.route,
    groups: () => role.groupStatuses(),
    adopt: (later) => adoptIn(parts, role, later),
    closed: () => role.adoptTopology(),
  });
  const { setting, known, common, preparations, outcomeChecks, playerRoom, topologyLog, links, reconciler } = parts;
  const { node, ports, troubles } = setting;
  const { clock } = ports;
  const { name } = nodePlan(known.now, node);
  const role: NodeRole = openRole(setting, probe);
  const { share, maps, read, moveLog, call, webhook, logInPages, hold, become } = role;
  const startedAtMs = clock.monotonicMs();
  const lateness = watchLateness(setting);
  const archive = watchArchive(setting, role);
  const audit = ports.machine.disk && new AuditRoom({ clock, troubles, look: ports.machine.disk });
  const take = ports.machine.reachedLimits;
  const limits = take && new LimitReports({ ...ports, troubles, take });
  listenToPeers(parts, role, probe);
  common.start();
  for (const part of [parts.moment, parts.backup]) part?.adopt();
  role.start();
  topologyLog.start();
  for (const source of [new DrainFinisher(setting, role), new RealmReturns(setting, role)]) reconciler.add(source);
  reconciler.wake();
  const history = ports.history && new HistoryKeeper(setting, role, ports.history, links.requests);
  outcomeChecks.start();
  given.ports.peers.restWhile?.(watchUse(clock, role.players, outcomeChecks));
  playerRoom.start(() => nodeSizes(setting, role));
  setting.memory.start();
  audit?.start();
  const status = (): NodeStatus => statusOf(parts, role, { lateness, archive, audit, version, startedAtMs });
  return {
    players: role.players,
    ...readiness(parts, role),
    ...restoreChecks(parts, role),
    metrics: () => metricsText(status(), known.now),
    operate: (message) => role.operate(message),
    ...{ status, share, maps, read, moveLog, call, webhook, logInPages, hold, become },
    prepare: () => preparations.prepare(),
    describedCalls: () =>
      role.players === undefined ? undefined : describedWorld({ topology: known.now, ...codeNow(given) }),
    handOver: () => role.handOver(),
    worldEnds: () => endWorld(parts, role),
    adopt: (later) => adoptGiven(parts, role, later),
    topology: () => known.now,
    ...topologyChanges(parts, role),
    markMoment: (moment) => parts.backup?.markMoment(moment),
    audit: async (fresh) => ({ name, world: given.topology.world, groups: await role.audit(fresh) }),
    async stop() {
      setting.memory.stop();
      for (const part of [reconciler, history, topologyLog, lateness, archive, audit, playerRoom, preparations, common])
        part?.stop();
      await (parts.backup?.stop(() => role.stop()) ?? role.stop());
      for (const part of [outcomeChecks, limits, links, parts.moment, setting.releases]) part?.stop();
      await ports.peers.close();
    },
  };
}

function readiness(parts: SharedParts, role: NodeRole): Pick<WorldNode, 'isReady' | 'isClosed' | 'whenReady'> {
  return {
    isReady: () => isReady(parts.setting, role),
    isClosed: () => isClosed(parts.setting),
    whenReady: () => pollUntilReady(parts, role),
  };
}

function restoreChecks(parts: SharedParts, role: NodeRole): Pick<WorldNode, 'unerasedLogs' | 'logsWithoutSanctions'> {
  return {
    unerasedLogs: (count) => unerasedLogs(count, role.route, parts.known.now),
    logsWithoutSanctions: () => logsWithoutSanctions(role.route, parts.known.now),
  };
}

function endWorld({ backup }: SharedParts, role: NodeRole): void {
  // All nodes still run now, so every log can commit its last marker.
  backup?.beginLastMoment();
  role.worldEnds?.();
}

function openRole(setting: LinkedSetting, probe: NodeProbe): NodeRole {
  const plan = nodePlan(setting.topology, setting.node);
  if (!canHoldGroups(plan)) return openRegionNode(setting, probe.region);
  const global = openGlobalNode(setting, probe.global);
  return plan.kind === 'global' ? global : combineRoles(setting, global, openRegionNode(setting, probe.region));
}

function adoptGiven(parts: SharedParts, role: NodeRole, later: unknown): Topology | undefined {
  const adopted = adoptIn(parts, role, later);
  if (adopted !== undefined) parts.topologyLog.given(adopted);
  return adopted;
}

/** Gives a later topology to every part of the node, in one step of the event loop. */
function adoptIn(
  { setting, known, outcomeChecks, topologyLog, links, moment, backup }: SharedParts,
  role: NodeRole,
  later: unknown,
): Topology | undefined {
  const { node, ports, troubles, releases } = setting;
  const gone = known.learn(later);
  if (gone === undefined) return undefined;
  for (const id of [...gone, ...(known.now.lost ?? [])]) troubles.end(`link ${id}`);
  for (const id of gone) outcomeChecks.forget(id);
  const lost = lostIn(known.now).find(({ id }) => id === node);
  if (lost !== undefined) ports.fail(new CorruptionError(lostSentence(lost.name)));
  ports.incarnations.adopt(known.now);
  ports.adopted?.(known.now);
  links.adopt();
  moment.adopt();
  backup?.adopt();
  role.adoptTopology();
  releases?.adopt();
  topologyLog.adopted();
  return known.now;
}

/** The parts of a node that exist only after the shared ones. */
interface LaterParts {
  route(): NodeRole['route'];
  readonly groups: NodeRole['groupStatuses'];
  readonly adopt: (later: Topology) => Topology | undefined;
  readonly closed: () => void;
}

interface SharedParts {
  readonly topologyLog: TopologyLog;
  readonly reconciler: Reconciler;
  readonly links: NodeLinks;
  readonly setting: LinkedSetting;
  readonly known: KnownTopology;
  readonly common: CommonClock;
  readonly moment: MomentClock;
  readonly backup: NodeBackup | undefined;
  readonly preparations: Preparations;
  readonly outcomeChecks: OutcomeChecks;
  readonly playerRoom: PlayerRoom;
}

/** Makes the parts that every kind of node has, and that its role needs. */
function sharedParts(
  given: WorldNodeOptions,
  version: string,
  { trustsOwnClock, keepsTopologyFile, threw, printed, backup: limits }: NodeProbe,
  later: LaterParts,
): SharedParts {
  const { node } = given;
  const own = given.ports.clock;
  const live = given.studio?.live;
  // Revision 0 of a topology means that the log decides, but hasn't answered yet.
  const first = given.isApart || keepsTopologyFile ? given.topology : { revision: 0, ...given.topology };
  const known = new KnownTopology(first, node, live);
  // Before all else that follows it: they read the topology.
  live?.watch(() => known.hold(live.logs));
  const troubles = new Troubles(own);
  const closed = (other: NodeId): void => {
    troubles.end(`link ${other}`);
    releases?.lost(other);
  };
  const clocks = linksAndClocks(given, troubles, { known, live, closed, adopt: later.adopt });
  const { links, common, moment, ...steady } = clocks;
  const { peers, requests, fence } = links;
  const guarded = guardOnlyCopies(given.ports, node, () => known.now);
  const ports = { ...given.ports, ...guarded, peers, clock: trustsOwnClock === true ? own : common.clock };
  const releases = releasesFor(given, { peers, fence, known, troubles, release: version });
  const preparations = preparationsFor(ports, { self: node, known, releases });
  const outcomeChecks = outcomeChecksFor(ports, { self: node, known, troubles });
  // Only groups hold what every new player adds to.
  const toGateways = canHoldGroups(nodePlan(known.now, node)) ? links.toGateways.bind(links) : undefined;
  const playerRoom = new PlayerRoom({
    ...ports,
    troubles,
    toGateways,
    shards: () => undrainedShards(known.now).map(({ number }) => number),
  });
  const topologyLog = new TopologyLog({
    ...ports,
    self: node,
    route: () => later.route(),
    topology: () => known.now,
    adopt: (topology) => later.adopt(topology) !== undefined,
    faultsOf: (topology) => validateTopology(topology, featuresNow(given)),
    file: given.topologyFile ?? given.topology,
    mayFound: () => keepsTopologyFile !== true || isSparse(known.now),
    leads: () => later.groups().some(({ group, role }) => role === 'leader' && group === worldGroupOf(known.now)?.name),
  });
  const reconciler = new Reconciler({ ...ports, troubles, isActive: () => isInLog(known.now) });
  topologyLog.watch(() => reconciler.wake());
  const forBackup = { ...steady, moment, troubles, topologyLog, limits, requests, closed: later.closed };
  const backup = backupFor(given, forBackup, known);
  const parts = { topologyLog, reconciler, links, moment, backup, preparations, outcomeChecks, playerRoom };
  const keepers = linkedKeepers(ports.peers, { self: node, known, releases });
  const shares = timeSharesFor(ports.clock, keepers, later, known);
  const memory = new MemoryWatch({ ...ports, ...keepers, troubles, node, topology: () => known.now });
  const setting = settingOf({ ...given, ...parts, shares, memory, ports, troubles, releases, threw, printed }, known);
  countOrdersAfresh(setting);
  return { ...parts, setting, known, common };
}

function timeSharesFor(
  clock: NodeSetting['ports']['clock'],
  { linked, send }: Pick<MemoryWatchOptions, 'linked' | 'send'>,
  later: LaterParts,
  known: KnownTopology,
): TimeShares {
  return new TimeShares({
    clock,
    findAccount: (player, found) => findAccount(later.route(), known.now, player, found),
    tell(bills) {
      for (const id of linked()) send(id, encodePeerMessage({ kind: 'time-bills', bills }));
    },
  });
}

/** Reaches the linked nodes that keep logs, once players have shares. */
function linkedKeepers(
  peers: NodeSetting['ports']['peers'],
  o: Pick<NodeSetting, 'releases'> & {
    readonly self: NodeId;
    readonly known: KnownTopology;
  },
): Pick<MemoryWatchOptions, 'linked' | 'send'> {
  const { self, known } = o;
  const linked = (): readonly NodeId[] => {
    // A mere gateway stores nothing for players.
    if (nodePlan(known.now, self).isGateway === true || !isWorldRevised(o, 'player-shares')) return [];
    const others = known.now.nodes.filter(({ id, isGateway }) => id !== self && isGateway !== true);
    return others.map(({ id }) => id).filter((id) => isLinked(peers, id));
  };
  const send = (to: NodeId, frame: Uint8Array): void => {
    peers.send(to, frame);
    peers.flush();
  };
  return { linked, send };
}

function backupFor(
  given: WorldNodeOptions,
  parts: Pick<
    NodeBackupOptions,
    'clock' | 'isClockChecked' | 'moment' | 'troubles' | 'topologyLog' | 'limits' | 'requests' | 'closed'
  >,
  known: KnownTopology,
): NodeBackup | undefined {
  const { openBucket } = given.ports;
  const world = { self: given.node, topology: () => known.now, hasStore: runsStore(given) };
  return openBucket && new NodeBackup({ ...given.ports, ...parts, ...world, openBucket });
}

/** Code that is published a second time is still loaded, and has its old counts. */
function countOrdersAfresh(setting: NodeSetting): void {
  const restart = (): void => alertsOf(featuresNow(setting))?.restart(setting.ports.clock.wallMs());
  restart();
  setting.studio?.live?.watch(restart);
}

/** What players call now, and what is known of its code. */
function codeNow(given: WorldNodeOptions): Omit<DescribedWorld, 'topology'> {
  const { studio } = given;
  const { digest } = studio?.live ?? studio ?? {};
  return {
    features: featuresNow(given),
    answers: () => (digest === undefined ? undefined : studio?.answers?.(digest)),
  };
}

function statusOf(
  { setting, known: { now }, links, backup }: SharedParts,
  role: NodeRole,
  o: {
    readonly lateness: { read(): number };
    readonly archive: ReturnType<typeof watchArchive>;
    readonly audit: AuditRoom | undefined;
    readonly version: string;
    readonly startedAtMs: number;
  },
): NodeStatus {
  const { ports, node, troubles } = setting;
  const { clock, machine } = ports;
  const heap = machine.heap?.();
  const { name, kind } = nodePlan(now, node);
  return {
    node,
    name,
    kind,
    world: now.world,
    version: o.version,
    pid: machine.pid,
    uptimeMs: clock.monotonicMs() - o.startedAtMs,
    ready: isReady(setting, role),
    residentBytes: machine.residentBytes(),
    processorMs: machine.processorMs?.(),
    findings: findingsIn(featuresNow(setting)),
    ...orderAlertsIn(featuresNow(setting)),
    ruleCosts: machine.ruleCosts?.(),
    heapBytes: heap?.liveBytes,
    heapBytesMax: heap?.limitBytes,
    auditLogBytes: o.audit?.room?.auditLogBytes,
    diskFreeBytes: o.audit?.room?.freeBytes,
    oldestAsideMs: o.audit?.room?.oldestAsideMs,
    loopLateMsMax: o.lateness.read(),
    ...links.status(),
    replaced: ageOf(now),
    revision: now.revision,
    isRevised: true,
    engineRevision: worldRevision(setting),
    restore: lastRestoreOf(now),
    staleLogIns: role.staleLogIns?.() ?? 0,
    groups: role.groupStatuses(),
    gateway: role.gatewayStatus(),
    spaces: role.spaceStatuses(),
    copies: role.copyStatuses(),
    store: role.storeStatus?.(),
    archive: o.archive?.status(),
    backup: backup?.status(),
    isBackupEncrypted: setting.ports.isBackupEncrypted?.(),
    outcomes: role.outcomeCounts(),
    seesMajority: role.seesMajority(),
    placement: role.placementStatus(),
    troubles: [...troublesOf(setting), ...troubles.list()],
  };
}

/** These parts need each other: the links carry the moment, which follows the clock that the links compare. */
function linksAndClocks(
  { node: self, ports }: WorldNodeOptions,
  troubles: Troubles,
  o: Pick<NodeLinksOptions, 'known' | 'live' | 'closed' | 'adopt'>,
): Pick<SharedParts, 'links' | 'common' | 'moment'> & Pick<NodeBackupOptions, 'clock' | 'isClockChecked'> {
  const isGateway = (node: NodeId): boolean => findNode(o.known.now, node)?.isGateway === true;
  const moment: MomentClock = new MomentClock({
    get clock() {
      return steady.clock;
    },
    isTicking: () => o.known.now.backup !== undefined && !isGateway(self),
    isChecked: () => isClockChecked(),
  });
  const links = new NodeLinks({ ...ports, ...o, self, moments: { moment, logger: ports.logger, isGateway } });
  const common: CommonClock = new CommonClock({
    own: ports.clock,
    peers: links.peers,
    troubles,
    get others() {
      return links.clocks;
    },
    takes: (from, answer) => steady.heard(from, answer),
  });
  const topology = (): Topology => o.known.now;
  const steady: SteadyClock = new SteadyClock({
    self,
    common: common.clock,
    machine: ports.clock,
    peers: links.peers,
    troubles,
    topology,
  });
  const isClockChecked = (): boolean => common.isChecked && steady.check();
  return { links, common, moment, clock: steady.clock, isClockChecked };
}

function settingOf(setting: LinkedSetting, known: KnownTopology): LinkedSetting {
  return {
    ...setting,
    get topology() {
      return known.now;
    },
  };
}

/** Nodes that are started together have the same rules. */
function releasesFor(
  given: WorldNodeOptions,
  {
    known,
    ...parts
  }: Pick<ReleasesOptions, 'peers' | 'fence' | 'release' | 'troubles'> & { readonly known: KnownTopology },
): Releases | undefined {
  if (given.isApart !== true && given.mayOpen !== true) return undefined;
  return new Releases({
    ...given,
    isTogether: given.isApart !== true && networkOf(known.now) === undefined,
    get topology() {
      return known.now;
    },
    self: given.node,
    clock: given.ports.clock,
    ...parts,
  });
}

function preparationsFor(
  { clock, fail, peers }: NodeSetting['ports'],
  {
    self,
    known,
    releases,
  }: { readonly self: NodeId; readonly known: KnownTopology; readonly releases: Releases | undefined },
): Preparations {
  return new Preparations({ self, clock, fail, peers, releases, holders: (log) => holdersIn(known.now, log) });
}

function outcomeChecksFor(
  { clock, fail, logger, openOutcomes: openDisk, peers }: NodeSetting['ports'],
  { self, known, troubles }: Pick<NodeSetting, 'troubles'> & { readonly self: NodeId; readonly known: KnownTopology },
): OutcomeChecks {
  const holders = (log: number): readonly NodeId[] => holdersIn(known.now, log);
  const nameOf = (id: NodeId): string => nodeName(known.now, id);
  return new OutcomeChecks({ self, clock, fail, logger, openDisk, peers, troubles, holders, nameOf });
}

function holdersIn({ groups, regions }: Topology, log: number): readonly NodeId[] {
  const plan = groups.find(({ number }) => number === log) ?? regions.find(({ number }) => number === log);
  return plan === undefined ? [] : holdersOf(plan);
}

function troublesOf(setting: NodeSetting): NodeStatus['troubles'] {
  const { machine, historyTrouble } = setting.ports;
  const secrets = { effects: missingSecrets(setting), webhooks: missingWebhookSecrets(setting) };
  const code = setting.releases?.isOutdated === true ? OUTDATED : undefined;
  return Object.entries({
    code,
    machine: machine.trouble?.(),
    'backup history': historyTrouble?.(),
    ...secrets,
  }).flatMap(([about, text]) => (text === undefined ? [] : [{ about, text, times: 1, lastsMs: 0 }]));
}

function isReady({ releases }: NodeSetting, role: NodeRole): boolean {
  return role.isReady() && releases?.isOutdated !== true;
}

/** A supervisor gives no code to a starting node, and a fenced node can't get ready without that code. */
function pollUntilReady({ setting, links }: SharedParts, role: NodeRole): Promise<void> {
  const { clock } = setting.ports;
  return new Promise((resolve) => {
    const poll = (): void => {
      if (role.isReady() || (links.fence?.ahead.size ?? 0) > 0) resolve();
      else clock.wakeAt(clock.monotonicMs() + READY_POLL_MS, poll);
    };
    poll();
  });
}

/** How late a timer comes is how long whatever ran before it has held everyone up. */
function watchLateness({ ports: { clock } }: NodeSetting): { read(): number; stop(): void } {
  const late = new RecentMax();
  let cancel = (): void => {};
  const wait = (): void => {
    const dueAtMs = nextTickMs(clock.monotonicMs(), LATENESS_PERIOD_MS);
    cancel = clock.wakeAt(dueAtMs, () => {
      const nowMs = clock.monotonicMs();
      late.record(nowMs, nowMs - dueAtMs);
      wait();
    });
  };
  wait();
  return { read: () => late.read(clock.monotonicMs()), stop: () => cancel() };
}

const ABOUT = 'archive';

interface ArchiveWatch {
  status(): readonly ArchivedStatus[];
  stop(): void;
}

/**
 * Tells the archiving which logs this node leads, and the operator how far the archive is behind.
 * `node.ts` runs it where the world has an archive. Nothing here waits for the archive, and nobody for this.
 */
function watchArchive({ ports, troubles }: NodeSetting, role: NodeRole): ArchiveWatch | undefined {
  const { archiving, clock } = ports;
  if (archiving === undefined) return undefined;
  const led = (): readonly string[] => [
    ...role.groupStatuses().flatMap((group) => (group.role === 'leader' ? [group.group] : [])),
    ...role.copyStatuses().flatMap((copy) => (copy.role === 'primary' ? [copy.region] : [])),
  ];
  const watch = watchEngine({
    clock,
    troubles,
    about: ABOUT,
    notify: () => archiving.leads(led()),
    trouble: () =>
      archiving.trouble &&
      `can't write to the archive: ${archiving.trouble}. Players are not affected, and the archive catches up later`,
  });
  watch.start();
  return {
    status: () => led().flatMap((log) => archiving.standing(log) ?? []),
    stop() {
      watch.stop();
      archiving.stop();
    },
  };
}

function topologyChanges(
  { topologyLog, known }: SharedParts,
  { route }: NodeRole,
): Pick<WorldNode, 'changeTopology' | 'surveyMerge'> {
  const changeTopology: WorldNode['changeTopology'] = (edit, author) => topologyLog.change(edit, author);
  return { changeTopology, surveyMerge: (names) => surveyMerge(route, known.now, names) };
}
