// The audit logs in a node's folder, as other nodes read them and fill their gaps.
//
// `host/run-node.ts` opens it. Copied lines become ordinary files, so readers, trimming, erasures and backups treat them alike.
// Invariant: a gap fills from its start, and its mark goes last. So after any crash the files say what they lack.
import { rmSync } from 'node:fs';
import { rename, utimes, writeFile } from 'node:fs/promises';
import { setImmediate } from 'node:timers/promises';
import type { AuditHistory } from '../../../runtime/ports.ts';
import {
  type AuditLogWriter,
  COVERED,
  decodeLines,
  encodeLine,
  endOfLines,
  FOLLOWS,
  headOfFile,
  lineHeads,
  markOf,
  RESUMED,
  UNRECORDED,
} from '../../../wire/staff/audit-log.ts';
import type { AuditExtent, Span } from '../../../wire/staff/audit-spans.ts';
import {
  auditFileOf,
  auditFilesOf,
  AuditLogReader,
  recoverAuditEnd,
  type OpenAuditLog,
  openAuditLog,
  readWhole,
  removeAuditFile,
} from './audit-log-file.ts';
import { AuditLogIndex } from './audit-log-index.ts';
import { DRAFT, publishFile, syncFolder } from '../files/publish.ts';

/** Remembers where this many readers go on. Any other reader searches its file from the start. */
const CURSORS_MAX = 64;
/** A mark may carry a whole state. A larger one is sent without it. */
const MARK_BYTES_MAX: number = 4 * 1024 * 1024;

export class AuditHistoryFiles implements AuditHistory {
  readonly #folder: string;
  readonly #index: AuditLogIndex;
  readonly #writers = new Map<string, OpenAuditLog>();
  readonly #offsets = new Map<string, number>();
  readonly #reporters = new Map<string, (cause: unknown) => void>();
  #turn: Promise<unknown> = Promise.resolve();
  #changed = (): void => {};

  constructor(folder: string) {
    this.#folder = folder;
    this.#index = new AuditLogIndex(folder, (log, report) => {
      this.#offsets.clear();
      this.#reporters.get(log)?.(report);
      this.#changed();
    });
  }

  /** Opens a log for its own node's lines. */
  open(log: string, failed: (cause: unknown) => void): AuditLogWriter {
    this.#reporters.set(log, failed);
    const opened = (): OpenAuditLog => {
      const writer = this.#writers.get(log) ?? openAuditLog(this.#folder, log, failed);
      this.#writers.set(log, writer);
      return writer;
    };
    opened();
    const write: AuditLogWriter = (line) => {
      opened()(line);
      if (line.call === RESUMED) this.#changed();
    };
    return Object.assign(write, { close: () => this.#writers.get(log)?.close?.() });
  }

  /** Writes the node's own lines of a log at once, and resolves to whether the files have them. */
  async written(log: string): Promise<boolean> {
    return (await this.#writers.get(log)?.written()) ?? false;
  }

  /** Makes the node's own lines of a log durable, and resolves to whether they are. */
  async synced(log: string): Promise<boolean> {
    return (await this.#writers.get(log)?.synced()) ?? true;
  }

  /** Closes the files of all logs, and resolves to whether all their lines are durable. */
  async closeAll(): Promise<boolean> {
    for (const writer of this.#writers.values()) writer.close?.();
    return (await Promise.all(Array.from(this.#writers.values(), (writer) => writer.written()))).every(Boolean);
  }

  logs(): readonly string[] {
    return new AuditLogReader(this.#folder).logs();
  }

  watch(changed: () => void): void {
    this.#changed = changed;
  }

  extent(log: string): Promise<AuditExtent> {
    return this.inTurn(() => this.#index.extent(log, this.#writers.get(log)));
  }

  read(log: string, span: Span): Promise<Uint8Array> {
    return this.inTurn(() => this.#read(log, span));
  }

  async #read(log: string, span: Span): Promise<Uint8Array> {
    const files = auditFilesOf(this.#folder, log);
    const first = files.findLastIndex(({ from }) => from <= span.after + 1);
    for (const { file } of files.slice(Math.max(0, first))) {
      let offset = this.#offsets.get(`${file} ${span.after}`) ?? 0;
      for (let page = readWhole(file, offset); page.length > 0; page = readWhole(file, offset)) {
        offset += page.length;
        const last = [...lineHeads(page)].at(-1)?.order ?? 0;
        if (last > span.after) {
          if (this.#offsets.size >= CURSORS_MAX) this.#offsets.clear();
          this.#offsets.set(`${file} ${last}`, offset);
          return linesWithin(page, span);
        }
        await setImmediate();
      }
    }
    return new Uint8Array(0);
  }

  fill(log: string, gap: Span, pages: readonly Uint8Array[]): Promise<void> {
    return this.inTurn(async () => {
      const { gaps } = await this.#index.extent(log, this.#writers.get(log));
      // The log may have been trimmed meanwhile.
      if (!gaps.some(({ after, upTo }) => after === gap.after && upTo === gap.upTo)) return;
      const final = pages.at(-1) ?? new Uint8Array(0);
      const last = [...lineHeads(final)].at(-1);
      if (last === undefined) return;
      if (last.order < gap.upTo) return this.#publish(log, pages, gap.after, last.atMs);
      const earlier = [...pages.slice(0, -1), final.subarray(0, last.start)];
      await this.#publish(log, earlier, gap.after, last.atMs);
      const reached = Math.max(gap.after, ...earlier.slice(-2).map((page) => endOfLines(page).order));
      // The sender doesn't know the log's time at a position where it has no line.
      const [{ atMs } = last] = lineHeads(readWhole(auditFileOf(this.#folder, log, gap.upTo), 0));
      const end = last.call === COVERED ? encodeLine(markOf(COVERED, gap.upTo, atMs)) : final.subarray(last.start);
      await this.#publish(log, [end], reached, atMs);
    });
  }

  remove(log: string): void {
    // An open writer would take the missing file for damage.
    this.#writers.get(log)?.close?.();
    this.#writers.delete(log);
    this.#offsets.clear();
    // Without its oldest files, the rest would look like a whole history.
    for (const { file } of auditFilesOf(this.#folder, log).toReversed()) removeAuditFile(file);
  }

  async #publish(log: string, pages: readonly Uint8Array[], after: number, atMs: number): Promise<void> {
    const [first] = lineHeads(pages[0] ?? new Uint8Array(0));
    if (first === undefined) return;
    const draft = `${this.#folder}/copied-books${DRAFT}`;
    try {
      await writeFile(draft, [headOfFile(after, first), ...pages], { flush: true });
      // Trimming goes by the time of a file's last line.
      await utimes(draft, atMs / 1_000, atMs / 1_000);
      await rename(draft, auditFileOf(this.#folder, log, first.order));
    } finally {
      rmSync(draft, { force: true });
    }
    this.#offsets.clear();
    syncFolder(this.#folder);
  }

  /** Runs work on the files while no other node compares, reads or fills them. */
  inTurn<Result>(work: () => Promise<Result>): Promise<Result> {
    const result = this.#turn.then(work);
    this.#turn = result.catch(() => undefined);
    return result;
  }
}

/** Cuts a page as `AuditHistory.read` promises. The lines keep their bytes. */
function linesWithin(page: Uint8Array, { after, upTo }: Span): Uint8Array {
  const heads = [...lineHeads(page)].filter(({ order }) => order > after);
  const [first] = heads;
  if (first === undefined) return new Uint8Array(0);
  if (first.call === FOLLOWS) return encodeLine(markOf(RESUMED, first.order, first.atMs));
  if (first.call === RESUMED) {
    if (first.end - first.start <= MARK_BYTES_MAX) return page.subarray(first.start, first.end);
    return encodeLine({ ...markOf(RESUMED, first.order, first.atMs), commandId: UNRECORDED });
  }
  if (first.order > upTo) return encodeLine(markOf(COVERED, upTo, first.atMs));
  const lines = page.subarray(first.start, heads.find(({ order, call }) => order > upTo || call === RESUMED)?.start);
  // This throws for a damaged file, whose lines must not spread.
  Array.from(decodeLines(lines));
  return lines;
}

/** Records that a restored log goes on at this position without a gap. The copy with the longest history says so. */
export function noteRestore(folders: readonly string[], log: string, order: number, atMs: number): void {
  const ends = folders.map((folder) => recoverAuditEnd(folder, log).last);
  const folder = folders[ends.indexOf(Math.max(...ends))];
  if (folder === undefined || Math.max(...ends) >= order) return;
  publishFile(auditFileOf(folder, log, order), [encodeLine(markOf(COVERED, order, atMs))]);
}
