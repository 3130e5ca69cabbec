// Which changes a state has seen: for each replica the numbers of its changes, as spans.
//
// States and deltas own one each. In order and without loss it is a version vector, one span from 1 for
// each replica; a delta that came early leaves a gap, which closes when the missing ones arrive.
// Invariants: rows ascend by replica; `span-row.ts` keeps the spans of each.
// Source: the causal context of Almeida, Shoker, Baquero, "Delta state replicated data types" (2018).
import { atOnce } from '../../base/slices.ts';
import { at, endOf, type Page, SpanRow } from './span-row.ts';

/** No replica makes so many changes; a number above it is a fault of its sender. */
export const NUMBER_MAX: number = 2 ** 43;
/** Working through so many spans takes less than a millisecond. */
export const SPANS_PER_SLICE = 4_096;
/** A context with more rows grows in place, because a copy for each new row would take quadratic time. */
const COPIED_ROWS_MAX = 16;

export interface Row {
  readonly replica: number;
  /** First and last number of each span, one behind the other. */
  readonly spans: number[];
}

/**
 * The set of changes that a copy has seen. For each replica, it holds ranges of change numbers, like a version vector
 * with gaps.
 */
export class Context {
  #rows: SpanRow[] = [];
  /** Unions with this context that are under way. Each gets the numbers that are added meanwhile. */
  #unions: Set<Context> | undefined;

  constructor(rows?: readonly Row[]) {
    if (rows !== undefined) for (const { replica, spans } of rows) this.#addPage(replica, spans);
  }

  /** A copy of all ranges, by replica. */
  get rows(): readonly Row[] {
    return this.#rows.map(({ replica, pages }) => ({ replica, spans: pages.flat() }));
  }

  /** The ranges without the cost of a copy. It's for the library's internal use. */
  get pagedRows(): readonly Pick<SpanRow, 'replica' | 'pages' | 'last'>[] {
    return this.#rows;
  }

  /** Returns an independent copy. */
  copy(): Context {
    const copy = new Context();
    copy.join(this);
    return copy;
  }

  /** Returns whether this change of a replica was seen. */
  has(replica: number, number: number): boolean {
    return (this.#rowOf(replica)?.reach(number) ?? -1) >= number;
  }

  /** Returns the highest change number seen from a replica, or 0 if there is none. */
  last(replica: number): number {
    return this.#rowOf(replica)?.last ?? 0;
  }

  /** Marks a replica's changes from `first` to `last` as seen. */
  add(replica: number, first: number, last: number = first): void {
    const place = this.place(replica);
    const row = this.#rows[place];
    if (row?.replica === replica) row.add(first, last);
    else if (this.#rows.length > COPIED_ROWS_MAX) this.#rows.splice(place, 0, new SpanRow(replica, first, last));
    else this.#rows = withRow(this.#rows, place, new SpanRow(replica, first, last));
    if (this.#unions !== undefined) for (const union of this.#unions) union.add(replica, first, last);
  }

  /** Forgets a replica's changes after `last`. */
  cut(replica: number, last: number): void {
    this.#rows = this.without(new Context([{ replica, spans: [last + 1, Number.MAX_SAFE_INTEGER] }])).#rows;
  }

  /** Adds all changes that `other` has seen. */
  join(other: Context): void {
    for (const { replica, pages } of other.#rows) for (const page of pages) this.#addPage(replica, page);
  }

  /**
   * Computes the union of both contexts in slices, and returns it as a new context. This context may grow meanwhile,
   * and the result includes that. `other` must not change.
   */
  *unionInSlices(other: Context): Generator<undefined, Context> {
    const union = new Context();
    const unions = (this.#unions ??= new Set()).add(union);
    let added = 0;
    try {
      for (const row of [...other.#rows, ...this.#rows]) {
        // Pages may split or merge between two slices, so a number marks the position.
        for (let from = 0, { last } = row; from <= last;) {
          const page = row.pageFrom(from);
          union.#addPage(row.replica, page);
          from = endOf(page) + 1;
          added += page.length / 2;
          if (added < SPANS_PER_SLICE) continue;
          added = 0;
          yield undefined;
        }
      }
      return union;
    } finally {
      unions.delete(union);
      if (unions.size === 0) this.#unions = undefined;
    }
  }

  /**
   * Completes a join in one short step. `union` must come straight from `unionInSlices`, and can't be used afterwards.
   */
  adopt(union: Context): void {
    this.#rows = union.#rows;
    // The union has few spans once a feed is complete, though the message had many.
    if (this.#unions !== undefined) for (const each of this.#unions) each.join(this);
  }

  /** Returns whether this context has seen everything that `other` has. */
  covers(other: Context): boolean {
    for (const row of other.#rows) if (this.#rowOf(row.replica)?.covers(row) !== true) return false;
    return true;
  }

  /** Returns the changes that are in this context but not in `other`. */
  without(other: Context): Context {
    return atOnce(this.withoutInSlices(other));
  }

  /** Works like `without`, but in slices. Neither context may change meanwhile. */
  *withoutInSlices(other: Context): Generator<undefined, Context> {
    const rest = new Context();
    let steps = 0;
    for (const { replica, pages } of this.#rows) {
      const holes = other.#rowOf(replica);
      const keep = (first: number, last: number): void => rest.add(replica, first, last);
      for (const page of pages) {
        for (let i = 0; i < page.length; i += 2) {
          // One span may hold millions of holes, so each step takes at most one page of them.
          for (let first = at(page, i); first <= at(page, i + 1);) {
            const near = holes !== undefined && first <= holes.last ? holes.pageFrom(first) : undefined;
            const last = Math.min(at(page, i + 1), near === undefined ? Number.POSITIVE_INFINITY : endOf(near));
            if (holes === undefined) keep(first, last);
            else holes.findGaps(first, last, keep);
            steps += near !== undefined && last === endOf(near) ? near.length / 2 : 1;
            first = last + 1;
            if (steps < SPANS_PER_SLICE) continue;
            steps = 0;
            yield undefined;
          }
        }
      }
    }
    return rest;
  }

  /** Returns how many replicas are in at least one of the two contexts. */
  replicasWith(other: Context): number {
    const isNew = ({ replica }: SpanRow): boolean => this.#rows[this.place(replica)]?.replica !== replica;
    return this.#rows.length + other.#rows.filter(isNew).length;
  }

  /** Returns the index that a replica's row has, or would have, in `rows`. */
  place(replica: number): number {
    let low = 0;
    let high = this.#rows.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#rows[middle] as SpanRow).replica < replica) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  #rowOf(replica: number): SpanRow | undefined {
    const row = this.#rows[this.place(replica)];
    return row?.replica === replica ? row : undefined;
  }

  #addPage(replica: number, page: Page): void {
    for (let i = 0; i < page.length; i += 2) this.add(replica, at(page, i), at(page, i + 1));
  }
}

/** An array that grows takes room for many: too dear for deltas, of which there are millions. */
function withRow(rows: readonly SpanRow[], place: number, row: SpanRow): SpanRow[] {
  // Faster than `toSpliced` where there are few.
  const all = new Array<SpanRow>(rows.length + 1);
  for (let i = 0; i < all.length; i++) all[i] = i === place ? row : (rows[i < place ? i : i - 1] as SpanRow);
  return all;
}
