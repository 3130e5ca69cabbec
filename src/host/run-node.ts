// Assembles one node of a world: it opens the machine's ports, and starts the node's services on them.
//
// `cli/node.ts` calls it.
import { cellOf, PARCEL_RESOLUTION } from '../adapters/earth/land.ts';
import { answerOfSupervisor } from '../adapters/node/processes/control.ts';
import { openIssuers } from '../adapters/issuers/open-issuers.ts';
import { AuditHistoryFiles } from '../adapters/node/audit/audit-history.ts';
import { hasLostAuditEnd, recordAuditEnds } from '../adapters/node/audit/audit-log-ends.ts';
import { systemClock } from '../adapters/node/clock.ts';
import {
  claimDataFolder,
  incarnationFile,
  isAuditUnfinished,
  keepTopology,
  markAuditFinished,
  markAuditUnfinished,
} from '../adapters/node/files/data-folder.ts';
import { diskRoom } from '../adapters/node/files/disk.ts';
import { openTap } from '../adapters/node/files/drill-files.ts';
import { keepFolderOutOfGit } from '../adapters/node/files/keep-out-of-git.ts';
import { folderOf, pathIn } from '../adapters/node/files/paths.ts';
import { hasFile } from '../adapters/node/files/process-files.ts';
import { openSecrets, systemEntropy } from '../adapters/node/keys/secrets.ts';
import { openLogger, type OwnedLogger } from '../adapters/node/log.ts';
import { FaultGate } from '../adapters/node/peers/fault-gate.ts';
import type { OpenedPeers } from '../adapters/node/peers/peers.ts';
import type { ParentLink } from '../adapters/node/processes/children.ts';
import { openEffectHost } from '../adapters/node/processes/effect-host.ts';
import { watchHeap } from '../adapters/node/processes/heap.ts';
import { askToEnd, endBroken, endInOrder, endOnFaults } from '../adapters/node/processes/node-exit.ts';
import { loopMs, OWN_PID, processorMs, residentBytes, writeError } from '../adapters/node/processes/own-process.ts';
import { startQueryLimit } from '../adapters/node/processes/query-limit.ts';
import { startRuleMeter } from '../adapters/node/processes/rule-meter.ts';
import { StartError } from '../adapters/node/start-error.ts';
import { takeReachedLimits } from '../base/reached-limits.ts';
import { CHECK_MS_MAX } from '../services/backup/rival-watch.ts';
import { isDrained } from '../services/changes/unfinished-changes.ts';
import type { NodePorts } from '../services/core/node-role.ts';
import { startWorldNode, type WorldNode } from '../services/node.ts';
import { Incarnations } from '../services/topology/incarnations.ts';
import { lostSentence } from '../services/topology/lineage.ts';
import { networkOf } from '../services/topology/network.ts';
import type { NodePlan, Topology } from '../services/topology/topology.ts';
import { setupOf } from '../world/core/world-setup.ts';
import { ReplayWatch } from './audit/line-positions.ts';
import { noteBackupHere } from './backup/own-machine.ts';
import { backupPorts } from './backup/node-uploads.ts';
import { awaitOwedErasures } from './backup/owed-erasures.ts';
import { fetchRestoredLogs } from './backup/restored-node.ts';
import { keepForgetting } from './audit/forgetting.ts';
import { keepIndexing } from './audit/indexing.ts';
import { NodeSkips } from './hangs/node-skips.ts';
import type { NodeAddresses } from './invites/node-addresses.ts';
import { landWhenAsked, type NodeCredentials } from './machines/booting.ts';
import { keepNodeCode, publishAtStart, readWorld } from './node/node-code.ts';
import { archivingTask, enginesOf } from './node/node-engines.ts';
import { portsOf } from './node/node-http.ts';
import type { NodeOptions } from './node/node-options.ts';
import { openLinks, plansOf, proofsOf } from './node/node-peers.ts';
import { type NodeStart, planNodeStart } from './node/node-start.ts';
import { foldersOf } from './node/node-storage.ts';
import { CodeLoader } from './publish/code-loader.ts';
import { heard } from './node/supervisor-messages.ts';
import { pauseUntil } from './core/waits.ts';
import { WORLD_FILE } from './core/world-format.ts';
import { advisingBackup } from './node/damaged-only-copy.ts';

/** After a crash, a node that already serves waits this long for its replay before it reports that it's ready. */
const REPLAY_MS_MAX = 5_000;

/** Resolves once the node is ready. `release` is the version of this program. */
export async function startNode(options: NodeOptions, parent: ParentLink | undefined, release: string): Promise<void> {
  const { topology: written, live, file, passedOver, ...code } = await readWorld(options);
  const { topology, plan, folder, replay, logger, openLastFile } = await claimFolder(written, options, parent);
  keepNodeCode(options, { file, passedOver }, logger);
  const fail = endOnFaults(logger, parent);
  const proofs = await proofsOf(topology, plan, { ...options, isSupervised: parent !== undefined });
  const gate = new FaultGate(logger);
  parent?.listen({ message: (message) => gate.command(message), closed: () => undefined });
  const [store, history] = [incarnationFile(options.data), new AuditHistoryFiles(options.data)];
  const incarnations = new Incarnations({ topology, self: plan.id, store, entropy: systemEntropy });
  const worldFolder = folderOf(options.topologyFile);
  const skips = new NodeSkips({ ...options, worldFolder, live, logger }, topology);
  const peers = await openLinks({ topology, plan, proofs, logger, gate, incarnations, skips });
  const folders = { ...options, worldFolder, isSupervised: isSupervisedIn(worldFolder, parent) };
  if (folders.isSupervised) live.publish = publishAtStart(worldFolder, live.digest);
  const nodePorts: NodePorts = {
    clock: systemClock,
    entropy: systemEntropy,
    logger,
    peers,
    incarnations,
    secrets: openSecrets(proofs.key),
    ...outsidePorts(folders.isSupervised ? worldFolder : undefined),
    machine: machineOf(options, proofs),
    ...foldersOf({ folder: options.data, topology, logger }, plan, history),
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
  const node: WorldNode = advisingBackup({ ...options, topology, plan }, () => startWorldNode(setting, release));
  const more = (): object => ({ code: live.taken, publish: live.publish?.number, ...loader.status });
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
    if ((await history.closeAll()) && isReplayed) finishAudit(options.data);
    folder.release();
  });
  await awaitOwedErasures(worldFolder, { node, clock: systemClock, logger, report: (why) => reportWait(why, parent) });
  // A world that a restore has replaced must let nobody in.
  if (node.topology().backup) await pauseUntil(systemClock, CHECK_MS_MAX, () => !node.status().backup?.isChecking);
  await ports.open();
  startAuditUpkeep(options, node, nodePorts, history);
  await reportReady(node, replay, logger, parent);
}

function finishAudit(folder: string): void {
  recordAuditEnds(folder);
  markAuditFinished(folder);
}

function reportWait(sentence: string, parent: ParentLink | undefined): void {
  if (parent === undefined) writeError(`${sentence}\n`);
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
  logger.log('info', 'ready', { pid: OWN_PID });
  parent?.report({ kind: 'ready', pid: OWN_PID });
}

interface ClaimedFolder extends Omit<NodeStart, 'notes'> {
  readonly plan: NodePlan;
  readonly folder: { release(): void };
  readonly replay: ReplayWatch;
  readonly logger: OwnedLogger;
}

async function claimFolder(
  written: Topology,
  options: NodeOptions,
  parent: ParentLink | undefined,
): Promise<ClaimedFolder> {
  await fetchRestoredLogs(written, { ...options, clock: systemClock, report: (why) => reportWait(why, parent) });
  const { topology, notes, openLastFile } = planNodeStart(written, { ...options, isSupervised: parent !== undefined });
  for (const line of notes) writeError(`${line}\n`);
  const plan = planOf(topology, options);
  const folder = claimDataFolder({ folder: options.data, world: topology.world, node: plan.id });
  const replay = new ReplayWatch({ isNeeded: isAuditUnfinished(options.data) || hasLostAuditEnd(options.data) });
  markAuditUnfinished(options.data);
  noteBackupHere(folderOf(options.topologyFile), topology);
  if (parent === undefined) keepFolderOutOfGit(options.data);
  const logger = openLogger({ file: pathIn(options.data, 'log.jsonl'), name: plan.name });
  return { topology, plan, folder, replay, logger, openLastFile };
}

/** Another program may start a node as its child, without keeping a world's folder. */
function isSupervisedIn(worldFolder: string, parent: ParentLink | undefined): boolean {
  return parent !== undefined && hasFile(pathIn(worldFolder, WORLD_FILE));
}

/** Opens the ports by which a node calls other companies' services, and the supervisor of `folder`. */
function outsidePorts(folder: string | undefined): Pick<NodePorts, 'effects' | 'issuers' | 'askSupervisor'> {
  return {
    effects: openEffectHost(),
    issuers: openIssuers({ clock: systemClock }),
    askSupervisor: folder === undefined ? undefined : (question) => answerOfSupervisor(folder, question),
  };
}

function startAuditUpkeep(options: NodeOptions, node: WorldNode, ports: NodePorts, files: AuditHistoryFiles): void {
  const { data: folder, regionHistory: bytesMax = Infinity } = options;
  const { archiving, clock, logger } = ports;
  const history = { folder, bytesMax, archiving, topology: () => node.topology() };
  void keepForgetting(history, { clock, logger, files, archive: archivingTask(node.topology(), options) });
  void keepIndexing(folder, { clock, logger });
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

/** A node that restarts must know every log that its folder may hold, so the topology goes to disk first. */
function adopted(
  later: Topology,
  o: NodeOptions & { readonly peers: OpenedPeers; readonly ports: NodeAddresses; readonly isSupervised: boolean },
): void {
  keepTopology(o.data, later);
  noteBackupHere(folderOf(o.topologyFile), later);
  o.peers.adopt(plansOf(later));
  o.ports.follow();
  // A supervisor stops a drained node. Without one, the node stops by itself.
  const isOver = later.nodes.some((node) => node.name === o.name && isDrained(later, node));
  if (isOver && !o.isSupervised) askToEnd();
}

function machineOf({ data }: NodeOptions, proofs: NodeCredentials): NodePorts['machine'] {
  return {
    pid: OWN_PID,
    limitQuery: startQueryLimit(systemClock),
    residentBytes,
    processorMs,
    workTimes: () => ({ loopMs: loopMs(), processorMs: processorMs() }),
    ruleCosts: startRuleMeter(),
    heap: watchHeap(),
    reachedLimits: takeReachedLimits,
    disk: () => diskRoom(data),
    trouble: () => proofs.trouble(),
  };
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
