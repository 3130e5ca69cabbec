// Creates and lists the world's folder, and reads and writes its small JSON files.
//
// `host/core/world-folder` decides what the folder holds. Nodes manage their own subfolders.
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { InvalidInputError } from '../../../base/errors.ts';
import { parseJsonText } from '../../json/json-text.ts';
import { publishFile } from './publish.ts';
import { StartError } from '../start-error.ts';
import { decodeText } from './text-files.ts';

/** Fits the largest topology twice, as `world.json` has it during a change. A larger file is not ours. */
const FILE_BYTES_MAX: number = 128 * 1024 * 1024;

/**
 * The absolute path of the folder, which is made when it is not there, only for its owner to enter.
 * Throws `StartError` when it can't be made or written to.
 */
export function makeFolder(folder: string): string {
  const path = resolve(folder);
  try {
    makeWithParents(path);
    const probe = join(path, `.write-${process.pid}`);
    closeSync(openSync(probe, 'w', 0o600));
    rmSync(probe);
  } catch (cause) {
    throw new StartError(
      `The data folder ${path} can't be written to (${codeOf(cause)}): ` +
        'make it writable or choose another one with --data.',
      { cause },
    );
  }
  return path;
}

/** Whether a file system put it into the root of a volume: it says nothing of what the volume is for. */
export function isVolumeMetadata(name: string): boolean {
  return /^(?:lost\+found|a?quota\.(?:user|group)|System Volume Information|\$RECYCLE\.BIN)$/.test(name);
}

export function hasFile(path: string): boolean {
  return existsSync(path);
}

/** The names in a folder, without those that its file system put there; none when there is no such folder. */
export function namesIn(folder: string): readonly string[] {
  try {
    return readdirSync(folder).filter((name) => !isVolumeMetadata(name));
  } catch (cause) {
    if (codeOf(cause) === 'ENOENT') return [];
    throw new StartError(
      `The data folder ${folder} can't be read (${codeOf(cause)}): ` +
        'make it a readable folder or choose another one with --data.',
      { cause },
    );
  }
}

export type JsonFile =
  | { readonly kind: 'absent' }
  /** Why, in a few words: where it is no JSON, or what the system said. */
  | { readonly kind: 'unreadable'; readonly cause: string }
  | { readonly kind: 'json'; readonly value: unknown };

/** What a JSON file holds, also with comments, and in UTF-16; the caller checks its shape. */
export function readJson(folder: string, name: string, bytesMax: number = FILE_BYTES_MAX): JsonFile {
  return readGivenJson(join(folder, name), bytesMax);
}

/** Works like `readJson`, for a file that is given by its path. */
export function readGivenJson(file: string, bytesMax: number = FILE_BYTES_MAX): JsonFile {
  let bytes: Buffer;
  try {
    bytes = readFileSync(file);
  } catch (cause) {
    const isAbsent = codeOf(cause) === 'ENOENT' || codeOf(cause) === 'ENOTDIR';
    return isAbsent ? { kind: 'absent' } : { kind: 'unreadable', cause: codeOf(cause) };
  }
  if (bytes.length > bytesMax) return { kind: 'unreadable', cause: `over ${bytesMax} bytes` };
  try {
    return { kind: 'json', value: parseJsonText(decodeText(bytes)) };
  } catch (cause) {
    if (cause instanceof InvalidInputError) return { kind: 'unreadable', cause: cause.message };
    throw cause;
  }
}

/** Gives a folder another name, so that its own is free; false when there is none of this name. */
export function setAside(folder: string, name: string, aside: string): boolean {
  try {
    renameSync(join(folder, name), join(folder, aside));
    return true;
  } catch (cause) {
    if (codeOf(cause) === 'ENOENT') return false;
    throw cause;
  }
}

/**
 * Publishes a JSON file, readable by its owner only unless `mode` says so, durable when this returns. Throws `StartError` when the
 * disk does not take it, or `readJson` wouldn't; the former file is as it was then.
 */
export function publishJson(folder: string, name: string, value: unknown, mode: number = 0o600): string {
  const bytes = Buffer.from(`${JSON.stringify(value, null, 2)}\n`);
  if (bytes.length <= FILE_BYTES_MAX) return publishPieces(folder, name, [bytes], mode);
  throw new StartError(
    `${join(folder, name)} wasn't written, because no start could read over ${FILE_BYTES_MAX} bytes.`,
  );
}

/** Works like `publishJson`, for text that is ready. */
export function publishPieces(
  folder: string,
  name: string,
  pieces: Iterable<string | Uint8Array>,
  mode: number = 0o600,
): string {
  const file = join(folder, name);
  try {
    publishFile(file, pieces, mode);
  } catch (cause) {
    throw new StartError(
      `${file} can't be written (${codeOf(cause)}): make room on its disk, and let this user write there.`,
      { cause },
    );
  }
  return file;
}

export function removeFile(folder: string, name: string): void {
  rmSync(join(folder, name), { force: true });
}

/**
 * Makes a folder and those above it, for this user alone. Not by `recursive`: where the system refuses
 * with ENOENT (below /proc), that never comes back.
 */
export function makeWithParents(path: string): void {
  if (existsSync(path)) return;
  const parent = dirname(path);
  if (parent !== path) makeWithParents(parent);
  mkdirSync(path, { mode: 0o700 });
}

function codeOf(cause: unknown): string {
  return cause instanceof Error && 'code' in cause ? String(cause.code) : 'unknown error';
}

/** Gone when this returns, with all that was in it, if it was there. */
export function removeFolder(folder: string): void {
  rmSync(folder, { recursive: true, force: true });
}

/** What the file holds, unchecked. Throws `StartError` when it is not there, or where it is no JSON. */
export function readTopologyFile(file: string): unknown {
  const found = readGivenJson(file);
  switch (found.kind) {
    case 'json':
      return found.value;
    case 'absent':
      throw new StartError(`There is no topology file ${file}: name another one with --topology.`);
    case 'unreadable':
      throw new StartError(
        `${file} can't be read as JSON (${found.cause}): correct it, or name another topology file.`,
      );
  }
}
