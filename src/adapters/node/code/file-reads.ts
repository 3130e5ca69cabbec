// The files that a studio's code reads while it loads: recorded once, and answered from that record ever after.
//
// `module-file.ts` records, and `kept-module.ts` replays. A replay of a log then sees the prices of that time, whatever the
// files say today. Secrets are never recorded: each machine reads its own from the disk.
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, realpathSync, type Stats, statSync } from 'node:fs';
import { join, posix, relative, resolve, sep } from 'node:path';
import type { EntryKind, FolderEntry, Reader } from './routed-reads.ts';
import { hasSecret, isSecretPath } from './secret-files.ts';

/** Machines send each other kept code in one message. Files beyond these limits are read from the disk, and reported. */
const READ_BYTES_MAX: number = 24 * 1024 * 1024;
const READS_MAX = 10_000;

export interface FileRead {
  readonly question: 'content' | 'list' | 'tree' | 'look';
  /** See `portablePath`. */
  readonly path: string;
  /** The code of the error, if the read failed. */
  readonly error?: string;
  /** For `content`, its SHA-256. */
  readonly answer?: unknown;
}

/** Lists the reads of the code, in the form that is stored beside it. */
export interface ReadRecord {
  /** The working folder, as a portable path. */
  readonly cwd: string;
  /** In the order of the first time. */
  readonly reads: readonly FileRead[];
  /** The code has some answers only one turn of the event loop after its load. */
  readonly isLate: boolean;
}

export interface RecordedReads extends ReadRecord {
  /** By the name under which each is kept. */
  readonly contents: ReadonlyMap<string, Uint8Array>;
  /** A sentence for each file that was read and isn't recorded. */
  readonly leftOut: readonly string[];
}

/** An absolute path with forward slashes. A drive of Windows becomes the first folder. */
export function portablePath(path: string): string {
  const absolute = resolve(path);
  return sep === '/' ? absolute : posix.join('/', absolute.replace(':', '').replaceAll(sep, '/'));
}

/** The same on each machine that has the same files, wherever they are. Empty if nothing was read. */
export function markOfReads({ reads }: Pick<ReadRecord, 'reads'>): string {
  const shown = reads.map(({ question, error, answer }) => [question, error, answer]);
  return reads.length === 0 ? '' : sha256(JSON.stringify(shown));
}

const DISK: Reader = {
  contentAt: (path) => path,
  list: (path, recursive) =>
    readdirSync(path, { recursive, withFileTypes: true })
      .map(({ parentPath, name }): FolderEntry => {
        const entry = join(parentPath, name);
        const kind = kindOf(statSync(entry, { throwIfNoEntry: false }));
        return { name: relative(path, entry).replaceAll(sep, '/'), kind };
      })
      .toSorted((a, b) => (a.name < b.name ? -1 : 1)),
  look(path) {
    const stats = statSync(path);
    return { kind: kindOf(stats), size: stats.isFile() ? stats.size : 0 };
  },
  answersLate() {},
};

/** Reads the disk, and records each answer until `finish`. */
export class ReadRecorder implements Reader {
  readonly #reads = new Map<string, FileRead>();
  readonly #contents = new Map<string, Uint8Array>();
  readonly #leftOut = new Map<string, string>();
  readonly #found: (path: string) => void;
  #bytes = 0;
  #isLate = false;
  #isFinished = false;

  /** `found` gets each path before it's read. */
  constructor(found: (path: string) => void) {
    this.#found = found;
  }

  contentAt(path: string): string {
    this.#record('content', path, () => this.#keepContent(path));
    return path;
  }

  list(path: string, isRecursive: boolean): readonly FolderEntry[] {
    this.#record(isRecursive ? 'tree' : 'list', path, () => DISK.list(path, isRecursive));
    return DISK.list(path, isRecursive);
  }

  look(path: string): ReturnType<Reader['look']> {
    this.#record('look', path, () => DISK.look(path));
    return DISK.look(path);
  }

  answersLate(): void {
    this.#isLate = true;
  }

  finish(): RecordedReads {
    this.#isFinished = true;
    return {
      cwd: portablePath('.'),
      reads: [...this.#reads.values()],
      isLate: this.#isLate,
      contents: this.#contents,
      leftOut: [...this.#leftOut].map(([path, why]) => `${path} isn't kept with your code, because ${why}.`),
    };
  }

  /** `read` returns `undefined` for an answer that must not be recorded. */
  #record(question: FileRead['question'], given: string, read: () => unknown): void {
    const path = portablePath(given);
    const key = `${question} ${path}`;
    if (this.#isFinished || this.#reads.has(key)) return;
    this.#found(resolve(given));
    if (isSecretPath(path)) return this.#leaveOut(given, 'its name says that it holds a secret');
    if (this.#reads.size >= READS_MAX) return this.#leaveOut('Each further file', `${READS_MAX} reads are the limit`);
    try {
      const answer = read();
      if (answer !== undefined) this.#reads.set(key, { question, path, answer });
    } catch (cause) {
      if (!(cause instanceof Error && 'code' in cause)) throw cause;
      this.#reads.set(key, { question, path, error: String(cause.code) });
    }
  }

  #keepContent(path: string): string | void {
    const { kind, size } = DISK.look(path);
    if (kind === 'other') return this.#leaveOut(path, "it isn't a regular file");
    if (isSecretPath(portablePath(realpathSync(path)))) return this.#leaveOut(path, 'it links to a secret');
    if (this.#bytes + size > READ_BYTES_MAX) {
      return this.#leaveOut(path, `all files together may have ${READ_BYTES_MAX / 1024 / 1024} MB`);
    }
    const content = readFileSync(path);
    if (hasSecret(content)) return this.#leaveOut(path, 'it contains a key or a token');
    const hash = sha256(content);
    this.#bytes += size;
    this.#contents.set(contentName(hash), content);
    return hash;
  }

  #leaveOut(path: string, why: string): void {
    this.#leftOut.set(path, why);
  }
}

export interface KeptPlaces {
  /** The folder that has the contents. */
  readonly home: string;
  /** The code believes that its files are below this folder, each at its portable path. */
  readonly root: string;
}

/** Answers from the record. It reads the disk for anything else, such as a secret. */
export function recordedReader({ cwd, reads }: ReadRecord, { home, root }: KeptPlaces): Reader {
  const byKey = new Map(reads.map((read) => [`${read.question} ${read.path}`, read]));
  const belowRoot = (path: string): string | undefined => {
    const [inner, outer] = [portablePath(path), portablePath(root)];
    return inner.startsWith(`${outer}/`) ? inner.slice(outer.length) : undefined;
  };
  const onDisk = (path: string): string => {
    const original = belowRoot(path);
    if (original === undefined) return path;
    return sep === '/' ? original : original.replace(/^\/(\w)\//, '$1:/');
  };
  const answerTo = (question: FileRead['question'], path: string): unknown => {
    const fromCwd = posix.join(cwd, posix.relative(portablePath('.'), portablePath(path)));
    const original = belowRoot(path);
    const paths = original === undefined ? [fromCwd, portablePath(path)] : [original];
    const read = paths.map((each) => byKey.get(`${question} ${each}`)).find((each) => each !== undefined);
    if (read?.error === undefined) return read?.answer;
    throw Object.assign(new Error(`${read.error}: ${read.path} couldn't be read`), { code: read.error, path });
  };
  return {
    contentAt(path) {
      const hash = answerTo('content', path);
      return typeof hash === 'string' ? join(home, contentName(hash)) : onDisk(path);
    },
    list: (path, isRecursive) =>
      (answerTo(isRecursive ? 'tree' : 'list', path) as readonly FolderEntry[] | undefined) ??
      DISK.list(onDisk(path), isRecursive),
    look: (path) => (answerTo('look', path) as ReturnType<Reader['look']> | undefined) ?? DISK.look(onDisk(path)),
    answersLate() {},
  };
}

/** The names of the files that hold the contents of a record. */
export function contentNames({ reads }: ReadRecord): readonly string[] {
  return reads.flatMap(({ question, answer }) =>
    question === 'content' && typeof answer === 'string' ? [contentName(answer)] : [],
  );
}

function contentName(hash: string): string {
  return `read-${hash}`;
}

function kindOf(stats: Stats | undefined): EntryKind {
  if (stats?.isDirectory() === true) return 'folder';
  return stats?.isFile() === true ? 'file' : 'other';
}

function sha256(content: string | Uint8Array): string {
  return createHash('sha256').update(content).digest('hex');
}
