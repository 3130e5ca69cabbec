// Fetches a node's bundle, from its own shelf or from its carrier's.
//
// All readers call it. Logs share bundles and riders share their carrier's, so a cache saves most requests.
import { BackupError } from './backup-error.ts';
import { type Bundle, bundle, bundleKey, decodeObject, readObject, type Shelf, weightOf } from './format.ts';

/** A cache forgets all its bundles when they weigh more. */
const CACHE_BYTES_MAX: number = 256 * 1024 * 1024;

/** A carrier's bundle goes through the cache, if there is one. Throws `BackupError`. */
export async function readBundle(shelf: Shelf, number: number, cache?: BundleCache): Promise<Bundle> {
  const { bucket, timeline, node, away } = shelf;
  const key = bundleKey(shelf, number);
  const ride = away?.find(({ first, end }) => first <= number && number < end);
  if (ride === undefined) return readObject(bucket, key, bundle);
  const [carrier, at] = [{ bucket, timeline, node: ride.carrier }, ride.at + number - ride.first];
  const { parcels } = await (cache?.read(carrier, at) ?? readBundle(carrier, at));
  const parcel = parcels.find((each) => each.node === node && each.number === number);
  if (parcel === undefined) throw new BackupError('damaged', `The object ${bundleKey(carrier, at)} lacks ${key}.`);
  return decodeObject(key, bundle, parcel.bytes);
}

export class BundleCache {
  readonly #bundles = new Map<string, Promise<Bundle>>();
  #bytes = 0;

  /** Throws `BackupError`, and the next call tries again. */
  read(shelf: Shelf, number: number): Promise<Bundle> {
    const key = bundleKey(shelf, number);
    const found = this.#bundles.get(key) ?? this.#fetch(shelf, number);
    this.#bundles.set(key, found);
    return found;
  }

  async #fetch(shelf: Shelf, number: number): Promise<Bundle> {
    const found = await readBundle(shelf, number, this).catch((cause: unknown) => {
      this.#bundles.delete(bundleKey(shelf, number));
      throw cause;
    });
    if (this.#bytes > CACHE_BYTES_MAX) {
      this.#bundles.clear();
      this.#bytes = 0;
    }
    for (const { chunks } of found.runs) for (const chunk of chunks) this.#bytes += weightOf(chunk);
    for (const { bytes } of found.parcels) this.#bytes += bytes.length;
    return found;
  }
}
