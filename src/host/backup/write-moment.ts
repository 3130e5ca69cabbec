// Writes a whole world's folder from one moment of a continuous backup.
//
// `from-bucket.ts` calls it with a draft folder. Each log is replayed once on the way, so a state or code that can't be
// read is refused before any node starts.
import { newestModules } from '../../adapters/node/code/kept-module.ts';
import { claimDataFolder } from '../../adapters/node/files/data-folder.ts';
import { loadOrCreateWorldKey } from '../../adapters/node/keys/world-key.ts';
import type { NodeId } from '../../base/id.ts';
import type { Bucket, Entropy } from '../../runtime/ports.ts';
import { endOfState, type StoredState } from '../../runtime/stored-log.ts';
import { randomName } from '../../services/backup/timeline.ts';
import { type LogPlan, logsOf } from '../../services/changes/unfinished-changes.ts';
import { withMembersNamed } from '../../services/groups/named-members.ts';
import { repeatAccess } from '../../services/restore/later-access.ts';
import { type RepeatedErasures, repeatErasures } from '../../services/restore/later-erasures.ts';
import { openPastLog, type PastLog } from '../../services/restore/past-log.ts';
import { withNewMembers } from '../../services/restore/realm-disks.ts';
import {
  isOnOneMachine,
  LOGS_ARE_EMBEDDED,
  onOneMachine,
  restoredTopology,
  silentLogsOf,
  withoutGateways,
  withUrlsOf,
} from '../../services/restore/restored-topology.ts';
import { writeDisks } from '../../services/restore/write-disks.ts';
import { groupsInEtcd } from '../../services/topology/etcd-logs.ts';
import { holdersOf } from '../../services/topology/growth.ts';
import { withEnginesOf, withHistory } from '../../services/topology/lineage.ts';
import { networkOf } from '../../services/topology/network.ts';
import { homeIn } from '../../services/topology/surroundings.ts';
import { nodeName, parseTopology, type Topology } from '../../services/topology/topology.ts';
import { erasures } from '../../system/erasures.ts';
import type { CommandPorts } from '../core/commands.ts';
import { codeFolder, FORMER_MAX, type PublishedCode } from '../core/kept-code.ts';
import { freeBasePort } from '../core/free-base-port.ts';
import { count } from '../core/lines.ts';
import { type PastTime, timeText } from '../core/past-time.ts';
import { BASE_PORT, isHere, KEY_FILE, saveWorld, type World } from '../core/world-folder.ts';
import { successorId } from './bucket-claim.ts';
import { noteOwedErasures } from './owed-erasures.ts';
import { fetchAuditLog, fetchKey, fetchPlayerDays } from './fetch-files.ts';
import { type LatestFacts, latestFacts } from './latest-facts.ts';
import { withPassedPublishes } from './passed-publishes.ts';
import { atCut, openPastWorld, type PastSource, type PastWorld } from './past-world.ts';
import { refuseRepeated, refuseYesterday } from './mistaken-times.ts';
import { repeatedLines } from './repeated-lines.ts';
import { diskOf } from './restored-disks.ts';
import { PROGRESS_EVERY_MS } from './resumed-restore.ts';
import { versionAt } from './world-versions.ts';

const BRANCH_ID_BYTES = 6;
const AS_AFTER_LOSS =
  'So the world starts as after an accepted loss. Players log in again, and goods that may have doubled are held for staff: see `bluemarble status`.';

export interface WantedMoment extends Omit<PastSource, 'atMs'> {
  readonly at: PastTime | undefined;
  /** Names the newest timeline, to give it up although this restore was made before. */
  readonly again?: string | undefined;
  /** A sealed world is only a copy. It gets its own key and free ports, and calls nothing outside. */
  readonly isSealed: boolean;
  /** Sanctions and players' ways in go back too. Erasures, sign-outs and ended keys still hold. */
  readonly revertsAccess?: boolean | undefined;
  /** All nodes stay on their machines, and the folder gets only these. */
  readonly here?: readonly string[] | undefined;
  /** Gets the entries that the restore adds to a log. Other machines must add the same ones. */
  added?(log: number, entries: StoredState['entries']): void;
}

export interface RestorePorts extends CommandPorts {
  readonly entropy: Entropy;
}

interface Restoring {
  readonly bucket: Bucket;
  readonly past: PastWorld;
  readonly latest: LatestFacts;
  readonly ports: RestorePorts;
}

/** Returns the time of the moment. */
export async function writeMoment(
  bucket: Bucket,
  wanted: WantedMoment,
  folder: string,
  ports: RestorePorts,
): Promise<number> {
  const past = await openPastWorld(bucket, { ...wanted, atMs: wanted.at?.atMs }, folder);
  ports.terminal.note(`Fetching ${past.world.topology.world} as it was at ${timeText(past.atMs)} …\n`);
  const latest = await latestFacts(bucket, past);
  const at = writtenTime(wanted);
  if (at !== undefined && !wanted.isSealed) {
    const restore = { at, toMs: past.atMs, again: wanted.again };
    refuseRepeated(latest.played, restore);
    refuseYesterday(restore, ports.clock.wallMs());
  }
  if (wanted.isSealed) loadOrCreateWorldKey(`${folder}/${KEY_FILE}`);
  else await fetchKey(bucket, folder);
  const restoring = { bucket, past, latest, ports };
  const placed = await placedWorld(wanted, restoring);
  const running = await replayNodes({ ...placed, here: wanted.here }, wanted, restoring);
  const { world } = await atCut(versionAt(past.versions, past.atMs, running), past.cut);
  const { rewind: _, ...features } = world.topology;
  const topology = parseTopology(withHistory(placed.topology, features));
  saveWorld({ ...world, basePort: placed.basePort, topology, here: wanted.here, published: pinned(world, past) });
  if (!wanted.isSealed) ports.terminal.note(addressAdvice(past.cut.topology, topology));
  for (const warning of [...latest.warnings, ...silenceNotes(past)]) ports.terminal.note(`${warning}\n`);
  if (!wanted.isSealed && groupsInEtcd(past.cut.topology).length > 0) ports.terminal.note(`${LOGS_ARE_EMBEDDED}\n`);
  return past.atMs;
}

function silenceNotes({ cut: { silent } }: PastWorld): readonly string[] {
  const realms = silent.map(
    ({ realm, atMs }) =>
      `The realm ${realm} goes back to ${timeText(atMs)}, because the backup has nothing later of it.`,
  );
  return realms.length === 0 ? [] : [...realms, AS_AFTER_LOSS];
}

/** Returns a line about the addresses that lead players to the restored world, or nothing. */
function addressAdvice(former: Topology, restored: Topology): string {
  const urlsOf = ({ nodes }: Topology): string => [...new Set(nodes.flatMap(({ url }) => url ?? []))].join(', ');
  if (urlsOf(restored) !== '')
    return `Gateways send players to ${urlsOf(restored)}. Each must lead to its restored node.\n`;
  if (urlsOf(former) === '' || !isOnOneMachine(restored)) return '';
  return `Any gateway of this machine now lets in the players of all realms. Point your clients' addresses here: ${urlsOf(former)}.\n`;
}

/** Returns the `--at` of a restore that goes back. It's `undefined` for the newest moment. */
export function writtenTime({ at }: WantedMoment): string | undefined {
  return at?.atMs === undefined ? undefined : at.text;
}

async function placedWorld(wanted: WantedMoment, { bucket, past, latest, ports }: Restoring): Promise<World> {
  const [{ address, isSealed }, { world }, at] = [wanted, past, writtenTime(wanted)];
  // A machine that has left since must stay locked out. The bucket may be a copy of the one that the world wrote to.
  const { salts = world.topology.salts } = latest.topology;
  const backup = { ...(latest.topology.backup ?? world.topology.backup), to: address, keepMs: latest.keepMs };
  const today = withEnginesOf(latest.topology, { ...world.topology, backup, ...(salts && { salts }) });
  const id = randomName(ports.entropy, BRANCH_ID_BYTES);
  // The nodes take the bucket over with this ID, which keeps the old world out.
  const backupId = isSealed ? undefined : await successorId(bucket, today.backupId, id, ports.clock.wallMs());
  const owning = { ...withUrlsOf(latest.topology, today), ...(backupId && { backupId }) };
  const times = { toMs: past.atMs, nowMs: ports.clock.wallMs(), silent: silentLogsOf(past.cut) };
  const topology = restoredTopology(owning, { id, isSealed, at, ...times });
  if (wanted.here !== undefined) return { ...world, topology: withoutGateways(topology) };
  if (!isSealed && isOnOneMachine(topology)) return { ...world, topology };
  // A world that grew by invitations began at its base port, and its proxy may still point there.
  const realPort = networkOf(topology) === undefined ? BASE_PORT : world.basePort;
  const basePort = isSealed ? await freeBasePort() : realPort;
  return { ...world, basePort, topology: onOneMachine(topology, basePort) };
}

/** Returns the digests of the code by which the logs decide. */
async function replayNodes(world: World, wanted: WantedMoment, restoring: Restoring): Promise<ReadonlySet<string>> {
  const [{ topology }, { past }] = [world, restoring];
  const running = new Set<string>();
  await writeNodes(world, restoring, ({ number }, stored) => {
    const opened = openPastLog({ topology, code: past.code }, number, stored);
    for (const { code, isAsleep } of opened.machine.featureVersions()) if (code !== '' && !isAsleep) running.add(code);
    if (number !== homeIn(topology, erasures.name)) {
      opened.machine.former()?.close();
      return [];
    }
    const { entries: erasing, due } = eraseAgain(opened, restoring);
    const entries = [...erasing, ...protectAgain(opened, erasing, wanted, restoring)];
    if (due > 0 || entries.length > 0) noteOwedErasures(world.folder, due);
    wanted.added?.(number, entries);
    return entries;
  });
  return running;
}

/** Writes the folders of the nodes in `world.here`. `further` sees each log, and returns the entries to add to it. */
export async function writeNodes(
  world: World,
  { bucket, past, ports }: Omit<Restoring, 'latest'>,
  further: (plan: LogPlan, stored: StoredState) => StoredState['entries'],
): Promise<void> {
  const { topology } = world;
  const only = topology.nodes.filter(({ name }) => isHere(world, name)).map(({ id }) => id);
  for (const node of only) claimDataFolder({ folder: folderOf(world, node), world: topology.world, node }).release();
  const logs = logsOf(topology);
  const log = async (plan: LogPlan): Promise<StoredState> => {
    const { name, number } = plan;
    ports.terminal.note(`  ${name} (${logs.indexOf(plan) + 1} of ${logs.length})\n`);
    const stored = await past.cut.read(number);
    const entries = [...stored.entries, ...further(plan, stored)];
    const folders = holdersOf(plan).flatMap((node) => (only.includes(node) ? folderOf(world, node) : []));
    const [upTo, progress] = [endOfState(stored).index, auditProgress(name, ports)];
    if (folders.length > 0)
      await fetchAuditLog(bucket, { timeline: past.cut.timelineOf(number), log: name, upTo, folders, progress });
    return { ...stored, entries };
  };
  const inEtcd = new Set(groupsInEtcd(past.cut.topology).map(({ number }) => number));
  const embedded = async (plan: LogPlan): Promise<StoredState> => {
    const restore = past.cut.topology.realmRestores?.findLast(({ logs: own }) => own.includes(plan.number));
    const timeline = past.cut.timelineOf(plan.number);
    if (restore?.timeline === timeline) return withNewMembers(await log(plan), plan, restore);
    // A log from an earlier timeline may name members that were lost since.
    const needsMembers = inEtcd.has(plan.number) || timeline !== past.cut.timeline;
    return 'members' in plan && needsMembers ? withMembersNamed(await log(plan), plan) : log(plan);
  };
  await fetchPlayerDays(bucket, past.cut.timeline, world.folder);
  const stores = await past.cut.readStore();
  await writeDisks(
    topology,
    { log: embedded, store: async (node) => stores.get(node) },
    { world: topology.world, only, diskOf: (node, each) => diskOf(folderOf(world, node), each) },
  );
}

/** A short history prints nothing. */
function auditProgress(log: string, { clock, terminal }: CommandPorts): (done: number, total: number) => void {
  let shownAtMs = clock.monotonicMs();
  return (done, total) => {
    if (clock.monotonicMs() < shownAtMs + PROGRESS_EVERY_MS) return;
    shownAtMs = clock.monotonicMs();
    terminal.note(`    The audit log of ${log} is at ${Math.floor((100 * done) / total)} %.\n`);
  };
}

function eraseAgain(accounts: PastLog, { latest, ports }: Restoring): RepeatedErasures {
  const repeated = repeatErasures(accounts, latest.erasures, ports.clock.wallMs());
  if (repeated.added > 0)
    ports.terminal.note(`  The world repeats ${count(repeated.added, 'later erasure')} before anybody gets in.\n`);
  return repeated;
}

/** `erasing` has the entries that the restore has already added. */
function protectAgain(
  accounts: PastLog,
  erasing: StoredState['entries'],
  { revertsAccess: reverts = false, isSealed }: WantedMoment,
  { latest, ports }: Restoring,
): StoredState['entries'] {
  // Each of these states is as large as the log, and the other logs still need memory.
  const [ends, nowMs] = [latest.ends.splice(0), ports.clock.wallMs()];
  const log = { ...accounts, end: erasing.at(-1) ?? accounts.end };
  const later = { ends, signOuts: latest.signOuts, cutMs: accounts.end.timeMs, erased: latest.erasures.begun };
  const access = repeatAccess(log, { ...later, reverts, nowMs });
  for (const line of repeatedLines(access, { warns: reverts && !isSealed, nowMs })) ports.terminal.note(`  ${line}\n`);
  return access.entries;
}

function folderOf(
  { folder, topology }: { readonly folder: string; readonly topology: Topology },
  node: NodeId,
): string {
  return `${folder}/${nodeName(topology, node)}`;
}

/** The world file on this machine may be the one that did the damage. A start passes over all files in `former`. */
function pinned({ folder, own, published }: World, past: PastWorld): PublishedCode | undefined {
  const others = newestModules(codeFolder(folder)).filter((digest) => digest !== own?.digest);
  // A realm that was cut off or silent at that moment must still pass the publishes that its logs lack.
  const versions = past.versions.filter(({ atMs }) => atMs <= past.atMs);
  const list = past.cut.silent.reduce(
    (known, { realm, atMs }) => withPassedPublishes(known, versions, { realm, atMs, digest: own?.digest ?? '' }),
    published?.missed ?? [],
  );
  const missed = list.length > 0 && { missed: list };
  return (
    own && { number: (published?.number ?? 0) + 1, own, former: others.slice(0, FORMER_MAX).toReversed(), ...missed }
  );
}
