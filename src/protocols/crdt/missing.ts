// What a copy lacks, from what it has seen: as one delta, or in pieces. `state.ts` hands in empty deltas.
//
// Nothing tells which dots a copy still holds that are gone here. So it is told the numbers of all that is
// gone, and looks for them; of what stands it is told only what it has not seen.
import { atOnce } from '../../base/slices.ts';
import { valueBytes } from '../../base/value-bytes.ts';
import { Context } from './context.ts';
import { type LocationIn, NO_DOT, type Root, type Row, rowOf, Under } from './dot-store.ts';
import { NumberSet } from './number-set.ts';

/** Looking at so many places takes about a millisecond. */
const PLACES_PER_SLICE = 1_000;
/** A long text counts as several dots, so that a piece fits into a message. */
const BYTES_PER_DOT = 1_024;

export function findMissing(state: Root, seen: Context, delta: Root): void {
  const known = new NumberSet();
  for (const found of unseenIn(state, seen, known)) if (found !== undefined) copyTo(delta, state, found);
  delta.context.join(state.context.without(atOnce(known.toContext())));
}

/**
 * Pieces of about so many dots, and a last one with the numbers of all that is gone. Only with that are
 * changes seen as a whole; the others say what was written, but not what it replaced.
 * Yields `undefined` between two slices of work.
 * A change between two slices may be in the pieces or not: it comes with its own delta.
 */
export function* missingPieces<Delta extends Root>(
  state: Root,
  seen: Context,
  { dotsMax, create }: { readonly dotsMax: number; create(listsRemoved: boolean, context?: Context): Delta },
): Generator<Delta | undefined, void> {
  const before = yield* state.context.unionInSlices(new Context());
  const known = new NumberSet();
  let [delta, sent, dots] = [create(true), new NumberSet(), 0];
  for (const found of unseenIn(state, seen, known)) {
    if (found === undefined) {
      yield undefined;
      continue;
    }
    copyTo(delta, state, found);
    for (const row of found.rows) {
      for (const set of [sent, known]) set.add(state.dots.replica(row), state.dots.number(row));
    }
    for (const row of found.rows) dots += 1 + Math.floor(valueBytes(state.dots.value(row)) / BYTES_PER_DOT);
    if (dots < dotsMax) continue;
    delta.context.join(yield* sent.toContext());
    yield delta;
    [delta, sent, dots] = [create(true), new NumberSet(), 0];
  }
  delta.context.join(yield* sent.toContext());
  if (dots > 0) yield delta;
  yield create(false, yield* before.withoutInSlices(yield* known.toContext()));
}

/**
 * Lists in `delta` each place where `holder` has a dot that the delta has seen. A join then needs to look only at
 * the listed places. Yields between two slices of work.
 */
export function* listSeenPlaces(holder: Root, delta: Root): Generator<undefined, void> {
  const { dots } = holder;
  let places = 0;
  for (const place of leavesOf(holder)) {
    for (let row = rowOf(place.store); row !== NO_DOT; row = dots.next(row)) {
      if (!delta.context.has(dots.replica(row), dots.number(row))) continue;
      const listed = place.in(delta);
      if (listed.store === undefined) listed.put(NO_DOT);
    }
    if (++places % PLACES_PER_SLICE === 0) yield undefined;
  }
}

interface MissingRows {
  readonly place: LocationIn<unknown>;
  /** One or more. */
  readonly rows: readonly Row[];
}

function copyTo(delta: Root, { dots }: Root, { place, rows }: MissingRows): void {
  place.in(delta).put(delta.dots.chain(rows.map((row) => delta.dots.copy(dots, row))));
}

/** The dots that a copy has not seen. What it knows of those that it has goes into `known`. */
function* unseenIn(state: Root, seen: Context, known: NumberSet): Generator<MissingRows | undefined, void> {
  const { dots } = state;
  let places = 0;
  for (const place of leavesOf(state)) {
    const rows: Row[] = [];
    for (let row = rowOf(place.store); row !== NO_DOT; row = dots.next(row)) {
      const [replica, number] = [dots.replica(row), dots.number(row)];
      if (!seen.has(replica, number)) rows.push(row);
      else for (const each of [number, number + 1]) if (seen.has(replica, each)) known.add(replica, each);
    }
    if (rows.length > 0) yield { place, rows };
    if (++places % PLACES_PER_SLICE === 0) yield undefined;
  }
}

/** Keys that come in meanwhile may be missed. */
function* leavesOf(place: LocationIn<unknown>): Generator<LocationIn<unknown>, void> {
  const { store } = place;
  if (store instanceof Map) for (const key of [...store.keys()]) yield* leavesOf(new Under(place, key));
  else yield place;
}
