// Holds the chunks of one log that wait for a bundle, and decides when that log needs a new base.
//
// `shipment.ts` opens one when a copy begins to lead. A bundle names a base only once it also has the base's last entry.
// That proves the base committed, although a primary's state is ahead of its commits.
import { momentAt, timeOfMoment } from '../../base/moment.ts';
import type { Clock } from '../../runtime/ports.ts';
import type { ShippedLog } from '../../wire/status/backup-status.ts';
import { type Base, type Chunk, type Layout, type Run, weightOf } from './format.ts';
import type { LogTail } from './log-tail.ts';

/** Counts a node's time, and the bytes of all entries that share an upload with its own. A restore fetches them all. */
export interface Progress {
  readonly ms: number;
  readonly bytes: number;
}

export class OpenStretch {
  readonly tail: LogTail;
  /** It's `false` once the copy no longer leads. The chunks that wait are still shipped. */
  isOpen = true;
  backlogBytes = 0;
  readonly #serial: number;
  readonly #chunks: (Chunk & { readonly addedMs: number })[] = [];
  #firstBundle: number | undefined;
  #bundled = { index: 0, moment: 0, addedMs: 0 };
  #stored = { moment: 0, addedMs: 0, hasBase: false };
  #layout: Layout | undefined;
  /** A reader may start at the base with this index, so the next marker repeats the layout. */
  #repeatAfter = Infinity;
  #base: Base | null = null;
  #firstBase: Base | null = null;
  #unnamed: Base | undefined;
  #lastBase: { readonly at: Progress; stateBytes: number } | undefined;
  #isBaseUnderWay = false;
  /** The bucket had all of the log at this time. */
  #wholeMs: number | undefined;

  constructor(tail: LogTail, serial: number) {
    this.tail = tail;
    this.#serial = serial;
  }

  /** The oldest chunk has waited since this time. It's infinite if none waits. */
  get oldestMs(): number {
    return this.#chunks[0]?.addedMs ?? Infinity;
  }

  add(chunk: Chunk, addedMs: number): void {
    const { layout, last } = chunk;
    const isRepeated = layout !== null && last.index > this.#repeatAfter;
    if (isRepeated) this.#repeatAfter = Infinity;
    this.#chunks.push({ ...chunk, addedMs, layout: layout === this.#layout && !isRepeated ? null : layout });
    this.#layout = layout ?? this.#layout;
    this.backlogBytes += weightOf(chunk);
  }

  /** Takes about `bytesMax` of the chunks for the bundle with this number. */
  takeRun(bundle: number, bytesMax: number): Run {
    let bytes = 0;
    const full = this.#chunks.findIndex((chunk) => (bytes += weightOf(chunk)) >= bytesMax);
    const chunks = this.#chunks.splice(0, full < 0 ? this.#chunks.length : full + 1);
    this.backlogBytes -= bytes;
    const newest = chunks.at(-1);
    if (newest !== undefined) this.#bundled = { ...newest.last, addedMs: newest.addedMs };
    if (this.#unnamed !== undefined && this.#unnamed.index <= this.#bundled.index) {
      [this.#base, this.#unnamed, this.#isBaseUnderWay] = [this.#unnamed, undefined, false];
    }
    this.#firstBase ??= this.#base;
    this.#firstBundle ??= bundle;
    const { number: log, name } = this.tail.log;
    return { firstBundle: this.#firstBundle, serial: this.#serial, log, name, base: this.#base, chunks };
  }

  /** The bucket has all runs that were taken. */
  stored(): void {
    this.#stored = { ...this.#bundled, hasBase: this.#base !== null };
  }

  /** Says whether the bucket can restore a moment from this stretch alone. */
  get isServing(): boolean {
    return this.#stored.hasBase && this.#stored.moment > (this.#firstBase?.moment ?? Infinity);
  }

  /** Call it at each tick at which the bucket works. A log that has nothing to ship isn't behind. */
  noteRest(moment: number, nowMs: number): void {
    if (!this.tail.isUnmarked && this.#stored.moment >= moment) this.#wholeMs = nowMs;
  }

  /** Moments run ahead after a clock was set back. The report then has the time at which the entries were collected. */
  shipped(clock: Clock): ShippedLog {
    const { moment, addedMs, hasBase } = this.#stored;
    const collected = Math.floor((clock.wallMs() - clock.monotonicMs() + addedMs) / timeOfMoment(1));
    const shown = Math.max(0, Math.min(moment, collected));
    const base = hasBase && this.#firstBase && { baseMoment: this.#firstBase.moment - (moment - shown) };
    const rested = this.#wholeMs === undefined ? 0 : momentAt(clock.wallMs() - clock.monotonicMs() + this.#wholeMs);
    const rest = rested > shown && { moment: rested, restsAt: moment };
    return { log: this.tail.log.name, moment: shown, hasBase, ...base, ...rest };
  }

  /** Each stretch begins with a base, so that it never depends on another for long. */
  isBaseDue(now: Progress, every: Progress): boolean {
    // A state without a marker would seem to fit all past moments. A restored region has such a state.
    if (!this.isOpen || this.#isBaseUnderWay || this.tail.log.state.moment === 0) return false;
    if (this.#lastBase === undefined) return true;
    const { at, stateBytes } = this.#lastBase;
    return now.ms - at.ms >= every.ms || now.bytes - at.bytes >= Math.max(every.bytes, 2 * stateBytes);
  }

  /** Returns the time at which the last base began. */
  get baseMs(): number {
    return this.#lastBase?.at.ms ?? -1;
  }

  baseBegun(at: Progress): void {
    this.#isBaseUnderWay = true;
    this.#lastBase = { at, stateBytes: 0 };
    this.#repeatAfter = this.tail.log.state.mark.index;
  }

  /** The next base is due at once. */
  baseFailed(): void {
    this.#isBaseUnderWay = false;
    this.#lastBase = undefined;
  }

  baseStored(base: Base, stateBytes: number): void {
    this.#unnamed = base;
    if (this.#lastBase !== undefined) this.#lastBase.stateBytes = stateBytes;
  }
}
