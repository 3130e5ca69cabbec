// Writes the files of an audit log that comes from a backup, span by span.
//
// `host/backup/fetch-files.ts` calls it before any node runs. Invariant: a mark stands for each missing span.
import { utimesSync } from 'node:fs';
import {
  COVERED,
  decodeLines,
  encodeLine,
  headOfFile,
  lineHeads,
  markOf,
  RESUMED,
  TRIMMED,
} from '../../../wire/staff/audit-log.ts';
import type { Span } from '../../../wire/staff/audit-spans.ts';
import { makeWithParents } from '../files/process-files.ts';
import { publishFile } from '../files/publish.ts';
import { auditFileOf } from './audit-log-file.ts';

const FILE_BYTES: number = 32 * 1024 * 1024;

export class FetchedAuditLog {
  /** The files reach this position, once they are flushed. */
  end = 0;
  readonly #folders: readonly string[];
  readonly #log: string;
  #parts: Uint8Array[] = [];
  #bytes = 0;
  #flushedEnd = 0;
  #atMs = 0;

  constructor(folders: readonly string[], log: string) {
    this.#folders = folders;
    this.#log = log;
  }

  /** `bytes` has all lines of the span, and may have more. The span must end beyond `end`. */
  addLines({ after, upTo }: Span, bytes: Uint8Array): void {
    if (after > this.end) this.addGap(after, new Uint8Array());
    const heads = [...lineHeads(bytes)].filter(({ order }) => order > this.end && order <= upTo);
    const [first, last] = [heads[0], heads.at(-1)];
    if (first !== undefined && last !== undefined) {
      this.#parts.push(bytes.subarray(first.start, last.end));
      this.#bytes += bytes.length;
      this.#atMs = last.atMs;
    }
    if (last?.order !== upTo) this.#parts.push(encodeLine(markOf(COVERED, upTo, this.#atMs)));
    this.end = upTo;
    if (this.#bytes >= FILE_BYTES) this.flush();
  }

  /** `bytes` may have a node's mark of the gap. That mark may carry a state, which fits only its own position. */
  addGap(upTo: number, bytes: Uint8Array): void {
    this.flush();
    const [given] = decodeLines(bytes);
    const fits = given !== undefined && (given.order === upTo || given.commandId === TRIMMED);
    const mark = fits ? { ...given, order: upTo } : markOf(RESUMED, upTo, this.#atMs);
    this.#parts.push(encodeLine(mark));
    [this.end, this.#atMs] = [upTo, mark.atMs];
    this.flush();
  }

  flush(): void {
    const [first] = lineHeads(this.#parts[0] ?? new Uint8Array());
    if (first === undefined) return;
    for (const folder of this.#folders) {
      const file = auditFileOf(folder, this.#log, first.order);
      makeWithParents(folder);
      publishFile(file, [headOfFile(this.#flushedEnd, first), ...this.#parts]);
      // Trimming goes by the time of a file's last line.
      utimesSync(file, this.#atMs / 1_000, this.#atMs / 1_000);
    }
    [this.#parts, this.#bytes, this.#flushedEnd] = [[], 0, this.end];
  }
}
