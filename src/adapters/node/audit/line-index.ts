// Finds the lines of an audit file that have certain keys, without reading the others.
//
// `host/audit/line-keys.ts` searches, and `host/audit/indexing.ts` keeps the indexes of a running node up to date. A search
// first indexes the lines that no part covers yet, so it needs no node.
// Invariant: an index never changes a result. A part counts only while its checksums hold and its audit file is the
// same. Otherwise the index is built again. If that fails, the search reads the whole file.
import { closeSync, fstatSync, openSync, read, readSync, type Stats, statSync } from 'node:fs';
import { setImmediate } from 'node:timers/promises';
import { promisify } from 'node:util';
import { crc32 } from 'node:zlib';
import { ByteReader } from '../../../base/bytes.ts';
import { InvalidInputError } from '../../../base/errors.ts';
import { checkedBodyAt, LENGTH_BYTES } from '../../../wire/staff/audit-checksums.ts';
import { type ByteRange, isSystemError, type PartFile, partsOf, removeIndexOf, savePart } from './line-index-files.ts';
import { encodePart, indexLines, type LineKeys, type ReadAt, searchPart } from './line-index-part.ts';

/** Raise it when the bytes of a part change. */
const FORMAT = 1;
/** If fewer bytes lack an index, a search reads them. That takes less time than building a part. */
const PART_BYTES_MIN: number = 32 * 1024;
/** A file that still grows gets a single new part once it has more than these. */
const PARTS_MAX = 16;
/** A part has a checksum of this many of its last bytes. A crash can cut a file, which then grows differently. */
const SAMPLE_BYTES = 256;
/** Most lines fit, and a player's next line often does too. */
const WINDOW_BYTES = 2_048;
/** The process does its other work after this many reads. */
const PAUSE_READS = 64;

/** The audit file as it was when a part was built. */
interface Source {
  readonly stamp: string;
  readonly size: number;
  readonly writtenAtMs: number;
}

/** An open audit file. It stays the same while an erasure replaces the file of that name. */
interface OpenFile {
  readonly path: string;
  readonly descriptor: number;
  readonly stats: Stats;
  readonly readAt: ReadAt;
}

/**
 * Returns the bytes of all lines with one of the `wanted` keys, in the file's order. Other lines are among them, such
 * as all that show which positions the file covers. Throws like `readFile`.
 */
export async function linesWithKeys(path: string, keys: LineKeys, wanted: ReadonlySet<number>): Promise<Uint8Array> {
  const file = openFile(path);
  try {
    return await search(file, keys, wanted).catch((cause: unknown) => {
      throwUnlessFileFault(cause);
      // The caller decodes these bytes, and reports damage to the audit file itself.
      return readRest(file, 0);
    });
  } finally {
    closeSync(file.descriptor);
  }
}

/** Returns how many bytes `updateIndex` would read if all parts are sound. It reads only names and sizes. */
export async function unindexedBytes(path: string, isFull: boolean): Promise<number> {
  // A node asks this about thousands of files in a row.
  await setImmediate();
  const size = statSync(path, { throwIfNoEntry: false })?.size ?? 0;
  const rest = size - nextStart(partsOf(path), isFull);
  return rest < PART_BYTES_MIN ? 0 : rest;
}

/**
 * Indexes the file's new lines, replaces a stale index, and joins the parts of a full file. Returns whether it read
 * lines. Throws `InvalidInputError` for a damaged audit file, and what the disk refuses.
 */
export async function updateIndex(path: string, isFull: boolean, keys: LineKeys): Promise<boolean> {
  const file = openFile(path);
  try {
    const start = nextStart(searchSavedParts(file, keys, new Set()).parts, isFull);
    if (file.stats.size - start < PART_BYTES_MIN) return false;
    const { range, bytes } = await buildPart(file, start, keys);
    await save(file, range, bytes);
    return true;
  } finally {
    closeSync(file.descriptor);
  }
}

function nextStart(parts: readonly PartFile[], isFull: boolean): number {
  return parts.length > (isFull ? 1 : PARTS_MAX) ? 0 : (parts.at(-1)?.end ?? 0);
}

async function search(file: OpenFile, keys: LineKeys, wanted: ReadonlySet<number>): Promise<Uint8Array> {
  let { parts, offsets } = searchSavedParts(file, keys, wanted);
  let end = parts.at(-1)?.end ?? 0;
  // A node couldn't erase a part that another user, such as root, has written.
  const isOwner = (process.geteuid?.() ?? file.stats.uid) === file.stats.uid;
  if (file.stats.size - end >= PART_BYTES_MIN) {
    const { range, bytes } = await buildPart(file, end, keys);
    const readAt: ReadAt = (offset, length) => bytes.subarray(offset, offset + length);
    [end, offsets] = [range.end, offsets.concat(searchPart(readAt, wanted).offsets)];
    // If the disk refuses the part, the next search builds it again.
    if (isOwner) await save(file, range, bytes).catch(throwUnlessFileFault);
  }
  return Buffer.concat([...(await readLines(file, offsets)), await readRest(file, end)]);
}

/** Removes the whole index if a part is damaged or stale. */
function searchSavedParts(
  file: OpenFile,
  keys: LineKeys,
  wanted: ReadonlySet<number>,
): { readonly parts: readonly PartFile[]; readonly offsets: readonly number[] } {
  const parts = partsOf(file.path);
  // Another process may have indexed lines that came after this one opened the file.
  const stats = fstatSync(file.descriptor);
  try {
    return { parts, offsets: parts.flatMap((part) => searchSavedPart({ ...file, stats }, part, keys, wanted)) };
  } catch (cause) {
    throwUnlessFileFault(cause);
    removeIndexOf(file.path);
    return { parts: [], offsets: [] };
  }
}

function searchSavedPart(
  file: OpenFile,
  part: PartFile,
  keys: LineKeys,
  wanted: ReadonlySet<number>,
): readonly number[] {
  const { descriptor, readAt } = openFile(part.path);
  try {
    const { source, offsets } = searchPart<Source>(readAt, wanted);
    const { size, mtimeMs } = file.stats;
    const isOnlyAppended = size > source.size || (size === source.size && mtimeMs === source.writtenAtMs);
    if (isOnlyAppended && source.stamp === stampOf(file, part, keys)) return offsets;
    throw new InvalidInputError('an index is older than its audit file');
  } finally {
    closeSync(descriptor);
  }
}

async function buildPart(
  file: OpenFile,
  start: number,
  keys: LineKeys,
): Promise<{ readonly range: ByteRange; readonly bytes: Uint8Array }> {
  const lines = await readRest(file, start);
  const indexed = await indexLines(lines, start, keys);
  const range = { start, end: indexed.end };
  // The stamp takes the bytes that were indexed, because a restarting node may have cut the file since.
  const readAt: ReadAt = (offset, length) => lines.subarray(offset - start, offset - start + length);
  const { size, mtimeMs: writtenAtMs } = file.stats;
  const source: Source = { stamp: stampOf({ ...file, readAt }, range, keys), size, writtenAtMs };
  return { range, bytes: encodePart(source, indexed) };
}

async function save({ path, stats }: OpenFile, range: ByteRange, bytes: Uint8Array): Promise<void> {
  if (range.end === range.start) return;
  await savePart(path, range, bytes);
  // An erasure or a trim may have removed the index while this part was built.
  const now = statSync(path, { throwIfNoEntry: false });
  if (now === undefined || identityOf(now) !== identityOf(stats)) removeIndexOf(path);
}

function stampOf({ stats, readAt }: OpenFile, { start, end }: ByteRange, { version }: LineKeys): string {
  const length = Math.min(SAMPLE_BYTES, end - start);
  return `${FORMAT} ${version} ${identityOf(stats)} ${start} ${end} ${crc32(readAt(end - length, length))}`;
}

/** An erasure keeps a file's size and time. File systems use an inode's number again. */
function identityOf({ ino, birthtimeMs }: Stats): string {
  return `${ino} ${birthtimeMs}`;
}

async function readLines({ readAt }: OpenFile, offsets: readonly number[]): Promise<readonly Uint8Array[]> {
  const lines: Uint8Array[] = [];
  let [window, windowStart, reads]: [Uint8Array, number, number] = [new Uint8Array(0), 0, 0];
  for (const offset of offsets) {
    if (offset + LENGTH_BYTES > windowStart + window.length) {
      if (++reads % PAUSE_READS === 0) await setImmediate();
      [window, windowStart] = [readAt(offset, WINDOW_BYTES), offset];
    }
    const at = offset - windowStart;
    const length = LENGTH_BYTES + new ByteReader(window, at).u32();
    // A view would keep each window in memory.
    const line = at + length <= window.length ? Buffer.from(window.subarray(at, at + length)) : readAt(offset, length);
    if (line.length < length) throw new InvalidInputError('an indexed line is cut off');
    checkedBodyAt(line, 0, length);
    lines.push(line);
  }
  return lines;
}

async function readRest({ descriptor, stats }: OpenFile, start: number): Promise<Uint8Array> {
  const bytes = Buffer.allocUnsafe(Math.max(0, stats.size - start));
  let length = 0;
  while (length < bytes.length) {
    const { bytesRead } = await promisify(read)(descriptor, bytes, length, bytes.length - length, start + length);
    if (bytesRead === 0) break;
    length += bytesRead;
  }
  return bytes.subarray(0, length);
}

function openFile(path: string): OpenFile {
  const descriptor = openSync(path, 'r');
  const stats = fstatSync(descriptor);
  const readAt: ReadAt = (offset, length) => {
    // A damaged length must not take more memory than the file has.
    const bytes = Buffer.allocUnsafe(Math.min(length, stats.size));
    return bytes.subarray(0, readSync(descriptor, bytes, 0, bytes.length, offset));
  };
  return { path, descriptor, stats, readAt };
}

/** Throws the cause again, unless bytes are damaged or the system has refused a call. */
function throwUnlessFileFault(cause: unknown): void {
  if (!(cause instanceof InvalidInputError || isSystemError(cause))) throw cause;
}
