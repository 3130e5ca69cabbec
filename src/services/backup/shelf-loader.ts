// Reads the shelves of one timeline: each node's stored index, and the bundles after it.
//
// The catalog, a new writer and the guard each use one for a single look. It reads no shelf twice.
// Invariant: a rider's shelf is listed before its carrier's. So no parcel seems to be missing while both still write.
import type { NodeId } from '../../base/id.ts';
import { ignoreDamage, isDamage } from './backup-error.ts';
import {
  findEither,
  type Horizon,
  horizon,
  horizonKey,
  indexKey,
  type NodeIndex,
  nodeIndex,
  type Shelf,
} from './format.ts';
import { endOfShelf, fetchRange, keptOf, withBundle } from './node-index.ts';
import { BundleCache, readBundle } from './read-bundle.ts';

export interface LoadedIndex {
  readonly index: NodeIndex | undefined;
  /** No stored bundle has this number or a higher one. */
  readonly end: number;
  /** The stored index has the bundles before this one. */
  readonly indexed: number;
  /** The index ends early, at the damaged bundle that this sentence names. */
  readonly fault: string | undefined;
}

interface Head {
  readonly index: NodeIndex | undefined;
  readonly next: number;
  /** A rider's own shelf ends here. */
  readonly listed: number | undefined;
}

/** All methods throw `BackupError`. */
export class ShelfLoader {
  readonly #kept: Horizon | undefined;
  readonly #heads = new Map<NodeId, Promise<Head>>();
  readonly #loads = new Map<NodeId, Promise<LoadedIndex>>();
  readonly #carried = new BundleCache();

  constructor(kept: Horizon | undefined) {
    this.#kept = kept;
  }

  /** Call it for all shelves before the first `load`, if you load several. */
  begin(shelf: Shelf): Promise<Head> {
    return once(this.#heads, shelf.node, () => this.#begin(shelf));
  }

  load(shelf: Shelf): Promise<LoadedIndex> {
    return once(this.#loads, shelf.node, () => this.#load(shelf));
  }

  /** Returns the number after a node's last bundle, without a look into its own bundles. */
  async end(shelf: Shelf): Promise<number> {
    const { next, listed = await endOfShelf(shelf, next) } = await this.begin(shelf);
    return (await this.#away(shelf)).reduce((most, { end }) => Math.max(most, end), listed);
  }

  async #begin(shelf: Shelf): Promise<Head> {
    const index = await findEither(shelf.bucket, indexKey(shelf), nodeIndex);
    const next = Math.max(index?.next ?? 0, keptOf(this.#kept, shelf).first);
    return { index, next, listed: index?.carrier ? await endOfShelf(shelf, next) : undefined };
  }

  async #load(own: Shelf): Promise<LoadedIndex> {
    const { index: stored, next } = await this.begin(own);
    const end = await this.end(own);
    if (stored === undefined) return { index: stored, end, indexed: next, fault: undefined };
    const shelf = { ...own, away: await this.#away(own) };
    // Retention passes a stored index only to remove all of a silent node's bundles.
    let index = next > stored.next ? { ...stored, next, stretches: [], rides: [] } : stored;
    try {
      for await (const each of fetchRange(next, end, (number) => readBundle(shelf, number, this.#carried))) {
        index = withBundle(index, each);
      }
      return { index, end, indexed: next, fault: undefined };
    } catch (cause) {
      if (!isDamage(cause)) throw cause;
      return { index, end, indexed: next, fault: cause.message };
    }
  }

  /** The damage of a carrier's index counts as the carrier's fault. */
  async #away(shelf: Shelf): Promise<NonNullable<Shelf['away']>> {
    const carrier = (await this.begin(shelf)).index?.carrier ?? undefined;
    // A carrier has a lower ID than its riders, so no bytes can make this go round in a circle.
    if (carrier === undefined || carrier >= shelf.node) return [];
    const { index } = (await this.load({ ...shelf, node: carrier }).catch(ignoreDamage)) ?? {};
    return ridesOf(shelf.node, carrier, index);
  }
}

export function ridesOf(node: NodeId, carrier: NodeId, index: NodeIndex | undefined): NonNullable<Shelf['away']> {
  return index?.rides.flatMap((ride) => (ride.rider === node ? { ...ride, carrier } : [])) ?? [];
}

/** A damaged horizon must not stop the backup. The sweeper reports it. */
export function findHorizon({ bucket, timeline }: Shelf): Promise<Horizon | undefined> {
  return findEither(bucket, horizonKey(timeline), horizon).catch(ignoreDamage);
}

function once<Value>(known: Map<NodeId, Value>, node: NodeId, make: () => Value): Value {
  const value = known.get(node) ?? make();
  known.set(node, value);
  return value;
}
