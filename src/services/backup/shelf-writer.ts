// Writes one node's bundles, bases and index into a timeline.
//
// `shipment.ts` owns it. Each method throws `BackupError`, and may then be called again.
// Invariants: bundles are stored in order. A key of a bundle or base never gets other bytes, because a failed call may
// still arrive. So a new writer skips to the next folder, and records that in the index before anything else.
import { MOMENT_EVERY_MS } from '../../base/moment.ts';
import { ignoreDamage, valueOf } from './backup-error.ts';
import {
  type Base,
  baseKey,
  type Bundle,
  bundle,
  bundleKey,
  bytes,
  encodeObject,
  findEither,
  FOLDER_BUNDLES,
  horizon,
  horizonKey,
  indexKey,
  type NodeIndex,
  nodeIndex,
  putBoth,
  type Run,
  type Shelf,
} from './format.ts';
import { keptOf, loadIndex, withBundle } from './node-index.ts';
import { INDEX_EVERY_BUNDLES } from './pace.ts';
import type { ShelfGuard } from './shelf-guard.ts';

/** Two copies of a folder may open a shelf at once. So a writer checks the shelf before each of its first bundles. */
const CHECKED_BUNDLES = 2;

export interface ShelfWriterOptions {
  readonly shelf: Shelf;
  readonly guard: ShelfGuard;
  facts(): Pick<NodeIndex, 'world' | 'keepMs' | 'writtenMs'>;
  stored(bytes: number): void;
}

export class ShelfWriter {
  readonly #o: ShelfWriterOptions;
  #index: NodeIndex;
  /** The stored index has the bundles before this one. */
  #indexed = -Infinity;
  #bytes: number;
  #checksDue = CHECKED_BUNDLES;
  #staged: { readonly bundle: Bundle; readonly bytes: Uint8Array } | undefined;

  /** Call it after the guard's first check. */
  static async open(options: ShelfWriterOptions): Promise<ShelfWriter> {
    const { shelf } = options;
    const { index = { bytes: 0, stretches: [] }, end } = await loadIndex(shelf, await firstKept(shelf));
    // The former writer may have been storing the bundle `end`, and a base for the next one.
    const next = Math.ceil((end + 2) / FOLDER_BUNDLES) * FOLDER_BUNDLES;
    const writer = new ShelfWriter(options, { ...index, ...options.facts(), writer: options.guard.name, next });
    await writer.flush();
    return writer;
  }

  private constructor(options: ShelfWriterOptions, index: NodeIndex) {
    this.#o = options;
    this.#index = index;
    this.#bytes = index.bytes;
  }

  /** The next call of `stage` makes the bundle with this number. */
  get next(): number {
    return this.#index.next + (this.#staged === undefined ? 0 : 1);
  }

  /** Call it only after a `flush` has succeeded. */
  stage(runs: readonly Run[]): void {
    const staged = { bytes: this.#bytes, runs };
    this.#staged = { bundle: staged, bytes: encodeObject(bundleKey(this.#o.shelf, this.next), bundle, staged) };
  }

  /** Stores the staged bundle, and the index if it is due. */
  async flush(): Promise<void> {
    const { shelf, guard } = this.#o;
    if (this.#staged !== undefined) {
      // This writer has the whole index, and replaces a damaged one in its turn.
      if (this.#checksDue > 0) await guard.check().catch(ignoreDamage);
      const checksLeft = Math.max(0, this.#checksDue - 1);
      // A copy may take the shelf while this node can't write, so a failure makes a check due.
      this.#checksDue = checksLeft + 1;
      await guard.announce(this.next, true);
      await this.#put(bundleKey(shelf, this.#index.next), this.#staged.bytes);
      this.#checksDue = checksLeft;
      this.#index = withBundle(this.#index, this.#staged.bundle);
      this.#staged = undefined;
    }
    const facts = this.#o.facts();
    const unindexed = this.#index.next - this.#indexed;
    // Retention keeps all bundles after the index. A resting world needs hours for 30 of them.
    const ageMsMax = Math.max(facts.keepMs / 2, INDEX_EVERY_BUNDLES * MOMENT_EVERY_MS);
    const isOld = unindexed > 0 && facts.writtenMs - this.#index.writtenMs > ageMsMax;
    if (unindexed < INDEX_EVERY_BUNDLES && !isOld && facts.keepMs === this.#index.keepMs) return;
    // The stretches of the last bundle may still be open.
    const first = Math.min(await firstKept(shelf), this.#index.next - 1);
    const stretches = this.#index.stretches.filter(({ lastBundle }) => lastBundle >= first);
    const index = { ...this.#index, ...facts, stretches };
    await guard.announce(index.next, false);
    await guard.check().catch(ignoreDamage);
    valueOf(await putBoth(shelf.bucket, indexKey(shelf), nodeIndex, index));
    [this.#index, this.#indexed] = [index, index.next];
  }

  putPart(base: Pick<Base, 'bundle' | 'serial'>, number: number, part: Uint8Array): Promise<void> {
    const key = baseKey(this.#o.shelf, base, number);
    return this.#put(key, encodeObject(key, bytes, part));
  }

  async #put(key: string, object: Uint8Array): Promise<void> {
    valueOf(await this.#o.shelf.bucket.put(key, object));
    this.#bytes += object.length;
    this.#o.stored(object.length);
  }
}

/** A damaged horizon must not stop the backup. The sweeper reports it. */
async function firstKept(shelf: Shelf): Promise<number> {
  const kept = await findEither(shelf.bucket, horizonKey(shelf.timeline), horizon).catch(ignoreDamage);
  return keptOf(kept, shelf).first;
}
