// Keeps the watched results that have passed all news so far, so that the next news needn't look at each of them.
//
// `live-source.ts` has one. The results share one position in their log, and an index finds them by the values that they read.
// Invariant: each result here holds up to the shared position. It gets that position as its own when it leaves.
import type { TopicNews, TopicRead } from '../../wire/clients/live-news.ts';

/** The index takes at most this many values of one read. Any change in its topic finds a larger read. */
const INDEXED_MAX = 16;
/** The index lists ranges and larger reads under this number, which is no digest. */
const ANY_VALUE = -1;

export interface ReadResult {
  /** The result holds up to this entry of its log. */
  order: number;
  readonly reads: readonly TopicRead[];
}

/** News covers these topics in the entries after `after`. */
export interface Coverage {
  readonly after: number;
  readonly topics: ReadonlyMap<string, TopicNews>;
}

export class QuietResults<Result extends ReadResult> {
  readonly #all = new Set<Result>();
  /** Finds results by topic, and then by digest. */
  readonly #readers = new Map<string, Map<number, Set<Result>>>();
  #order = 0;

  /** Returns the entry up to which all these results hold. */
  get order(): number {
    return this.#all.size === 0 ? Number.MAX_SAFE_INTEGER : this.#order;
  }

  /** Refuses a result that is behind the others. Don't change its reads while it's here. */
  add(result: Result): boolean {
    if (result.order < this.#order) return false;
    this.#all.add(result);
    for (const read of result.reads) {
      const byValue = this.#readers.get(read.topic) ?? new Map<number, Set<Result>>();
      this.#readers.set(read.topic, byValue);
      for (const value of valuesOf(read)) byValue.set(value, (byValue.get(value) ?? new Set<Result>()).add(result));
    }
    return true;
  }

  delete(result: Result): void {
    if (!this.#all.delete(result)) return;
    result.order = Math.max(result.order, this.#order);
    for (const read of result.reads) {
      const byValue = this.#readers.get(read.topic);
      for (const value of valuesOf(read)) {
        const readers = byValue?.get(value);
        readers?.delete(result);
        if (readers?.size === 0) byValue?.delete(value);
      }
      if (byValue?.size === 0) this.#readers.delete(read.topic);
    }
  }

  /** Removes and returns the results that the news may touch or doesn't cover. The others hold up to `order` then. */
  pass({ after, topics }: Coverage, order: number): readonly Result[] {
    const taken = after > this.#order ? [...this.#all] : this.#readersOf(topics);
    for (const result of taken) this.delete(result);
    this.#order = this.#all.size === 0 ? order : Math.max(this.#order, order);
    return taken;
  }

  #readersOf(topics: Coverage['topics']): readonly Result[] {
    const found = new Set<Result>();
    for (const [topic, byValue] of this.#readers) {
      const news = topics.get(topic);
      const values = news === undefined || news.allAt > this.#order ? byValue.keys() : changedIn(news);
      for (const value of values) for (const result of byValue.get(value) ?? []) found.add(result);
    }
    return [...found];
  }
}

function valuesOf({ digests, ranges }: TopicRead): readonly number[] {
  return ranges.length > 0 || digests.length === 0 || digests.length > INDEXED_MAX ? [ANY_VALUE] : digests;
}

function changedIn({ digests, marks }: TopicNews): readonly number[] {
  return digests.length + marks.length === 0 ? [] : [ANY_VALUE, ...digests.map(({ value }) => value)];
}
