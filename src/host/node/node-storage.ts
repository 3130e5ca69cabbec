// Opens the ports through which a node reaches its data folder.
import { AuditHistoryFiles } from '../../adapters/node/audit/audit-history.ts';
import { lookInto, openDisk, openFolder, setAside } from '../../adapters/node/files/disk.ts';
import { openIncidents } from '../../adapters/node/files/incident-file.ts';
import { openFailedCalls } from '../../adapters/node/files/failed-calls.ts';
import { pathIn } from '../../adapters/node/files/paths.ts';
import type { OwnedLogger } from '../../adapters/node/log.ts';
import { endBroken } from '../../adapters/node/processes/node-exit.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { CorruptionError } from '../../base/errors.ts';
import { Checkpoints, type CheckpointsOptions } from '../../runtime/checkpoints.ts';
import {
  COPIES_FOLDER,
  COPY_CHECKPOINTS_KEPT,
  COPY_SEGMENT_BYTES,
  type CopyStorage,
  RESTORED,
} from '../../runtime/copy-journal.ts';
import { Journal } from '../../runtime/journal.ts';
import { OUTCOMES_FOLDER } from '../../runtime/outcomes/outcome-files.ts';
import type { NodePorts, Storage } from '../../services/core/node-role.ts';
import { STORE_NAME } from '../../services/topology/store-plan.ts';
import { hasOnlyCopy } from '../../services/topology/one-copy.ts';
import type { NodePlan, Topology } from '../../services/topology/topology.ts';
import { REACH_FOLDER } from '../../runtime/journal-reach.ts';

type FolderPorts =
  | 'openStorage'
  | 'openCopy'
  | 'openBooks'
  | 'history'
  | 'openOutcomes'
  | 'openReach'
  | 'keepFailedCall'
  | 'noteIncident'
  | 'openStore'
  | 'setStoreAside'
  | 'setCopyAside';

interface DataFolder {
  readonly folder: string;
  readonly world: string;
  readonly logger: OwnedLogger;
}

type LogsFolder = DataFolder & Pick<CheckpointsOptions, 'beforePublish'>;

/** Opens the files and folders in a node's data folder. */
export function foldersOf(
  { folder, topology, logger }: Omit<DataFolder, 'world'> & { readonly topology: Topology },
  plan: NodePlan,
  history: AuditHistoryFiles,
): Pick<NodePorts, FolderPorts> {
  const [world, isAlone] = [topology.world, hasOnlyCopy(topology, plan.id)];
  // No replay brings back the lines before a checkpoint. So they must be durable first, or another copy must have them.
  const beforePublish = async (log: string): Promise<void> => {
    if (!(await history.synced(log)) && isAlone) endBroken(logger, `the disk has refused audit lines of ${log}`);
  };
  return {
    history,
    openStorage: () => openStorage({ folder, world, logger, beforePublish }, plan),
    openCopy: (region) => openCopy({ folder, world, logger, beforePublish }, region),
    openBooks: (group) =>
      history.open(group, (cause) => {
        // The next start writes the lines since the checkpoint again, and marks the rest as a gap.
        if (cause instanceof CorruptionError) endBroken(logger, cause.message);
        logger.log('error', 'books-not-written', { group, cause: String(cause) });
      }),
    openOutcomes: () => openFolder(pathIn(folder, OUTCOMES_FOLDER), (sentence) => endBroken(logger, sentence)),
    openReach: () => openFolder(pathIn(folder, REACH_FOLDER), (sentence) => endBroken(logger, sentence)),
    keepFailedCall: openFailedCalls(folder, (cause) => logger.log('warn', 'call-not-kept', { cause: String(cause) })),
    noteIncident: openIncidents(folder, (cause) => logger.log('warn', 'call-not-kept', { cause: String(cause) })),
    openStore: () => openCopyFolder(pathIn(folder, STORE_NAME), STORE_NAME, { world, logger }),
    setStoreAside: () => setAside(folder, STORE_NAME),
    setCopyAside: (region) => setAside(pathIn(folder, COPIES_FOLDER), region),
  };
}

/** A node that serves players leaves its syncs to the thread pool, so that a slow disk doesn't stop their steps. */
function openStorage({ folder, logger, ...options }: LogsFolder, { kind }: NodePlan): Storage {
  const open = kind === 'global' ? openDisk : openFolder;
  const disk = open(folder, (sentence) => endBroken(logger, sentence));
  const { journal, recovered } = Journal.open(disk);
  if (journal.wasCut) logger.log('warn', 'journal-end-dropped', { folder });
  const damaged = (cause: string): void => logger.log('error', 'checkpoint-damaged', { cause });
  return { journal, recovered, checkpoints: new Checkpoints(disk, { ...options, damaged }) };
}

/** Its syncs are left to the thread pool: a region must not stand still for the disk of a copy. */
function openCopy({ folder, ...rest }: LogsFolder, region: string): CopyStorage {
  const copy = pathIn(folder, COPIES_FOLDER, region);
  if (lookInto(copy + RESTORED).names().length > 0) {
    throw new StartError(
      `A restore of ${region} was cut off, and ${copy} is not yet what it was to be: ` +
        '`bluemarble up` finishes it, and so does `bluemarble region restore`, or put all copies in their places.',
    );
  }
  return openCopyFolder(copy, region, rest);
}

function openCopyFolder(folder: string, region: string, { logger, ...rest }: Omit<LogsFolder, 'folder'>): CopyStorage {
  const disk = openFolder(folder, (sentence) => endBroken(logger, sentence));
  const { journal, recovered } = Journal.open(disk, { segmentBytes: COPY_SEGMENT_BYTES });
  if (journal.wasCut) logger.log('warn', 'journal-end-dropped', { folder });
  const damaged = (cause: string): void => logger.log('error', 'checkpoint-damaged', { region, cause });
  const options = { ...rest, keep: COPY_CHECKPOINTS_KEPT, damaged };
  return { disk, journal, recovered, checkpoints: new Checkpoints(disk, options) };
}
