// Sums up a node's bundles in its index, so that a reader needn't fetch them all.
//
// The node adds each bundle that it has stored. A reader adds those that came after the stored index, in the same way.
import { valueOf } from './backup-error.ts';
import { fetchAhead } from './fetch-ahead.ts';
import {
  type Bundle,
  type Chunk,
  type Horizon,
  keyStart,
  type NodeIndex,
  numberIn,
  type Parcel,
  type Ride,
  type Run,
  type Shelf,
  shelfFolder,
  type Stretch,
} from './format.ts';

/** A reader has at most this many requests under way for one node. */
export const AT_ONCE = 16;

/** Returns the number after the shelf's last bundle, and at least `next`. */
export async function endOfShelf(shelf: Shelf, next: number): Promise<number> {
  const newer = valueOf(await shelf.bucket.list(shelfFolder(shelf), { after: keyStart(shelf, next) }));
  return newer.reduce(
    (most, { key }) => (key.endsWith('.bundle') ? Math.max(most, (numberIn(key) ?? 0) + 1) : most),
    next,
  );
}

/** Yields the values from `first` to just before `end`. It fetches ahead, but a failure counts only in its turn. */
export async function* fetchRange<Value>(
  first: number,
  end: number,
  fetch: (number: number) => Promise<Value>,
): AsyncGenerator<Value> {
  // Readers often stop early. Batches then waste fewer requests than a window that is always full.
  for (let from = first; from < end; from += AT_ONCE) {
    const batch = Array.from({ length: Math.min(AT_ONCE, end - from) }, (_, at) => from + at);
    yield* fetchAhead(batch, { countMax: AT_ONCE }, fetch);
  }
}

/** Adds the bundle with the number `index.next`. */
export function withBundle(index: NodeIndex, { bytes, runs, parcels }: Bundle): NodeIndex {
  const stretches = [...index.stretches];
  for (const run of runs) {
    const at = stretches.findLastIndex((each) => isSameStretch(each, run));
    const known = stretches[at] ?? (run.firstBundle === index.next ? begunBy(run) : undefined);
    if (known === undefined) continue;
    const bases = { base: run.base, firstBase: known.firstBase ?? run.base };
    stretches[at < 0 ? stretches.length : at] = {
      ...run.chunks.reduce(withChunk, known),
      ...bases,
      lastBundle: index.next,
    };
  }
  return { ...index, next: index.next + 1, bytes, stretches, rides: withParcels(index, parcels) };
}

function withParcels({ next, rides: known }: NodeIndex, parcels: readonly Parcel[]): readonly Ride[] {
  const rides = [...known];
  for (const { node: rider, number } of parcels) {
    const at = rides.findLastIndex((each) => each.rider === rider);
    const last = rides[at];
    if (last?.end === number && endAtCarrier(last) === next) rides[at] = { ...last, end: number + 1 };
    else rides.push({ rider, first: number, end: number + 1, at: next });
  }
  return rides;
}

/** Returns the number after the carrier's last bundle of this ride. */
export function endAtCarrier({ first, end, at }: Ride): number {
  return at + end - first;
}

export function isSameStretch(one: Pick<Run, 'firstBundle' | 'serial'>, other: Run): boolean {
  return one.firstBundle === other.firstBundle && one.serial === other.serial;
}

/** Returns a node's first bundle that retention has kept, and the bytes before it. */
export function keptOf(horizon: Horizon | undefined, { node }: Shelf): Horizon['nodes'][number] {
  return horizon?.nodes.find((each) => each.node === node) ?? { node, first: 0, bytes: 0 };
}

function begunBy({ chunks: [first], ...head }: Run): Stretch | undefined {
  if (first === undefined) return undefined;
  const { after } = first;
  const terms = [{ term: after.term, first: after.index }];
  return { ...head, lastBundle: head.firstBundle, after, last: after, firstBase: null, terms, layouts: [] };
}

function withChunk(stretch: Stretch, { after, last, layout }: Chunk): Stretch {
  let { terms, layouts } = stretch;
  if (last.term !== after.term) terms = [...terms, { term: last.term, first: after.index + 1 }];
  if (layout !== null) {
    const [{ logs, store }, known] = [layout, layouts.at(-1)];
    const isKnown = known?.logs.join() === logs.join() && known.store.join() === store.join();
    if (!isKnown) layouts = [...layouts, { from: after.moment + 1, logs, store }];
  }
  return { ...stretch, last, terms, layouts };
}
