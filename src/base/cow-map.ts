// A map that can be frozen for a while: what reads it slowly sees one moment, what writes goes on.
//
// Features with many entities keep them in one, so that a checkpoint can walk over them slice by slice.
// While it is frozen, changes lie in a layer above; thawing moves them down, a few at a time.
// Invariants: it always looks like a plain `Map` that had the same calls, order included; a frozen walk
// sees what was there when it began. Values are never changed in place, only set anew.
// Source: copy-on-write as in the fork-based snapshots of Redis, by entry instead of by page.
import { SegmentedMap } from './segmented-map.ts';

interface Change<Value> {
  readonly value: Value | undefined;
  readonly isRemoved: boolean;
  /** It comes after all others below: the key is new, or was removed and set again. */
  readonly isAtEnd: boolean;
}

/** The entries that a `CowMap` had when it was frozen. */
export interface FrozenMap<Key, Value> extends Iterable<[Key, Value]> {
  readonly size: number;
}

/**
 * A copy-on-write map, for large states. It works like a `Map`, but `freeze` gives a snapshot that you can save while
 * writes continue. Never change a value in place: set a new one.
 */
export class CowMap<Key, Value> {
  readonly #below: SegmentedMap<Key, Value> = new SegmentedMap();
  /** In the order in which new keys follow those below; `undefined` when nothing is frozen. */
  #above: Map<Key, Change<Value>> | undefined;
  #size = 0;

  /** The number of entries. */
  get size(): number {
    return this.#size;
  }

  /** Returns the value under a key, or `undefined`. */
  get(key: Key): Value | undefined {
    const change = this.#above?.get(key);
    return change === undefined ? this.#below.get(key) : change.value;
  }

  /** Returns whether the map has this key. */
  has(key: Key): boolean {
    const change = this.#above?.get(key);
    return change === undefined ? this.#below.has(key) : !change.isRemoved;
  }

  /** Sets the value under a key. */
  set(key: Key, value: Value): this {
    const above = this.#above;
    if (above === undefined) {
      this.#below.set(key, value);
      this.#size = this.#below.size;
      return this;
    }
    const change = above.get(key);
    if (!this.has(key)) this.#size += 1;
    if (change?.isRemoved === true) above.delete(key);
    const isAtEnd = change === undefined ? !this.#below.has(key) : change.isAtEnd || change.isRemoved;
    above.set(key, { value, isRemoved: false, isAtEnd });
    return this;
  }

  /** Removes a key, and returns whether it existed. */
  delete(key: Key): boolean {
    const above = this.#above;
    if (!this.has(key)) return false;
    this.#size -= 1;
    if (above === undefined) return this.#below.delete(key);
    above.delete(key);
    if (this.#below.has(key)) above.set(key, { value: undefined, isRemoved: true, isAtEnd: false });
    return true;
  }

  /** Iterates over the entries in insertion order. */
  *[Symbol.iterator](): Generator<[Key, Value]> {
    const above = this.#above;
    if (above === undefined) {
      yield* this.#below;
      return;
    }
    for (const [key, value] of this.#below) {
      const change = above.get(key);
      if (change === undefined) yield [key, value];
      else if (!change.isRemoved && !change.isAtEnd) yield [key, change.value as Value];
    }
    for (const [key, change] of above) {
      if (change.isAtEnd) yield [key, change.value as Value];
    }
  }

  /** Iterates over the values in insertion order. */
  *values(): Generator<Value> {
    for (const [, value] of this) yield value;
  }

  /** Returns a snapshot of the entries that later writes don't change. It's valid until `thaw` or the next `freeze`. */
  freeze(): FrozenMap<Key, Value> {
    while (this.#above !== undefined) this.thaw(Number.MAX_SAFE_INTEGER);
    this.#above = new Map();
    return this.#below;
  }

  /**
   * Ends the snapshot, and merges up to `changesMax` of the writes made since `freeze`. Returns `true` when none is
   * left.
   */
  thaw(changesMax: number): boolean {
    const above = this.#above;
    if (above === undefined) return true;
    let moved = 0;
    for (const [key, { value, isRemoved, isAtEnd }] of above) {
      if (moved >= changesMax) return false;
      moved += 1;
      if (isRemoved || isAtEnd) this.#below.delete(key);
      if (!isRemoved) this.#below.set(key, value as Value);
      above.delete(key);
    }
    this.#above = undefined;
    return true;
  }
}
