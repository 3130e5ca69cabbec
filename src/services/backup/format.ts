// Defines the keys and the bytes of a continuous backup's objects. `docs/internals/backup.md` explains them.
//
// Each object repeats its own key, so a reader notices one that was renamed or copied.
import { ByteReader, ByteWriter } from '../../base/bytes.ts';
import { InvalidInputError } from '../../base/errors.ts';
import type { NodeId } from '../../base/id.ts';
import type { Bucket, EngineAnswer } from '../../runtime/ports.ts';
import { type Infer, integer, list, nullable, object, octets, type Schema, text } from '../../wire/schema.ts';
import { BackupError, ignoreDamage, isDamage, valueOf } from './backup-error.ts';

const FORMAT = 1;
/** An object has this format only if it uses a field for shared uploads. */
const SHARED_FORMAT = 2;
const CHUNK_OVERHEAD_BYTES = 512;
/** The size of an object limits its lists and texts long before this does. */
const LENGTH_MAX: number = 2 ** 27;
/** A folder has this many bundles, since a bucket on a disk lists whole folders. */
export const FOLDER_BUNDLES = 1_000;
export const INDEX_FOLDER = 'index/';
/** A damaged index would hide a node's whole history. So each has a copy with this ending, as a horizon has. */
export const SPARE = '.spare';
const LOGS_FOLDER = 'logs/';
/** The host keeps each timeline's `world.json`, skips and audit logs here. */
export const FILES_FOLDER = 'files/timelines/';

const count = integer(0, Number.MAX_SAFE_INTEGER);
const node = integer(1, 65_535) as Schema<NodeId>;
const name = text(1, 256);
export const bytes: Schema<Uint8Array> = octets(LENGTH_MAX);

/** A position names an entry. `moment` is the highest marker up to it. */
const position = object({ index: count, term: count, timeMs: count, moment: count });
export type Position = Infer<typeof position>;

/** A cut needs all of these logs, and a majority of these copies of the store. */
const needs = { logs: list(count, LENGTH_MAX), store: list(node, LENGTH_MAX) };
/** A layout describes the world at a marker of the group `world`. `topology` is JSON. */
const layout = object({ topology: text(1, LENGTH_MAX), ...needs });
export type Layout = Infer<typeof layout>;

/** A chunk has consecutive entries of one term. Only its last entry may be a marker. */
const chunk = object({ after: position, last: position, entries: bytes, layout: nullable(layout) });
export type Chunk = Infer<typeof chunk>;

/** A base is a whole state. The entries after it are in `bundle` and later ones. An empty log's has no parts. */
const base = object({ index: count, moment: count, bundle: count, serial: count, parts: count });
export type Base = Infer<typeof base>;

/** `firstBundle` and `serial` identify a stretch at its node. `base` is its newest one. */
const stretchHead = { firstBundle: count, serial: count, log: count, name, base: nullable(base) };
const run = object({ ...stretchHead, chunks: list(chunk, LENGTH_MAX) });
export type Run = Infer<typeof run>;

/** A parcel is a rider's bundle, with the bytes that it would have on the rider's own shelf. */
export const parcel = object({ node, number: count, bytes });
export type Parcel = Infer<typeof parcel>;

/** A bundle has a run for each unfinished stretch of its node. `bytes` counts all that the node has stored before. */
export const bundle = withSharing(
  object({ bytes: count, runs: list(run, LENGTH_MAX) }),
  object({ parcels: list(parcel, LENGTH_MAX) }),
  { parcels: [] },
);
export type Bundle = ReturnType<typeof bundle.decode>;

/** A stretch is a part of one log that one node has shipped without a break. */
const stretch = object({
  ...stretchHead,
  lastBundle: count,
  after: position,
  last: position,
  firstBase: nullable(base),
  terms: list(object({ term: count, first: count }), LENGTH_MAX),
  layouts: list(object({ from: count, ...needs }), LENGTH_MAX),
});
export type Stretch = Infer<typeof stretch>;

/** The rider's bundles from `first` to just before `end` are in the carrier's bundles from `at` on, one in each. */
const ride = object({ rider: node, first: count, end: count, at: count });
export type Ride = Infer<typeof ride>;

/**
 * An index sums up a node's bundles before the number `next`. `writer` names the process that has stored it.
 * Only `carrier` may have the node's later bundles as parcels. `rides` lists the parcels on this node's own shelf.
 */
export const nodeIndex = withSharing(
  object({
    world: name,
    writer: text(1, 16),
    keepMs: count,
    writtenMs: count,
    next: count,
    bytes: count,
    stretches: list(stretch, LENGTH_MAX),
  }),
  object({ carrier: nullable(node), rides: list(ride, LENGTH_MAX) }),
  { carrier: null, rides: [] },
);
export type NodeIndex = ReturnType<typeof nodeIndex.decode>;

/** Retention keeps the moments from `from` on, and each node's bundles from `first` on. It has removed `bytes`. */
export const horizon = object({ from: count, nodes: list(object({ node, first: count, bytes: count }), LENGTH_MAX) });
export type Horizon = Infer<typeof horizon>;

/** A shelf is one node's part of a timeline. Only that node writes to it. */
export interface Shelf {
  readonly bucket: Bucket;
  readonly timeline: string;
  readonly node: NodeId;
  /** Other shelves have these of the node's bundles. Only a reader needs to know. */
  readonly away?: readonly (Ride & { readonly carrier: NodeId })[];
}

export interface ObjectSchema<Value> extends Pick<Schema<Value>, 'encode' | 'decode'> {
  isShared?(value: Value): boolean;
}

/** The further fields follow the first ones, unless all of them are empty. */
function withSharing<First extends object, Further extends object>(
  first: Schema<First>,
  further: Schema<Further>,
  empty: NoInfer<Further>,
): ObjectSchema<First & Further> {
  const isUsed = (field: unknown): boolean => (Array.isArray(field) ? field.length > 0 : field !== null);
  const isShared = (value: Further): boolean => Object.keys(empty).some((key) => isUsed(Reflect.get(value, key)));
  return {
    isShared,
    encode(writer, value) {
      first.encode(writer, value);
      if (isShared(value)) further.encode(writer, value);
    },
    decode: (reader) => ({ ...first.decode(reader), ...(reader.remaining > 0 ? further.decode(reader) : empty) }),
  };
}

/** Estimates the memory that a chunk takes. */
export function weightOf({ entries }: Chunk): number {
  return entries.length + CHUNK_OVERHEAD_BYTES;
}

export function indexKey({ timeline, node }: Shelf): string {
  return `${INDEX_FOLDER}${timeline}/${node}`;
}

export function horizonKey(timeline: string): string {
  return `${INDEX_FOLDER}${timeline}/horizon`;
}

export function timelineFolders(timeline: string): readonly string[] {
  return [`${LOGS_FOLDER}${timeline}/`, `${FILES_FOLDER}${timeline}/`, `${INDEX_FOLDER}${timeline}/`];
}

export function shelfFolder({ timeline, node }: Shelf): string {
  return `${LOGS_FOLDER}${timeline}/${node}/`;
}

/** The keys of a bundle, and of the bases that begin at it, start with this. */
export function keyStart(shelf: Shelf, number: number): string {
  const folder = String(Math.floor(number / FOLDER_BUNDLES)).padStart(9, '0');
  return `${shelfFolder(shelf)}${folder}/${String(number % FOLDER_BUNDLES).padStart(3, '0')}`;
}

export function bundleKey(shelf: Shelf, number: number): string {
  return `${keyStart(shelf, number)}.bundle`;
}

/** Returns the bundle's number in the key of a bundle or a base. */
export function numberIn(key: string): number | undefined {
  const found = /\/(\d{9})\/(\d{3})\.[^/]+$/.exec(key);
  return found === null ? undefined : Number(found[1]) * FOLDER_BUNDLES + Number(found[2]);
}

export function baseKey(shelf: Shelf, of: Pick<Base, 'bundle' | 'serial'>, part: number): string {
  return `${keyStart(shelf, of.bundle)}.base-${of.serial}-${part}`;
}

export function encodeObject<Value>(key: string, schema: ObjectSchema<Value>, value: Value): Uint8Array {
  const writer = new ByteWriter(4_096).u8(schema.isShared?.(value) === true ? SHARED_FORMAT : FORMAT).text(key);
  schema.encode(writer, value);
  return writer.finish();
}

/** Returns `undefined` if the bucket has no such object. Throws `BackupError`. */
export async function findObject<Value>(
  bucket: Bucket,
  key: string,
  schema: ObjectSchema<Value>,
): Promise<Value | undefined> {
  const found = valueOf(await bucket.get(key));
  return found && decodeObject(key, schema, found);
}

/** Throws `BackupError`. */
export function decodeObject<Value>(key: string, schema: ObjectSchema<Value>, found: Uint8Array): Value {
  return decoded(key, () => {
    const reader = new ByteReader(found);
    const format = reader.u8();
    if (format !== FORMAT && format !== SHARED_FORMAT)
      throw new InvalidInputError(`it has format ${format}, and this release reads up to ${SHARED_FORMAT}`);
    if (reader.text() !== key) throw new InvalidInputError('it was written under another name');
    const value = schema.decode(reader);
    reader.end();
    return value;
  });
}

/** Stores an object and its spare. The spare goes first, so it's never the older one. */
export async function putBoth<Value>(
  bucket: Bucket,
  key: string,
  schema: ObjectSchema<Value>,
  value: Value,
): Promise<EngineAnswer<null>> {
  const spare = await bucket.put(key + SPARE, encodeObject(key + SPARE, schema, value));
  return spare.kind === 'done' ? bucket.put(key, encodeObject(key, schema, value)) : spare;
}

/** Works like `findObject`, and takes the spare if the object is damaged or missing. */
export async function findEither<Value>(
  bucket: Bucket,
  key: string,
  schema: ObjectSchema<Value>,
): Promise<Value | undefined> {
  const findSpare = (): Promise<Value | undefined> => findObject(bucket, key + SPARE, schema);
  return findObject(bucket, key, schema).then(
    (found) => found ?? findSpare(),
    async (cause: unknown) => {
      const spare = isDamage(cause) ? await findSpare().catch(ignoreDamage) : undefined;
      if (spare === undefined) throw cause;
      return spare;
    },
  );
}

/** Throws `BackupError`, also for a missing object. */
export async function readObject<Value>(bucket: Bucket, key: string, schema: ObjectSchema<Value>): Promise<Value> {
  const found = await findObject(bucket, key, schema);
  if (found === undefined) throw new BackupError('damaged', `The object ${key} is missing.`);
  return found;
}

/** Turns wrong bytes in an object into a `BackupError`. */
export function decoded<Value>(key: string, read: () => Value): Value {
  try {
    return read();
  } catch (cause) {
    if (!(cause instanceof InvalidInputError || cause instanceof SyntaxError)) throw cause;
    throw new BackupError('damaged', `The object ${key} is damaged (${cause.message}).`);
  }
}
