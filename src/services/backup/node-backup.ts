// Runs a node's part of the continuous backup, for as long as the topology asks for one.
//
// `node.ts` has one, and each copy of a log adds itself. While the backup is off, it has no timer and sees no entry.
// The node that leads the group `world` also names the timeline, watches over rests, and removes old objects.
import type { NodeId } from '../../base/id.ts';
import { MOMENT_EVERY_MS, momentAt, timeOfMoment } from '../../base/moment.ts';
import { nextTickMs } from '../../base/ticks.ts';
import type { Entry } from '../../protocols/state-machine.ts';
import type { BackedLog, LogBackup } from '../../runtime/backed-log.ts';
import { pauseFor } from '../../runtime/in-pieces.ts';
import type { NodeMoment } from '../../runtime/log-markers.ts';
import type { Bucket, Clock, Entropy, Logger } from '../../runtime/ports.ts';
import type { Troubles } from '../../runtime/troubles.ts';
import { STORE } from '../../wire/calls/levels.ts';
import type { BackupStatus, ShippedLog } from '../../wire/status/backup-status.ts';
import type { TopologyLog } from '../changes/topology-log.ts';
import type { BackupPlan } from '../topology/backup-plan.ts';
import { restoreAwaiting } from '../topology/realm-restores.ts';
import { worldGroupOf } from '../topology/sites.ts';
import { FENCED } from './backup-id.ts';
import { BucketJob } from './bucket-job.ts';
import { Layouts, type LayoutSource } from './layouts.ts';
import { LogTail } from './log-tail.ts';
import { type MarkedLogs, markLogs } from './marked-logs.ts';
import { MomentRelay } from './moment-relay.ts';
import { paceOf } from './pace.ts';
import { RestKeeper } from './rest-keeper.ts';
import { sweep } from './retention.ts';
import { RivalWatch, type RivalWatchOptions, type WatchedShelf } from './rival-watch.ts';
import { type Call, SharedUploads } from './shared-uploads.ts';
import { ShelfGuard } from './shelf-guard.ts';
import type { ReceiptFile } from '../core/backup-receipt.ts';
import type { ShelfRequests } from './shelf-vote.ts';
import { Shipment, SHIPPING_LIMITS, type ShippingLimits } from './shipment.ts';
import { isFenced, lossOfBucket, randomName, timelineOf, withTimeline } from './timeline.ts';

const MINUTE_MS = 60_000;
/** A node that restarts often must still sweep. */
const FIRST_SWEEP_MS = 15_000;
/** A stopping node waits this long for its last markers, and then for the bucket. Its process has 3 s in all. */
const LAST_MARKERS_MS_MAX = 500;
const LAST_UPLOAD_MS_MAX = 1_500;
const STOPPING_POLL_MS = 10;
/** A rider's ticks stay on multiples of this, so they share their wake-ups with other work. */
const PHASE_STEP_MS = 100;

export interface NodeBackupOptions extends LayoutSource, Pick<RivalWatchOptions, 'peers' | 'closed'> {
  readonly self: NodeId;
  readonly clock: Clock;
  /** Until it returns `true`, the clock may be wrong, and no moment may come from it. */
  readonly isClockChecked?: () => boolean;
  readonly entropy: Entropy;
  readonly logger: Logger;
  readonly moment: NodeMoment;
  readonly troubles: Pick<Troubles, 'report' | 'end'>;
  readonly topologyLog: Pick<TopologyLog, 'change'>;
  readonly limits?: Partial<ShippingLimits> | undefined;
  readonly requests: ShelfRequests;
  openBucket(address: string, superseded: () => void): Bucket;
  readonly backupReceipt?: ReceiptFile | undefined;
  readonly prepareUpload?: (() => Promise<boolean>) | undefined;
  readonly keepHistory?: ((log: string, upTo: number) => Promise<void>) | undefined;
}

interface Target extends WatchedShelf {
  readonly address: string;
  readonly sweeping: BucketJob;
  /** The last sweep has found times that can't be restored. */
  hasGap: boolean;
  /** The last sweep has found a time that can be restored. */
  hasMoment: boolean;
  sweptMs: number | undefined;
  readonly openedMs: number;
  /** It's `undefined` while another node leads the group `world`. */
  leading: Leading | undefined;
}

interface Leading {
  readonly rests: RestKeeper;
  /** The bucket's record of the uptime lacks the time since then. */
  since: { readonly moment: number; readonly atMs: number };
}

export class NodeBackup implements LogBackup {
  readonly #o: NodeBackupOptions;
  readonly #logs = new Map<number, BackedLog>();
  readonly #tails = new Map<number, LogTail>();
  readonly #opening = new BucketJob();
  readonly #rivals: RivalWatch;
  readonly #relay: MomentRelay;
  readonly #shared: SharedUploads;
  /** A rider ticks halfway between its carrier's calls. A call that is a little late then still comes first. */
  #phaseMs = 0;
  #target: Target | undefined;
  #cancelTick: (() => void) | undefined;
  #shippedBytes = 0;
  #gaps = 0;
  #isStopped = false;

  constructor(options: NodeBackupOptions) {
    this.#o = options;
    this.#rivals = new RivalWatch({
      ...options,
      led: () => [...this.#logs.values()].flatMap((log) => (log.number !== STORE && log.leads() ? log.number : [])),
      watched: () => this.#target,
      vouched: () => this.#restartStore(),
    });
    this.#relay = new MomentRelay({
      ...options,
      leadsWorld: () => this.#target !== undefined && this.#worldLog?.leads() === true,
      hurry: () => void (this.#isStopped || this.#target?.shipment.hurry([...this.#tails.values()])),
    });
    this.#shared = new SharedUploads({
      ...options,
      called: (call) => this.#answer(call),
      callRequested: () => this.#target?.shipment.noteCallRequest(),
    });
  }

  get isChecking(): boolean {
    return this.#rivals.isChecking;
  }

  get isReplaced(): boolean {
    return this.#rivals.isReplaced;
  }

  add(log: BackedLog, journaled?: readonly Entry[]): void {
    this.remove(log.number);
    this.#logs.set(log.number, log);
    if (this.#o.topology().backup !== undefined) this.#follow(log, journaled);
  }

  remove(log: number): void {
    const tail = this.#tails.get(log);
    if (tail !== undefined) this.#unfollow(tail);
    this.#logs.delete(log);
  }

  /** Call it at the start, and with each later topology. */
  adopt(): void {
    if (this.#isStopped) return;
    const topology = this.#o.topology();
    const { address, shelf } = this.#target ?? {};
    if (address !== topology.backup?.to || shelf?.timeline !== timelineOf(topology))
      this.#closeTarget(this.#target?.leading?.rests.end());
    if (topology.backup === undefined) {
      for (const tail of this.#tails.values()) this.#unfollow(tail);
      this.#cancelTick?.();
      this.#rivals.tick();
      return this.#report();
    }
    for (const log of this.#logs.values()) if (!this.#tails.has(log.number)) this.#follow(log);
    if (this.#target === undefined) this.#tickAt(this.#o.clock.monotonicMs());
  }

  /** Returns `undefined` while the backup is off. */
  status(): BackupStatus | undefined {
    const topology = this.#o.topology();
    if (topology.backup === undefined) return undefined;
    const shipment = this.#target?.shipment;
    const shipped = (tail: LogTail): ShippedLog =>
      shipment?.shipped(tail) ?? { log: tail.log.name, moment: 0, hasBase: false };
    return {
      timeline: timelineOf(topology),
      logs: [...this.#tails.values()].filter(({ log }) => log.leads()).map(shipped),
      trouble: (shipment ?? this.#opening).trouble,
      backlogBytes: shipment?.backlogBytes ?? 0,
      shippedBytes: this.#shippedBytes,
      gaps: this.#gaps,
      hasGap: this.#target?.hasGap === true,
      ...(this.#worldLog?.leads() === true && { hasMoment: this.#target?.hasMoment === true }),
      isChecking: this.isChecking,
    };
  }

  /** Begins a moment between two ticks, so that the last cut has all play so far. All nodes choose the same one. */
  beginLastMoment(): void {
    if (this.#target === undefined) return;
    const { moment, clock, isClockChecked } = this.#o;
    moment.reach((isClockChecked?.() === false ? moment.now : momentAt(clock.wallMs())) + 1);
    for (const log of this.#logs.values()) if (log.leads()) log.appendMarker();
  }

  markMoment(moment: number): Promise<MarkedLogs> {
    return markLogs(this.#o, [...this.#logs.values()], moment);
  }

  /** Ships the rest within two seconds. It calls `stopLogs` as soon as it needs the logs no more. */
  async stop(stopLogs: () => Promise<void>): Promise<void> {
    this.#isStopped = true;
    this.#cancelTick?.();
    const shipment = this.#target?.shipment;
    if (shipment === undefined) return stopLogs();
    this.beginLastMoment();
    const [tails, last] = [[...this.#tails.values()], this.#o.moment.now];
    // Other leaders need this node's copies for their own last markers.
    await this.#waitUntil(() => tails.every((tail) => tail.hasReached(last)), LAST_MARKERS_MS_MAX);
    for (const tail of this.#tails.values()) this.#unfollow(tail);
    shipment.tick([], true);
    await Promise.all([stopLogs(), this.#waitUntil(() => !shipment.isSending, LAST_UPLOAD_MS_MAX)]);
    this.#closeTarget();
  }

  async #waitUntil(isDone: () => boolean, msMax: number): Promise<void> {
    const { clock } = this.#o;
    const untilMs = clock.monotonicMs() + msMax;
    while (!isDone() && clock.monotonicMs() < untilMs) await pauseFor(clock, STOPPING_POLL_MS);
  }

  #follow(log: BackedLog, journaled?: readonly Entry[]): void {
    const layouts = log === this.#worldLog ? new Layouts(log, this.#o) : undefined;
    const tail = new LogTail(log, layouts, () => this.#bundleMs, journaled);
    log.state.listener = tail;
    this.#tails.set(log.number, tail);
  }

  #unfollow(tail: LogTail): void {
    this.#target?.shipment.finish(tail);
    tail.log.state.listener = undefined;
    this.#tails.delete(tail.log.number);
  }

  get #worldLog(): BackedLog | undefined {
    return this.#logs.get(worldGroupOf(this.#o.topology())?.number ?? 0);
  }

  get #bundleMs(): number {
    const { backup } = this.#o.topology();
    return backup === undefined ? MOMENT_EVERY_MS : paceOf(backup).bundleMs;
  }

  #tickAt(atMs: number): void {
    this.#cancelTick?.();
    this.#cancelTick = this.#o.clock.wakeAt(atMs, () => this.#tick());
  }

  #nextTickMs(): number {
    // The phase may have moved since the last tick, and a tick must not follow that one at once.
    const pauseMs = this.#phaseMs === 0 ? 0 : MOMENT_EVERY_MS / 2;
    return nextTickMs(this.#o.clock.monotonicMs() + pauseMs - this.#phaseMs, MOMENT_EVERY_MS) + this.#phaseMs;
  }

  #answer(call: Call): void {
    if (this.#isStopped || this.#target === undefined) return call.end();
    const halfwayMs = this.#o.clock.monotonicMs() + MOMENT_EVERY_MS / 2;
    this.#phaseMs = (Math.floor(halfwayMs / PHASE_STEP_MS) * PHASE_STEP_MS) % MOMENT_EVERY_MS;
    this.#target.shipment.answer(call, [...this.#tails.values()]);
  }

  #tick(): void {
    const { backup } = this.#o.topology();
    if (backup === undefined) return;
    this.#tickAt(this.#nextTickMs());
    if (this.#target === undefined && this.#logs.size > 0) this.#opening.run(() => this.#open(backup));
    const tails = [...this.#tails.values()];
    this.#target?.shipment.tick(tails);
    this.#rivals.tick();
    const isSettled = this.#target?.shipment.isSettled ?? tails.length === 0;
    const needsMarker = tails.some(({ log, isUnmarked }) => isUnmarked && log.leads());
    if (isSettled && !needsMarker) this.#o.moment.rest?.();
    else this.#o.moment.wake?.();
    if (this.#target?.guard.isTrusted === true) this.#lead(this.#target, backup);
    if (this.#target !== undefined) this.#relay.tick();
    this.#report();
  }

  async #open({ to: address, keepMs }: BackupPlan): Promise<void> {
    const { self: node, clock, entropy, logger, keepHistory, prepareUpload, topology } = this.#o;
    const timeline = timelineOf(topology());
    if (timeline === undefined) return this.#nameTimeline();
    // A restored realm's new history must stay out of the timeline that it was fetched from.
    if (restoreAwaiting(topology(), node) !== undefined) return;
    const bucket = this.#o.openBucket(address, () => this.#rivals.noteReplaced(timeline));
    const shelf = { bucket, timeline, node };
    const guard = new ShelfGuard({ shelf, clock, name: randomName(entropy), file: this.#o.backupReceipt });
    const shipment = new Shipment({
      shelf,
      guard,
      clock,
      keepHistory,
      prepareUpload,
      shared: this.#shared,
      limits: { ...SHIPPING_LIMITS, ...this.#o.limits },
      moment: () => this.#o.moment.now,
      bundleMs: () => this.#bundleMs,
      facts: () => ({
        world: topology().world,
        keepMs: topology().backup?.keepMs ?? keepMs,
        writtenMs: clock.wallMs(),
      }),
      stored: (bytes) => void (this.#shippedBytes += bytes),
      dropped: () => {
        this.#gaps += 1;
        logger.log('warn', 'backup-gap', { timeline });
      },
    });
    const target: Target = {
      address,
      backupId: topology().backupId,
      shelf,
      guard,
      shipment,
      sweeping: new BucketJob(),
      hasGap: false,
      hasMoment: false,
      sweptMs: undefined,
      openedMs: clock.monotonicMs(),
      leading: undefined,
    };
    this.#target = target;
  }

  async #nameTimeline(): Promise<void> {
    if (this.#worldLog?.leads() !== true || this.#o.isClockChecked?.() === false) return;
    const { clock, entropy, moment, topologyLog } = this.#o;
    const last = Math.max(moment.now, momentAt(clock.wallMs()));
    const result = await topologyLog.change((now) => withTimeline(now, last, entropy));
    if (result.kind === 'refused') throw new Error(result.sentence);
  }

  /** A rolled-back copy of the store numbers some entries again. They must not seem to continue the shipped ones. */
  #restartStore(): void {
    const store = this.#tails.get(STORE);
    store?.replaced(store.log.state.mark);
  }

  /** The bucket stays open until `lastCall` has ended. */
  #closeTarget(lastCall?: Promise<void>): void {
    const bucket = this.#target?.shelf.bucket;
    this.#target?.shipment.stop();
    void (lastCall?.then(() => bucket?.close()) ?? bucket?.close());
    this.#target = undefined;
  }

  #lead(target: Target, plan: BackupPlan): void {
    const { clock, moment } = this.#o;
    if (this.#worldLog?.leads() !== true) {
      // The next leader sweeps at once, and takes over both reports.
      [target.sweeping.trouble, target.hasGap, target.sweptMs] = [undefined, false, undefined];
      target.leading = undefined;
      return;
    }
    target.leading ??= {
      rests: new RestKeeper({ shelf: target.shelf, clock, moment, rung: () => this.#relay.answerBell() }),
      since: { moment: moment.now, atMs: clock.monotonicMs() },
    };
    target.leading.rests.tick(paceOf(plan));
    this.#sweepIfDue(target, target.leading, plan);
  }

  #sweepIfDue(target: Target, leading: Leading, plan: BackupPlan): void {
    const { clock, moment, topology } = this.#o;
    const { shelf, sweeping, sweptMs, openedMs } = target;
    const [{ keepMs }, { sweepMs, sweepAtRestMs }] = [plan, paceOf(plan)];
    // Only a sweep can tell `status` that a realm which is down stands in an earlier timeline.
    const awaitsMoment = !target.hasMoment && topology().timeline?.continues !== undefined;
    const isUrgent = sweptMs === undefined || sweeping.trouble !== undefined || awaitsMoment;
    const pauseMs = isUrgent ? FIRST_SWEEP_MS : leading.rests.busyMs > sweptMs ? sweepMs : sweepAtRestMs;
    if (clock.monotonicMs() < (sweptMs ?? openedMs) + pauseMs) return;
    target.sweptMs = clock.monotonicMs();
    const led = { from: leading.since.moment, ranMs: Math.floor(target.sweptMs - leading.since.atMs) };
    leading.since = { moment: moment.now, atMs: target.sweptMs };
    const { retired = [] } = topology();
    const found = ({ length }: readonly unknown[]): void =>
      void Object.assign(target, { hasGap: length > 1, hasMoment: length > 0 });
    sweeping.run(() =>
      sweep(shelf.bucket, { timeline: shelf.timeline, keepMs, nowMs: clock.wallMs(), led, retired, found }),
    );
  }

  #report(): void {
    const trouble = this.#trouble();
    if (trouble === undefined) this.#o.troubles.end('backup');
    else this.#o.troubles.report('backup', trouble);
  }

  #trouble(): string | undefined {
    const { topology, moment, clock } = this.#o;
    if (isFenced(topology()) || this.isReplaced) return `this world lets nobody play, because ${FENCED}`;
    if (lossOfBucket(topology()) !== undefined) return `this world plays on without a backup, because ${FENCED}`;
    const [unshipped, unswept] = [this.status()?.trouble, this.#target?.sweeping.trouble];
    if (unshipped !== undefined) return `the backup is behind. ${unshipped} Play goes on without it`;
    if (unswept !== undefined) return `old backups can't be removed. ${unswept} The bucket grows`;
    const minutes = Math.floor((timeOfMoment(moment.now) - clock.wallMs()) / MINUTE_MS);
    if (this.#target === undefined || minutes < 1) return undefined;
    return `the backup's times are ${minutes} min ahead, because the clocks were wrong. Take --at from \`bluemarble backup --list\``;
  }
}
