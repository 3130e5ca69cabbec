// Ships the logs that a node leads into one timeline of one bucket.
//
// `node-backup.ts` ticks it. No log ever waits for it. If the backlog grows too large or too old, it drops everything.
// It then begins again with new bases, as after a restart, and the backup has a gap.
import { MOMENT_EVERY_MS } from '../../base/moment.ts';
import type { ShippedLog } from '../../wire/status/backup-status.ts';
import { BackupError, isDamage } from './backup-error.ts';
import { BaseUploads, type BaseUploadsOptions } from './base-uploads.ts';
import { BucketJob } from './bucket-job.ts';
import type { LogTail } from './log-tail.ts';
import { OpenStretch, type Progress } from './open-stretch.ts';
import { BASE_EVERY_MS } from './pace.ts';
import type { Call } from './shared-uploads.ts';
import { NEW_TIMELINE_HELP } from './shelf-guard.ts';
import { ShelfWriter, type ShelfWriterOptions, type Way } from './shelf-writer.ts';

/** The logs of a bundle share this, and each may add one more chunk. */
const BUNDLE_BYTES: number = 4 * 1024 * 1024;
/** Entries count as trouble if they wait this much longer than the time between two bundles. */
const SLOW_MS = 8_000;
/** The bell may ring again before it's back in the bucket. So its answer covers the next tick too. */
const HURRIED_TICKS = 2;

export interface ShippingLimits {
  /** A log gets a new base after this time, or after half of the retention. Erased data leaves with the old one. */
  readonly baseEveryMs: number;
  /** It also gets one once the entries in the node's uploads weigh twice as much as its state, and at least this. */
  readonly baseAfterBytes: number;
  readonly backlogBytesMax: number;
}

export const SHIPPING_LIMITS: ShippingLimits = {
  baseEveryMs: BASE_EVERY_MS,
  baseAfterBytes: 32 * 1024 * 1024,
  backlogBytesMax: 64 * 1024 * 1024,
};

export interface ShipmentOptions
  extends Omit<ShelfWriterOptions, 'accompanied'>, Pick<BaseUploadsOptions, 'keepHistory'> {
  readonly limits: ShippingLimits;
  /** Returns the node's moment. */
  moment(): number;
  /** Returns the time between two bundles in play. */
  bundleMs(): number;
  /** Some entries will never reach the bucket. */
  dropped(): void;
}

export class Shipment {
  readonly #o: ShipmentOptions;
  readonly #bundleJob = new BucketJob();
  readonly #baseJob = new BucketJob();
  readonly #open = new Map<LogTail, OpenStretch>();
  /** This also has the closed stretches whose chunks still wait. */
  #stretches: OpenStretch[] = [];
  #writing: { readonly writer: ShelfWriter; readonly bases: BaseUploads } | undefined;
  #serial = 0;
  #entryBytes = 0;
  /** The bucket had everything that was collected before this time. It's `undefined` while nothing waits. */
  #behindMs: number | undefined;
  /** After a drop, nothing is collected until the bucket works again. */
  #hasDropped = false;
  /** It's `undefined` while no bundle is due. */
  #dueWay: Way | undefined;
  /** The carrier has called for the last bundle, so the next one waits for a call too. */
  #lastCall: Call | undefined;
  /** This rider has asked for a call. If none comes before its next tick, it goes alone. */
  #hasRequestedCall = false;
  /** A rider has asked this carrier for a call. */
  #isCallRequested = false;
  /** The last bundle became due at this moment and time. */
  #due = { moment: 0, atMs: -Infinity };
  #hurriedTicks = 0;
  #isSettled = false;
  #isStopped = false;

  constructor(options: ShipmentOptions) {
    this.#o = options;
  }

  get backlogBytes(): number {
    return this.#stretches.reduce((sum, { backlogBytes }) => sum + backlogBytes, 0);
  }

  get isSending(): boolean {
    return this.#bundleJob.isRunning;
  }

  /** Says whether the bucket works, and can restore each log that this node leads. Until then, it needs more moments. */
  get isSettled(): boolean {
    return this.#isSettled;
  }

  get trouble(): string | undefined {
    const isSlow = this.#hasDropped || this.#lagMs >= SLOW_MS + this.#o.bundleMs();
    return this.#bundleJob.trouble ?? this.#baseJob.trouble ?? (isSlow ? 'The bucket is too slow.' : undefined);
  }

  /** Says whether this node would have noticed a rival on its shelf. */
  mayVouch(): boolean {
    return this.trouble === undefined && this.#writing?.writer.mayVouch() !== false;
  }

  shipped(tail: LogTail): ShippedLog | undefined {
    return this.#open.get(tail)?.shipped(this.#o.clock);
  }

  /** A node that stops has no time for the guard's second check, and says so with `isLast`. */
  tick(tails: readonly LogTail[], isLast: boolean = false): void {
    const { limits, facts, guard } = this.#o;
    if (guard.isOvertaken) return this.#forget();
    // Retention may remove the base of an older backlog.
    if (this.backlogBytes > limits.backlogBytesMax || this.#lagMs > facts().keepMs / 2) {
      this.#forget();
      this.#hasDropped = true;
      this.#o.dropped();
    }
    for (const tail of tails) this.#collect(tail);
    const isServed = (tail: LogTail): boolean => !tail.log.leads() || this.#open.get(tail)?.isServing === true;
    this.#isSettled = this.#writing !== undefined && this.trouble === undefined && tails.every(isServed);
    const [moment, atMs] = [this.#o.moment(), this.#o.clock.monotonicMs()];
    if (this.#isSettled) for (const stretch of this.#open.values()) stretch.noteRest(moment, atMs);
    if (isLast) this.#endCall(this.backlogBytes > 0 ? 'alone' : undefined);
    else if (this.#hurriedTicks > 0) this.#makeDue('alone');
    else if (!this.#isSettled || this.backlogBytes >= BUNDLE_BYTES) this.#makeDue('carrying');
    else if (this.#needsBundle(moment, atMs)) this.#makeDueOrRequestCall();
    this.#hurriedTicks = Math.max(0, this.#hurriedTicks - 1);
    if (!isLast || this.#behindMs !== undefined) this.#bundleJob.run(() => this.#send(isLast));
    this.#uploadBases();
  }

  /** Stores a bundle now and at the next tick, to show that this node runs. */
  hurry(tails: readonly LogTail[]): void {
    this.#hurriedTicks = HURRIED_TICKS;
    this.tick(tails);
  }

  /** Hands a bundle to the carrier, even an empty one. Its index stays short while no rider misses a call. */
  answer(call: Call, tails: readonly LogTail[]): void {
    // A slow upload from this node's last tick would overlap each call. So the next bundle skips one tick.
    if (this.isSending && this.#lastCall === undefined) [this.#lastCall, this.#hasRequestedCall] = [call, true];
    if (!this.#isSettled || this.isSending || this.#writing?.writer.mayRide !== true) return call.end();
    for (const tail of tails) this.#collect(tail);
    this.#makeDue(call);
    this.#bundleJob.run(() => this.#send(false).finally(() => call.end()));
  }

  /** The next bundle comes as soon as the pace allows, because a rider needs it. */
  noteCallRequest(): void {
    this.#isCallRequested = true;
  }

  /** Takes the last entries of a copy that closes. */
  finish(tail: LogTail): void {
    this.#collect(tail);
    this.#close(tail);
  }

  stop(): void {
    this.#isStopped = true;
    this.#forget();
  }

  get #lagMs(): number {
    return this.#behindMs === undefined ? 0 : this.#o.clock.monotonicMs() - this.#behindMs;
  }

  /** A new moment gets a bundle, even an empty one. So a copy of this node's folder soon lags behind the shelf. */
  #needsBundle(moment: number, nowMs: number): boolean {
    const [bundleMs, waitedMs] = [this.#o.bundleMs(), nowMs - this.#due.atMs];
    // A tick may come late, and the next one must still count.
    const isOwnTime = bundleMs === MOMENT_EVERY_MS || waitedMs > bundleMs - MOMENT_EVERY_MS / 2;
    const isTime = this.#lastCall === undefined ? isOwnTime : waitedMs > bundleMs;
    return isTime && (this.backlogBytes > 0 || moment > this.#due.moment || this.#isCallRequested);
  }

  /** A carrier may rest, or learn of a moment later. So a rider asks once before it goes alone. */
  #makeDueOrRequestCall(): void {
    if (this.#lastCall === undefined || this.#hasRequestedCall || this.#writing?.writer.mayRide !== true)
      return this.#makeDue('carrying');
    this.#hasRequestedCall = true;
    this.#o.shared.requestCall();
  }

  #makeDue(way: Way): void {
    this.#endCall(way);
    this.#due = { moment: this.#o.moment(), atMs: this.#o.clock.monotonicMs() };
    [this.#lastCall, this.#hasRequestedCall, this.#isCallRequested] = [
      typeof way === 'object' ? way : undefined,
      false,
      false,
    ];
  }

  /** A bundle that still waits for its carrier goes alone, so the next one needn't wait too. */
  #endCall(next: Way | undefined): void {
    this.#lastCall?.end();
    this.#dueWay = next;
  }

  #forget(): void {
    this.#isSettled = false;
    this.#lastCall?.end();
    for (const tail of this.#open.keys()) this.#close(tail);
    [this.#stretches, this.#writing, this.#behindMs] = [[], undefined, undefined];
  }

  #close(tail: LogTail): void {
    const stretch = this.#open.get(tail);
    if (stretch !== undefined) stretch.isOpen = false;
    this.#open.delete(tail);
    tail.release();
  }

  #collect(tail: LogTail): void {
    if (this.#hasDropped || !tail.log.leads()) return this.#close(tail);
    const chunks = tail.take();
    if (chunks === undefined) {
      this.#o.dropped();
      return this.#close(tail);
    }
    if (chunks.length === 0) return;
    const stretch = this.#open.get(tail) ?? new OpenStretch(tail, this.#serial++);
    if (!this.#open.has(tail)) this.#stretches.push(stretch);
    this.#open.set(tail, stretch);
    const nowMs = this.#o.clock.monotonicMs();
    for (const chunk of chunks) {
      stretch.add(chunk, nowMs);
      this.#entryBytes += chunk.entries.length;
    }
    this.#behindMs ??= nowMs;
  }

  async #send(isLast: boolean): Promise<void> {
    if (this.#writing === undefined) {
      await this.#o.guard.check().catch((cause: unknown) => {
        throw isDamage(cause) ? new BackupError('damaged', `${cause.message} ${NEW_TIMELINE_HELP}`) : cause;
      });
      if (!this.#o.guard.isTrusted && !isLast) return;
    }
    const writer = this.#writing?.writer ?? (await this.#openWriter());
    for (;;) {
      await writer.flush();
      if (this.#writing?.writer !== writer) return;
      this.#bundleJob.trouble = undefined;
      const stretches = this.#stretches.filter(({ isOpen, backlogBytes }) => isOpen || backlogBytes > 0);
      for (const stretch of stretches) stretch.stored();
      const oldestMs = Math.min(...stretches.map((stretch) => stretch.oldestMs));
      [this.#stretches, this.#behindMs] = [stretches, oldestMs === Infinity ? undefined : oldestMs];
      if (this.#dueWay === undefined) return;
      const runs = stretches.map((stretch) => stretch.takeRun(writer.next, BUNDLE_BYTES / stretches.length));
      writer.stage(runs, this.#dueWay);
      this.#dueWay = this.backlogBytes > 0 ? 'alone' : undefined;
    }
  }

  async #openWriter(): Promise<ShelfWriter> {
    const writer = await ShelfWriter.open({ ...this.#o, accompanied: (bytes) => void (this.#entryBytes += bytes) });
    if (this.#isStopped) return writer;
    const { clock, keepHistory } = this.#o;
    const progress = (): Progress => ({ ms: clock.monotonicMs(), bytes: this.#entryBytes });
    const due = (): readonly OpenStretch[] => (this.#writing?.writer === writer ? this.#needingBases(progress()) : []);
    const bases = new BaseUploads({ writer, due, progress, keepHistory, wake: () => this.#uploadBases() });
    [this.#writing, this.#hasDropped] = [{ writer, bases }, false];
    this.#uploadBases();
    return writer;
  }

  #uploadBases(): void {
    const bases = this.#writing?.bases;
    if (bases !== undefined && !this.#o.guard.isOvertaken) this.#baseJob.run(() => bases.work());
  }

  #needingBases(now: Progress): readonly OpenStretch[] {
    const { limits, facts } = this.#o;
    const every = { ms: Math.min(limits.baseEveryMs, facts().keepMs / 2), bytes: limits.baseAfterBytes };
    return this.#stretches.filter((stretch) => stretch.isBaseDue(now, every)).toSorted((a, b) => a.baseMs - b.baseMs);
  }
}
