// Gives fault tests their files: temporary folders, reports and compiled helpers.
//
// `chaos/` writes histories and pictures with it, and builds the shims that make disks and clocks fail.
import { spawnSync } from 'node:child_process';
import {
  accessSync,
  closeSync,
  constants,
  cpSync,
  existsSync,
  fstatSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { StartError } from '../start-error.ts';
import { decodeBlock, decoderFor, withoutMarks } from './text-files.ts';
import type { Tap } from '../../../runtime/ports.ts';
import { decodeTapped, encodeTapped, type TapRecord, type TappedQuery } from '../../../wire/status/tap.ts';
import { InvalidInputError } from '../../../base/errors.ts';
import { keepOutOfGit } from './keep-out-of-git.ts';

const SUFFIX = '.tap';
const BUFFERED_CHARACTERS_MAX = 64 * 1024;
const COMPILE_MS_MAX = 30_000;

/** A fresh folder among the machine's temporary ones. */
export function makeTempFolder(prefix: string): string {
  return mkdtempSync(join(tmpdir(), prefix));
}

export function removeFolder(folder: string): void {
  rmSync(folder, { recursive: true, force: true });
}

/** Makes `target` what `source` is now, with all that is in it. */
export function copyFolder(source: string, target: string): void {
  removeFolder(target);
  cpSync(source, target, { recursive: true });
}

/** Throws `StartError` where no file can be written into the folder; makes nothing. */
export function mustTakeFiles(folder: string): void {
  let nearest = folder;
  while (!existsSync(nearest)) nearest = dirname(nearest);
  try {
    accessSync(join(nearest, '.'), constants.W_OK | constants.X_OK);
  } catch (cause) {
    throw new StartError(`${folder} can't be written to: choose another folder with --out.`, { cause });
  }
}

/** The name of each history, picture and recording begins with this. */
const RESULT = 'seed-';

/** Writes a file, making its folder where it is missing. Throws `StartError` when that is refused. */
export function writeText(folder: string, name: string, text: string): string {
  const file = join(folder, name);
  try {
    mkdirSync(folder, { recursive: true });
    if (name.startsWith(RESULT)) keepOutOfGit(folder, [`${RESULT}*`]);
    writeFileSync(file, text);
  } catch (cause) {
    throw new StartError(`${file} can't be written: choose another folder with --out.`, { cause });
  }
  return file;
}

export interface LinesFile {
  readonly path: string;
  add(line: string): void;
  close(): void;
}

/** A new file that takes line after line. Throws `StartError` when it can't be made. */
export function openLines(folder: string, name: string): LinesFile {
  const path = writeText(folder, name, '');
  const fd = openSync(path, 'a');
  let waiting = '';
  const write = (): void => {
    if (waiting !== '') writeFileSync(fd, waiting);
    waiting = '';
  };
  return {
    path,
    add: (line) => {
      waiting += `${line}\n`;
      if (waiting.length >= BUFFERED_CHARACTERS_MAX) write();
    },
    close: () => {
      write();
      closeSync(fd);
    },
  };
}

export type BuildResult =
  | { readonly kind: 'built'; readonly path: string }
  /** Not on this machine, and why. */
  | { readonly kind: 'absent'; readonly reason: string };

/** Compiles a C file into a shared library that can be preloaded into a process of ours. */
export function buildPreload(source: URL, target: string): BuildResult {
  return compile(source, target, ['-shared', '-fPIC', '-ldl']);
}

/** Compiles a C file into a program that meets packets in the queue of the kernel. */
export function buildProgram(source: URL, target: string): BuildResult {
  return compile(source, target, ['-lnetfilter_queue']);
}

function compile(source: URL, target: string, flags: readonly string[]): BuildResult {
  if (process.platform !== 'linux') return { kind: 'absent', reason: 'that is for Linux only' };
  // Libraries come last: the linker takes from them what is missing by then.
  const words = ['-O2', '-o', target, fileURLToPath(source), ...flags];
  const result = spawnSync('cc', words, { encoding: 'utf8', timeout: COMPILE_MS_MAX });
  if (result.status === 0) return { kind: 'built', path: target };
  const missing = result.error !== undefined && 'code' in result.error && result.error.code === 'ENOENT';
  const [line = ''] = (result.stderr ?? '').split('\n');
  return { kind: 'absent', reason: missing ? 'there is no C compiler (cc)' : `cc refused it: ${line}` };
}

// The files in which a node writes down what it applies, and the way back. One file for each log and life of a process:
// what one was killed in the middle of stands last in its own file. Written at once and never synced: the end of a
// process loses nothing of it, and the end of the machine is not drilled.

/** What one process applied and answered of one log, in order; a state that it took over leaves a gap. */
interface TapFile {
  readonly node: string;
  readonly log: string;
  /** Read as they are asked for, once. */
  readonly entries: Iterable<TapRecord | TappedQuery>;
}

/**
 * None where no folder is named. Files appear with the first entry of each log. Names of nodes and logs have
 * no dot.
 */
export function openTap(folder: string | undefined, node: string): Tap | undefined {
  if (folder === undefined) return undefined;
  const files = new Map<string, number>();
  const life = `${Date.now().toString(36)}-${process.pid}`;
  return (log, tapped) => {
    let file = files.get(log);
    if (file === undefined) {
      mkdirSync(folder, { recursive: true });
      file = openSync(join(folder, `${node}.${log}.${life}${SUFFIX}`), 'a');
      files.set(log, file);
    }
    // Not `writeSync`, which may write less than it is given.
    writeFileSync(file, encodeTapped(tapped));
  };
}

/** All of a folder, one at a time, oldest first for each node and log; none where nothing was applied. */
export function* readTaps(folder: string): Generator<TapFile> {
  mkdirSync(folder, { recursive: true });
  const names = readdirSync(folder).filter((name) => name.endsWith(SUFFIX));
  for (const name of names.sort()) {
    const [node = '', log = ''] = name.split('.');
    yield { node, log, entries: decodeTapped(readFileSync(join(folder, name))) };
  }
}

// A recorded history, read line by line: text whose lines end in a line feed. Blocks are read one after the
// other, so that a file of any size costs one block and one line of memory.

const BLOCK_BYTES = 1 << 20;

/** Some lines, and how far into the file they reach. */
export interface LinesRead {
  readonly lines: readonly string[];
  readonly bytes: number;
  readonly bytesTotal: number;
}

/**
 * All lines of the file, a block at a time; the last one needs no line feed. Throws `StartError` when the
 * file can't be read, `InvalidInputError` for a line of more than `lineBytesMax` bytes, by a block at
 * most, and for an unknown encoding.
 */
export function* readLines(file: string, lineBytesMax: number): Generator<LinesRead> {
  const { handle, bytesTotal } = open(file);
  try {
    yield* linesOf(handle, bytesTotal, lineBytesMax);
  } finally {
    closeSync(handle);
  }
}

function* linesOf(handle: number, bytesTotal: number, lineBytesMax: number): Generator<LinesRead> {
  const block = Buffer.alloc(BLOCK_BYTES);
  /** The beginning of a line whose end is in a later block. */
  let rest = '';
  let [bytes, count] = [0, 0];
  let decoder: ReturnType<typeof decoderFor> | undefined;
  for (;;) {
    const raw = block.subarray(0, readSync(handle, block, 0, BLOCK_BYTES, null));
    const isLast = raw.length === 0;
    bytes += raw.length;
    decoder ??= decoderFor(raw);
    const text = rest + decodeBlock(decoder, raw, { firstLine: count + 1, isLast });
    const lines = (count === 0 || isLast ? withoutMarks(text) : text).split('\n');
    rest = isLast && text !== '' ? '' : (lines.pop() ?? '');
    count += lines.length;
    if (lines.length > 0) yield { lines, bytes, bytesTotal };
    else if (Buffer.byteLength(rest) > lineBytesMax)
      throw new InvalidInputError(`line ${count + 1} is longer than ${lineBytesMax} bytes`);
    if (isLast) return;
  }
}

function open(file: string): { readonly handle: number; readonly bytesTotal: number } {
  try {
    const handle = openSync(file, 'r');
    const entry = fstatSync(handle);
    if (!entry.isDirectory()) return { handle, bytesTotal: entry.size };
    closeSync(handle);
  } catch (cause) {
    throw new StartError(`${file} can't be opened: name a file that holds a history.`, { cause });
  }
  throw new StartError(`${file} is a folder: name a file that holds a history.`);
}
