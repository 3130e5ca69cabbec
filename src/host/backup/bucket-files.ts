// Names the objects that a continuous backup has besides its logs, and reads them safely.
//
// Nodes write them (`world-uploads.ts`, `audit-uploads.ts`), and restores read them (`fetch-files.ts`).
// Invariant: an object is written after all objects that it names. A bucket without a key has no backup.
import { InvalidInputError } from '../../base/errors.ts';
import type { Bucket } from '../../runtime/ports.ts';
import { BackupError, unusable, valueOf } from '../../services/backup/backup-error.ts';
import { FILES_FOLDER } from '../../services/backup/format.ts';
import { integer, list, object, type Schema, text } from '../../wire/schema.ts';
import type { Span } from '../../wire/staff/audit-spans.ts';

export { KEYS, OWNER } from '../../adapters/buckets/encrypted-store.ts';

export const PROBES = 'files/probes/';
/** Each version of the code has the name `DIGEST-HASH`, and lists its files. */
export const CODE = 'files/code/';
/** Each file of the code has its SHA-256 as its name, so versions share it. */
export const CODE_FILES = 'files/code-files/';
const CODE_FILES_MAX = 100_000;

/** Says whose backup a bucket holds. Each `backup --to` writes a new `probe`, which all nodes must then see. */
export interface BucketOwner {
  readonly id: string;
  readonly world: string;
  readonly probe: string;
}

export interface StoredCode {
  readonly digest: string;
  readonly keptAtMs: number;
  readonly files: readonly { readonly name: string; readonly hash: string }[];
}

/** An object with the lines of one span of an audit log. */
export interface AuditPiece extends Span {
  readonly key: string;
  /** This is the hash of the lines. It's `trimmed` or `gap` if the object has only the mark that stands for them. */
  readonly content: string;
  /** The size of the packed object. */
  readonly bytes: number;
}

const word = text(1, 128);
export const bucketOwner: Schema<BucketOwner> = object({ id: word, world: word, probe: word });
export const storedCode: Schema<StoredCode> = object({
  digest: word,
  keptAtMs: integer(0, Number.MAX_SAFE_INTEGER),
  files: list(object({ name: text(1, 255), hash: word }), CODE_FILES_MAX),
});

/** Each version of `world.json` has the name `TIME-HASH`. */
export function factsFolder(timeline: string): string {
  return `${FILES_FOLDER}${timeline}/world/`;
}

export function skipsFolder(timeline: string): string {
  return `${FILES_FOLDER}${timeline}/skips/`;
}

/** Each finished day's counts of players have the day's number as their name. */
export function playerDaysFolder(timeline: string): string {
  return `${FILES_FOLDER}${timeline}/player-days/`;
}

/** A log's name may have characters that a key can't have. */
export function auditFolder(timeline: string, log: string): string {
  return `${FILES_FOLDER}${timeline}/audit/${log.replace(/[^a-z\d-]/g, (other) => `_${other.charCodeAt(0)}_`)}/`;
}

export function pieceKey(folder: string, { after, upTo }: Span, content: string): string {
  return `${folder}${sortable(after)}-${sortable(upTo)}-${content}`;
}

/** Returns the pieces in the order of their starts. They may overlap. */
export async function listPieces(bucket: Bucket, folder: string): Promise<readonly AuditPiece[]> {
  return valueOf(await bucket.list(folder)).flatMap(({ key, bytes }) => {
    const [, after, upTo, content] = /^(\d+)-(\d+)-(\w+)$/.exec(key.slice(folder.length)) ?? [];
    return content === undefined ? [] : [{ key, after: Number(after), upTo: Number(upTo), content, bytes }];
  });
}

export function hasLines({ content }: AuditPiece): boolean {
  return content !== 'gap' && content !== 'trimmed';
}

/** Bundles and bases never change, and neither does an object whose name ends with a hash of what it describes. */
export function isWrittenOnce(key: string): boolean {
  return /^logs\/.*\.(?:bundle|base-\d+-\d+)$|^files\/(?:code|code-files|timelines)\/(?:.*-)?[\da-f]{16,}$/.test(key);
}

export function sortable(number: number): string {
  return String(Math.round(number)).padStart(16, '0');
}

/** Explains any failed upload in a clause. */
export function whyOf(cause: unknown): string {
  if (cause instanceof BackupError) return cause.why;
  return (cause instanceof Error ? cause.message : String(cause)).replace(/\.$/, '');
}

/** Throws `BackupError`, as all functions below do. */
export async function listNames(bucket: Bucket, folder: string): Promise<readonly string[]> {
  return valueOf(await bucket.list(folder)).map(({ key }) => key.slice(folder.length));
}

export function missing(key: string): never {
  throw unusable(`the object ${key} is missing`);
}

export async function getBytes(bucket: Bucket, key: string): Promise<Uint8Array> {
  return valueOf(await bucket.get(key)) ?? missing(key);
}

export async function getJson<Value>(
  bucket: Bucket,
  key: string,
  schema: Pick<Schema<Value>, 'parse'>,
): Promise<Value | undefined> {
  const bytes = valueOf(await bucket.get(key));
  try {
    return bytes && schema.parse(JSON.parse(new TextDecoder().decode(bytes)), 'object');
  } catch (cause) {
    if (!(cause instanceof InvalidInputError || cause instanceof SyntaxError)) throw cause;
    throw unusable(`the object ${key} is damaged`);
  }
}

export async function putJson(bucket: Bucket, key: string, value: unknown): Promise<void> {
  valueOf(await bucket.put(key, new TextEncoder().encode(JSON.stringify(value))));
}
