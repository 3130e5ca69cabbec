// Appends lines to one file of the audit log, several hundred with each write.
//
// `audit-log-file.ts` decides which file that is. The thread pool writes, so a slow disk holds up no command.
import { existsSync, fdatasync, fstatSync, openSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { promisify } from 'node:util';
import sonicBoom from 'sonic-boom';
import { ByteWriter } from '../../../base/bytes.ts';
import { CorruptionError } from '../../../base/errors.ts';
import { type AuditLine, writeLine } from '../../../wire/staff/audit-log.ts';
import { syncFolder } from '../files/publish.ts';

const WRITTEN_AT_ONCE = 64 * 1024;
/** No line waits longer for its write. */
const LINE_DELAY_MS_MAX = 500;

export class AuditLogAppender {
  readonly #out: sonicBoom.SonicBoom;
  readonly #file: string;
  readonly #fd: number;
  /** The file must have this size once `#out` has drained. */
  #givenBytes: number;
  /** The file had this size when `#out` last drained. */
  #writtenBytes: number;
  #isCut = false;
  readonly #failed: (cause: unknown) => void;
  /** Resolves when the file has all that `#out` was given, or can't take it. */
  #drained: PromiseWithResolvers<void> | undefined;
  /** Whether the latest write failed. `#out` keeps its lines for the next one. */
  #isFailing = false;
  #synced: Promise<void> = Promise.resolve();
  /** The system may drop the lines of a failed sync, so a later sync proves nothing. */
  #hasSyncFailed = false;
  readonly #gathered = new ByteWriter();
  /** Runs only while lines wait. */
  #timer: NodeJS.Timeout | undefined;
  readonly #write = (): void => {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    // Further lines would hide the gap.
    if (this.#checkIsCut()) this.#gathered.reset();
    if (this.#gathered.length === 0) return;
    this.#givenBytes += this.#gathered.length;
    this.#drained ??= Promise.withResolvers();
    // The write takes a copy, because the next lines overwrite these.
    this.#out.write(Buffer.from(this.#gathered.view()) as never);
    this.#gathered.reset();
  };

  /** `failed` gets a `CorruptionError` if somebody cuts or removes the file. No line is written after that. */
  constructor(file: string, failed: (cause: unknown) => void) {
    const fd = openSync(file, 'a');
    // A sync of the file doesn't make its name durable.
    syncFolder(dirname(file));
    this.#out = new sonicBoom.SonicBoom({ fd, contentMode: 'buffer', maxWrite: 2 * WRITTEN_AT_ONCE, sync: false });
    this.#out.on('error', failed);
    this.#file = file;
    this.#fd = fd;
    this.#givenBytes = fstatSync(fd).size;
    this.#writtenBytes = this.#givenBytes;
    this.#failed = failed;
    const drained = (isFailing: boolean): void => {
      this.#isFailing = isFailing;
      if (!isFailing) this.#writtenBytes = this.#givenBytes;
      this.#drained?.resolve();
      this.#drained = undefined;
    };
    this.#out.on('drain', () => drained(false)).on('error', () => drained(true));
  }

  /** Returns the size of the line in bytes. */
  append(line: AuditLine): number {
    const before = this.#gathered.length;
    writeLine(this.#gathered, line, true);
    const after = this.#gathered.length;
    if (after >= WRITTEN_AT_ONCE) this.#write();
    else this.#timer ??= setTimeout(this.#write, LINE_DELAY_MS_MAX).unref();
    return after - before;
  }

  /** Begins at once to write the lines that wait. Resolves to whether the file has them. */
  async written(): Promise<boolean> {
    this.#write();
    await this.#drained?.promise;
    return this.#hasAllLines();
  }

  /** Begins at once to make all lines durable. Resolves to whether they are. */
  async sync(): Promise<boolean> {
    this.#synced = Promise.all([this.written(), this.#synced])
      .then(() => promisify(fdatasync)(this.#fd))
      .catch((cause: unknown) => {
        this.#hasSyncFailed = true;
        this.#failed(cause);
      });
    await this.#synced;
    return this.#hasAllLines();
  }

  /** Makes the lines durable, and closes the file. Resolves to whether the file has them. */
  async end(): Promise<boolean> {
    const isDurable = await this.sync();
    this.#out.end();
    return isDurable;
  }

  #hasAllLines(): boolean {
    return !this.#isFailing && !this.#hasSyncFailed && !this.#isCut;
  }

  #checkIsCut(): boolean {
    if (this.#isCut) return true;
    const found = statSync(this.#file, { throwIfNoEntry: false });
    // If the whole folder has gone, so have the journals, and the next start says that.
    this.#isCut =
      found === undefined ? existsSync(dirname(this.#file)) : found.isFile() && found.size < this.#writtenBytes;
    if (this.#isCut) this.#failed(new CorruptionError(`${this.#file} was cut or removed while the node ran`));
    return this.#isCut;
  }
}
