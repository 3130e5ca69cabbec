// Writes, reads and trims the files of one member's audit log.
//
// `host/node/node-storage.ts` opens it, and `host/audit/audit-lines` reads it. Lines are written soon after their entries. If a crash
// loses some, the replay writes them again. A snapshot leaves a gap, which `audit-history.ts` fills. The mark of a gap
// has its own file.
import {
  closeSync,
  fstatSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  rmSync,
  statSync,
  truncateSync,
} from 'node:fs';
import { join } from 'node:path';
import { ByteWriter } from '../../../base/bytes.ts';
import { InvalidInputError, readable } from '../../../base/errors.ts';
import {
  type AuditLine,
  type AuditLogWriter,
  beforeZeros,
  COVERED,
  decodeLines,
  encodeLine,
  endOfLines,
  type Fact,
  followingMark,
  FOLLOWS,
  lineHeads,
  markOf,
  RESUMED,
  TRIMMED,
  writeLine,
} from '../../../wire/staff/audit-log.ts';
import { ERASED } from '../../../wire/personal.ts';
import { AuditLogAppender } from './audit-log-appender.ts';
import { cutDamagedFile, withFileName } from './damaged-audit-file.ts';
import { removeIndexOf } from './line-index-files.ts';
import { offsetNear } from './line-seeking.ts';
import { publishFile } from '../files/publish.ts';

const MARK_BYTES_MAX = 256;
/** What is read at once; a longer line is read whole. */
const PAGE_BYTES: number = 512 * 1024;

export const AUDIT_FILE: RegExp = /^books-(.+)-(\d{16})\.bin$/;
/** Then another one begins, so that a start reads little. */
const FILE_BYTES_MAX: number = 64 * 1024 * 1024;
/** A file that says that players were erased ends after a day, for `audit-log-erasures.ts`: that reads no file that is written. */
const ERASED_MS = 86_400_000;

export interface OpenAuditLog extends AuditLogWriter {
  /** Returns the file that takes the next line, and the position of the last one. */
  standing(): { readonly file: string | undefined; readonly last: number };
  /** Writes all lines so far, and resolves to whether the files have them. */
  written(): Promise<boolean>;
  /** Makes all lines so far durable. Resolves to `false` if `failed` has heard why they aren't. */
  synced(): Promise<boolean>;
}

/** Names the file whose first line has this position. */
export function auditFileOf(folder: string, log: string, order: number): string {
  return join(folder, `books-${log}-${String(order).padStart(16, '0')}.bin`);
}

/** Lists one log's files, the oldest first. */
export function auditFilesOf(folder: string, log: string): readonly Pick<FullAuditFile, 'file' | 'from'>[] {
  return readdirSync(folder)
    .sort()
    .flatMap((name) => {
      const [, of, from] = AUDIT_FILE.exec(name) ?? [];
      return of === log ? [{ file: join(folder, name), from: Number(from) }] : [];
    });
}

/** Writes lines in the order of the log; one that is there already is left out. `failed`: some may be missing. */
export function openAuditLog(folder: string, group: string, failed: (cause: unknown) => void): OpenAuditLog {
  let { last, file, bytes, endsAtMs } = recoverDespiteDamage(folder, group, failed);
  // The last process may have left lines that aren't durable yet, so the file is open even if no line follows.
  let out = file === undefined ? undefined : new AuditLogAppender(file, failed);
  /** Resolves to whether the closed files have all their lines. */
  let closed = Promise.resolve(true);
  const areAllWritten = async (isOpenFileWritten?: Promise<boolean>): Promise<boolean> =>
    !(await Promise.all([closed, isOpenFileWritten])).includes(false);
  /** Makes the next line begin a new file, so that it can't hide a lost end of this one. */
  const close = (): void => {
    closed = areAllWritten(out?.end());
    [out, file] = [undefined, undefined];
  };
  /** Begins a file with this line, which follows the position `before`. */
  const open = ({ order, atMs }: AuditLine, before: number): AuditLogAppender => {
    [file, bytes, endsAtMs] = [auditFileOf(folder, group, order), 0, Infinity];
    const next = new AuditLogAppender(file, failed);
    if (before > 0) bytes = next.append(followingMark(before, atMs));
    return next;
  };
  const write = (line: AuditLine): void => {
    // A region may pass this mark on after its checkpoint. The mark often has the position of the last line.
    if (line.call === COVERED && line.order === last) void out?.sync();
    if (line.order <= last) return;
    // How all was then matters where the books begin: later on others have the lines.
    const written = line.call === RESUMED && last > 0 ? markOf(RESUMED, line.order, line.atMs) : line;
    const before = last;
    last = line.order;
    if (line.call === RESUMED) {
      close();
      return publishMark(auditFileOf(folder, group, written.order), written);
    }
    if (bytes > FILE_BYTES_MAX || line.atMs >= endsAtMs) close();
    out ??= open(line, before);
    bytes += out.append(written);
    if (line.call === COVERED) void out.sync();
    if (endsAtMs === Infinity && line.facts?.some(isErasure) === true) endsAtMs = line.atMs + ERASED_MS;
  };
  return Object.assign(write, {
    close,
    standing: () => ({ file, last }),
    written: () => areAllWritten(out?.written()),
    synced: () => areAllWritten(out?.sync()),
  });
}

/** Without this mark, later lines would hide the gap. So a failure here ends the node. */
function publishMark(file: string, line: AuditLine): void {
  const mark = new ByteWriter();
  writeLine(mark, line, true);
  publishFile(file, [mark.finish()]);
}

function isErasure({ of }: Fact): boolean {
  return of === ERASED;
}

/** All lines of all files of a folder, by the name of their log, in its order; only those beyond a place, where one is given. */
export function* readAuditLog(
  folder: string,
  beyond: (group: string) => number | undefined = () => undefined,
): Generator<{ readonly group: string; readonly line: AuditLine }> {
  for (const { group, file, place } of auditFilesBeyond(folder, beyond)) {
    for (const line of decodeLines(readFileSync(file), place)) if (line.call !== FOLLOWS) yield { group, line };
  }
}

/** A file of a log's audit log. Its lines up to `place` aren't wanted. */
export interface AuditFile {
  readonly group: string;
  readonly file: string;
  readonly place: number;
  /** No line in it has a higher position. It's `undefined` for a log's newest file, which is never trimmed. */
  readonly upTo: number | undefined;
}

/** Lists the files that may have lines beyond each log's place, by log and oldest first. */
export function auditFilesBeyond(folder: string, beyond: (group: string) => number | undefined): readonly AuditFile[] {
  const names = readdirSync(folder).sort();
  return names.flatMap((name, at) => {
    const [, group] = AUDIT_FILE.exec(name) ?? [];
    if (group === undefined) return [];
    const place = beyond(group) ?? -1;
    const [, after, first] = AUDIT_FILE.exec(names[at + 1] ?? '') ?? [];
    const upTo = after === group ? Number(first) - 1 : undefined;
    // The next file begins before it: all that is here is older.
    return upTo !== undefined && upTo < place ? [] : [{ group, file: join(folder, name), place, upTo }];
  });
}

interface End {
  readonly last: number;
  readonly file: string | undefined;
  readonly bytes: number;
  /** By the time of the log. */
  readonly endsAtMs: number;
}

function recoverDespiteDamage(folder: string, group: string, failed: (cause: unknown) => void): End {
  try {
    return recoverAuditEnd(folder, group);
  } catch (cause) {
    const newest = auditFilesOf(folder, group).at(-1);
    if (!(cause instanceof InvalidInputError) || newest === undefined) throw cause;
    failed(cutDamagedFile(newest.file, newest.from));
    return recoverAuditEnd(folder, group);
  }
}

/** Returns where the audit log continues, and removes a line that a crash has cut off. */
export function recoverAuditEnd(folder: string, group: string): End {
  const { file } = auditFilesOf(folder, group).at(-1) ?? {};
  if (file === undefined) return { last: 0, file, bytes: 0, endsAtMs: Infinity };
  const found = readFileSync(file);
  const { order: last, bytes } = endOfLines(beforeZeros(found));
  if (lineHeads(found.subarray(0, bytes)).every(({ call }) => call === FOLLOWS)) {
    removeAuditFile(file);
    return recoverAuditEnd(folder, group);
  }
  const hasGap = lineHeads(found.subarray(0, bytes)).some(({ call }) => call === RESUMED);
  if (bytes < found.length) {
    removeIndexOf(file);
    truncateSync(file, bytes);
  }
  return { last, file: hasGap ? undefined : file, bytes, endsAtMs: recordsErasure(found) ? 0 : Infinity };
}

/** A player's text can't match, because its quotes are escaped. */
export function recordsErasure(bytes: Buffer): boolean {
  return bytes.includes(`"${ERASED}"`);
}

// Reads the audit log of one member page by page, while it is written: the archive is made of that. A reader remembers
// where it was, and finds any other place by the names of the files, which bear the place of their first line.

export type AuditLogPage =
  /** Nothing is missing between the place that was asked for and `upTo`. */
  | { readonly kind: 'lines'; readonly lines: readonly AuditLine[]; readonly upTo: number; readonly atMs: number }
  /** Lines up to this place may be missing here: the member was given its state. */
  | { readonly kind: 'gap'; readonly upTo: number; readonly atMs: number; readonly facts?: AuditLine['facts'] }
  | { readonly kind: 'end' };

interface Cursor {
  readonly file: string;
  readonly offset: number;
  /** All lines before the offset are of this place or before. */
  readonly place: number;
}

export class AuditLogReader {
  readonly #folder: string;
  readonly #cursors = new Map<string, Cursor>();
  readonly #seeks: boolean;

  /** A reader that `seeks` finds its first position much sooner, but overlooks damage before it. */
  constructor(folder: string, { seeks = false }: { readonly seeks?: boolean } = {}) {
    this.#seeks = seeks;
    this.#folder = folder;
  }

  /** Whose audit logs are here. */
  logs(): readonly string[] {
    return [...new Set(this.#names().flatMap((name) => AUDIT_FILE.exec(name)?.[1] ?? []))];
  }

  /** What follows a place of a log. */
  after(log: string, place: number): AuditLogPage {
    const files = this.#names().filter((name) => AUDIT_FILE.exec(name)?.[1] === log);
    let cursor = this.#cursorFor(log, place, files);
    while (cursor !== undefined) {
      const { file, offset } = cursor;
      const bytes = unlessRemoved(() => readWhole(join(this.#folder, file), offset));
      // A trim has replaced the file with a mark, which the next listing has.
      if (bytes === undefined) return this.after(log, place);
      const page = pageOf(bytes, place);
      const next = files[files.indexOf(file) + 1];
      if (page.kind !== 'end') {
        // A gap is read again, until the place is behind it.
        if (page.kind === 'lines') this.#cursors.set(log, { file, offset: offset + page.bytes, place: page.upTo });
        // Files before the mark may fill the gap.
        else this.#cursors.delete(log);
        return page;
      }
      if (bytes.length > 0) cursor = { file, offset: offset + bytes.length, place };
      else if (next !== undefined) cursor = { file: next, offset: 0, place };
      else break;
      this.#cursors.set(log, cursor);
    }
    return { kind: 'end' };
  }

  #names(): readonly string[] {
    return readdirSync(this.#folder).sort();
  }

  #cursorFor(log: string, place: number, files: readonly string[]): Cursor | undefined {
    const known = this.#cursors.get(log);
    if (known !== undefined && known.place <= place && files.includes(known.file)) return known;
    const file = files.findLast((name) => Number(AUDIT_FILE.exec(name)?.[2]) <= place) ?? files[0];
    if (file === undefined) return undefined;
    const offset = this.#seeks ? unlessRemoved(() => offsetNear(join(this.#folder, file), place)) : undefined;
    return { file, offset: offset ?? 0, place: 0 };
  }
}

/** Lines up to the next gap; `bytes`: so far they reach. */
function pageOf(bytes: Uint8Array, place: number): AuditLogPage & { readonly bytes: number } {
  const lines: AuditLine[] = [];
  let last: AuditLine | undefined;
  for (const line of decodeLines(bytes, place)) {
    const { order: upTo, atMs, call } = line;
    if ((call === RESUMED || call === FOLLOWS) && line.moves.length === 0) {
      if (last === undefined)
        return { kind: 'gap', upTo, atMs, bytes: 0, ...(line.facts === undefined ? {} : { facts: line.facts }) };
      // What was read is told first, and read again when the rest is asked for.
      return { kind: 'lines', lines, upTo: last.order, atMs: last.atMs, bytes: 0 };
    }
    last = line;
    if (call !== COVERED) lines.push(line);
  }
  if (last === undefined) return { kind: 'end', bytes: 0 };
  return { kind: 'lines', lines, upTo: last.order, atMs: last.atMs, bytes: bytes.length };
}

/** Whole lines from there on; none where the file ends, or its last line is still being written. */
export function readWhole(path: string, offset: number): Uint8Array {
  const descriptor = openSync(path, 'r');
  try {
    const { size } = fstatSync(descriptor);
    for (let want = PAGE_BYTES; ; want *= 2) {
      const bytes = new Uint8Array(Math.max(0, Math.min(want, size - offset)));
      const read = readSync(descriptor, bytes, 0, bytes.length, offset);
      const end = endOfLines(bytes.subarray(0, read)).bytes;
      if (end > 0 || offset + want >= size) return bytes.subarray(0, end);
    }
  } catch (cause) {
    throw withFileName(cause, path);
  } finally {
    closeSync(descriptor);
  }
}

// Removes the oldest files, while the node runs or not: the file that a node writes to always stays. A file with one line
// replaces the removed ones, and readers take it for a gap. It is durable before anything is removed, and the newest file
// goes first. So after a crash at any moment the audit log says what it lacks.

/** A full file of an audit log. */
export interface FullAuditFile {
  readonly log: string;
  readonly file: string;
  /** The place of its first line. */
  readonly from: number;
  /** No line in it has a higher place. */
  readonly upTo: number;
  readonly bytes: number;
  readonly writtenAtMs: number;
}

export interface TrimResult {
  readonly removedBytes: number;
  readonly leftBytes: number;
}

/** Of all audit logs of a node, in bytes. */
export function auditLogBytes(folder: string): number {
  return readdirSync(folder).reduce((sum, name) => sum + (AUDIT_FILE.test(name) ? sizeOf(join(folder, name)) : 0), 0);
}

/**
 * Removes the files that `mayGo`, from the oldest of each log up to the first that may not; then the oldest of all logs
 * until no more than `bytesMax` are left. The newest file of each log stays.
 */
export function trimAuditLog(
  folder: string,
  {
    mayGo,
    bytesMax = Infinity,
  }: { readonly mayGo: (auditLog: FullAuditFile) => boolean; readonly bytesMax?: number | undefined },
): TrimResult {
  const before = auditLogBytes(folder);
  removeAuditFiles(folder, oldestFiles(fullAuditFilesIn(folder), { mayGo, bytes: before - bytesMax }));
  const leftBytes = auditLogBytes(folder);
  return { removedBytes: Math.max(0, before - leftBytes), leftBytes };
}

export interface TrimChoice {
  /** These files go in any case, from the oldest of each log up to the first that may not. */
  readonly mayGo: (file: FullAuditFile) => boolean;
  /** Such a file stays in any case, with all later ones of its log. */
  readonly mustStay?: (file: FullAuditFile) => boolean;
  /** Further files go, the oldest of all logs first, until this many bytes are free. */
  readonly bytes: number;
}

/** Chooses the first files of each log, for `removeAuditFiles`. */
export function oldestFiles(
  full: readonly FullAuditFile[],
  { mayGo, mustStay = () => false, bytes }: TrimChoice,
): readonly FullAuditFile[] {
  const logs = byLog(full).map((files) => takeWhile(withAgesInOrder(files), (file) => !mustStay(file)));
  const gone = new Set(logs.flatMap((files) => takeWhile(files, mayGo)));
  let left = bytes - [...gone].reduce((sum, file) => sum + file.bytes, 0);
  for (const file of logs.flat().sort((a, b) => a.writtenAtMs - b.writtenAtMs || a.upTo - b.upTo)) {
    if (left <= 0) break;
    if (!gone.has(file)) left -= file.bytes;
    gone.add(file);
  }
  // A mark alone would only be replaced by another one.
  return byLog([...gone]).flatMap((files) =>
    files.length > 1 ? files : files.filter(({ file }) => !isTrimMark(file)),
  );
}

/** A mark is written later than the files after it, and must not keep them. So no file counts as newer than a later one. */
function withAgesInOrder(files: readonly FullAuditFile[]): readonly FullAuditFile[] {
  let earliestMs = Infinity;
  const aged = files.toReversed().map((file) => {
    earliestMs = Math.min(earliestMs, file.writtenAtMs);
    return { ...file, writtenAtMs: earliestMs };
  });
  return aged.reverse();
}

/** Replaces the first files of each log with a mark. */
export function removeAuditFiles(folder: string, oldest: readonly FullAuditFile[]): void {
  for (const files of byLog(oldest)) remove(folder, files);
}

function byLog(files: readonly FullAuditFile[]): readonly (readonly FullAuditFile[])[] {
  return [...Map.groupBy(files, ({ log }) => log).values()];
}

/** All but the newest of each log, the oldest first. */
export function fullAuditFilesIn(folder: string): readonly FullAuditFile[] {
  const names = readdirSync(folder)
    .filter((name) => AUDIT_FILE.test(name))
    .sort();
  return names.flatMap((name, at) => {
    const [, log = '', from] = AUDIT_FILE.exec(name) ?? [];
    const [, next, first] = AUDIT_FILE.exec(names[at + 1] ?? '') ?? [];
    if (next !== log) return [];
    const file = join(folder, name);
    const found = statSync(file, { throwIfNoEntry: false });
    if (found === undefined) return [];
    const { mtimeMs: writtenAtMs, size: bytes } = found;
    return [{ log, file, from: Number(from), upTo: Number(first) - 1, bytes, writtenAtMs }];
  });
}

function remove(folder: string, files: readonly FullAuditFile[]): void {
  const last = files.at(-1);
  if (last === undefined) return;
  // The node and an operator may trim at the same time.
  const bytes = unlessRemoved(() => readFileSync(last.file));
  if (bytes === undefined) return;
  const mark = auditFileOf(folder, last.log, last.upTo);
  // Damage must not keep a file from going.
  const [end] = readable(bytes, (all) => [...lastLineOf(all)]) ?? [];
  publishFile(mark, [encodeLine(trimMarkAt(last.upTo, end?.atMs ?? 0))]);
  for (const { file } of files.toReversed()) if (file !== mark) removeAuditFile(file);
  // The mark may have replaced a file with a single line.
  removeIndexOf(mark);
}

/** Removes a file with its index. */
export function removeAuditFile(file: string): void {
  rmSync(file, { force: true });
  removeIndexOf(file);
}

/** Stands for all trimmed lines up to this position. */
export function trimMarkAt(order: number, atMs: number): AuditLine {
  return { ...markOf(RESUMED, order, atMs), commandId: TRIMMED };
}

/** Whether a read failed because its file was removed after it was listed. */
export function wasRemoved(cause: unknown): boolean {
  return cause instanceof Error && 'code' in cause && cause.code === 'ENOENT';
}

function unlessRemoved<Read>(read: () => Read): Read | undefined {
  try {
    return read();
  } catch (cause) {
    if (wasRemoved(cause)) return undefined;
    throw cause;
  }
}

export function linesBeyond({ file }: FullAuditFile, place: number): Generator<AuditLine> {
  return decodeLines(unlessRemoved(() => readFileSync(file)) ?? new Uint8Array(), place);
}

/** Lists the logs that have ever been trimmed in this folder. */
export function trimmedLogsIn(folder: string): readonly string[] {
  return fullAuditFilesIn(folder).flatMap(({ file, log }) => (isTrimMark(file) ? [log] : []));
}

export function isTrimMark(file: string): boolean {
  if (sizeOf(file) > MARK_BYTES_MAX) return false;
  const bytes = unlessRemoved(() => readFileSync(file)) ?? new Uint8Array();
  return (readable(bytes, (all) => [...decodeLines(all)]) ?? []).some(({ commandId }) => commandId === TRIMMED);
}

function lastLineOf(bytes: Uint8Array): Generator<{ readonly atMs: number }> {
  return decodeLines(bytes, endOfLines(bytes).order - 1);
}

function takeWhile<Item>(items: readonly Item[], holds: (item: Item) => boolean): readonly Item[] {
  const end = items.findIndex((item) => !holds(item));
  return end < 0 ? items : items.slice(0, end);
}

export function sizeOf(file: string): number {
  return statSync(file, { throwIfNoEntry: false })?.size ?? 0;
}
