// `bluemarble up --backup ADDRESS`: fills a new folder with a moment of a continuous backup.
//
// 1. The folder gets a world only after everything was fetched and replayed. An interrupted restore resumes.
// 2. The same command continues the world that it has made, also without its `--at`. So it may stay in a service file.
// 3. Two worlds must not both act for one game. While the old one runs, only a sealed copy may start.
import { s3Address } from '../../adapters/buckets/address.ts';
import { finishFolder, moveInto } from '../../adapters/node/files/backup-files.ts';
import { keepFolderOutOfGit } from '../../adapters/node/files/keep-out-of-git.ts';
import {
  hasFile,
  makeFolder,
  namesIn,
  publishJson,
  readJson,
  removeFile,
  removeFolder,
} from '../../adapters/node/files/process-files.ts';
import { serveControl } from '../../adapters/node/processes/control.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import type { Bucket } from '../../runtime/ports.ts';
import { findCut } from '../../services/backup/reader.ts';
import { formatDuration } from '../core/duration.ts';
import { timeText } from '../core/past-time.ts';
import { findWorld } from '../core/world-folder.ts';
import { WORLD_FILE } from '../core/world-format.ts';
import { OWNER } from './bucket-files.ts';
import { CONTENTS_FILE, DRAFT, hasWorldAlready, NUMBERS_REPEAT, UNFINISHED_FILE, WHOLE } from './contents.ts';
import { checkLeft } from './left-backup.ts';
import { keepLostWork } from './lost-work-file.ts';
import { requireOwnMachine } from './own-machine.ts';
import { removeDownloads, type ResumedRestore, withResumedRestore } from './resumed-restore.ts';
import { newestMoment, refuseRunning } from './running-world.ts';
import { type RestorePorts, type WantedMoment, writeMoment, writtenTime } from './write-moment.ts';

/** Records the command that has made the world. */
const RESTORED_FILE = '.from-backup.json';
const REPLACES =
  "This world takes the bucket. The old one closes once it reads that, so disable its service if it can't reach the bucket.";
/** Nodes replay all entries since a base state, and repeat erasures. */
export const RESTORED_START_MS = 1_800_000;

export interface BucketStart extends WantedMoment, Pick<ResumedRestore, 'stopped'> {
  /** The world's folder. */
  readonly folder: string;
  /** Says whether the operator has named nodes or a topology file. */
  readonly hasLayout?: boolean;
  /** Nobody watches the restore of a service. */
  readonly isService?: boolean | undefined;
  /** The operator has said that this world replaces the old one. */
  readonly replaces?: boolean | undefined;
}

/** Fetches a world, and leaves it in the folder with `finishDraft`. */
export type FetchWorld = (bucket: Bucket, start: BucketStart, ports: RestorePorts) => Promise<void>;

/** Tells a continuous backup from a one-time backup, and from a folder that is neither. */
export function isContinuous(address: string, folder: string): boolean {
  if (s3Address(address) !== undefined) return true;
  if ([CONTENTS_FILE, UNFINISHED_FILE].some((name) => hasFile(`${address}/${name}`))) return false;
  // A restored world must start even while its bucket is away.
  return hasFile(`${address}/${OWNER}`) || hasFile(`${folder}/${RESTORED_FILE}`);
}

/** Throws `StartError` for a folder with another world, and for a backup that can't give the moment. */
export async function beginFromBucket(
  start: BucketStart,
  ports: RestorePorts,
  fetch: FetchWorld = fetchWorld,
): Promise<void> {
  const { folder } = start;
  const isNew = !hasFile(folder);
  if (!hasFile(`${folder}/${WHOLE}`) && findWorld(folder) !== undefined) return continueRestored(start, ports);
  if (start.hasLayout === true)
    throw new StartError(
      'A continuous backup brings its own nodes, all on this machine. Leave --only and --topology out.',
    );
  const inUse = `Another command is using ${folder}. Wait until it has ended, or choose another folder with --data.`;
  const busy = async (): Promise<object> => ({ kind: 'refused', sentence: 'The world is being restored.' });
  const lock = await serveControl({ folder: makeFolder(folder), inUse }, busy);
  try {
    const isFetched = hasFile(`${folder}/${WHOLE}`) || findWorld(folder) !== undefined;
    if (!isFetched) await withResumedRestore(start, ports, (bucket) => fetch(bucket, start, ports));
    removeDownloads(folder);
    if (hasFile(`${folder}/${WHOLE}`)) moveInto(`${folder}/${WHOLE}`, folder, WORLD_FILE);
    if (isFetched) continueRestored(start, ports);
  } finally {
    removeFolder(`${folder}/${DRAFT}`);
    await lock.close();
    if (isNew && namesIn(folder).length === 0) removeFolder(folder);
  }
}

function continueRestored(start: BucketStart, { terminal }: RestorePorts): void {
  const { folder } = start;
  const file = readJson(folder, RESTORED_FILE);
  const { address, at, isSealed, revertsAccess, to }: Readonly<Record<string, unknown>> =
    file.kind === 'json' ? { ...(file.value as object) } : {};
  const isSame = address === start.address && isSealed === start.isSealed && at === (writtenTime(start) ?? at);
  if (!isSame || (start.revertsAccess === true && revertsAccess !== true)) throw hasWorldAlready(folder);
  terminal.note(
    `This world was already restored to ${String(to)}, so it continues. To restore again, name a new folder with --data.\n`,
  );
}

/** `lastStep` runs when the draft is whole, and nothing else can refuse the restore. */
export async function fetchWorld(
  bucket: Bucket,
  start: BucketStart,
  ports: RestorePorts,
  lastStep?: (draft: string) => Promise<void>,
): Promise<void> {
  const { address, folder, isSealed } = start;
  const { clock, terminal } = ports;
  const atMs = start.at?.atMs;
  if (atMs !== undefined) {
    terminal.note(`Looking for ${timeText(atMs)} …\n`);
    // Players are waiting, so a wrong time is refused before the slower check.
    if (!isSealed) await findCut(bucket, { atMs });
  }
  const left = atMs === undefined ? await checkLeft(bucket, start.isService === true && !isSealed) : undefined;
  if (left !== undefined) terminal.note(`${left}\n`);
  // The restore itself reports a bucket without a moment.
  if (start.isService === true && !isSealed && start.replaces !== true && (await newestMoment(bucket)) > 0)
    await requireOwnMachine(bucket, address, folder);
  const refuseReturned = isSealed ? undefined : await refuseRunning(bucket, ports, atMs);
  const beganMs = clock.monotonicMs();
  const draft = newDraft(folder);
  const to = timeText(await writeMoment(bucket, start, draft, ports));
  const lostWork = isSealed ? '' : await keepLostWork(bucket, draft, ports);
  await refuseReturned?.();
  await lastStep?.(draft);
  finishDraft(start, to);
  const next = isSealed ? 'This copy calls nothing outside, and has no backup' : `Its backup continues in ${address}`;
  terminal.note(`Restored the world of ${to} in ${formatDuration(clock.monotonicMs() - beganMs)}. ${next}.\n`);
  if (!isSealed) terminal.note(`${REPLACES}\n${NUMBERS_REPEAT}\n${lostWork}`);
}

/** Returns an empty folder for the restore's files. */
export function newDraft(folder: string): string {
  const draft = `${folder}/${DRAFT}`;
  removeFolder(draft);
  keepFolderOutOfGit(makeFolder(draft));
  return draft;
}

/** From here on, an interrupted restore only moves files. `to` is the restored time. */
export function finishDraft(start: BucketStart, to: string): void {
  const { address, folder, isSealed, revertsAccess } = start;
  const draft = `${folder}/${DRAFT}`;
  publishJson(draft, RESTORED_FILE, { address, at: writtenTime(start), isSealed, revertsAccess, to });
  if (hasFile(`${folder}/.gitignore`)) removeFile(draft, '.gitignore');
  finishFolder(draft, `${folder}/${WHOLE}`);
}
