// Opens the bucket for a restore that shows its progress, and that goes on after an interruption.
//
// `from-bucket.ts` calls it. Each try reads the indexes again, and writes the whole world again. Only its downloads
// outlast it. So no try can mix two moments.
import { BACKUP_KEY, hasBackupKey } from '../../adapters/buckets/backup-key.ts';
import type { OpenedBucket } from '../../adapters/buckets/open.ts';
import { filesBelow } from '../../adapters/node/files/backup-files.ts';
import { keepFolderOutOfGit } from '../../adapters/node/files/keep-out-of-git.ts';
import { makeFolder, removeFolder } from '../../adapters/node/files/process-files.ts';
import { isDiskFull, StartError } from '../../adapters/node/start-error.ts';
import { shellWord } from '../../base/shell-word.ts';
import type { Bucket } from '../../runtime/ports.ts';
import { BackupError, valueOf } from '../../services/backup/backup-error.ts';
import type { CommandPorts } from '../core/commands.ts';
import { byteCount, count } from '../core/lines.ts';
import { repeat } from '../core/waits.ts';
import { isWrittenOnce } from './bucket-files.ts';
import { withBackupAt } from './past-world.ts';

const DOWNLOADS = '.from-backup.downloads';
const FILE = 'objects';
const PLAIN = `Warning: this backup isn't encrypted, although ${BACKUP_KEY} is set. If yours was, somebody has replaced it.\n`;
export const PROGRESS_EVERY_MS = 3_000;

export interface ResumedRestore {
  readonly address: string;
  /** The world's folder. */
  readonly folder: string;
  /** The restore fails soon after this resolves. */
  readonly stopped?: Promise<void>;
}

/** Works like `withBackupAt`. If the restore is refused, its downloads go too. */
export async function withResumedRestore(
  { address, folder, stopped }: ResumedRestore,
  { clock, terminal }: CommandPorts,
  work: (bucket: Bucket) => Promise<void>,
): Promise<void> {
  const downloads = `${folder}/${DOWNLOADS}`;
  const hasDownloads = (): boolean => filesBelow(downloads, FILE).some(({ bytes }) => bytes > 0);
  if (hasDownloads()) terminal.note('An earlier restore was interrupted. This one reuses its downloads.\n');
  keepFolderOutOfGit(makeFolder(downloads));
  const progress = new Progress();
  const showProgress = (): void => terminal.note(progress.nextLine());
  const lines = repeat(clock, PROGRESS_EVERY_MS, showProgress);
  const fetching = async (bucket: OpenedBucket): Promise<void> => {
    void stopped?.then(() => bucket.close());
    if (hasBackupKey() && valueOf(await bucket.keyId()) === null) terminal.note(PLAIN);
    await work(bucket);
  };
  try {
    await withBackupAt(address, fetching, {
      downloads: { file: `${downloads}/${FILE}`, isWrittenOnce },
      repeats: { repeated: (why) => progress.repeated(why) },
      fetched: (bytes, isResumed) => progress.fetched(bytes, isResumed),
      failed: () => void (progress.hasFailed = true),
    });
  } catch (cause) {
    const isAway = isOutage(cause) && progress.hasFailed;
    if (isAway && hasDownloads())
      throw new StartError(`${cause.message} The same command resumes the restore.`, { cause });
    removeDownloads(folder);
    if (isAway) {
      const test = `bluemarble backup --list ${shellWord(address)}`;
      throw new StartError(`${cause.message} Nothing was restored. To test the bucket, run \`${test}\`.`, { cause });
    }
    if (!isDiskFull(cause)) throw cause;
    throw new StartError(`The disk of ${folder} is full, so nothing was restored. Make room, and try again.`, {
      cause,
    });
  } finally {
    await lines.stop();
  }
}

/** A restore goes on after some failed requests, such as its knock. So a later refusal may have another cause. */
function isOutage(error: unknown): error is StartError {
  return error instanceof StartError && error.cause instanceof BackupError && error.cause.kind === 'away';
}

/** The downloads have players' data, which no later erasure would reach. So they go before the world starts. */
export function removeDownloads(worldFolder: string): void {
  removeFolder(`${worldFolder}/${DOWNLOADS}`);
}

class Progress {
  hasFailed = false;
  #objects = 0;
  #bytes = 0;
  #resumed = 0;
  #repeats = 0;
  #why = '';
  #shown = this.#line();

  fetched(bytes: number, isResumed: boolean): void {
    if (isResumed) this.#resumed += 1;
    else [this.#objects, this.#bytes] = [this.#objects + 1, this.#bytes + bytes];
  }

  repeated(why: string): void {
    [this.#repeats, this.#why] = [this.#repeats + 1, why];
  }

  /** It's empty if nothing has happened since the last line. */
  nextLine(): string {
    const before = this.#shown;
    this.#shown = this.#line();
    return this.#shown === before ? '' : this.#shown;
  }

  #line(): string {
    const resumed = this.#resumed === 0 ? '' : `, and reused ${count(this.#resumed, 'object')}`;
    const repeats = this.#repeats === 0 ? '' : ` Repeated ${count(this.#repeats, 'request')}, because ${this.#why}.`;
    return `    Fetched ${count(this.#objects, 'object')} (${byteCount(this.#bytes)}) so far${resumed}.${repeats}\n`;
  }
}
