// Fetches all that a continuous backup has besides its logs: `world.json`, code, skips, the key and the audit logs.
//
// Restores and replays call it, with a folder that no node uses yet. Each function throws `BackupError` if the bucket
// fails, or if an object is missing or damaged.
import { FetchedAuditLog } from '../../adapters/node/audit/fetched-audit-log.ts';
import { sha256 } from '../../adapters/node/code/code-digest.ts';
import { keepFetched } from '../../adapters/node/code/kept-copies.ts';
import { makeWithParents } from '../../adapters/node/files/process-files.ts';
import { writeWorldKey } from '../../adapters/node/keys/world-key.ts';
import type { Schema } from '../../wire/schema.ts';
import type { Bucket } from '../../runtime/ports.ts';
import { ignoreDamage, unusable } from '../../services/backup/backup-error.ts';
import { fetchAhead } from '../../services/backup/fetch-ahead.ts';
import { uncovered } from '../../wire/staff/audit-spans.ts';
import { skipSchema } from '../../wire/status/hangs.ts';
import { codeFolder } from '../core/kept-code.ts';
import { dayUnlessDamaged, keepPlayerDays } from '../core/kept-player-days.ts';
import { keepSkips } from '../core/kept-skips.ts';
import { KEY_FILE } from '../core/world-folder.ts';
import {
  auditFolder,
  type AuditPiece,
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
  playerDaysFolder,
  skipsFolder,
  storedCode,
} from './bucket-files.ts';

/** These objects are small and many, so a restore's time depends on how many it fetches at once. */
const SMALL_OBJECTS = { countMax: 64 } as const;
/** The list gives each piece's packed size. Its lines take about ten times as much. */
const PIECES = { ...SMALL_OBJECTS, bytesMax: 4 * 1024 * 1024, bytesOf: ({ bytes }: AuditPiece) => bytes };
/** A version of the code may have large maps, and its files have no listed size. */
const CODE_AT_ONCE = { countMax: 16 };
const NO_KEY =
  `it has no ${KEY_FILE}, so only a copy with --trial can start from it. Put ${KEYS} back from a copy of the bucket. ` +
  'Or restart the old world with `bluemarble up`, which uploads its key again';
const NO_LINES = new Uint8Array();
const HASH_OF_NO_LINES = sha256(NO_LINES);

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
  const key = await newestKey(bucket);
  makeWithParents(worldFolder);
  writeWorldKey(`${worldFolder}/${KEY_FILE}`, key);
}

export async function newestKey(bucket: Bucket): Promise<Uint8Array> {
  const name = (await listNames(bucket, KEYS)).at(-1);
  if (name === undefined) throw unusable(NO_KEY);
  return getBytes(bucket, KEYS + name);
}

/** Writes all kept code, and a timeline's skips, into a world's folder. */
export async function fetchCode(bucket: Bucket, timeline: string, worldFolder: string): Promise<void> {
  const versions = (await getAllJson(bucket, CODE, storedCode)).toSorted((a, b) => a.keptAtMs - b.keptAtMs);
  // Each version fetches only the files that the one before it lacks.
  const added = versions.map(({ files }, at) => [...hashesOf(files).difference(hashesOf(versions[at - 1]?.files))]);
  const fetched = fetchAhead(added.flat(), CODE_AT_ONCE, (hash) => getCodeFile(bucket, hash));
  let known = new Map<string, Uint8Array>();
  for (const [at, { digest, files, keptAtMs }] of versions.entries()) {
    for (const hash of added[at] ?? []) known.set(hash, (await fetched.next()).value);
    const contents = files.map((file) => ({ ...file, bytes: known.get(file.hash) ?? missing(CODE_FILES + file.hash) }));
    keepFetched(codeFolder(worldFolder), { digest, keptAtMs, files: contents });
    known = new Map(contents.map(({ hash, bytes }) => [hash, bytes]));
  }
  keepSkips(codeFolder(worldFolder), await getAllJson(bucket, skipsFolder(timeline), skipSchema));
}

/** Writes the charts' counts of players into a world's folder. A damaged day must not stop a restore. */
export async function fetchPlayerDays(bucket: Bucket, timeline: string, worldFolder: string): Promise<void> {
  const folder = playerDaysFolder(timeline);
  const get = (name: string) => getBytes(bucket, folder + name).catch(ignoreDamage);
  const texts = (await fetchAll(await listNames(bucket, folder), get)).map((bytes) => new TextDecoder().decode(bytes));
  keepPlayerDays(
    codeFolder(worldFolder),
    texts.flatMap((text) => dayUnlessDamaged(() => JSON.parse(text))),
  );
}

async function getAllJson<Value>(bucket: Bucket, folder: string, schema: Schema<Value>): Promise<readonly Value[]> {
  const get = async (name: string): Promise<Value> =>
    (await getJson(bucket, folder + name, schema)) ?? missing(folder + name);
  return fetchAll(await listNames(bucket, folder), get);
}

/** Fetches small objects together, and returns them in their order. */
export async function fetchAll<Item, Value>(
  items: readonly Item[],
  fetch: (item: Item) => Promise<Value>,
): Promise<readonly Value[]> {
  const values: Value[] = [];
  for await (const value of fetchAhead(items, SMALL_OBJECTS, fetch)) values.push(value);
  return values;
}

function hashesOf(files: readonly { readonly hash: string }[] = []): ReadonlySet<string> {
  return new Set(files.map(({ hash }) => hash));
}

async function getCodeFile(bucket: Bucket, hash: string): Promise<Uint8Array> {
  const bytes = await getBytes(bucket, CODE_FILES + hash);
  if (sha256(bytes) !== hash) throw unusable(`the object ${CODE_FILES}${hash} is damaged`);
  return bytes;
}

export interface WantedAuditLog {
  readonly timeline: string;
  /** The name of a group or region. */
  readonly log: string;
  /** The position of the last entry that the restored log has. */
  readonly upTo: number;
  /** The folders of the log's nodes. Each gets the same files. */
  readonly folders: readonly string[];
  /** Gets the number of finished pieces, after each one. */
  progress?(done: number, total: number): void;
}

/**
 * Writes a log's audit files. They reach its base state at least, and a node writes the rest as it replays. Lines that
 * the bucket lacks become a marked gap, which `world audit` reports.
 */
export async function fetchAuditLog(bucket: Bucket, wanted: WantedAuditLog): Promise<void> {
  const { timeline, log, upTo, folders } = wanted;
  const pieces = neededPieces(await listPieces(bucket, auditFolder(timeline, log)), upTo);
  const files = new FetchedAuditLog(folders, log);
  // A quiet log may have an empty piece for each hour. Its name already says that it's empty.
  const get = async (piece: AuditPiece): Promise<readonly [AuditPiece, Uint8Array]> => [
    piece,
    HASH_OF_NO_LINES.startsWith(piece.content) ? NO_LINES : await getBytes(bucket, piece.key),
  ];
  let done = 0;
  for await (const [piece, bytes] of fetchAhead(pieces, PIECES, get)) {
    if (hasLines(piece)) files.addLines(piece, bytes);
    else files.addGap(piece.upTo, bytes);
    wanted.progress?.(++done, pieces.length);
  }
  files.flush();
}

/** Returns pieces that each end later than the one before, and none beyond `upTo`. */
function neededPieces(all: readonly AuditPiece[], upTo: number): readonly AuditPiece[] {
  const pieces = all.filter(({ after }) => after < upTo);
  const whole = pieces.filter(hasLines);
  // A node's gap doesn't count where another node had the lines.
  const marks = pieces
    .filter((piece) => !hasLines(piece))
    .flatMap((mark) => uncovered(mark, whole).map((span) => ({ ...mark, ...span })));
  const needed: AuditPiece[] = [];
  for (const piece of [...whole, ...marks].toSorted((a, b) => a.after - b.after || b.upTo - a.upTo)) {
    const end = Math.min(piece.upTo, upTo);
    if (end > Math.max(needed.at(-1)?.upTo ?? 0, piece.after)) needed.push({ ...piece, upTo: end });
  }
  return needed;
}
