// Keeps the newest entries that a copy has applied, encoded as chunks.
//
// Every copy has one while the backup is on. So a new leader can ship the entries that the former one never did.
// Invariant: the chunks follow each other without a gap, and all belong to the copy's present state.
import { ByteWriter } from '../../base/bytes.ts';
import { MOMENT_EVERY_MS, momentOfEntry, momentOfState } from '../../base/moment.ts';
import { writeEntry } from '../../protocols/raft/entry-codec.ts';
import type { Entry, SnapshotMark } from '../../protocols/raft/messages.ts';
import type { StateListener } from '../../runtime/applied-state.ts';
import type { BackedLog } from '../../runtime/backed-log.ts';
import { type Chunk, type Position, weightOf } from './format.ts';
import type { Layouts } from './layouts.ts';

const CHUNK_BYTES: number = 256 * 1024;
/** A tail keeps the markers of one bundle, and of 28 s before it. The former leader's uploads may have lagged that much. */
const LAG_MARKERS = 14;
/** Beyond this, the oldest chunks go, even if nobody has shipped them. */
const TAIL_BYTES_MAX: number = 16 * 1024 * 1024;

export class LogTail implements StateListener {
  readonly log: BackedLog;
  /** Some entry may belong to no moment yet, so the log needs a higher marker. */
  isUnmarked = true;
  readonly #bundleMs: () => number;
  readonly #layouts: Layouts | undefined;
  readonly #writer = new ByteWriter(256);
  #chunks: Chunk[] = [];
  /** Lists the indexes of the markers in the chunks. */
  #markers: number[] = [];
  #bytes = 0;
  #sealed: Position;
  #newest: Entry | undefined;
  /** `take` has returned the entries up to here. */
  #taken: number | undefined;
  #isBroken = false;

  /** Only the log of the group `world` has `layouts`. */
  constructor(log: BackedLog, layouts: Layouts | undefined, bundleMs: () => number, journaled: readonly Entry[] = []) {
    this.log = log;
    this.#bundleMs = bundleMs;
    this.#layouts = layouts;
    const start = positionOf(log.state.mark);
    const [first, ...rest] = this.#leadingTo(start, journaled);
    this.#sealed = first === undefined ? start : positionOf({ ...first, moment: momentOfEntry(first) });
    for (const entry of rest) this.passed(entry);
    this.#seal(0);
    [this.#sealed, this.isUnmarked] = [start, true];
  }

  passed(entry: Entry): void {
    if (entry.term !== this.#newest?.term) this.#seal(0);
    // The first entry's time tells two lives of one log apart.
    if (entry.index === 1) this.#sealed = { ...this.#sealed, timeMs: entry.timeMs };
    writeEntry(this.#writer, entry);
    this.#newest = entry;
    const marker = momentOfEntry(entry);
    if (marker === 0) this.isUnmarked = true;
    else if (marker > this.#sealed.moment) this.isUnmarked = false;
    if (marker > 0 || this.#writer.length >= CHUNK_BYTES) this.#seal(marker);
  }

  replaced(mark: SnapshotMark): void {
    this.#writer.reset();
    [this.#chunks, this.#markers, this.#bytes, this.#newest] = [[], [], 0, undefined];
    [this.#sealed, this.isUnmarked] = [positionOf(mark), true];
    this.#isBroken = this.#taken !== undefined;
  }

  /** Returns whether a marker of this moment, or a higher one, is committed here. */
  hasReached(moment: number): boolean {
    return this.#chunks.some(({ last }) => last.moment >= moment && last.index <= this.log.committed());
  }

  /** Returns the committed chunks since the last call, or `undefined` if some are gone. Then call `release`. */
  take(): readonly Chunk[] | undefined {
    this.#trim();
    if (this.#isBroken) return undefined;
    const [taken, committed] = [this.#taken ?? 0, this.log.committed()];
    const chunks = this.#chunks.filter(({ last }) => last.index > taken && last.index <= committed);
    this.#taken = chunks.at(-1)?.last.index ?? this.#taken;
    return chunks;
  }

  /** The next `take` begins with the oldest chunk again. */
  release(): void {
    this.#taken = undefined;
    this.#isBroken = false;
  }

  get #markersKept(): number {
    return LAG_MARKERS + this.#bundleMs() / MOMENT_EVERY_MS;
  }

  /** A checkpoint may be newer than the last upload. The journal still has the entries between, from a marker on. */
  #leadingTo({ index, term }: Position, journaled: readonly Entry[]): readonly Entry[] {
    const end = journaled.findLastIndex((entry) => entry.index === index && entry.term === term) + 1;
    let [first, markers] = [end, 0];
    for (let at = end - 1; markers <= this.#markersKept; at--) {
      const entry = journaled[at];
      if (entry === undefined || this.#layouts?.isChangedBy(entry) === true) break;
      if (momentOfEntry(entry) > 0) [first, markers] = [at, markers + 1];
    }
    return journaled.slice(first, end);
  }

  #seal(marker: number): void {
    if (this.#newest === undefined) return;
    const after = this.#sealed;
    const last = positionOf({ ...this.#newest, moment: Math.max(marker, after.moment) });
    const layout = marker > 0 ? (this.#layouts?.now() ?? null) : null;
    const chunk = { after, last, entries: this.#writer.view().slice(), layout };
    this.#writer.reset();
    [this.#sealed, this.#newest] = [last, undefined];
    this.#chunks.push(chunk);
    this.#bytes += weightOf(chunk);
    if (marker > 0) this.#markers.push(last.index);
    this.#trim();
  }

  #trim(): void {
    const settled = this.#taken ?? this.log.committed();
    while (this.#bytes > TAIL_BYTES_MAX || (this.#markers[this.#markersKept] ?? Infinity) <= settled) {
      const oldest = this.#chunks.shift();
      if (oldest === undefined) return;
      this.#bytes -= weightOf(oldest);
      if (oldest.last.index === this.#markers[0]) this.#markers.shift();
      if (oldest.last.index > (this.#taken ?? Infinity)) this.#isBroken = true;
    }
  }
}

function positionOf(mark: Pick<SnapshotMark, 'index' | 'term' | 'timeMs' | 'moment'>): Position {
  return { index: mark.index, term: mark.term, timeMs: mark.timeMs, moment: momentOfState(mark) };
}
