// The worlds that are kept here, out of their archives: files by their path in the world's folder.
//
// Tests open them, `logs.ts` replays them, `pack.ts` and `pack-node.ts` make new ones. Archives are tar, compressed with zstd.
import { execFileSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { constants, zstdCompressSync, zstdDecompressSync } from 'node:zlib';

const BLOCK_BYTES = 512;
const FILE = '0';
/** Each copy of a log has the same bytes: the window reaches from one to the next. */
const PARAMS = {
  [constants.ZSTD_c_compressionLevel]: 12,
  [constants.ZSTD_c_enableLongDistanceMatching]: 1,
  [constants.ZSTD_c_windowLog]: 27,
};
const TAR_BYTES_MAX: number = 2 ** 30;

/** The commit of the previous release, whose sources lie in `nodes`. */
export const PREVIOUS = 'e418477';

export const WORLDS: string = join(import.meta.dirname, 'worlds');

/**
 * Sources that stay where they are load from Node's cache of compiled code. They find the packages of this clone, and Node runs no
 * TypeScript below `node_modules`.
 */
const UNPACKED: string = join(import.meta.dirname, '../../dist/released');

export type Files = ReadonlyMap<string, Uint8Array>;

export function worldNames(): readonly string[] {
  return readdirSync(WORLDS).flatMap((name) => /^(.*)\.tar\.zst$/.exec(name)?.[1] ?? []);
}

export function filesOf(world: string): Files {
  const tar = zstdDecompressSync(readFileSync(join(WORLDS, `${world}.tar.zst`)));
  const files = new Map<string, Uint8Array>();
  for (let at = 0; at < tar.length;) {
    const field = (from: number, to: number): string => tar.toString('utf8', at + from, at + to).replace(/\0.*$/s, '');
    const size = Number.parseInt(field(124, 136), 8) || 0;
    const start = at + BLOCK_BYTES;
    if (field(156, 157) === FILE)
      files.set(posix.join(field(345, 500), field(0, 100)), tar.subarray(start, start + size));
    at = start + Math.ceil(size / BLOCK_BYTES) * BLOCK_BYTES;
  }
  return files;
}

/** Makes the world's folder as it was left, but for who may read it: its owner alone. */
export function unpack(world: string, folder: string): void {
  unpackFiles(filesOf(world), folder);
}

/** The folder with the sources of a release's node, which are unpacked once. */
export function sourcesOf(commit: string): string {
  const folder = join(UNPACKED, commit);
  if (existsSync(folder)) return folder;
  mkdirSync(UNPACKED, { recursive: true });
  const draft = mkdtempSync(`${folder}-`);
  unpack(`../nodes/${commit}`, draft);
  // All releases have the same coasts and towns, so the archive lacks them.
  cpSync(join(import.meta.dirname, '../../earth'), join(draft, 'earth'), { recursive: true });
  try {
    renameSync(draft, folder);
  } catch (cause) {
    // Another test may have been quicker.
    rmSync(draft, { recursive: true });
    if (!existsSync(folder)) throw cause;
  }
  return folder;
}

/** The folder of a release as a studio installs it, built once by its own tool. */
export function packageOf(commit: string): string {
  const folder = sourcesOf(commit);
  const built = join(folder, 'built');
  if (existsSync(built)) return folder;
  execFileSync(process.execPath, [join(folder, 'tools/build-program.ts')]);
  writeFileSync(built, '');
  return folder;
}

export function unpackFiles(files: Files, folder: string): void {
  for (const [path, bytes] of files) {
    const file = join(folder, path);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, bytes, { mode: 0o600 });
  }
}

/** The world's archive, or another one beside it, out of all that is in the folder. */
export function pack(folder: string, world: string): void {
  const words = [
    '-c',
    '--sort=name',
    '--owner=0',
    '--group=0',
    '--format=ustar',
    '--hard-dereference',
    '-C',
    folder,
    '.',
  ];
  const tar = execFileSync('tar', words, { maxBuffer: TAR_BYTES_MAX });
  writeFileSync(join(WORLDS, `${world}.tar.zst`), zstdCompressSync(tar, { params: PARAMS }));
}
