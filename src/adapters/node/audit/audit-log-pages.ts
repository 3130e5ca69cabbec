// Reads files of an audit log in pages, and lets the process do its other work between them.
//
// `host/audit/audit-lines.ts` calls it, also in a supervisor, which must go on watching its nodes.
import { readFile } from 'node:fs/promises';
import { setImmediate } from 'node:timers/promises';
import { type AuditLine, decodeLines } from '../../../wire/staff/audit-log.ts';
import { type AuditFile, sizeOf } from './audit-log-file.ts';

/** A page takes a few milliseconds. */
const PAGE_LINES = 1_000;

/** Returns the newest of one log's files that hold this many bytes together, or all of them. */
export function newestFiles(files: readonly AuditFile[], bytes: number): readonly AuditFile[] {
  let left = bytes;
  const first = files.findLastIndex(({ file }) => (left -= sizeOf(file)) <= 0);
  return files.slice(Math.max(0, first));
}

/** Throws `InvalidInputError` for a damaged file. */
export async function* auditPages(files: readonly AuditFile[]): AsyncGenerator<readonly AuditLine[]> {
  for (const { file, place } of files) {
    let page: AuditLine[] = [];
    for (const line of decodeLines(await bytesOf(file), place)) {
      if (page.push(line) < PAGE_LINES) continue;
      yield page;
      page = [];
      await setImmediate();
    }
    yield page;
  }
}

/** An operator may have trimmed the file since it was listed. */
async function bytesOf(file: string): Promise<Uint8Array> {
  try {
    return await readFile(file);
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code === 'ENOENT') return new Uint8Array();
    throw cause;
  }
}
