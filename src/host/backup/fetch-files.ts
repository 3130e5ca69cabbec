// Fetches all that a continuous backup has besides its logs: `world.json`, code, skips, the key and the audit logs.
//
// Restores and replays call it, with a folder that no node uses yet. Each function throws `BackupError` if the bucket
// fails, or if an object is missing or damaged.
import { FetchedAuditLog } from '../../adapters/node/audit/fetched-audit-log.ts';
import { sha256 } from '../../adapters/node/code/code-digest.ts';
import { keepFetched } from '../../adapters/node/code/kept-copies.ts';
import { makeWithParents } from '../../adapters/node/files/process-files.ts';
import { writeWorldKey } from '../../adapters/node/keys/world-key.ts';
import type { Bucket } from '../../runtime/ports.ts';
import { unusable } from '../../services/backup/backup-error.ts';
import { uncovered } from '../../wire/staff/audit-spans.ts';
import { type Skip, skipSchema } from '../../wire/status/hangs.ts';
import { codeFolder } from '../core/kept-code.ts';
import { keepSkips } from '../core/kept-skips.ts';
import { KEY_FILE } from '../core/world-folder.ts';
import {
  auditFolder,
  CODE,
  CODE_FILES,
  factsFolder,
  getBytes,
  getJson,
  hasLines,
  KEYS,
  listNames,
  listPieces,
  missing,
  skipsFolder,
  storedCode,
  type StoredCode,
} from './bucket-files.ts';

/** The content of a `world.json`, without `here` and `next`. Its topology may lack the log's latest revisions. */
export type WorldFacts = Readonly<Record<string, unknown>>;

export interface FactsVersion {
  /** A machine wrote this version then, by its own clock. */
  readonly atMs: number;
  fetch(): Promise<WorldFacts>;
}

/** Lists all versions of a timeline's `world.json`, the oldest first. The first one also describes earlier moments. */
export async function listFacts(bucket: Bucket, timeline: string): Promise<readonly FactsVersion[]> {
  const folder = factsFolder(timeline);
  const names = await listNames(bucket, folder);
  if (names.length === 0) throw unusable('it has no world.json');
  const facts = { parse: (value: unknown): WorldFacts => ({ ...(value as object) }) };
  return names.map((name) => ({
    atMs: Number.parseInt(name),
    fetch: async () => (await getJson(bucket, folder + name, facts)) ?? missing(folder + name),
  }));
}

/** Writes the newest `world.key` into a world's folder. So a replaced key stays replaced at every moment. */
export async function fetchKey(bucket: Bucket, worldFolder: string): Promise<void> {
  const name = (await listNames(bucket, KEYS)).at(-1);
  if (name === undefined) throw unusable(`it has no ${KEY_FILE}`);
  makeWithParents(worldFolder);
  writeWorldKey(`${worldFolder}/${KEY_FILE}`, await getBytes(bucket, KEYS + name));
}

/** Writes all kept code, and a timeline's skips, into a world's folder. */
export async function fetchCode(bucket: Bucket, timeline: string, worldFolder: string): Promise<void> {
  const versions: StoredCode[] = [];
  for (const name of await listNames(bucket, CODE))
    versions.push((await getJson(bucket, CODE + name, storedCode)) ?? missing(CODE + name));
  let before = new Map<string, Uint8Array>();
  for (const { digest, files, keptAtMs } of versions.toSorted((a, b) => a.keptAtMs - b.keptAtMs)) {
    const contents: { name: string; hash: string; bytes: Uint8Array }[] = [];
    for (const { name, hash } of files) {
      const bytes = before.get(hash) ?? (await getBytes(bucket, CODE_FILES + hash));
      if (sha256(bytes) !== hash) throw unusable(`the object ${CODE_FILES}${hash} is damaged`);
      contents.push({ name, hash, bytes });
    }
    keepFetched(codeFolder(worldFolder), { digest, keptAtMs, files: contents });
    before = new Map(contents.map(({ hash, bytes }) => [hash, bytes]));
  }
  const skips: Skip[] = [];
  for (const key of (await listNames(bucket, skipsFolder(timeline))).map((name) => skipsFolder(timeline) + name))
    skips.push((await getJson(bucket, key, skipSchema)) ?? missing(key));
  keepSkips(codeFolder(worldFolder), skips);
}

export interface WantedAuditLog {
  readonly timeline: string;
  /** The name of a group or region. */
  readonly log: string;
  /** The position of the last entry that the restored log has. */
  readonly upTo: number;
  /** The folders of the log's nodes. Each gets the same files. */
  readonly folders: readonly string[];
}

/**
 * Writes a log's audit files. They reach its base state at least, and a node writes the rest as it replays. Lines that
 * the bucket lacks become a marked gap, which `world audit` reports.
 */
export async function fetchAuditLog(bucket: Bucket, { timeline, log, upTo, folders }: WantedAuditLog): Promise<void> {
  const pieces = (await listPieces(bucket, auditFolder(timeline, log))).filter(({ after }) => after < upTo);
  const whole = pieces.filter(hasLines);
  // A node's gap doesn't count where another node had the lines.
  const marks = pieces
    .filter((piece) => !hasLines(piece))
    .flatMap((mark) => uncovered(mark, whole).map((span) => ({ ...mark, ...span })));
  const files = new FetchedAuditLog(folders, log);
  for (const piece of [...whole, ...marks].toSorted((a, b) => a.after - b.after || b.upTo - a.upTo)) {
    const span = { after: piece.after, upTo: Math.min(piece.upTo, upTo) };
    if (span.upTo <= Math.max(files.end, span.after)) continue;
    const bytes = await getBytes(bucket, piece.key);
    if (hasLines(piece)) files.addLines(span, bytes);
    else files.addGap(span.upTo, bytes);
  }
  files.flush();
}
