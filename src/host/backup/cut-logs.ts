// Reads each log's state at one moment from files that `part.ts` has set apart.
//
// `take.ts` calls it. A running world's log is cut before the moment's marker, in the files of the node that has led it.
// A stopped world's log is the longest that any holder has, as at its next start.
import { lookInto } from '../../adapters/node/files/disk.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { CorruptionError } from '../../base/errors.ts';
import { momentOfEntry, momentOfState } from '../../base/moment.ts';
import { listCheckpoints } from '../../runtime/checkpoints.ts';
import { recoverJournal } from '../../runtime/journal-recovery.ts';
import type { ReadDisk } from '../../runtime/ports.ts';
import { comparePlaces, endOfState, newestStates, type StoredState } from '../../runtime/stored-log.ts';
import { cutBefore, diskBefore } from '../../services/backup/marked-logs.ts';
import { NOTHING_STORED } from '../../services/restore/past-log.ts';
import { groupsInEtcd } from '../../services/topology/etcd-logs.ts';
import { STORE_NAME } from '../../services/topology/store-plan.ts';
import type { NodePlan, Topology } from '../../services/topology/topology.ts';
import { STORE } from '../../wire/calls/levels.ts';
import { storedInEtcd } from '../machines/etcd-log.ts';
import { logFolders } from '../machines/log-files.ts';

/** A log, and the nodes whose files may give it. Each copy of the store counts as a log. */
export interface LogSource {
  readonly number: number;
  readonly name: string;
  readonly nodes: readonly NodePlan[];
  /** The log's only node has committed its marker up to here. A stopped world has none. */
  readonly committed?: number;
}

/** `folder` is laid out like the world's. */
export interface CutFiles {
  readonly folder: string;
  readonly topology: Topology;
}

export interface CutLog {
  readonly node: NodePlan;
  readonly stored: StoredState;
}

/** A log has changed while its files were copied, so another try may work. */
export class MissedMoment extends StartError {}

/** Returns the log before `moment`. Throws `MissedMoment`, or `StartError` if etcd doesn't answer. */
export async function readRunning(files: CutFiles, source: LogSource, moment: number): Promise<CutLog> {
  const { name, nodes, committed = 0 } = source;
  const missed = new MissedMoment(`${name} wrote its files anew while they were copied`);
  const [node] = nodes;
  if (node === undefined) throw missed;
  const disk = diskBefore(diskOf(files, source, node), { name, world: files.topology.world }, moment);
  const whole = await stateOn(disk, source, files.topology).catch((cause: unknown) => {
    // Etcd forgets the entries that all members have saved.
    throw cause instanceof CorruptionError ? missed : cause;
  });
  const stored = cutBefore(whole, moment, committed);
  if (stored === undefined) throw missed;
  return { node, stored };
}

/** Throws `StartError` if no node's files can be read. */
export async function readStopped(files: CutFiles, source: LogSource): Promise<CutLog> {
  const { topology } = files;
  const disks = source.nodes.map((node) => ({ node, disk: diskOf(files, source, node) }));
  const saved = ({ disk }: { readonly disk: ReadDisk }): number =>
    Math.max(0, ...listCheckpoints(disk, source.name, topology.world).map(({ mark }) => mark?.index ?? 0));
  const isInEtcd = groupsInEtcd(topology).some(({ number }) => number === source.number);
  let best: CutLog | undefined;
  for (const { node, disk } of isInEtcd ? disks.toSorted((a, b) => saved(b) - saved(a)).slice(0, 1) : disks) {
    const stored = await stateOn(disk, source, topology);
    if (best === undefined || comparePlaces(endOfState(stored), endOfState(best.stored)) > 0) best = { node, stored };
  }
  const isBlank = (each: { readonly disk: ReadDisk }): boolean =>
    saved(each) === 0 && (recoverJournal(each.disk).recovered.get(source.number)?.snapshot.index ?? 0) === 0;
  if (best !== undefined && (endOfState(best.stored).index > 0 || disks.every(isBlank))) return best;
  throw new StartError(
    `No backup was made, because no node's files of ${source.name} are whole. Start the world first.`,
  );
}

/** Returns the highest marker of a log. */
export function highestMarker({ snapshot, entries }: StoredState): number {
  return entries.reduce((most, entry) => Math.max(most, momentOfEntry(entry)), momentOfState(snapshot));
}

async function stateOn(disk: ReadDisk, source: LogSource, topology: Topology): Promise<StoredState> {
  const inEtcd = groupsInEtcd(topology).find(({ number }) => number === source.number);
  if (inEtcd !== undefined) return storedInEtcd(inEtcd, [disk], topology);
  return newestStates([disk], [source], topology.world).get(source.number) ?? NOTHING_STORED;
}

function diskOf({ folder, topology }: CutFiles, { number, name }: LogSource, node: NodePlan): ReadDisk {
  const log = number === STORE ? `${STORE_NAME}@${node.name}` : name;
  // A node that has just left the log has no folder, and reads as blank.
  return lookInto(logFolders(folder, topology, log).get(node.name) ?? `${folder}/.none`);
}
