// Writes one node's bundles, bases and index into a timeline.
//
// `shipment.ts` owns it. Each method throws `BackupError`, and may then be called again.
// Invariants: bundles are stored in order. A key of a bundle or base never gets other bytes, because a failed call may
// still arrive. So a new writer skips to the next folder, and records that in the index before anything else.
// A bundle rides only with the carrier that the stored index names, since a reader looks nowhere else.
import { MOMENT_EVERY_MS } from '../../base/moment.ts';
import type { Clock } from '../../runtime/ports.ts';
import { ignoreDamage, valueOf } from './backup-error.ts';
import {
  type Base,
  baseKey,
  type Bundle,
  bundle,
  bundleKey,
  bytes,
  encodeObject,
  FOLDER_BUNDLES,
  indexKey,
  type NodeIndex,
  nodeIndex,
  putBoth,
  type Run,
  type Shelf,
} from './format.ts';
import { endAtCarrier, keptOf, withBundle } from './node-index.ts';
import { INDEX_EVERY_BUNDLES, INDEX_EVERY_PARCELS } from './pace.ts';
import type { Answers, Call, SharedUploads } from './shared-uploads.ts';
import type { ShelfGuard } from './shelf-guard.ts';
import { findHorizon, ShelfLoader } from './shelf-loader.ts';

/** Two copies of a folder may open a shelf at once. So a writer checks the shelf before each of its first bundles. */
const CHECKED_BUNDLES = 2;
/** A node that wants a vote asks at each tick, so this spans two of its tries. */
const FRESH_CHECK_MS: number = 2.5 * MOMENT_EVERY_MS;
/** A rider stores a larger bundle itself, because it would hold up the other frames of its link. */
const PARCEL_BYTES_MAX: number = 1024 * 1024;
/** A listing fetches the carrier's bundles since a rider's index. Beyond this size, that index comes sooner. */
const UNINDEXED_BYTES: number = 32 * 1024 * 1024;
/** Each missed call adds a ride to the carrier's index. At this count, it calls nobody until retention drops some. */
const RIDES_MAX = 50_000;

export interface ShelfWriterOptions {
  readonly shelf: Shelf;
  readonly clock: Clock;
  readonly guard: ShelfGuard;
  readonly shared: Pick<SharedUploads, 'carrier' | 'riders' | 'call' | 'requestCall'>;
  readonly prepareUpload: (() => Promise<boolean>) | undefined;
  facts(): Pick<NodeIndex, 'world' | 'keepMs' | 'writtenMs'>;
  stored(bytes: number): void;
  /** A bundle has shared its upload with so many bytes of other nodes' entries. */
  accompanied(entryBytes: number): void;
}

/** A bundle goes alone, takes its riders' bundles along, or answers a carrier's call. */
export type Way = 'alone' | 'carrying' | Call;

interface Staged {
  readonly bundle: Bundle;
  readonly way: Way;
  readonly answers?: Answers;
}

export class ShelfWriter {
  readonly #o: ShelfWriterOptions;
  #index: NodeIndex;
  /** The stored index has the bundles before this one. */
  #indexed = -Infinity;
  /** The uploads with this node's parcels have so many bytes of entries since then. It's infinite after its own upload. */
  #carriedBytes = 0;
  /** The next index names this carrier. */
  #carrier: NodeIndex['carrier'];
  #bytes: number;
  #checksDue = CHECKED_BUNDLES;
  #checkedMs = -Infinity;
  #isDoubted = false;
  #staged: Staged | undefined;

  /** Call it after the guard's first check. */
  static async open(options: ShelfWriterOptions): Promise<ShelfWriter> {
    const { shelf, guard, shared } = options;
    const { index, end, indexed } = await new ShelfLoader(await findHorizon(shelf)).load(shelf);
    // Damage on the carrier's shelf may hide parcels.
    const used = index?.carrier ? Math.max(end, indexed + INDEX_EVERY_PARCELS) : end;
    // The former writer may have been storing the bundle `used`, and a base for the next one.
    const next = Math.ceil((used + 2) / FOLDER_BUNDLES) * FOLDER_BUNDLES;
    const own = { ...options.facts(), writer: guard.name, next, carrier: shared.carrier };
    const writer = new ShelfWriter(options, { bytes: 0, stretches: [], rides: [], ...index, ...own });
    await writer.flush();
    return writer;
  }

  private constructor(options: ShelfWriterOptions, index: NodeIndex) {
    this.#o = options;
    this.#index = index;
    this.#bytes = index.bytes;
    this.#carrier = index.carrier;
  }

  /** The next call of `stage` makes the bundle with this number. */
  get next(): number {
    return this.#index.next + (this.#staged === undefined ? 0 : 1);
  }

  get mayRide(): boolean {
    const { carrier } = this.#index;
    return carrier !== null && carrier === this.#o.shared.carrier && this.#checksDue === 0;
  }

  /** A rider checks its shelf rarely. So it vouches only after a fresh check, which the next `flush` then makes. */
  mayVouch(): boolean {
    if (this.#index.carrier === null || this.#o.clock.monotonicMs() < this.#checkedMs + FRESH_CHECK_MS) return true;
    this.#isDoubted = true;
    return false;
  }

  /** Call it only after a `flush` has succeeded. */
  stage(runs: readonly Run[], way: Way): void {
    this.#staged = { bundle: { bytes: this.#bytes, runs, parcels: [] }, way };
  }

  /** Stores the staged bundle, and the index if it is due. */
  async flush(): Promise<void> {
    const { shelf, guard, shared } = this.#o;
    if (this.#isDoubted || (this.#staged !== undefined && this.#checksDue > 0)) await this.#check();
    if (this.#staged !== undefined) {
      const [checksLeft, mayRide] = [Math.max(0, this.#checksDue - 1), this.mayRide];
      // A copy may take the shelf while this node can't write, so a failure makes a check due.
      this.#checksDue = checksLeft + 1;
      await guard.announce(this.next, true);
      const stored = await this.#store(this.#staged, mayRide);
      this.#checksDue = checksLeft;
      [this.#index, this.#staged, this.#carrier] = [withBundle(this.#index, stored), undefined, shared.carrier];
    }
    const facts = this.#o.facts();
    if (!this.#isIndexDue(facts)) return;
    // The stretches of the last bundle may still be open.
    const first = Math.min(keptOf(await findHorizon(shelf), shelf).first, this.#index.next - 1);
    const stretches = this.#index.stretches.filter(({ lastBundle }) => lastBundle >= first);
    const rides = this.#index.rides.filter((ride) => endAtCarrier(ride) > first);
    const index = { ...this.#index, ...facts, stretches, rides, carrier: this.#carrier };
    await guard.announce(index.next, false);
    await this.#check();
    // If this fails, nobody knows which carrier the stored index names.
    this.#indexed = -Infinity;
    valueOf(await putBoth(shelf.bucket, indexKey(shelf), nodeIndex, index));
    [this.#index, this.#indexed, this.#carriedBytes] = [index, index.next, 0];
  }

  putPart(base: Pick<Base, 'bundle' | 'serial'>, number: number, part: Uint8Array): Promise<void> {
    const key = baseKey(this.#o.shelf, base, number);
    return this.#put(key, encodeObject(key, bytes, part));
  }

  #isIndexDue({ keepMs, writtenMs }: ReturnType<ShelfWriterOptions['facts']>): boolean {
    const unindexed = this.#index.next - this.#indexed;
    // Retention keeps all bundles after the index. A resting world needs hours for 30 of them.
    const ageMsMax = Math.max(keepMs / 2, INDEX_EVERY_BUNDLES * MOMENT_EVERY_MS);
    if (unindexed > 0 && writtenMs - this.#index.writtenMs > ageMsMax) return true;
    if (keepMs !== this.#index.keepMs || this.#carrier !== this.#index.carrier) return true;
    return unindexed >= (this.#carriedBytes < UNINDEXED_BYTES ? INDEX_EVERY_PARCELS : INDEX_EVERY_BUNDLES);
  }

  /** Returns the bundle as the bucket has it. A second try stores the same bytes, and goes alone. */
  async #store({ way, ...given }: Staged, mayRide: boolean): Promise<Bundle> {
    const { shelf, shared } = this.#o;
    const { next, carrier, rides } = this.#index;
    let staged: Staged = (this.#staged = { ...given, way: 'alone' });
    if (way === 'carrying' && carrier === null && rides.length < RIDES_MAX && shared.riders.length > 0) {
      const answers = await shared.call(shelf.timeline);
      staged = this.#staged = { ...staged, bundle: { ...staged.bundle, parcels: answers.parcels }, answers };
    }
    const key = bundleKey(shelf, next);
    const object = encodeObject(key, bundle, staged.bundle);
    const ownBytes = staged.bundle.runs
      .flatMap(({ chunks }) => chunks)
      .reduce((sum, { entries }) => sum + entries.length, 0);
    if (typeof way === 'object') {
      // `removed-bundles.ts` looks for a stretch's first bundle on the node's own shelf.
      const isFit =
        object.length <= PARCEL_BYTES_MAX && staged.bundle.runs.every(({ firstBundle }) => firstBundle < next);
      if (mayRide && way.carrier === carrier && isFit && (await this.#ride(way, object, ownBytes)))
        return staged.bundle;
      way.end();
    }
    this.#carriedBytes = Infinity;
    await this.#put(key, object);
    staged.answers?.confirm(ownBytes);
    this.#o.accompanied(staged.answers?.entryBytes ?? 0);
    return staged.bundle;
  }

  /** Returns whether the bucket has the parcel. */
  async #ride(call: Call, object: Uint8Array, ownBytes: number): Promise<boolean> {
    if ((await this.#o.prepareUpload?.()) === false) return false;
    const carriedBytes = await call.answer(this.#index.next, object, ownBytes);
    if (carriedBytes === undefined) {
      // This counts as a failed upload, during which a copy may have taken the shelf.
      await this.#check();
      return false;
    }
    this.#carriedBytes += carriedBytes;
    this.#o.accompanied(carriedBytes - ownBytes);
    return true;
  }

  /** This writer has the whole index, and replaces a damaged one in its turn. */
  async #check(): Promise<void> {
    await this.#o.guard.check().catch(ignoreDamage);
    [this.#checkedMs, this.#isDoubted] = [this.#o.clock.monotonicMs(), false];
  }

  async #put(key: string, object: Uint8Array): Promise<void> {
    valueOf(await this.#o.shelf.bucket.put(key, object));
    this.#bytes += object.length;
    this.#o.stored(object.length);
  }
}
