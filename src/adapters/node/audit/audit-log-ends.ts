// Records where a stopped node's audit files end, so that readers notice a file that is cut or deleted later.
//
// `host/run-node.ts` writes the record, and `host/audit/write-request.ts` asks it. Only the newest file of each log needs
// one, because every other file has a successor that names its end.
import { basename, join } from 'node:path';
import { publishJson, readJson } from '../files/process-files.ts';
import { auditFilesBeyond, sizeOf } from './audit-log-file.ts';

const ENDS_FILE = 'books.ends.json';

/** Call it once all lines are durable. */
export function recordAuditEnds(folder: string): void {
  const newest = auditFilesBeyond(folder, () => undefined).filter(({ upTo }) => upTo === undefined);
  publishJson(folder, ENDS_FILE, Object.fromEntries(newest.map(({ file }) => [basename(file), sizeOf(file)])));
}

/** The answer holds only from a stop in order until the next start. */
export function hasLostAuditEnd(folder: string): boolean {
  const saved = readJson(folder, ENDS_FILE);
  const sizes = saved.kind === 'json' ? Object.entries(saved.value ?? {}) : [];
  return sizes.some(([name, bytes]) => sizeOf(join(folder, name)) < Number(bytes));
}
