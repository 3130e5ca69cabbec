// `bluemarble node`: one process of a world, with the machine's ports opened for it.
//
// The supervisor starts it, or an operator's own service manager on another machine. It ends in order
// on SIGTERM and SIGINT, and when whoever started it is gone; docs/reference/monitoring.md lists the exit codes.
import { dirname, join, resolve } from 'node:path';
import { performance } from 'node:perf_hooks';

import { cellOf, PARCEL_RESOLUTION } from '../adapters/earth/land.ts';
import { openIssuers } from '../adapters/issuers/open-issuers.ts';
import { AuditHistoryFiles } from '../adapters/node/audit/audit-history.ts';
import { openParentLink, type ParentLink } from '../adapters/node/processes/children.ts';
import { systemClock } from '../adapters/node/clock.ts';
import { catchStrayFaults, trackedLogIns } from '../adapters/node/processes/stray-faults.ts';
import {
  claimDataFolder,
  incarnationFile,
  isAuditUnfinished,
  keepTopology,
  markAuditFinished,
  markAuditUnfinished,
} from '../adapters/node/files/data-folder.ts';
import { diskRoom, lookInto, openDisk, openFolder, setAside } from '../adapters/node/files/disk.ts';
import { openSecrets, systemEntropy } from '../adapters/node/keys/secrets.ts';
import { FaultGate } from '../adapters/node/peers/fault-gate.ts';
import { type HttpOptions, openHttp } from '../adapters/node/http/http.ts';
import { proxiesAt } from '../adapters/node/http/http-calls.ts';
import { openLogger, type OwnedLogger, rareLogger } from '../adapters/node/log.ts';
import { type OpenedPeers, openPeers, type PeerPlan } from '../adapters/node/peers/peers.ts';
import { mayPass, StartError } from '../adapters/node/start-error.ts';
import { openTap } from '../adapters/node/files/drill-files.ts';
import { CorruptionError, ForeignDataError } from '../base/errors.ts';
import { takeReachedLimits } from '../base/reached-limits.ts';
import { openFailedCalls } from '../adapters/node/files/failed-calls.ts';
import { overdueFile } from '../adapters/node/files/overdue-file.ts';
import { type ArchivingTask, startArchiving } from '../host/archive/archiving.ts';
import { awaitOwedErasures } from '../host/backup/owed-erasures.ts';
import { pauseUntil } from '../host/waits.ts';
import { CHECK_MS_MAX } from '../services/backup/rival-watch.ts';
import { withBackupOrders } from '../host/backup/backup-orders.ts';
import { backupPorts } from '../host/backup/node-uploads.ts';
import type { NodeFactsOptions } from '../host/backup/node-facts.ts';
import { hasFile } from '../adapters/node/files/process-files.ts';
import { WORLD_FILE } from '../host/world-folder.ts';
import { keepForgetting } from '../host/forgetting.ts';
import {
  landWhenAsked,
  onceBooted,
  loadNodeCredentials,
  type NodeCredentials,
  requireHosts,
} from '../host/machines/booting.ts';
import {
  isCodeKept,
  keptFeatures,
  type PublishedTo,
  type PublishStep,
  settleCode,
  studioCode,
  takePublished,
} from '../host/code/kept-code.ts';
import { forSupervisors, routesOf, statusFor } from '../host/ask-node.ts';
import { ReplayWatch } from '../host/audit/line-positions.ts';
import { withWriteRequests } from '../host/audit/write-request.ts';
import type { ChangeMessage } from '../host/growth/change-desk.ts';
import { startQueryLimit } from '../adapters/node/processes/query-limit.ts';
import { startRuleMeter } from '../adapters/node/processes/rule-meter.ts';
import { FOREIGN_DATA_ADVICE } from '../host/node-process.ts';
import { type NodeStart, planNodeStart } from '../host/node-start.ts';
import { readTopology } from '../host/topology-file.ts';
import { NodeAddresses } from '../host/invites/node-addresses.ts';
import { networkOf } from '../services/topology/network.ts';
import { readAsDigest, readAsKept } from '../host/code/code-levels.ts';
import { Checkpoints } from '../runtime/checkpoints.ts';
import {
  COPIES_FOLDER,
  COPY_CHECKPOINTS_KEPT,
  COPY_SEGMENT_BYTES,
  type CopyStorage,
  RESTORED,
} from '../runtime/copy-journal.ts';
import { OUTCOMES_FOLDER } from '../runtime/outcomes/outcome-files.ts';
import { watchHeap } from '../adapters/node/processes/heap.ts';
import { Journal } from '../runtime/journal.ts';
import type { LogStep } from '../services/calls/operation.ts';
import type { NodePorts, Storage } from '../services/node-role.ts';
import { isDrained } from '../services/changes/unfinished-changes.ts';
import { warningsOf, withChange } from '../services/changes/changes.ts';
import { Incarnations } from '../services/topology/incarnations.ts';
import { lostSentence } from '../services/topology/lineage.ts';
import { startWorldNode, type WorldNode } from '../services/node.ts';
import { STORE_NAME } from '../services/topology/store-plan.ts';
import { LiveFeatures } from '../services/topology/live-features.ts';
import type { WorldCode } from '../services/topology/log-rules.ts';
import type { NodePlan, Topology } from '../services/topology/topology.ts';
import type { LogIns } from '../wire/accounts/log-ins.ts';
import { setupOf } from '../world/world-setup.ts';
import { stockFeatures, worldFeatures } from '../presets/registry.ts';
import type { Feature } from '../world/feature.ts';
import { version } from './version.ts';
import { keepFolderOutOfGit } from '../adapters/node/files/keep-out-of-git.ts';
import { linkKeyOf } from '../adapters/node/keys/world-key.ts';
import { validGeneration } from '../services/topology/revocations.ts';
import { NodeSkips } from '../host/hangs/node-skips.ts';
import { CodeLoader, type LoadOrder } from '../host/publish/code-loader.ts';
import { whereOf } from '../base/where-of.ts';
import { openEffectHost } from '../adapters/node/processes/effect-host.ts';

/** In order, within so long, or not at all: whoever waits for this process kills it after five. */
const STOP_MS_MAX = 3_000;
/** After a crash, a node that already serves waits this long for its replay before it reports that it's ready. */
const REPLAY_MS_MAX = 5_000;
const EXIT_STOPPED = 0;
const EXIT_STOP_TOOK_TOO_LONG = 1;
const EXIT_CANNOT_START = 2;
/** `EX_SOFTWARE` of sysexits: our own promise broke, and a restart replays the log. */
const EXIT_BROKEN = 70;

export interface NodeOptions {
  readonly topologyFile: string;
  readonly name: string;
  /** The node's own folder. The world's key lies beside the topology file. */
  readonly data: string;
  /** A studio's features, where the world has some. */
  readonly worldFile?: string | undefined;
  /** Of the code that the other nodes run; `undefined`: whoever starts this node sees to that. */
  readonly code?: string | undefined;
  /** Where what is applied is written down, for a drill. */
  readonly tap?: string | undefined;
  /** Nodes without certificates may link with this one, which has some. */
  readonly letsOpenLinks: boolean;
  /** Where players alone are served besides, if it is a region node. */
  readonly playersPort?: number | undefined;
  /** Proxies on other machines that say how they were asked. */
  readonly trustProxy?: readonly string[] | undefined;
  /** How many bytes of its regions' audit logs the node keeps. The default is all. */
  readonly regionHistory?: number | undefined;
  /** Its supervisor keeps a part of the world alone: the world does not end with that. */
  readonly isApart: boolean;
}

/** Runs until the process is asked to end; ends the process itself, with its exit code. */
export async function runNode(options: NodeOptions): Promise<void> {
  const parent = openParentLink();
  parent?.report({ kind: 'begun' });
  try {
    await start(options, parent);
  } catch (cause) {
    const sentence = whyNot(options, cause);
    if (sentence === undefined) throw cause;
    process.stderr.write(`${sentence}\n`);
    await parent?.deliver({ kind: 'failed', sentence, mayPass: mayPass(cause) });
    process.exit(EXIT_CANNOT_START);
  }
}

/** What must be changed before another start makes sense; `undefined` for a fault of ours. */
function whyNot({ data }: NodeOptions, cause: unknown): string | undefined {
  if (cause instanceof StartError) return cause.message;
  if (cause instanceof ForeignDataError) {
    return `The data in ${data} is whole, but this code can't read it (${cause.message}). ${FOREIGN_DATA_ADVICE}`;
  }
  if (!(cause instanceof CorruptionError)) return undefined;
  return `The data in ${data} is damaged (${cause.message}): see "A folder is damaged" in docs/operate/runbook.md.`;
}

type FolderPorts =
  | 'openStorage'
  | 'openCopy'
  | 'openBooks'
  | 'history'
  | 'openOutcomes'
  | 'keepFailedCall'
  | 'followUps'
  | 'openStore'
  | 'setStoreAside'
  | 'setCopyAside';

async function start(options: NodeOptions, parent: ParentLink | undefined): Promise<void> {
  const { topology: written, live, file, ...code } = await readWorld(options);
  const { topology, plan, folder, replay, logger, openLastFile } = claimFolder(written, options, parent);
  const fail = endOnFaults(logger, parent);
  const proofs = await proofsOf(topology, plan, { ...options, isSupervised: parent !== undefined });
  const gate = new FaultGate(logger);
  parent?.listen({ message: (message) => gate.command(message), closed: () => undefined });
  const [store, history] = [incarnationFile(options.data), new AuditHistoryFiles(options.data)];
  const incarnations = new Incarnations({ topology, self: plan.id, store, entropy: systemEntropy });
  const worldFolder = dirname(resolve(options.topologyFile));
  const skips = new NodeSkips({ ...options, worldFolder, live, logger }, topology);
  const peers = await openLinks({ topology, plan, proofs, logger, gate, incarnations, skips });
  const folders = { ...options, worldFolder, isSupervised: isSupervisedIn(worldFolder, parent) };
  const nodePorts: NodePorts = {
    clock: systemClock,
    entropy: systemEntropy,
    logger,
    peers,
    incarnations,
    secrets: openSecrets(proofs.key),
    ...outsidePorts(),
    machine: machineOf(options, proofs),
    ...foldersOf({ folder: options.data, world: topology.world, logger }, plan, history),
    ...(await enginesOf({ topology, stock: setupOf(code.features)?.stock }, options, logger)),
    ...backupPorts({ ...folders, file, history, clock: systemClock, self: plan.id, key: proofs.key, node: () => node }),
    parcelOf: (place) => cellOf(place, PARCEL_RESOLUTION),
    loadLand: landWhenAsked,
    adopted: (later) => adopted(later, { ...options, peers, ports, isSupervised: parent !== undefined }),
    lastFile: openLastFile(),
    fail,
    tap: openTap(options.tap, plan.name),
  };
  const isApart = parent === undefined || options.isApart;
  const setting = { topology, topologyFile: written, ...code, node: plan.id, ports: nodePorts, isApart, mayOpen: true };
  const node: WorldNode = startWorldNode(setting, version());
  const more = (): object => ({ code: live.taken, ...loader.status });
  const ports = portsOf(node, { options: folders, plan, proofs, logger, peers, history }, more);
  const published = { folder: worldFolder, live, node };
  const loader: CodeLoader = new CodeLoader({ ...published, clock: systemClock, ports, peers });
  const takeSkips = (): void => acceptSkips(skips, { node, plan, peers, logger });
  const closed = (): unknown => options.isApart || networkOf(node.topology()) || node.worldEnds();
  parent?.listen({ message: (each) => heard(node, { parent, published, code, loader, takeSkips }, each), closed });
  // Nobody has listened for the supervisor's message so far.
  takeSkips();
  endInOrder(logger, parent, async () => {
    const isReplayed = replay.end();
    await node.stop();
    await ports.close();
    if ((await history.closeAll()) && isReplayed) markAuditFinished(options.data);
    folder.release();
  });
  await awaitOwedErasures(worldFolder, { node, clock: systemClock, logger, report: (why) => reportWait(why, parent) });
  // A world that a restore has replaced must let nobody in.
  if (node.topology().backup) await pauseUntil(systemClock, CHECK_MS_MAX, () => !node.status().backup?.isChecking);
  await ports.open();
  startForgetting(options, node, nodePorts, history);
  await reportReady(node, replay, logger, parent);
}

function reportWait(sentence: string, parent: ParentLink | undefined): void {
  if (parent === undefined) process.stderr.write(`${sentence}\n`);
  else parent.report({ kind: 'waiting', sentence });
}

async function reportReady(
  node: WorldNode,
  replay: ReplayWatch,
  logger: OwnedLogger,
  parent: ParentLink | undefined,
): Promise<void> {
  await node.whenReady();
  void replay.begin(() => node.status(), systemClock);
  // An operator may stop the world as soon as it's up, and then read the audit logs of its groups.
  if (node.status().groups.length > 0) await pauseUntil(systemClock, REPLAY_MS_MAX, () => replay.isOver());
  logger.log('info', 'ready', { pid: process.pid });
  parent?.report({ kind: 'ready', pid: process.pid });
}

interface ClaimedFolder extends Omit<NodeStart, 'notes'> {
  readonly plan: NodePlan;
  readonly folder: { release(): void };
  readonly replay: ReplayWatch;
  readonly logger: OwnedLogger;
}

function claimFolder(written: Topology, options: NodeOptions, parent: ParentLink | undefined): ClaimedFolder {
  const { topology, notes, openLastFile } = planNodeStart(written, { ...options, isSupervised: parent !== undefined });
  for (const line of notes) process.stderr.write(`${line}\n`);
  const plan = planOf(topology, options);
  const folder = claimDataFolder({ folder: options.data, world: topology.world, node: plan.id });
  const replay = new ReplayWatch({ isNeeded: isAuditUnfinished(options.data) });
  markAuditUnfinished(options.data);
  if (parent === undefined) keepFolderOutOfGit(options.data);
  const logger = openLogger({ file: join(options.data, 'log.jsonl'), name: plan.name });
  return { topology, plan, folder, replay, logger, openLastFile };
}

/** Another program may start a node as its child, without keeping a world's folder. */
function isSupervisedIn(worldFolder: string, parent: ParentLink | undefined): boolean {
  return parent !== undefined && hasFile(join(worldFolder, WORLD_FILE));
}

/** Opens the ports by which a node calls other companies' services. */
function outsidePorts(): Pick<NodePorts, 'effects' | 'issuers'> {
  return { effects: openEffectHost(), issuers: openIssuers({ clock: systemClock }) };
}

function startForgetting(options: NodeOptions, node: WorldNode, ports: NodePorts, files: AuditHistoryFiles): void {
  const { data: folder, regionHistory: bytesMax = Infinity } = options;
  const { archiving, clock, logger } = ports;
  const history = { folder, bytesMax, archiving, topology: () => node.topology() };
  void keepForgetting(history, { clock, logger, files, archive: archivingTask(node.topology(), options) });
}

function acceptSkips(
  skips: NodeSkips,
  o: { readonly node: WorldNode; readonly plan: NodePlan; readonly peers: OpenedPeers; readonly logger: OwnedLogger },
): void {
  const { node, plan, peers, logger } = o;
  const holders = skips.refresh(node.topology());
  if (holders.includes(plan.name)) endBroken(logger, 'An entry of this node was skipped, so the node restarts.');
  if (holders.length > 0) peers.reconnect(holders);
}

/** `more` returns what only this process can add to the node's status. */
function portsOf(
  node: WorldNode,
  o: {
    readonly options: NodeOptions & { readonly isSupervised: boolean };
    readonly plan: NodePlan;
    readonly proofs: NodeCredentials;
    readonly logger: OwnedLogger;
    readonly peers: OpenedPeers;
    readonly history: AuditHistoryFiles;
  },
  more: () => object,
): NodeAddresses {
  const { options, plan, proofs, logger } = o;
  const playersPort = node.players === undefined ? undefined : options.playersPort;
  const served = {
    logger,
    routes: {
      ...routesOf(node),
      status: (isSupervisor: boolean) => ({ ...statusFor(node.status(), isSupervisor), ...more(), playersPort }),
    },
    ...(node.players === undefined ? {} : { players: node.players }),
    ...fromOutside(node, options),
    certificate: proofs.players,
  };
  const reads = withWriteRequests(forSupervisors(node, proofs.key), node, o.history);
  const supervisors = withBackupOrders(reads, node, { ...options, key: proofs.key });
  return new NodeAddresses({
    plan,
    playersPort,
    clock: systemClock,
    logger,
    topology: () => node.topology(),
    openHttp: (address) => openHttp({ ...served, ...address, ...(!address.isPublic && { supervisors }) }),
    openLinks: (host) => o.peers.listenAt(host, proofs.secure()),
  });
}

/** A node that restarts must know every log that its folder may hold, so the topology goes to disk first. */
function adopted(
  later: Topology,
  o: NodeOptions & { readonly peers: OpenedPeers; readonly ports: NodeAddresses; readonly isSupervised: boolean },
): void {
  keepTopology(o.data, later);
  o.peers.adopt(plansOf(later));
  o.ports.follow();
  // A supervisor stops a drained node. Without one, the node stops by itself.
  const isOver = later.nodes.some((node) => node.name === o.name && isDrained(later, node));
  if (isOver && !o.isSupervised) process.kill(process.pid, 'SIGTERM');
}

/** What comes by HTTP besides players. */
function fromOutside(
  { call: outside, logInPages }: WorldNode,
  { trustProxy = [] }: NodeOptions,
): Pick<HttpOptions, 'outside' | 'logInPages' | 'proxies'> {
  return { outside, logInPages, proxies: proxiesAt(trustProxy) };
}

/** Of a machine that may just have booted: a supervisor starts the node again by itself, a service manager may not. */
function machineOf({ data }: NodeOptions, proofs: NodeCredentials): NodePorts['machine'] {
  return {
    pid: process.pid,
    limitQuery: startQueryLimit(systemClock),
    residentBytes: () => process.memoryUsage.rss(),
    processorMs,
    workTimes: () => ({ loopMs: performance.eventLoopUtilization().active, processorMs: processorMs() }),
    ruleCosts: startRuleMeter(),
    heap: watchHeap(),
    reachedLimits: takeReachedLimits,
    disk: () => diskRoom(data),
    trouble: () => proofs.trouble(),
  };
}

function processorMs(): number {
  const { user, system } = process.cpuUsage();
  return Math.round((user + system) / 1_000);
}

function proofsOf(
  topology: Topology,
  plan: NodePlan,
  o: NodeOptions & { readonly isSupervised: boolean },
): Promise<NodeCredentials> {
  const folder = dirname(resolve(o.topologyFile));
  const prove = async (): Promise<NodeCredentials> => {
    await requireHosts([plan]);
    return loadNodeCredentials({ folder, topology, name: plan.name, letsPlain: o.letsOpenLinks });
  };
  const note = (line: string): void => void process.stderr.write(line);
  return o.isSupervised ? prove() : onceBooted(prove, { clock: systemClock, note });
}

function archivingTask({ engines, world }: Topology, options: NodeOptions): ArchivingTask | undefined {
  const folders = { worldFolder: dirname(resolve(options.topologyFile)), folder: resolve(options.data) };
  return engines?.archive === undefined ? undefined : { address: engines.archive, world, ...folders };
}

type EnginePorts = 'archiving' | 'cache' | 'openLog' | 'streams';

/** The servers of a studio that the world uses. Each adapter is loaded where it is wanted. */
async function enginesOf(
  { topology, stock }: { readonly topology: Topology; readonly stock: readonly string[] | undefined },
  options: NodeOptions,
  logger: OwnedLogger,
): Promise<Pick<NodePorts, EnginePorts>> {
  const { engines: { cache, events, log } = {}, world } = topology;
  // The topics and the cache of the world before a restore hold its later events.
  const prefix = [world, topology.rewind?.branch?.id ?? []].flat().join('-');
  const task = archivingTask(topology, options);
  const etcd = log === undefined ? undefined : new (await import('../adapters/log/etcd.ts')).Etcd(log, 'awaited');
  return {
    archiving: task && startArchiving({ ...task, stock }, { clock: systemClock, logger }),
    cache:
      cache === undefined
        ? undefined
        : await (await import('../adapters/cache/redis.ts')).openRedisCache(cache, prefix, 'awaited'),
    streams:
      events === undefined
        ? undefined
        : await (await import('../adapters/streams/kafka.ts')).openKafkaStreams(events, prefix, 'awaited'),
    ...(etcd === undefined ? {} : { openLog: (group) => etcd.log(world, group) }),
  };
}

/** What a node keeps in its data folder. */
function foldersOf(
  { folder, world, logger }: DataFolder,
  plan: NodePlan,
  history: AuditHistoryFiles,
): Pick<NodePorts, FolderPorts> {
  return {
    history,
    openStorage: () => openStorage({ folder, world, logger }, plan),
    openCopy: (region) => openCopy({ folder, world, logger }, region),
    openBooks: (group, hasChecksums) =>
      history.open(
        group,
        (cause) => logger.log('error', 'books-not-written', { group, cause: String(cause) }),
        hasChecksums,
      ),
    openOutcomes: () => openFolder(join(folder, OUTCOMES_FOLDER), (sentence) => endBroken(logger, sentence)),
    keepFailedCall: openFailedCalls(folder, (cause) => logger.log('warn', 'call-not-kept', { cause: String(cause) })),
    followUps: overdueFile(folder, logger),
    openStore: () => openCopyFolder(join(folder, STORE_NAME), STORE_NAME, { world, logger }),
    setStoreAside: () => setAside(folder, STORE_NAME),
    setCopyAside: (region) => setAside(join(folder, COPIES_FOLDER), region),
  };
}

/** Whatever fails, here or unseen, ends the process. Work that a studio's code left running is the exception. */
function endOnFaults(logger: OwnedLogger, parent: ParentLink | undefined): (cause: unknown) => void {
  const fail = (cause: unknown): void => {
    if (cause instanceof CorruptionError || cause instanceof ForeignDataError) endForGood(logger, parent, cause);
    else endBroken(logger, cause);
  };
  const rarely = rareLogger(logger);
  catchStrayFaults({
    ofStudio: (cause) => rarely.log('error', 'async-code-threw', { stack: whereOf(cause) }),
    ofEngine: fail,
  });
  return fail;
}

/**
 * All that the nodes of a world must have alike. The code of a studio's features is that which the world keeps
 * beside its topology, whatever the file says by now; where none is kept, the file must be what all nodes have.
 */
async function readWorld({
  topologyFile,
  worldFile,
  code,
}: NodeOptions): Promise<
  WorldCode & { readonly topology: Topology; readonly live: LiveFeatures; readonly file?: NodeFactsOptions['file'] }
> {
  const folder = dirname(resolve(topologyFile));
  const known = (
    features: readonly Feature[],
    digest: string,
    logIns?: LogIns,
  ): WorldCode & { readonly live: LiveFeatures } => {
    const live = new LiveFeatures(features, digest);
    const studio = studioCode(folder, digest);
    // Of a file that is not kept.
    const logInsBy = (code: string): LogIns =>
      trackedLogIns(code === digest && logIns !== undefined ? logIns : (studio.logIns?.(code) ?? {}));
    return { features, studio: { ...studio, logIns: logInsBy, live }, live };
  };
  if (worldFile === undefined) return { topology: readTopology(topologyFile, undefined), ...known(stockFeatures, '') };
  await settleCode(folder);
  const isKept = code !== undefined && isCodeKept(folder, code);
  const own = isKept
    ? { file: worldFile, features: keptFeatures(folder, code), digest: code, logIns: undefined }
    : await (code === undefined ? readAsKept(folder, worldFile) : readAsDigest(worldFile, code));
  if (code !== undefined && own.digest !== code) {
    throw new StartError(
      `${worldFile}, or a module that it imports, is not what this world was started with, and copies that ` +
        'run other code would differ: put the former code back, or stop the world and start it again.',
    );
  }
  return {
    topology: readTopology(topologyFile, own),
    file: own,
    ...known(worldFeatures(own.features), own.digest, own.logIns),
  };
}

/** What the supervisor says: that the world ends, which its own end means too, or what an operator wants. */
function heard(
  node: WorldNode,
  o: {
    readonly parent: ParentLink;
    readonly published: PublishedTo;
    readonly code: WorldCode;
    readonly loader: CodeLoader;
    takeSkips(): void;
  },
  message: unknown,
): void {
  const { parent, published } = o;
  if (typeof message !== 'object' || message === null || !('kind' in message)) return;
  if (message.kind === 'publish') {
    const step = message as PublishStep & { readonly number: number };
    const loaded = step.isSlow === true ? o.loader.load({ ...step, mayLead: true }) : Promise.resolve();
    return void loaded
      .then(() => takePublished(step, published))
      .then((answer) => parent.report({ kind: 'answer', number: step.number, answer: answer ?? null }));
  }
  if (message.kind === 'load') return void o.loader.load(message as LoadOrder);
  if (message.kind === 'skips') return o.takeSkips();
  if (message.kind === 'topology' && 'topology' in message) return void node.adopt(message.topology);
  if (message.kind === 'wish')
    return void changeTopology(node, o, message as ChangeMessage & { readonly number: number });
  if (message.kind === 'log-step') return void stepLog(node, parent, message as LogStep & { readonly number: number });
  if (message.kind !== 'world-ends') return node.operate(message);
  node.worldEnds();
  parent.report({ kind: 'forewarned' });
}

async function changeTopology(
  node: WorldNode,
  { parent, code }: { readonly parent: ParentLink; readonly code: WorldCode },
  asked: ChangeMessage & { readonly number: number },
): Promise<void> {
  const { wish: change, running, mayReturn, renewal, by = 'operator' } = asked;
  const facts = { running, code, mayReturn, renewal, isRevised: node.status().isRevised };
  const result = await node.changeTopology((now) => withChange(now, change, facts), {
    by: String(by),
    change: change.kind,
  });
  const answer = result.kind === 'done' ? { ...result, warnings: warningsOf(result.topology, change, facts) } : result;
  parent.report({ kind: 'answer', number: asked.number, answer });
}

async function stepLog(
  node: WorldNode,
  parent: ParentLink,
  step: LogStep & { readonly number: number },
): Promise<void> {
  parent.report({ kind: 'answer', number: step.number, answer: await node.moveLog?.(step) });
}

function planOf(topology: Topology, { name, topologyFile }: NodeOptions): NodePlan {
  const plan = topology.nodes.find((node) => node.name === name);
  if (plan !== undefined && topology.lost?.includes(plan.id) === true) throw new StartError(lostSentence(name));
  if (plan !== undefined && isDrained(topology, plan))
    throw new StartError(`${name} was drained, and has left the world.`);
  if (plan !== undefined) return plan;
  const names = topology.nodes.map((node) => node.name).join(', ');
  throw new StartError(`${topologyFile} has no node "${name}": name one of ${names}.`);
}

function openLinks(o: {
  readonly topology: Topology;
  readonly plan: NodePlan;
  readonly proofs: NodeCredentials;
  readonly logger: OwnedLogger;
  readonly gate: FaultGate;
  readonly incarnations: Incarnations;
  readonly skips: NodeSkips;
}): Promise<OpenedPeers> {
  const { topology, plan, proofs, logger, gate, incarnations } = o;
  const { key, wire } = proofs;
  // Both ends dial, so that whoever starts last is heard at once and needs not wait for the others'
  // next attempt.
  const wanted = topology.nodes.filter(({ id }) => id !== plan.id);
  return openPeers({
    self: plan.id,
    world: topology.world,
    key: linkKeyOf(key, topology.rewind?.branch?.id),
    listen: { host: plan.host, port: plan.peerPort },
    nodes: plansOf(topology),
    dial: wanted.map(({ id }) => id),
    folders: incarnations,
    skipMark: () => o.skips.mark,
    gate,
    wire,
    logger,
  });
}

/** Whoever is lost is let in by nobody. */
function plansOf(topology: Topology): readonly PeerPlan[] {
  const { nodes, lost = [] } = topology;
  return nodes
    .filter(({ id }) => !lost.includes(id))
    .map(({ id, name, host, peerPort }) => ({
      id,
      name,
      host,
      port: peerPort,
      generationMin: validGeneration(topology, name),
    }));
}

interface DataFolder {
  readonly folder: string;
  readonly world: string;
  readonly logger: OwnedLogger;
}

/** A node that serves players leaves its syncs to the thread pool, so that a slow disk doesn't stop their steps. */
function openStorage({ folder, world, logger }: DataFolder, { kind }: NodePlan): Storage {
  const open = kind === 'global' ? openDisk : openFolder;
  const disk = open(folder, (sentence) => endBroken(logger, sentence));
  const { journal, recovered } = Journal.open(disk);
  if (journal.wasCut) logger.log('warn', 'journal-end-dropped', { folder });
  const damaged = (cause: string): void => logger.log('error', 'checkpoint-damaged', { cause });
  return { journal, recovered, checkpoints: new Checkpoints(disk, { world, damaged }) };
}

/** Its syncs are left to the thread pool: a region must not stand still for the disk of a copy. */
function openCopy({ folder, world, logger }: DataFolder, region: string): CopyStorage {
  const copy = join(folder, COPIES_FOLDER, region);
  if (lookInto(copy + RESTORED).names().length > 0) {
    throw new StartError(
      `A restore of ${region} was cut off, and ${copy} is not yet what it was to be: ` +
        '`bluemarble up` finishes it, and so does `bluemarble restore`, or put all copies in their places.',
    );
  }
  return openCopyFolder(copy, region, { world, logger });
}

function openCopyFolder(folder: string, region: string, { world, logger }: Omit<DataFolder, 'folder'>): CopyStorage {
  const disk = openFolder(folder, (sentence) => endBroken(logger, sentence));
  const { journal, recovered } = Journal.open(disk, { segmentBytes: COPY_SEGMENT_BYTES });
  if (journal.wasCut) logger.log('warn', 'journal-end-dropped', { folder });
  const damaged = (cause: string): void => logger.log('error', 'checkpoint-damaged', { region, cause });
  const options = { keep: COPY_CHECKPOINTS_KEPT, world, damaged };
  return { disk, journal, recovered, checkpoints: new Checkpoints(disk, options) };
}

/** Whatever asks the process to end, it ends once; what hangs does not keep it. */
function endInOrder(logger: OwnedLogger, parent: ParentLink | undefined, stop: () => Promise<void>): void {
  let isEnding = false;
  const end = (cause: string): void => {
    if (isEnding) return;
    isEnding = true;
    logger.log('info', 'leaving', { cause });
    const exit = (code: number): void => {
      void logger.close();
      process.exit(code);
    };
    setTimeout(() => exit(EXIT_STOP_TOOK_TOO_LONG), STOP_MS_MAX);
    stop().then(
      () => exit(EXIT_STOPPED),
      (failure: unknown) => endBroken(logger, failure),
    );
  };
  process.on('SIGTERM', () => end('SIGTERM'));
  process.on('SIGINT', () => end('SIGINT'));
  parent?.listen({ message: () => undefined, closed: () => end('parent-gone') });
}

/** This copy must not go on, and starting it again would not mend it: its data is left as it is. */
function endForGood(
  logger: OwnedLogger,
  parent: ParentLink | undefined,
  cause: CorruptionError | ForeignDataError,
): void {
  logger.log('error', 'must-not-go-on', { cause: cause.message });
  void logger.close();
  process.stderr.write(`${cause.message}\n`);
  const exit = (): never => process.exit(EXIT_CANNOT_START);
  if (parent === undefined) exit();
  else void parent.deliver({ kind: 'failed', sentence: cause.message }).then(exit);
}

function endBroken(logger: OwnedLogger, cause: unknown): never {
  logger.log('error', 'broken', { cause });
  void logger.close();
  process.stderr.write(`${cause instanceof Error ? String(cause.stack) : String(cause)}\n`);
  // Where the disk is full, nothing is left of the lines above.
  openParentLink()?.report({ kind: 'failed', sentence: String(cause) });
  process.exit(EXIT_BROKEN);
}
