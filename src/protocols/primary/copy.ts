// One copy of a region as a pure state machine: steps go in, effects come out.
//
// `runtime/replica-set` drives it under real disks and sockets, the tests under virtual ones. What the
// driver owes, in this order, for each `collect`:
//  1. set `lost` aside, before the write that follows from it;
//  2. hand `write` to the disk (if any) and remember its number; send `sendNow` at any time;
//  3. when all writes up to `afterWrite` are durable: send `sendAfterWrite`, tell `promises`, and call
//     `persisted`;
//  4. apply entries up to `applicable` and call `noteApplied`, then answer callers whose level is reached;
//  5. `install`: make the state durable and the state machine's, then call `installed`;
//  6. `stateWanted`: bring a state with `provideState`; `deposed`: what waits is uncertain.
// No step may be made between `collect` and handing its write to the disk.
import { invariant } from '../../base/errors.ts';
import type { NodeId } from '../../base/id.ts';
import type { Entry } from '../state-machine.ts';
import {
  answerPromises,
  type Appointment,
  appoint,
  follows,
  found,
  isFounding,
  onRefused,
  promise,
  resumeFirstEpoch,
} from './fencing.ts';
import {
  type CopyLag,
  isDeserted,
  isHealthy,
  lags,
  onRemembered,
  onStatusReport,
  ownStatusReport,
  sendStatusReport,
  sendStatusReports,
} from './lag.ts';
import {
  type CopyWrite,
  type Envelope,
  type EpochRun,
  type LostTail,
  type Mark,
  type Message,
  type Position,
  type Recovered,
  type StateTransfer,
  type StatusReport,
} from './messages.ts';
import {
  adopt,
  advance,
  greet,
  onAppendReply,
  onLevel,
  sendAppends,
  sendBatchesNow,
  sendHeartbeats,
} from './primary.ts';
import { type Bound, READ_WAIT_MS, READS_WAITING_MAX, type ResolvedRead } from './reads.ts';
import { onAppend } from './replica.ts';
import { neededBySpares, sparesDueMs } from './spare-replicas.ts';
import { type CopyOptions, CopyState, emptyOutbox, type PendingEffects } from './state.ts';
import { isStateWanted, neededByTransfers, onInstalled, onState, onStateReply, provideState } from './transfer.ts';

/** What the driver must do because of the steps since the last `collect`. */
export interface Effects {
  readonly lost: readonly LostTail[];
  readonly write: CopyWrite | undefined;
  /** The number of `write`, or of the newest write before it. */
  readonly afterWrite: number;
  readonly sendNow: readonly Envelope[];
  readonly sendAfterWrite: readonly Envelope[];
  readonly promises: PendingEffects['promises'];
  readonly reads: readonly ResolvedRead[];
  readonly install: StateTransfer | undefined;
  readonly stateWanted: boolean;
  readonly deposed: boolean;
}

/** `appended` is no promise yet: the levels are reached when `reached` has passed the sequence. */
export type Proposed =
  | { readonly kind: 'appended'; readonly position: Position }
  /** Not here: at `otherPrimary`, if one is known. */
  | { readonly kind: 'not-primary' };

export type Role = 'primary' | 'replica' | 'fenced' | 'catching-up' | 'blank';

/** A first copy that waits for the others' word asks so often. */
const FOUNDING_MS = 100;

export class RegionCopy {
  readonly #s: CopyState;

  /** `wallMs` (Unix) stamps the opening of an epoch that goes on at once. */
  constructor(options: CopyOptions, recovered: Recovered, now: { nowMs: number; wallMs: number }) {
    this.#s = new CopyState(options, recovered, now.nowMs);
    this.#s.reads.begin(options.life, now.nowMs);
    resumeFirstEpoch(this.#s, now.wallMs);
    found(this.#s, now.wallMs);
  }

  /** When `tick` must be called next, monotonic. */
  get wakeAtMs(): number {
    const s = this.#s;
    const waitsUntilMs = s.promisesAsked.length > 0 && s.isAwaitingPeers ? s.awaitsPeersUntilMs : Infinity;
    const own = Math.min(s.statusReportDueMs, s.reads.dueMs, waitsUntilMs);
    return s.isPrimary ? Math.min(own, s.heartbeatDueMs, sparesDueMs(s)) : own;
  }

  /** Appointed, whether or not it may serve at this moment. */
  get isPrimary(): boolean {
    return this.#s.isPrimary;
  }

  get promised(): number {
    return this.#s.promised;
  }

  /** The sequence of the log's last entry. */
  get last(): number {
    return this.#s.log.last;
  }

  /** The log's time of this moment, here. */
  timeMs(now: { nowMs: number; wallMs: number }): number {
    return this.#at(now.nowMs).timeMs(now.wallMs);
  }

  /** Who else is primary, as far as this copy knows. */
  get otherPrimary(): NodeId | undefined {
    return this.#s.isPrimary ? undefined : this.#s.primary;
  }

  tick(nowMs: number): void {
    const s = this.#at(nowMs);
    if (s.isPrimary && nowMs >= s.heartbeatDueMs) sendHeartbeats(s);
    if (nowMs < s.statusReportDueMs) return;
    sendStatusReports(s, isFounding(s));
    if (isFounding(s)) s.statusReportDueMs = nowMs + FOUNDING_MS;
  }

  /** A message from another node; nothing from one that holds no copy. `wallMs` may stamp an opening. */
  receive(from: NodeId, message: Message, now: { nowMs: number; wallMs: number }): void {
    const s = this.#at(now.nowMs);
    if (!s.others.includes(from)) return;
    switch (message.kind) {
      case 'status-report':
        onStatusReport(s, from, message);
        return found(s, now.wallMs);
      case 'remembered':
        return onRemembered(s, message);
      case 'refused':
        return onRefused(s, message);
      case 'append':
        if (follows(s, from, message.epoch)) onAppend(s, from, message);
        return;
      case 'state':
        if (follows(s, from, message.epoch)) onState(s, from, message);
        return;
      default:
        // Answers and questions count only in the epoch that they speak of.
        if (message.epoch === s.promised && s.isPrimary) this.#answered(from, message);
    }
  }

  /** Appends a command if this copy serves as primary. `wallMs` (Unix) stamps it. */
  propose(command: Uint8Array, now: { nowMs: number; wallMs: number }): Proposed {
    const s = this.#at(now.nowMs);
    if (!s.isServing) return { kind: 'not-primary' };
    const { term: epoch, index: sequence } = s.append('command', command, now.wallMs);
    return { kind: 'appended', position: { epoch, sequence } };
  }

  /** Call it when a caller waits until all copies hold the log's last entry. */
  needEverywhere(): void {
    this.#s.neededEverywhere = this.#s.log.last;
  }

  /** Appends a `noop` with data, to mark a position. Returns whether this copy serves as primary. */
  mark(data: Uint8Array, now: { nowMs: number; wallMs: number }): boolean {
    const s = this.#at(now.nowMs);
    if (s.isServing) s.append('noop', data, now.wallMs);
    return s.isServing;
  }

  /** Sets the data of the `noop` with which this copy opens an epoch. */
  openWith(data: Uint8Array): void {
    this.#s.openingData = data;
  }

  /** Asks to read; what can't be decided at once is in a later `Effects.reads`. */
  read(ticket: number, bound: Bound, nowMs: number): ResolvedRead | undefined {
    return beginRead(this.#at(nowMs), ticket, bound);
  }

  /** Hears nothing older than `epoch` any more; the answer to `ticket` comes when that is durable. */
  promise(epoch: number, ticket: number): void {
    if (this.#s.isPrimary && epoch > this.#s.promised) sendBatchesNow(this.#s);
    promise(this.#s, epoch, ticket);
  }

  appoint(appointment: Appointment, now: { nowMs: number; wallMs: number }): void {
    appoint(this.#at(now.nowMs), appointment, now.wallMs);
  }

  /** Until `untilMs` (monotonic) no other copy can serve in `epoch` or beyond. */
  lease(epoch: number, untilMs: number): void {
    this.#s.leaseEpoch = epoch;
    this.#s.leaseUntilMs = untilMs;
    this.#s.filling = undefined;
  }

  /** Like `lease`, for a log that isn't open yet. The primary fills the other copies, and serves nobody. */
  fill(epoch: number, untilMs: number, nowMs: number): void {
    const s = this.#at(nowMs);
    const wasFilling = s.isFilling;
    s.filling = { epoch, untilMs };
    if (s.isFilling && !wasFilling) for (const node of s.others) greet(s, node);
  }

  /** The other copies that haven't reported that they are filled. */
  get blankCopies(): readonly NodeId[] {
    const s = this.#s;
    return s.copies.filter((node) => node !== s.self && s.statusReports.get(node)?.isBlank !== false);
  }

  /** Majorities count `copies` from now on. The other `holders` are learners, which get the log and count for nothing. */
  adopt(copies: readonly NodeId[], nowMs: number, holders: readonly NodeId[] = copies): void {
    adopt(this.#at(nowMs), copies, holders);
  }

  peerUp(node: NodeId, nowMs: number): void {
    const s = this.#at(nowMs);
    greet(s, node);
    if (s.others.includes(node)) sendStatusReport(s, node, false);
  }

  persisted(number: number, nowMs: number): void {
    const s = this.#at(nowMs);
    s.durability.persisted(number);
    advance(s);
  }

  /** The state machine holds everything up to `sequence`. */
  noteApplied(sequence: number): void {
    const s = this.#s;
    invariant(sequence <= this.applicable, 'only what is on the own disk is applied');
    s.applied = sequence;
    s.settleEchoes();
  }

  installed(nowMs: number): void {
    const s = this.#at(nowMs);
    onInstalled(s);
    answerPromises(s);
  }

  provideState(state: StateTransfer): void {
    provideState(this.#s, state);
  }

  /** The state as of `mark` is durable elsewhere; entries up to `keepAfter` may be forgotten. */
  compact(mark: Mark, keepAfter: number): void {
    const s = this.#s;
    invariant(keepAfter <= mark.sequence && mark.sequence <= s.applied, 'only what is applied goes');
    if (mark.sequence > s.checkpoint.sequence) s.checkpoint = mark;
    s.log.compact(Math.min(keepAfter, neededByTransfers(s), neededBySpares(s)));
  }

  /** Entries up to here may be applied: they are on the own disk and, as far as is known, in the log. */
  get applicable(): number {
    const s = this.#s;
    return s.needsState || s.installing !== undefined ? s.applied : s.durability.index;
  }

  /** Entries after `sequence`, for applying. */
  applicableAfter(sequence: number, countMax: number): readonly Entry[] {
    if (sequence >= this.applicable) return [];
    const limits = { count: countMax, bytes: Number.MAX_SAFE_INTEGER };
    return this.#s.log.read(sequence + 1, this.applicable, limits);
  }

  /** Up to which sequence commands of this level may be answered, while this copy is primary. */
  reached(level: 'one' | 'quorum' | 'all'): number {
    const s = this.#s;
    if (level === 'one') return s.durability.index;
    return level === 'quorum' ? s.committed : Math.min(s.everywhere, s.committed);
  }

  /** Returns the last applied entry that the state at `mark` contains too. A compacted entry has the time 0. */
  sharedWith({ sequence: last, runs }: Mark): Pick<Mark, 'sequence' | 'timeMs'> {
    const { log, applied } = this.#s;
    const sequence = Math.min(applied, log.common({ last, runs }));
    return { sequence, timeMs: log.entryAt(sequence)?.timeMs ?? 0 };
  }

  runsUpTo(sequence: number): readonly EpochRun[] {
    return this.#s.log.runsUpTo(sequence);
  }

  /** Takes what the steps since the last call have decided. */
  collect(): Effects {
    const s = this.#s;
    if (s.isPrimary) sendAppends(s);
    resolveReads(s);
    answerPromises(s);
    const out = s.outbox;
    s.outbox = emptyOutbox();
    const write = writeOf(s, out);
    if (write !== undefined) s.durability.issue(s.log.last, s.nowMs);
    if (out.promisedChanged) s.promisedAfter = s.durability.issued;
    return {
      lost: out.lost,
      write,
      afterWrite: s.durability.issued,
      sendNow: out.now,
      sendAfterWrite: out.afterWrite,
      promises: out.promises,
      reads: out.reads,
      install: out.install,
      stateWanted: isStateWanted(s),
      deposed: out.deposed,
    };
  }

  get standing(): CopySummary {
    const s = this.#s;
    const { promised, isServing, committed } = s;
    return { role: roleOf(s), promised, isServing, committed };
  }

  /** This copy's folder went back in time before it started: how far its log had been, and was. */
  get wentBack(): CopyState['wentBack'] {
    return this.#s.wentBack;
  }

  get status(): RegionCopyStatus {
    const s = this.#s;
    return {
      ...this.standing,
      primary: s.primary,
      isHealthy: isHealthy(s),
      last: { epoch: s.log.lastEpoch, sequence: s.log.last },
      base: s.log.base,
      durable: s.durability.index,
      applied: s.applied,
      checkpoint: s.checkpoint,
      isBlank: s.isBlank,
      isDeserted: isDeserted(s),
      own: ownStatusReport(s),
      copies: lags(s, s.copies),
      learners: lags(s, s.learners),
      waitingReads: s.reads.waiting.length,
    };
  }

  /** For checkers. */
  entryAt(sequence: number): Entry | undefined {
    return this.#s.log.entryAt(sequence);
  }

  epochAt(sequence: number): number | undefined {
    return this.#s.log.epochAt(sequence);
  }

  #answered(from: NodeId, message: Message): void {
    const s = this.#s;
    if (message.kind === 'append-reply') onAppendReply(s, from, message);
    else if (message.kind === 'state-reply') onStateReply(s, from, message);
    else if (message.kind === 'level') onLevel(s, from, message);
  }

  #at(nowMs: number): CopyState {
    this.#s.nowMs = Math.max(this.#s.nowMs, nowMs);
    return this.#s;
  }
}

/** What of the status is asked after every step, made without the rest. */
export interface CopySummary {
  readonly role: Role;
  readonly promised: number;
  readonly isServing: boolean;
  readonly committed: number;
}

export interface RegionCopyStatus extends CopySummary {
  readonly primary: NodeId | undefined;
  readonly isHealthy: boolean;
  readonly last: Position;
  readonly base: number;
  readonly durable: number;
  readonly applied: number;
  readonly checkpoint: Mark;
  readonly isBlank: boolean;
  /** A majority of the copies hears each other and not the primary. */
  readonly isDeserted: boolean;
  readonly own: StatusReport;
  readonly copies: readonly CopyLag[];
  readonly learners: readonly CopyLag[];
  readonly waitingReads: number;
}

function roleOf(s: CopyState): Role {
  if (s.isPrimary) return 'primary';
  if (s.isBlank) return 'blank';
  if (s.needsState || s.incoming !== undefined || s.installing !== undefined) return 'catching-up';
  return s.primary === undefined ? 'fenced' : 'replica';
}

function writeOf(s: CopyState, out: PendingEffects): CopyWrite | undefined {
  const { promisedChanged, blankChanged, changedFrom, reset } = out;
  const changed = changedFrom <= s.log.last;
  if (!promisedChanged && !blankChanged && !changed && reset === undefined) return undefined;
  const limits = { count: Number.MAX_SAFE_INTEGER, bytes: Number.MAX_SAFE_INTEGER };
  return {
    entries: changed ? s.log.read(changedFrom, s.log.last, limits) : [],
    ...(promisedChanged ? { promised: s.promised } : {}),
    ...(blankChanged ? { isBlank: s.isBlank } : {}),
    ...(reset === undefined ? {} : { reset }),
  };
}

// Whether this copy may serve a read: the rules behind `reads.ts`. Invariants: without its lease a primary serves
// nothing; a replica serves only a state that lies wholly in its primary's log, and only while it is healthy.

type Verdict = 'serve' | 'wait' | 'move';

/** Decides at once where that is possible; the rest waits for `resolveReads`. */
function beginRead(s: CopyState, ticket: number, bound: Bound): ResolvedRead | undefined {
  const sinceMs = s.nowMs - (bound.kind === 'atMostMsOld' ? bound.ms : 0);
  const verdict = judge(s, bound, sinceMs);
  const isFull = s.reads.waiting.length >= READS_WAITING_MAX;
  if (verdict !== 'wait' || isFull) return { ticket, serves: verdict === 'serve' };
  const untilMs = s.nowMs + READ_WAIT_MS;
  // The primary may be saving the entry for this replica's next batch.
  const lacksEntry = bound.kind === 'atLeast' && !s.isPrimary && bound.sequence > s.log.last;
  if (bound.kind === 'atMostMsOld' || (lacksEntry && s.reads.waiting.length === 0)) askPrimary(s);
  s.reads.waiting.push({ ticket, bound, sinceMs, untilMs });
  return undefined;
}

function resolveReads(s: CopyState): void {
  const { reads } = s;
  if (reads.waiting.length === 0) return;
  reads.waiting = reads.waiting.filter(({ ticket, bound, sinceMs, untilMs }) => {
    const verdict = judge(s, bound, sinceMs);
    if (verdict === 'wait' && s.nowMs < untilMs) return true;
    s.outbox.reads.push({ ticket, serves: verdict === 'serve' });
    return false;
  });
}

function judge(s: CopyState, bound: Bound, sinceMs: number): Verdict {
  if (s.isPrimary) return judgeAtPrimary(s, bound);
  if (bound.kind === 'primary' || s.primary === undefined) return 'move';
  if (s.needsState || s.installing !== undefined || s.isBlank || !isHealthy(s)) return 'move';
  if (!s.isOfEpoch) return 'wait';
  if (bound.kind === 'atMostMsOld') return s.reads.freshMs >= sinceMs ? 'serve' : 'wait';
  if (bound.sequence <= s.applied) {
    // A place that the log has lost can't be read any more, here or anywhere: the primary decides.
    return s.log.epochAt(bound.sequence) === bound.epoch ? 'serve' : 'move';
  }
  return bound.epoch > s.promised ? 'move' : 'wait';
}

function judgeAtPrimary(s: CopyState, bound: Bound): Verdict {
  if (!s.isServing) return 'move';
  if (bound.kind === 'atLeast') {
    if (bound.epoch > s.promised) return 'move';
    // A replica may apply an entry sooner than the primary does, and show it to the same player.
    if (bound.sequence > s.applied && s.log.epochAt(bound.sequence) === bound.epoch) return 'wait';
  }
  // What its log held when it was appointed is the region's state; before that is applied, it is not. With
  // the opening of its epoch applied the answer also bears that epoch: who knew a place that was lost can
  // tell that another log answers.
  return s.applied >= s.start && s.log.epochAt(s.applied) === s.promised ? 'serve' : 'wait';
}

/** One question on its way is enough for all that wait: each append brings the newest stamp back. */
function askPrimary(s: CopyState): void {
  if (s.primary === undefined) return;
  s.sendNow(s.primary, { kind: 'level', epoch: s.promised, stamp: s.stamp });
}
