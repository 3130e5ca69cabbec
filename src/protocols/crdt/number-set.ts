// Collects the numbers of changes in any order, and makes a context of them.
//
// `missing.ts` uses it. Adding each number to a context would move all spans behind it. Sorting millions of numbers
// would stop the node. So each number sets one bit, and the bits are read page by page.
import { Context, type Row } from './context.ts';

const WORD_BITS = 32;
const PAGE_WORDS = 32;
const PAGE_BITS = PAGE_WORDS * WORD_BITS;
/** Reading so many full pages takes less than a millisecond. */
const PAGES_PER_SLICE = 32;

export class NumberSet {
  /** By replica, then by page number. */
  readonly #pages = new Map<number, Map<number, Int32Array>>();

  add(replica: number, number: number): void {
    let pages = this.#pages.get(replica);
    if (pages === undefined) this.#pages.set(replica, (pages = new Map()));
    const pageNumber = Math.floor(number / PAGE_BITS);
    let page = pages.get(pageNumber);
    if (page === undefined) pages.set(pageNumber, (page = new Int32Array(PAGE_WORDS)));
    const bit = number - pageNumber * PAGE_BITS;
    const word = Math.floor(bit / WORD_BITS);
    page[word] = (page[word] ?? 0) | (1 << (bit % WORD_BITS));
  }

  /** Yields between two slices of work. */
  *toContext(): Generator<undefined, Context> {
    const rows: Row[] = [];
    let read = 0;
    for (const [replica, pages] of sortedByKey(this.#pages)) {
      const spans: number[] = [];
      for (const [pageNumber, page] of sortedByKey(pages)) {
        addSpans(spans, page, pageNumber * PAGE_BITS);
        if (++read % PAGES_PER_SLICE === 0) yield undefined;
      }
      rows.push({ replica, spans });
    }
    return new Context(rows);
  }
}

function sortedByKey<Value>(map: ReadonlyMap<number, Value>): readonly (readonly [number, Value])[] {
  return [...map].sort(([a], [b]) => a - b);
}

function addSpans(spans: number[], page: Int32Array, first: number): void {
  for (let word = 0; word < PAGE_WORDS; word++) {
    for (let bits = page[word] ?? 0; bits !== 0; bits &= bits - 1) {
      const lowestBit = WORD_BITS - 1 - Math.clz32(bits & -bits);
      const number = first + word * WORD_BITS + lowestBit;
      if (spans.at(-1) === number - 1) spans[spans.length - 1] = number;
      else spans.push(number, number);
    }
  }
}
