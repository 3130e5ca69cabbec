// Routes the file reads of a studio's loading code to a reader of ours.
//
// `file-reads.ts` has the readers: one records, and one answers from the record. The route follows the code through its
// promises and callbacks. All other code of the process reads the disk as before.
// Asynchronous reads are answered without I/O, so they have all ended before the next turn of the event loop.
import { AsyncLocalStorage } from 'node:async_hooks';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { Readable } from 'node:stream';
import { fileURLToPath } from 'node:url';

export type EntryKind = 'file' | 'folder' | 'other';

export interface FolderEntry {
  /** Relative to the listed folder, with forward slashes. */
  readonly name: string;
  readonly kind: EntryKind;
}

/** Each method throws as `node:fs` would. `path` is as the code gave it. */
export interface Reader {
  /** Returns the path from which the content is read. */
  contentAt(path: string): string;
  list(path: string, isRecursive: boolean): readonly FolderEntry[];
  look(path: string): { readonly kind: EntryKind; readonly size: number };
  /** The code gets an answer only after it has loaded. */
  answersLate(): void;
}

interface ReadOptions {
  readonly encoding?: BufferEncoding | null;
  readonly recursive?: boolean;
  readonly withFileTypes?: boolean;
  readonly throwIfNoEntry?: boolean;
  readonly start?: number;
  readonly end?: number;
}

type Words = readonly unknown[];
type Read = (reader: Reader, path: string, options: ReadOptions) => unknown;
type Routed = (reader: Reader, path: string, rest: Words, original: (...words: Words) => unknown) => unknown;

const route = new AsyncLocalStorage<Reader | undefined>();
let isInstalled = false;

/** Runs `load`, and gives its reads to `reader`. Without a reader, they go to the disk. */
export function withReader<Result>(reader: Reader | undefined, load: () => Result): Result {
  if (!isInstalled) install();
  return route.run(reader, load);
}

const readContent: Read = (reader, path, { encoding = null }) => fs.readFileSync(reader.contentAt(path), { encoding });

const readFolder: Read = (reader, path, { recursive = false, withFileTypes = false }) =>
  reader.list(path, recursive).map(({ name, kind }) => {
    if (!withFileTypes) return name;
    const folders = name.split('/');
    return { name: folders.pop(), parentPath: [path, ...folders].join('/'), ...kindTests(kind) };
  });

/** Times and owners differ between machines, so all files are from 1970. */
const readStats: Read = (reader, path, { throwIfNoEntry = true }) => {
  if (!throwIfNoEntry && !exists(reader, path)) return undefined;
  const { kind, size } = reader.look(path);
  const times = ['atime', 'mtime', 'ctime', 'birthtime'].flatMap((name) => [
    [name, new Date(0)],
    [`${name}Ms`, 0],
  ]);
  return { size, ...Object.fromEntries(times), ...kindTests(kind) };
};

const READS: Readonly<Record<string, Read>> = {
  readFile: readContent,
  readdir: readFolder,
  stat: readStats,
  lstat: readStats,
  access: (reader, path) => void reader.look(path),
};

function install(): void {
  isInstalled = true;
  for (const [name, read] of Object.entries(READS)) {
    const later = async (reader: Reader, path: string, options: unknown): Promise<unknown> => {
      reader.answersLate();
      return read(reader, path, optionsOf(options));
    };
    replace(fs, `${name}Sync`, (reader, path, [options]) => read(reader, path, optionsOf(options)));
    replace(fs.promises, name, (reader, path, [options]) => later(reader, path, options));
    replace(fs, name, (reader, path, rest) => callBack(reader, later(reader, path, rest[0]), rest.at(-1)));
  }
  replace(fs, 'existsSync', exists);
  replace(fs, 'createReadStream', (reader, path, [options]) => streamOf(reader, path, optionsOf(options)));
  replace(fs, 'openSync', open);
  replace(fs.promises, 'open', async (...words) => open(...words));
  syncBuiltinESMExports();
}

function replace(holder: object, name: string, routed: Routed): void {
  const original = Reflect.get(holder, name) as (...words: Words) => unknown;
  const replacement = (...words: Words): unknown => {
    const reader = route.getStore();
    const path = reader && pathIn(words[0]);
    if (reader === undefined || path === undefined) return original(...words);
    return route.run(undefined, () => routed(reader, path, words.slice(1), original));
  };
  Reflect.set(holder, name, replacement);
}

/** `undefined` for a file descriptor. */
function pathIn(given: unknown): string | undefined {
  if (given instanceof URL) return fileURLToPath(given);
  return typeof given === 'string' || Buffer.isBuffer(given) ? String(given) : undefined;
}

function optionsOf(given: unknown): ReadOptions {
  if (typeof given === 'string') return { encoding: given as BufferEncoding };
  return typeof given === 'object' && given !== null ? given : {};
}

const open: Routed = (reader, path, rest, original) => {
  const [flags = 'r'] = rest;
  const isRead = flags === 'r' || flags === fs.constants.O_RDONLY;
  return original(isRead ? reader.contentAt(path) : path, ...rest);
};

function exists(reader: Reader, path: string): boolean {
  try {
    reader.look(path);
    return true;
  } catch (cause) {
    if (cause instanceof Error && 'code' in cause) return false;
    throw cause;
  }
}

function callBack(reader: Reader, answer: Promise<unknown>, callback: unknown): void {
  const call = (...words: Words): void => route.run(reader, () => (callback as (...words: Words) => void)(...words));
  void answer.then((value) => call(null, value), call);
}

function streamOf(reader: Reader, path: string, { encoding, start = 0, end = Infinity }: ReadOptions): Readable {
  reader.answersLate();
  return new Readable({
    ...(encoding ? { encoding } : {}),
    read() {
      const content = route.run(undefined, () => fs.readFileSync(reader.contentAt(path)));
      this.push(content.subarray(start, end + 1));
      this.push(null);
    },
  });
}

function kindTests(kind: EntryKind): object {
  return { isFile: () => kind === 'file', isDirectory: () => kind === 'folder', isSymbolicLink: () => false };
}
