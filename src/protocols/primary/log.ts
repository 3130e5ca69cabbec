// A region's log in memory: the newest entries, and the epochs of all of them.
//
// `state.ts` owns one per copy. What lies at or before the base has become part of a checkpoint; some
// entries before the newest checkpoint are kept, so that a replica that trails a little needs no state.
// Invariants: entries are contiguous from the base on; epochs and times never fall along the log.
import { joined } from '../../base/bytes.ts';
import { invariant } from '../../base/errors.ts';
import type { Entry } from '../state-machine.ts';
import { type EpochRun, type Mark, type Position, RUNS_MAX } from './messages.ts';

/** This many entries share one buffer, because a buffer for each would cost more time. */
const GATHERED_ENTRIES = 256;

export class RegionLog {
  #base: Position & { readonly timeMs: number };
  #entries: Entry[];
  #epochs: Epochs;

  constructor(mark: Mark, entries: readonly Entry[]) {
    this.#base = mark;
    this.#epochs = new Epochs(mark.runs);
    this.#entries = [];
    for (const entry of entries) this.append(entry);
  }

  /** Everything up to here is no longer held as entries. */
  get base(): number {
    return this.#base.sequence;
  }

  get last(): number {
    return this.#base.sequence + this.#entries.length;
  }

  get lastEpoch(): number {
    return this.#entries.at(-1)?.term ?? this.#base.epoch;
  }

  get lastTimeMs(): number {
    return this.#entries.at(-1)?.timeMs ?? this.#base.timeMs;
  }

  epochAt(sequence: number): number | undefined {
    if (sequence > this.last) return undefined;
    return sequence === this.base ? this.#base.epoch : this.#epochs.epochAt(sequence);
  }

  entryAt(sequence: number): Entry | undefined {
    return sequence > this.base ? this.#entries[sequence - this.base - 1] : undefined;
  }

  holds({ epoch, sequence }: Position): boolean {
    return sequence <= this.last && this.epochAt(sequence) === epoch;
  }

  runsUpTo(sequence: number): readonly EpochRun[] {
    return this.#epochs.upTo(sequence);
  }

  /** How far another log agrees with this one. */
  common(other: { readonly last: number; readonly runs: readonly EpochRun[] }): number {
    return this.#epochs.common(this.last, other);
  }

  /** Entries `[from, to]`, as many as both limits allow, at least one when there is one. */
  read(from: number, to: number, limits: { readonly count: number; readonly bytes: number }): Entry[] {
    invariant(from > this.base, 'only entries that are held can be read');
    const start = from - this.base - 1;
    const stop = Math.min(to - this.base, this.#entries.length, start + limits.count);
    let bytes = 0;
    let end = start;
    for (; end < stop; end++) {
      bytes += (this.#entries[end] as Entry).data.length;
      if (bytes > limits.bytes && end > start) break;
    }
    return this.#entries.slice(start, end);
  }

  append(entry: Entry): void {
    invariant(entry.index === this.last + 1, 'entries are appended without a gap');
    invariant(entry.timeMs >= this.lastTimeMs, 'times never fall along the log');
    this.#entries.push(entry);
    this.#epochs.appended(entry.term, entry.index);
    if (entry.index % GATHERED_ENTRIES === 0) this.#gatherNewest();
  }

  /** An entry arrives as a view of a buffer with other messages. Without this copy, the log would keep all of those. */
  #gatherNewest(): void {
    const newest = this.#entries.splice(-GATHERED_ENTRIES);
    const bytes = joined(newest.map(({ data }) => data));
    let start = 0;
    for (const entry of newest) {
      this.#entries.push({ ...entry, data: bytes.subarray(start, start + entry.data.length) });
      start += entry.data.length;
    }
  }

  /** Drops `from` and everything after it. */
  cut(from: number): void {
    invariant(from > this.base, 'what a checkpoint holds is never cut off');
    this.#entries.length = Math.min(this.#entries.length, from - this.base - 1);
    this.#epochs.cut(from);
  }

  /** Drops the entries up to `sequence`, which a checkpoint holds. */
  compact(sequence: number): void {
    const last = this.entryAt(sequence);
    if (last === undefined) return;
    this.#entries = this.#entries.slice(sequence - this.base);
    this.#base = { epoch: last.term, sequence: last.index, timeMs: last.timeMs };
  }

  /** Begins after a received state; keeps what follows it if that is the same log. */
  restart(mark: Mark): void {
    if (this.holds(mark)) {
      this.compact(mark.sequence);
      return;
    }
    this.#entries = [];
    this.#base = mark;
    this.#epochs = new Epochs(mark.runs);
  }
}

// Which epoch each entry of a region's log is of, kept as the first entry of each epoch. Since an epoch has one primary,
// two logs that have the same epoch at a sequence are the same up to there, so that two lists of runs tell at once how
// far two logs agree, also where both have become checkpoints since. Source: Kafka KIP-101 and KIP-279 (leader epoch
// cache); log matching as in Raft (thesis), section 3.5.

export class Epochs {
  #runs: EpochRun[];

  constructor(runs: readonly EpochRun[] = []) {
    this.#runs = [...runs];
  }

  /** `undefined` for what is too old to be known; 0 at sequence 0, where every log is the same. */
  epochAt(sequence: number): number | undefined {
    return sequence === 0 ? 0 : runAt(this.#runs, sequence)?.epoch;
  }

  appended(epoch: number, sequence: number): void {
    const newest = this.#runs.at(-1);
    invariant(newest === undefined || epoch >= newest.epoch, 'epochs never fall along the log');
    if (newest?.epoch === epoch) return;
    this.#runs.push({ epoch, first: sequence });
    if (this.#runs.length > RUNS_MAX) this.#runs.shift();
  }

  /** Forgets everything from `sequence` on. */
  cut(sequence: number): void {
    while ((this.#runs.at(-1)?.first ?? 0) >= sequence) this.#runs.pop();
  }

  /** As they were when `sequence` was the last. */
  upTo(sequence: number): readonly EpochRun[] {
    return this.#runs.filter(({ first }) => first <= sequence);
  }

  /** How far this log up to `last` and another one are the same; 0 also when that can't be told. */
  common(last: number, other: { readonly last: number; readonly runs: readonly EpochRun[] }): number {
    let sequence = Math.min(last, other.last);
    while (sequence > 0) {
      const [own, theirs] = [runAt(this.#runs, sequence), runAt(other.runs, sequence)];
      if (own === undefined || theirs === undefined) return 0;
      if (own.epoch === theirs.epoch) return sequence;
      // Within both runs the epochs differ all along.
      sequence = Math.max(own.first, theirs.first) - 1;
    }
    return 0;
  }
}

function runAt(runs: readonly EpochRun[], sequence: number): EpochRun | undefined {
  return runs.findLast(({ first }) => first <= sequence);
}
