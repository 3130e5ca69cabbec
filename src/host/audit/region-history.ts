// Keeps the audit logs of a node's regions and zones within a size, by removing their oldest files.
//
// `forgetting.ts` calls it. Groups record all moves of goods, staff calls, sanctions, erasures and changes of the
// topology, so their audit logs stay whole. A file that the world's archive may still need stays, too.
import { openArchive } from '../../adapters/archive/open.ts';
import {
  auditFilesOf,
  AuditLogReader,
  type FullAuditFile,
  fullAuditFilesIn,
  isTrimMark,
  oldestFiles,
  removeAuditFiles,
  sizeOf,
} from '../../adapters/node/audit/audit-log-file.ts';
import { isRegionOrZone } from '../../services/topology/growth.ts';
import type { Topology } from '../../services/topology/topology.ts';
import type { ArchivingTask } from '../archive/archiving.ts';
import { askWhatIsArchived, isSafelyArchived } from '../archive/archived-files.ts';
import type { Archiving } from '../../services/core/node-role.ts';

export interface RegionHistory {
  /** The node's folder. */
  readonly folder: string;
  /** The limit for all its regions and zones together. With `Infinity`, everything stays. */
  readonly bytesMax: number;
  readonly archiving: Pick<Archiving, 'standing' | 'trouble'> | undefined;
  topology(): Pick<Topology, 'groups' | 'regions'>;
}

/** Lists the files that should go, each log's oldest first. It reads only sizes and marks. */
export function surplusFiles(history: RegionHistory, nowMs: number): readonly FullAuditFile[] {
  const { folder, bytesMax, archiving } = history;
  if (bytesMax === Infinity || archiving?.trouble !== undefined) return [];
  const topology = history.topology();
  const logs = new AuditLogReader(folder).logs().filter((log) => isRegionOrZone(log, topology));
  const bytes = logs.flatMap((log) => auditFilesOf(folder, log)).reduce((sum, { file }) => sum + sizeOf(file), 0);
  const full = fullAuditFilesIn(folder).filter(({ log }) => logs.includes(log));
  const marks = full.filter(({ file }) => isTrimMark(file));
  return oldestFiles(full, {
    // A crash or a long absence leaves files before a mark. The erasures of their texts may be among the trimmed lines.
    mayGo: ({ log, from }) => marks.some((mark) => mark.log === log && from <= mark.from),
    mustStay: (file) => archiving !== undefined && !isSafelyArchived(file, archiving.standing(file.log), nowMs),
    bytes: bytes - bytesMax,
  });
}

export interface Surplus {
  readonly folder: string;
  readonly files: readonly FullAuditFile[];
  readonly archive: ArchivingTask | undefined;
  readonly nowMs: number;
}

/**
 * Removes each log's files up to the first with lines that the archive has skipped, and returns the removed ones.
 * Throws if the archive doesn't answer. It reads whole files, so a node's loop must not run it.
 */
export async function removeSurplus({ folder, files, archive, nowMs }: Surplus): Promise<readonly FullAuditFile[]> {
  const mayGo = archive === undefined ? () => true : await askArchive(archive, nowMs);
  const removed = oldestFiles(files, { mayGo, bytes: 0 });
  removeAuditFiles(folder, removed);
  return removed;
}

async function askArchive(task: ArchivingTask, nowMs: number): Promise<(file: FullAuditFile) => boolean> {
  const archive = await openArchive(task.address, { ...task, folder: task.worldFolder });
  const answer = await askWhatIsArchived(archive, nowMs).finally(() => archive.close());
  if (answer.kind !== 'done') throw new Error(`The archive can't say what it has: ${answer.why}`);
  return answer.value;
}
