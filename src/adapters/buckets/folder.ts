// Keeps a bucket's objects as files in a folder, which may be on another disk or a network share.
//
// It does one thing at a time. A share that hangs then blocks only one of Node's threads, and the journal keeps the rest.
import { randomUUID } from 'node:crypto';
import { mkdir, open, readdir, readFile, rename, rm, rmdir, stat, writeFile } from 'node:fs/promises';
import { dirname, join, posix, resolve } from 'node:path';
import type { BucketObject } from '../../runtime/ports.ts';
import { keepOutOfRepository } from '../node/files/keep-out-of-git.ts';
import { isBucketKey } from './address.ts';
import { checkSize, type KeyRange, type ObjectStore } from './object-store.ts';

/** Files are written here, and renamed when they are whole. */
const DRAFTS = '.drafts';
/** They have the world's key and players' data. */
const OWN_NAMES = [DRAFTS, 'files', 'index', 'logs'];
/** A draft that stays for this long belongs to a process that has crashed. */
const DRAFT_MS_MAX = 3_600_000;
const TROUBLES: Readonly<Record<string, string>> = {
  ENOSPC: 'is full',
  EDQUOT: 'is full',
  EACCES: 'refuses this user',
  EPERM: 'refuses this user',
  EROFS: 'is read-only',
  ENOENT: 'is away',
};

export class FolderStore implements ObjectStore {
  readonly hasShownVersions = false;
  readonly #root: string;
  #last: Promise<unknown> = Promise.resolve();
  /** This belongs to the call that runs now. */
  #running: AbortSignal | undefined;
  /** The drafts that the last sweep has left, and its monotonic time. */
  #swept: { readonly names: ReadonlySet<string>; readonly atMs: number } | undefined;

  constructor(folder: string) {
    this.#root = resolve(folder);
  }

  put(key: string, bytes: Uint8Array, signal: AbortSignal): Promise<void> {
    return this.#inTurn(signal, async () => {
      await this.#prepareDrafts();
      const [draft, file] = [join(this.#root, DRAFTS, randomUUID()), join(this.#root, key)];
      try {
        await writeFile(draft, bytes, { mode: 0o600, flush: true });
        await makeFolder(dirname(file));
        await rename(draft, file);
      } catch (cause) {
        await rm(draft, { force: true });
        throw cause;
      }
      await syncFolder(dirname(file));
    });
  }

  get(key: string, signal: AbortSignal): Promise<Uint8Array | undefined> {
    return this.#inTurn(signal, async () => {
      const file = join(this.#root, key);
      const found = await stat(file).catch(ignoreMissing);
      if (found?.isFile() !== true) return undefined;
      checkSize(key, found.size);
      return readFile(file).catch(ignoreMissing);
    });
  }

  list(range: KeyRange, signal: AbortSignal): Promise<readonly BucketObject[]> {
    return this.#inTurn(signal, async () => {
      const found: BucketObject[] = [];
      await this.#collect(range.prefix.slice(0, range.prefix.lastIndexOf('/') + 1), range, found);
      return found;
    });
  }

  remove(keys: readonly string[], signal: AbortSignal): Promise<void> {
    return this.#inTurn(signal, async () => {
      for (const key of keys) await rm(join(this.#root, key), { force: true });
      for (const folder of new Set(keys.map((key) => posix.dirname(key)))) await this.#removeEmpty(folder);
    });
  }

  close(): void {}

  explain(cause: NodeJS.ErrnoException): string {
    return `the backup's folder ${TROUBLES[cause.code ?? ''] ?? "can't be used"} (${cause.code ?? cause.message})`;
  }

  #inTurn<Value>(signal: AbortSignal, work: () => Promise<Value>): Promise<Value> {
    // Calls would otherwise pile up behind one that hangs, each with its bytes.
    if (this.#running?.aborted === true) return Promise.reject(new Error('an earlier call still hangs'));
    const result = this.#last.then(async () => {
      signal.throwIfAborted();
      this.#running = signal;
      try {
        // A share that was unmounted must not look like an empty bucket, or be made again on the local disk.
        if (this.#swept !== undefined) await stat(join(this.#root, DRAFTS));
        return await work();
      } finally {
        this.#running = undefined;
      }
    });
    this.#last = result.then(ignore, ignore);
    return result;
  }

  /** Removes the drafts that the last sweep saw too. A file's time proves nothing, because any clock may be wrong. */
  async #prepareDrafts(): Promise<void> {
    if (this.#swept !== undefined && performance.now() - this.#swept.atMs < DRAFT_MS_MAX) return;
    const drafts = join(this.#root, DRAFTS);
    await makeFolder(drafts);
    const names = new Set<string>();
    for (const name of await readdir(drafts)) {
      if (this.#swept?.names.has(name) === true) await rm(join(drafts, name), { force: true });
      else names.add(name);
    }
    this.#swept = { names, atMs: performance.now() };
    // A `.gitignore` of another user must not stop the backup.
    await Promise.try(() => keepOutOfRepository(this.#root, OWN_NAMES)).catch(() => {});
  }

  /** `folder` is empty, or ends with a slash. With that slash, a folder sorts among files as its keys do. */
  async #collect(folder: string, range: KeyRange, found: BucketObject[]): Promise<void> {
    const { prefix, after, countMax } = range;
    const entries = (await readdir(join(this.#root, folder), { withFileTypes: true }).catch(ignoreMissing)) ?? [];
    const keys = entries
      .filter(({ name }) => isBucketKey(name))
      .map((entry) => `${folder}${entry.name}${entry.isDirectory() ? '/' : ''}`)
      .filter((key) => key.startsWith(prefix) && (key > after || (key.endsWith('/') && after.startsWith(key))));
    for (const key of keys.toSorted()) {
      if (found.length >= countMax) return;
      if (key.endsWith('/')) {
        await this.#collect(key, range, found);
        continue;
      }
      const file = await stat(join(this.#root, key)).catch(ignoreMissing);
      if (file !== undefined) found.push({ key, bytes: file.size });
    }
  }

  async #removeEmpty(folder: string): Promise<void> {
    if (folder === '.') return;
    await rmdir(join(this.#root, folder)).then(() => this.#removeEmpty(posix.dirname(folder)), ignore);
  }
}

function ignore(): void {}

function ignoreMissing(cause: NodeJS.ErrnoException): undefined {
  if (cause.code !== 'ENOENT') throw cause;
  return undefined;
}

/** Makes a folder and its parents, durably. */
async function makeFolder(folder: string): Promise<void> {
  const first = await mkdir(folder, { recursive: true, mode: 0o700 });
  if (first === undefined) return;
  for (let made = folder; made.length >= first.length; made = dirname(made)) await syncFolder(dirname(made));
}

async function syncFolder(folder: string): Promise<void> {
  if (process.platform === 'win32') return;
  const handle = await open(folder, 'r');
  await handle.sync().finally(() => handle.close());
}
