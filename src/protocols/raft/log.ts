// The log in memory: a contiguous run of entries after a base, with the terms it needs for matching.
//
// `state.ts` owns one per group. What lies at or before the base has become part of a snapshot. A few
// entries before the newest snapshot are kept, so that a follower that trails a little needs no snapshot.
// Invariants: entries are contiguous from `base.index + 1`; terms and times never fall along the log.
// Source: Raft (thesis), sections 3.5 and 5.1.
import { invariant } from '../../base/errors.ts';
import type { Entry, SnapshotMark } from './messages.ts';
import { PackedEntries, RUN_ENTRIES } from './packed-entries.ts';

export class RaftLog {
  #baseIndex: number;
  #baseTerm: number;
  #baseTimeMs: number;
  readonly #packed = new PackedEntries();
  /** The entries after the packed ones. The last entry is never packed. */
  #entries: Entry[];
  /** The index before the first of `#entries`. */
  #offset: number;

  constructor(base: SnapshotMark, entries: readonly Entry[]) {
    this.#baseIndex = base.index;
    this.#baseTerm = base.term;
    this.#baseTimeMs = base.timeMs;
    this.#entries = [...entries];
    this.#offset = base.index;
    const first = entries[0];
    invariant(first === undefined || first.index === base.index + 1, 'a log begins directly after its snapshot');
  }

  /** Everything up to here is no longer held as entries. */
  get baseIndex(): number {
    return this.#baseIndex;
  }

  get lastIndex(): number {
    return this.#offset + this.#entries.length;
  }

  get lastTerm(): number {
    return this.#entries.at(-1)?.term ?? this.#baseTerm;
  }

  get lastTimeMs(): number {
    return this.#entries.at(-1)?.timeMs ?? this.#baseTimeMs;
  }

  /** The term of the entry at `index`; `undefined` when it is not there or long compacted. */
  termAt(index: number): number | undefined {
    if (index === this.#baseIndex) return this.#baseTerm;
    if (index > this.#baseIndex && index <= this.#offset) return this.#packed.termAt(index);
    return this.entryAt(index)?.term;
  }

  entryAt(index: number): Entry | undefined {
    if (index > this.#offset) return this.#entries[index - this.#offset - 1];
    return index > this.#baseIndex ? this.#packed.entryAt(index) : undefined;
  }

  /** Entries from `from` on, as many as both limits allow, at least one when there is one. */
  read(from: number, countMax: number, bytesMax: number): Entry[] {
    invariant(from > this.#baseIndex, 'only entries that are held can be read');
    const last = Math.min(this.lastIndex, from + countMax - 1);
    let bytes = 0;
    let end = from;
    for (; end <= last; end++) {
      bytes += (this.entryAt(end) as Entry).data.length;
      if (bytes > bytesMax && end > from) break;
    }
    if (from > this.#offset) return this.#entries.slice(from - this.#offset - 1, end - this.#offset - 1);
    return Array.from({ length: end - from }, (_, place) => this.entryAt(from + place) as Entry);
  }

  /** Keeps entries before `applied` as bytes from now on. */
  pack(applied: number): void {
    const count = Math.floor((applied - 1 - this.#offset) / RUN_ENTRIES) * RUN_ENTRIES;
    if (count <= 0) return;
    for (let start = 0; start < count; start += RUN_ENTRIES) {
      this.#packed.add(this.#entries.slice(start, start + RUN_ENTRIES));
    }
    this.#entries = this.#entries.slice(count);
    this.#offset += count;
  }

  append(entry: Entry): void {
    invariant(entry.index === this.lastIndex + 1, 'entries are appended without a gap');
    invariant(entry.term >= this.lastTerm, 'terms never fall along the log');
    this.#entries.push(entry);
  }

  /** Drops `from` and everything after it. */
  truncate(from: number): void {
    invariant(from > this.#baseIndex, 'what a snapshot holds is never truncated');
    invariant(from > this.#offset, 'an applied entry is never truncated');
    this.#entries.length = Math.min(this.#entries.length, from - this.#offset - 1);
  }

  /** Drops the entries up to `index`, which a snapshot holds. */
  compact(index: number): void {
    if (index <= this.#baseIndex) return;
    const last = this.entryAt(index);
    invariant(last !== undefined, 'only what the log holds can be compacted');
    this.#packed.dropUpTo(index);
    if (index > this.#offset) {
      this.#entries = this.#entries.slice(index - this.#offset);
      this.#offset = index;
    }
    this.#baseIndex = index;
    this.#baseTerm = last.term;
    this.#baseTimeMs = last.timeMs;
  }

  /** Makes the log begin after a received snapshot; keeps what follows it if that is the same log. */
  restart(mark: SnapshotMark): void {
    if (this.termAt(mark.index) === mark.term) {
      this.compact(mark.index);
      return;
    }
    this.#packed.dropUpTo(Number.POSITIVE_INFINITY);
    this.#entries = [];
    this.#offset = mark.index;
    this.#baseIndex = mark.index;
    this.#baseTerm = mark.term;
    this.#baseTimeMs = mark.timeMs;
  }

  /** The first index that has the term of the entry at `index`: a conflict skips a whole term. */
  firstOfTermAt(index: number): number {
    const term = this.termAt(index);
    let first = index;
    while (first - 1 > this.#baseIndex && this.termAt(first - 1) === term) first -= 1;
    return first;
  }

  /** The newest entry at or before `upTo` that changes the members. */
  newestConfiguration(upTo: number = this.lastIndex): Entry | undefined {
    const entry =
      this.#entries.findLast(({ kind, index }) => kind === 'configuration' && index <= upTo) ??
      this.#packed.newestConfiguration(upTo);
    return entry !== undefined && entry.index > this.#baseIndex ? entry : undefined;
  }
}

export interface LogEnd {
  readonly lastIndex: number;
  readonly lastTerm: number;
}

/** Whether one log is less complete than the other (section 3.6.1). */
export function isBehind(one: LogEnd, other: LogEnd): boolean {
  if (one.lastTerm !== other.lastTerm) return one.lastTerm < other.lastTerm;
  return one.lastIndex < other.lastIndex;
}
