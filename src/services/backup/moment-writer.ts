// Writes the logs of a single moment into an empty bucket, as a timeline that every reader of a backup can open.
//
// `host/backup/write-copy.ts` calls it with each log's state. A log becomes one stretch, which ends with a marker of the
// moment. No restore includes that marker, so the log itself needn't have it.
import { ByteWriter, joined } from '../../base/bytes.ts';
import { invariant } from '../../base/errors.ts';
import type { NodeId } from '../../base/id.ts';
import { encodeMarker, momentOfEntry, momentOfState, timeOfMoment } from '../../base/moment.ts';
import { writeEntry, writeMark } from '../../protocols/raft/entry-codec.ts';
import type { Snapshot } from '../../protocols/raft/messages.ts';
import type { Bucket } from '../../runtime/ports.ts';
import { endOfState, type StoredState } from '../../runtime/stored-log.ts';
import { DEFAULT_KEEP_MS } from '../topology/backup-plan.ts';
import { valueOf } from './backup-error.ts';
import {
  type Base,
  baseKey,
  bundle,
  bundleKey,
  bytes,
  type Chunk,
  encodeObject,
  indexKey,
  type Layout,
  type NodeIndex,
  nodeIndex,
  type Position,
  putBoth,
  type Shelf,
} from './format.ts';
import { withBundle } from './node-index.ts';

/** A part of a base has this size, and a bundle ends once it has reached it. */
const OBJECT_BYTES: number = 4 * 1024 * 1024;

export interface MomentWriterOptions {
  readonly bucket: Bucket;
  /** Its first moment is `moment`. */
  readonly timeline: string;
  readonly moment: number;
  readonly world: string;
  readonly layout: Layout;
}

/** All methods throw `BackupError`. Calls must not overlap. */
export class MomentWriter {
  readonly #o: MomentWriterOptions;
  readonly #indexes = new Map<NodeId, NodeIndex>();

  constructor(options: MomentWriterOptions) {
    this.#o = options;
  }

  /** Puts a log on a node's shelf. All markers in `stored` must be lower than the moment. */
  async add(node: NodeId, log: { readonly number: number; readonly name: string }, stored: StoredState): Promise<void> {
    const { bucket, timeline, moment, layout } = this.#o;
    const shelf = { bucket, timeline, node };
    // A reader takes the topology from one stretch, which is that of `world` in a continuous backup.
    const ownLayout = this.#indexes.size === 0 ? layout : null;
    let index = this.#indexes.get(node) ?? this.#emptyIndex();
    const base = await putBase(shelf, index.next, stored.snapshot);
    const head = { firstBundle: index.next, serial: 0, log: log.number, name: log.name, base };
    index = { ...index, bytes: index.bytes + (stored.snapshot?.state.length ?? 0) };
    for (const chunks of bundlesOf(stored, moment, ownLayout)) {
      const key = bundleKey(shelf, index.next);
      const size = chunks.reduce((sum, { entries }) => sum + entries.length, index.bytes);
      const value = { bytes: size, runs: [{ ...head, chunks }], parcels: [] };
      valueOf(await bucket.put(key, encodeObject(key, bundle, value)));
      index = withBundle(index, value);
    }
    this.#indexes.set(node, index);
  }

  /** Readers find the moment once this has resolved. */
  async finish(): Promise<void> {
    const { bucket, timeline } = this.#o;
    for (const [node, index] of this.#indexes)
      valueOf(await putBoth(bucket, indexKey({ bucket, timeline, node }), nodeIndex, index));
  }

  #emptyIndex(): NodeIndex {
    const facts = { world: this.#o.world, keepMs: DEFAULT_KEEP_MS, writtenMs: timeOfMoment(this.#o.moment) };
    return { ...facts, writer: 'one-time', next: 0, bytes: 0, stretches: [], carrier: null, rides: [] };
  }
}

/** A log without a checkpoint gets a base without parts. */
async function putBase(shelf: Shelf, first: number, snapshot: Snapshot | undefined): Promise<Base> {
  const base = { index: snapshot?.index ?? 0, moment: momentOfState(snapshot), bundle: first, serial: 0 };
  if (snapshot === undefined) return { ...base, parts: 0 };
  const head = new ByteWriter();
  writeMark(head, snapshot);
  const whole = joined([head.finish(), snapshot.state]);
  const parts = Math.ceil(whole.length / OBJECT_BYTES);
  for (let part = 0; part < parts; part++) {
    const key = baseKey(shelf, base, part);
    const piece = whole.subarray(part * OBJECT_BYTES, (part + 1) * OBJECT_BYTES);
    valueOf(await shelf.bucket.put(key, encodeObject(key, bytes, piece)));
  }
  return { ...base, parts };
}

function* bundlesOf(stored: StoredState, moment: number, layout: Layout | null): Generator<readonly Chunk[]> {
  const { index, term, timeMs } = endOfState(stored);
  const marker = { index: index + 1, term, timeMs, kind: 'noop', data: encodeMarker(moment) } as const;
  const entries = [...stored.entries, marker];
  const start = endOfState({ ...stored, entries: [] });
  let after: Position = {
    index: start.index,
    term: start.term,
    timeMs: start.timeMs,
    moment: momentOfState(stored.snapshot),
  };
  let [chunks, size]: [Chunk[], number] = [[], 0];
  const writer = new ByteWriter();
  for (const [at, entry] of entries.entries()) {
    invariant(after.moment < moment, 'a cut has only markers of earlier moments');
    writeEntry(writer, entry);
    const isFull = entry === marker || size + writer.length >= OBJECT_BYTES;
    if (!isFull && momentOfEntry(entry) === 0 && entries[at + 1]?.term === entry.term) continue;
    const highest = Math.max(after.moment, momentOfEntry(entry));
    const last = { index: entry.index, term: entry.term, timeMs: entry.timeMs, moment: highest };
    chunks.push({ after, last, entries: writer.view().slice(), layout: entry === marker ? layout : null });
    [after, size] = [last, size + writer.length];
    writer.reset();
    if (!isFull) continue;
    yield chunks;
    [chunks, size] = [[], 0];
  }
}
