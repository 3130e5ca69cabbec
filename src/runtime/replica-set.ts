// One copy of a region at work: its core, its own journal and checkpoints, its state machine, its callers.
//
// `services/region-node` holds one per region that has a copy here; it may be primary today and replica
// tomorrow. The order of a turn is the safe one: set lost tails aside, write, send, apply, answer.
// Invariants: an entry is applied once, in order, and only when it is on the own disk; a caller is
// answered once, and not before his level is reached; what players are told leaves only from committed
// entries, so that no promotion ever un-sends it.
import { InvalidInputError } from '../base/errors.ts';
import type { NodeId } from '../base/id.ts';
import { encodeMarker, momentOfEntry } from '../base/moment.ts';
import { decodeMessage, encodeMessage } from '../protocols/primary/codec.ts';
import { type CopySummary, type Effects, type Proposed, RegionCopy } from '../protocols/primary/copy.ts';
import type { Appointment } from '../protocols/primary/fencing.ts';
import type { Envelope, Mark, Promised, StateTransfer } from '../protocols/primary/messages.ts';
import { COPY_DEFAULTS, type CopyOptions } from '../protocols/primary/state.ts';
import type { Entry, Notice, StateMachine } from '../protocols/state-machine.ts';
import type { AckLevel, ReadBound } from '../wire/calls/levels.ts';
import { encodePeerMessage, type GroupAnswer } from '../wire/peers/peer.ts';
import type { CopyStatus } from '../wire/status/status.ts';
import { Admission, type AdmissionLimits } from './admission.ts';
import { AfterFlush } from './journal.ts';
import { AppliedState, type AppliedStateOptions, COPY_LIMITS, type StateLimits, TIME_ENTRY } from './applied-state.ts';
import { ApplyBursts } from './apply-bursts.ts';
import type { BackedLog, LogBackup } from './backed-log.ts';
import {
  closeStorage,
  type CopyStorage,
  logOfCopy,
  LostTails,
  startOfCopy,
  toJournalMark,
  toLogWrite,
} from './copy-journal.ts';
import { copyStatus } from './copy-status.ts';
import { HeldNotices } from './held-notices.ts';
import type { Group, Inspection, ReadPlace, RuledLog } from './group.ts';
import { LogMarkers, type NodeMoment, reachMarkers } from './log-markers.ts';
import type { Clock, Logger, Peers, Tap } from './ports.ts';
import { Proposals } from './proposals.ts';
import { RulesBarrier, type WaitingCall } from './rules-barrier.ts';
import { type Troubles, wentBackText } from './troubles.ts';
import { WakeLoop } from './wake-loop.ts';
import { QueryLines } from './query-lines.ts';
import { TURN_MS_MAX } from './work-line.ts';

/** Commands and reads that wait here; more are refused, since their answers would be late. */
const WAITING_MAX = 65_536;
/** Of all commands that wait, as a group has it: as many as above of the usual size. */
const WAITING_BYTES_MAX: number = 16 * 1024 * 1024;
const RETRY_AFTER_MS = 50;

type Answer = (answer: GroupAnswer) => void;

/** Only the primary answers this query. With `retryAfterMs`, it isn't ready yet. */
export interface QueryHold {
  readonly retryAfterMs: number | undefined;
}

export interface ReplicaSetOptions {
  readonly number: number;
  readonly name: string;
  readonly self: NodeId;
  /** The first one is the primary of epoch 1 by definition. */
  readonly copies: readonly NodeId[];
  readonly machine: StateMachine;
  readonly auditLog?: AppliedStateOptions['auditLog'];
  readonly storage: CopyStorage;
  readonly clock: Clock;
  readonly peers: Peers;
  readonly moment?: NodeMoment | undefined;
  readonly shares?: AppliedStateOptions['shares'];
  readonly backup?: LogBackup | undefined;
  readonly logger: Logger;
  /** Drawn anew for each start of the process; above 0. */
  readonly life: number;
  readonly limits?: StateLimits & AdmissionLimits;
  readonly timing?: Partial<CopyOptions>;
  /** `always`: epoch 1 needs no lease, where no witnesses are there to give one. */
  readonly lease: 'granted' | 'always';
  /** Told by the primary only, and only of committed entries. */
  readonly onNotices: (notices: readonly Notice[]) => void;
  /** Every copy calls it for each applied entry. It returns the notices that a primary sends. */
  readonly onEntry?: (entry: Entry, notices: readonly Notice[], isPrimary: boolean) => readonly Notice[];
  /** Told first, once a majority has all that this copy had when it became primary. */
  readonly shown?: () => readonly Notice[];
  /** A command as it is to be appended: with what its rules may see. `unavailable` while that is not known. */
  readonly look?: (command: Uint8Array) => Uint8Array | Extract<GroupAnswer, { kind: 'unavailable' }>;
  /** Returns `undefined` if any copy may answer this query now. */
  readonly holdQuery?: (request: Uint8Array) => QueryHold | undefined;
  /** Does for a query what `look` does for a command, if its first reply asks for that. Only the primary answers it. */
  readonly lookForQuery?: {
    readonly isAsked: (reply: Uint8Array) => boolean;
    readonly look: NonNullable<ReplicaSetOptions['look']>;
  };
  /** An entry was applied or committed, the audit log got a mark, or the copy's role changed. */
  readonly onProgress?: () => void;
  /** The primary's state at `mark` is about to replace this copy's. Both contain the entries up to `shared`. */
  readonly onInstall?: (mark: Mark, shared: Pick<Mark, 'sequence' | 'timeMs'>) => void;
  /** A promise of ours is broken: the process must end now. */
  readonly fail: (cause: unknown) => void;
  readonly tap?: Tap | undefined;
  /** Where an operator reads that this copy is older than it was. */
  readonly troubles?: Pick<Troubles, 'report'>;
}

/** What leaves, and what is confirmed, when one flush of the journal is durable. */
interface Written {
  readonly write: number | undefined;
  readonly envelopes: readonly Envelope[];
  readonly promises: Effects['promises'];
}

export class ReplicaSet implements Group, RuledLog {
  readonly name: string;
  readonly number: number;
  readonly #options: ReplicaSetOptions;
  readonly #copy: RegionCopy;
  readonly #state: AppliedState;
  readonly #rulesBarrier: RulesBarrier;
  readonly #markers: LogMarkers | undefined;
  readonly #lostTails: LostTails;
  readonly #afterFlush: AfterFlush<Written>;
  readonly #admission: Admission;
  readonly #bursts: ApplyBursts;
  readonly #playerReads: QueryLines;
  readonly #proposals = new Proposals();
  readonly #reads = new Map<
    number,
    { readonly request: Uint8Array; readonly answer: Answer; readonly at: ReadPlace | ReadBound }
  >();
  readonly #promises = new Map<number, (promised: Promised) => void>();
  readonly #notices = new HeldNotices();
  readonly #loop: WakeLoop;
  #nextTicket = 1;
  /** The epoch as whose primary this copy has said what there is to be seen. */
  #shownIn = 0;
  /** The log ended here at that time. */
  #inherited = 0;
  #reported = 0;
  /** What was last told of a folder that went back in time. */
  #reportedBack = '';
  #reportedStanding: CopySummary | undefined;
  #reportedApplied = 0;

  /** Throws `CorruptionError` when the copy's disk can't give its state back, or `ForeignDataError`. */
  constructor(options: ReplicaSetOptions) {
    this.#options = options;
    this.name = options.name;
    this.number = options.number;
    const { storage, machine, self, copies, life, clock, fail, moment } = options;
    const { recovered, snapshot } = startOfCopy(options, storage);
    const foundsItself = options.lease === 'always';
    this.#copy = new RegionCopy(
      { ...COPY_DEFAULTS, ...options.timing, foundsItself, self, copies, life, cutEpoch: storage.journal.cutTerm },
      recovered,
      this.#now(),
    );
    reachMarkers(moment, recovered.entries);
    this.#markers = moment && new LogMarkers(moment, (marker) => this.#copy.mark(marker, this.#now()));
    this.#rulesBarrier = new RulesBarrier(machine);
    if (options.lease === 'always') this.#copy.lease(1, Number.POSITIVE_INFINITY);
    this.#lostTails = new LostTails(storage.disk);
    this.#loop = new WakeLoop({
      clock,
      turn: () => this.#turn(),
      turned: () => {
        options.peers.flush();
        this.#reportProgress();
      },
      dueMs: () => this.#copy.wakeAtMs,
      due: () => this.#tick(),
      fail,
    });
    const guarded = (work: () => void): void => this.#loop.guarded(work);
    const { limits = COPY_LIMITS } = options;
    const log = logOfCopy(this.#copy);
    const auditLog: ReplicaSetOptions['auditLog'] = (mark) => {
      options.auditLog?.(mark);
      // The mark is held until the next report, and an idle region would make none.
      this.#reportedStanding = undefined;
    };
    this.#state = new AppliedState(
      { ...options, ...storage, auditLog, log, limits, guarded, wake: () => this.#loop.wake() },
      snapshot,
    );
    this.#admission = new Admission({
      clock,
      limits: options.limits,
      applied: () => this.#state.applied,
      applicable: () => this.#copy.applicable,
    });
    this.#bursts = new ApplyBursts(clock, () => this.#loop.wake(), options.timing?.lagEntriesMax);
    this.#playerReads = new QueryLines(clock, guarded);
    this.#afterFlush = new AfterFlush({
      journal: storage.journal,
      done: (written) => this.#durable(written),
      guarded,
    });
    options.backup?.add(this.#backedLog(), storage.recovered.get(this.number)?.entries);
  }

  #backedLog(): BackedLog {
    return {
      number: this.number,
      name: this.name,
      state: this.#state,
      machine: this.#options.machine,
      leads: () => this.#copy.isPrimary && this.#state.term === this.#copy.promised,
      committed: () => this.#copy.reached('quorum'),
      audited: () => this.#reportedStanding?.committed ?? 0,
      appendMarker: () => {
        this.#markers?.tick(this.#copy.promised);
        this.#loop.wake();
      },
    };
  }

  /** Hears and says nothing before the disk has confirmed what was found on it. */
  start(): void {
    this.#options.storage.journal.flush(() => this.#loop.begin());
  }

  stop(): void {
    this.#loop.stop();
  }

  /** Stops for good while the node goes on. Callers that wait get an answer, and `closed` follows the last write. */
  close(closed: () => void): void {
    this.#options.backup?.remove(this.number);
    this.stop();
    this.#deposed();
    this.#rulesBarrier.refuseAll();
    for (const ticket of this.#reads.keys()) this.#answerRead(ticket, false);
    closeStorage(this.#options, this.#state, closed);
  }

  propose(command: Uint8Array, answer: Answer, level: AckLevel = 'quorum'): void {
    const { bytes, size } = this.#proposals;
    const isFull = size >= WAITING_MAX || bytes + command.length > WAITING_BYTES_MAX;
    if (isFull || this.#loop.isStopped) return answer({ kind: 'unavailable', retryAfterMs: RETRY_AFTER_MS });
    if (!this.#copy.isPrimary) return answer(this.#moved());
    if (this.#rulesBarrier.holdsBack(command, 'command')) {
      return this.#wait({ request: command, answer, askAgain: () => this.propose(command, answer, level) });
    }
    const looked = this.#options.look?.(command) ?? command;
    if ('kind' in looked) return answer(looked);
    const admitted = this.#admission.admit(command, answer, level);
    if (admitted === undefined) return;
    const proposed = this.#appendMarked(looked);
    if (proposed.kind === 'not-primary') return admitted.answer(this.#moved());
    if (level === 'all') this.#copy.needEverywhere();
    const sinceMs = this.#options.clock.monotonicMs();
    this.#proposals.add(level, { position: proposed.position, bytes: command.length, sinceMs, ...admitted });
    this.#loop.wake();
  }

  #appendMarked(command: Uint8Array): Proposed {
    this.#markers?.appendIfDue(this.#copy.promised);
    return this.#copy.propose(command, this.#now());
  }

  query(request: Uint8Array, answer: Answer, at: ReadPlace | ReadBound = { kind: 'primary' }): void {
    this.#playerReads.offer(request, answer, () => this.#beginRead(request, answer, at));
  }

  #beginRead(request: Uint8Array, answer: Answer, at: ReadPlace | ReadBound): void {
    if (this.#reads.size >= WAITING_MAX || this.#loop.isStopped) {
      answer({ kind: 'unavailable', retryAfterMs: RETRY_AFTER_MS });
      return;
    }
    const bound = typeof at === 'string' || at.kind === 'copies' ? ({ kind: 'primary' } as const) : at;
    const ticket = this.#nextTicket++;
    const decided = this.#copy.read(ticket, bound, this.#options.clock.monotonicMs());
    this.#reads.set(ticket, { request, answer, at });
    if (decided !== undefined) this.#answerRead(ticket, decided.serves);
    else this.#loop.wake();
  }

  /** The body of a `region` message between nodes. One that does not decode is logged and not heard. */
  receive(from: NodeId, body: Uint8Array): void {
    if (!this.#loop.isOn) return;
    const message = this.#decode(from, body);
    if (message === undefined) return;
    this.#loop.guarded(() => this.#copy.receive(from, message, this.#now()));
    this.#loop.wake();
  }

  /** Majorities count `copies` from now on. The other `holders` get the log too, and count for nothing. */
  adopt(copies: readonly NodeId[], holders: readonly NodeId[] = copies): void {
    this.#copy.adopt(copies, this.#options.clock.monotonicMs(), holders);
    this.#loop.wake();
  }

  peerUp(node: NodeId): void {
    this.#copy.peerUp(node, this.#options.clock.monotonicMs());
    this.#loop.wake();
  }

  /** Hears nothing older than `epoch` from now on; `promised` is told once that is on the disk. */
  promise(epoch: number, promised: (promised: Promised) => void): void {
    const ticket = this.#nextTicket++;
    this.#promises.set(ticket, promised);
    this.#copy.promise(epoch, ticket);
    this.#loop.wake();
  }

  /** Who was appointed; what a later promise or appointment has overtaken is ignored. */
  appoint(appointment: Appointment): void {
    // A new primary shows no rows until it has applied all entries, so the burst must not wait.
    if (appointment.primary === this.#options.self) this.#finishBurst();
    // An epoch opens with a marker, so that no cut has the epoch without its appointment.
    const moment = this.#options.moment?.now ?? 0;
    if (moment > 0) this.#copy.openWith(encodeMarker(moment));
    this.#loop.guarded(() => this.#copy.appoint(appointment, this.#now()));
    this.#loop.wake();
  }

  /** Until then, by the monotonic clock, nobody else serves in `epoch` or beyond. */
  lease(epoch: number, untilMs: number): void {
    this.#copy.lease(epoch, untilMs);
  }

  /** Like `lease`, for a log that isn't open yet. The primary fills the other copies, and serves nobody. */
  fill(epoch: number, untilMs: number): void {
    this.#copy.fill(epoch, untilMs, this.#now().nowMs);
    this.#loop.wake();
  }

  /** Returns the other copies that haven't reported that they are filled. */
  blankCopies(): readonly NodeId[] {
    return this.#copy.blankCopies;
  }

  appliedEpoch(): number {
    return this.#state.term;
  }

  inspect(): Inspection {
    return { ...this.#state.inspect(), epoch: this.#state.term };
  }

  inspectInPieces(done: (inspection: Inspection) => void): boolean {
    this.#finishBurst();
    const epoch = this.#state.term;
    return this.#state.inspectInPieces((inspection) => done({ ...inspection, epoch }));
  }

  onAdvance(listener: (() => void) | undefined): void {
    this.#state.onAdvance = listener;
  }

  read(request: Uint8Array): Uint8Array {
    return this.#state.query(request).asked.reply;
  }

  /** Takes a checkpoint now; false when one is under way, or there is nothing to save. */
  takeCheckpoint(): boolean {
    this.#finishBurst();
    return !this.#loop.isStopped && this.#state.takeCheckpoint();
  }

  /** False while this copy's folder, which went back in time, is not level yet. */
  get isRestored(): boolean {
    return this.#copy.wentBack === undefined || this.#copy.standing.role !== 'blank';
  }

  /** Returns the time that an entry would get now. After a wrong clock, it may be ahead of the wall clock. */
  timeMs(): number {
    return this.#copy.timeMs(this.#now());
  }

  /** The index of the last applied entry. On a primary, it may be ahead of the committed one. */
  get applied(): number {
    return this.#state.applied;
  }

  /** A primary has reported the notices of all entries up to this index. */
  get reported(): number {
    return this.#reported;
  }

  get standing(): CopySummary {
    return this.#copy.standing;
  }

  /** It's `true` once this copy is primary, and has applied and reported all entries of former primaries. */
  get hasTakenOver(): boolean {
    const copy = this.#copy;
    if (!copy.isPrimary || this.#shownIn !== copy.promised) return false;
    return Math.min(this.#state.applied, copy.reached('quorum')) >= this.#inherited;
  }

  status(): CopyStatus {
    return copyStatus(this.#options.self, this.#copy.status, {
      region: this.name,
      waiting: this.#proposals.size + this.#reads.size + this.#playerReads.length,
      stateHash: this.#state.stateHash,
      hashedSequence: this.#state.hashedIndex,
      oldestMs: this.#state.oldestMs,
      lostTails: this.#lostTails.ranges,
    });
  }

  #now(): { nowMs: number; wallMs: number } {
    const { clock } = this.#options;
    return { nowMs: clock.monotonicMs(), wallMs: clock.wallMs() };
  }

  #decode(from: NodeId, body: Uint8Array): ReturnType<typeof decodeMessage> | undefined {
    try {
      return decodeMessage(body);
    } catch (cause) {
      if (!(cause instanceof InvalidInputError)) throw cause;
      const facts = { from, region: this.name, cause: cause.message };
      this.#options.logger.log('warn', 'region-message-unreadable', facts);
      return undefined;
    }
  }

  /** A durable write is a step like any other: with a synchronous disk its effects are done at once. */
  #turn(): boolean {
    const { clock } = this.#options;
    const untilMs = clock.monotonicMs() + TURN_MS_MAX;
    while (this.#doEffects(this.#copy.collect())) {
      if (clock.monotonicMs() >= untilMs) return true;
    }
    return this.#mustApply();
  }

  #mustApply(): boolean {
    const { applicable, isPrimary } = this.#copy;
    const { applied } = this.#state;
    return applied < applicable && (isPrimary || this.#reads.size > 0 || !this.#bursts.holdsBack(applied, applicable));
  }

  #finishBurst(): void {
    if (this.#copy.isPrimary || !this.#loop.isOn) return;
    this.#loop.guarded(() => this.#bursts.finish(this.#state, () => this.#apply()));
  }

  /** True when something was done that may have further effects. */
  #doEffects(effects: Effects): boolean {
    const { storage, peers } = this.#options;
    for (const lost of effects.lost) this.#lost(lost);
    this.#send(effects.sendNow);
    const { promises, sendAfterWrite: envelopes } = effects;
    const write = effects.write === undefined ? undefined : effects.afterWrite;
    const written = { write, envelopes, promises };
    if (effects.write !== undefined) {
      storage.journal.stage(this.number, toLogWrite(effects.write));
      peers.flush();
      this.#afterFlush.flush([written]);
    } else if (envelopes.length > 0 || promises.length > 0) {
      this.#afterFlush.join([written]);
    }
    return this.#settle(effects) || effects.write !== undefined;
  }

  #settle(effects: Effects): boolean {
    this.#reportRollback();
    if (effects.deposed) this.#deposed();
    for (const { ticket, serves } of effects.reads) this.#answerRead(ticket, serves);
    if (effects.install !== undefined) this.#install(effects.install);
    if (effects.stateWanted) this.#state.provide();
    this.#showAll();
    const applied = this.#mustApply() && this.#admission.measure(() => this.#apply());
    this.#proposals.settle((level) => this.#copy.reached(level));
    this.#notices.notify(this.#copy.reached('quorum'), this.#options.onNotices);
    this.#reported = Math.min(this.#state.applied, this.#copy.reached('quorum'));
    this.#state.checkpointIfDue();
    return this.#rulesBarrier.askAgain() || applied;
  }

  #install({ mark, parts }: StateTransfer): void {
    this.#options.onInstall?.(mark, this.#copy.sharedWith(mark));
    this.#state.install(toJournalMark(mark), parts);
  }

  #apply(): boolean {
    const ledEpoch = this.#copy.isPrimary ? this.#copy.promised : undefined;
    const hasApplied = this.#state.apply((entry, made, reply) => {
      this.#tap(entry, reply);
      if (reply !== undefined) this.#proposals.applied(entry.index, reply);
      const notices = this.#options.onEntry?.(entry, made, ledEpoch !== undefined) ?? made;
      if (!this.#copy.isPrimary) return;
      // A former primary may have sent the pushes of its own entries.
      const unsent = entry.term === ledEpoch ? notices : notices.filter(isForNode);
      if (!this.#notices.hold(entry.index, unsent)) this.#shownIn = 0;
    }, ledEpoch);
    if (hasApplied) this.#copy.noteApplied(this.#state.applied);
    return hasApplied;
  }

  /**
   * Before anything is applied as primary: what follows are changes of it. Where too many notices wait already, it comes once
   * they have left: all rows may be megabytes.
   */
  #showAll(): void {
    const { shown } = this.#options;
    const { promised, isPrimary } = this.#copy;
    if (shown === undefined || !isPrimary || this.#shownIn === promised || this.#notices.isFull) return;
    this.#shownIn = promised;
    this.#inherited = this.#copy.last;
    this.#notices.hold(this.#state.applied, shown());
  }

  /** A heartbeat is no progress, so it wakes nobody. */
  #reportProgress(): void {
    const before = this.#reportedStanding;
    const now = this.#copy.standing;
    const isSameRole =
      before?.role === now.role && before.promised === now.promised && before.isServing === now.isServing;
    if (isSameRole && before.committed === now.committed && this.#reportedApplied === this.#state.applied) return;
    this.#reportedStanding = now;
    this.#reportedApplied = this.#state.applied;
    this.#options.onProgress?.();
  }

  #reportRollback(): void {
    const { wentBack } = this.#copy;
    if (wentBack === undefined) return;
    const what = wentBackText(this.name, wentBack, !this.isRestored);
    if (what === this.#reportedBack) return;
    this.#reportedBack = what;
    this.#options.logger.log('error', 'folder-went-back', { what });
    this.#options.troubles?.report(`region ${this.name}`, what);
  }

  #tap({ term: epoch, index, timeMs, data: command }: Entry, reply: Uint8Array | undefined): void {
    const { tap } = this.#options;
    if (tap === undefined) return;
    const applied = reply === undefined ? undefined : { command, reply };
    tap(this.name, { epoch, index, timeMs, applied });
  }

  #durable({ write, envelopes, promises }: Written): void {
    this.#send(envelopes);
    for (const { ticket, promised } of promises) {
      this.#promises.get(ticket)?.(promised);
      this.#promises.delete(ticket);
    }
    if (write === undefined) return;
    this.#copy.persisted(write, this.#options.clock.monotonicMs());
    this.#loop.wake();
  }

  #send(envelopes: readonly Envelope[]): void {
    for (const { to, message } of envelopes) {
      const body = encodeMessage(message);
      this.#options.peers.send(to, encodePeerMessage({ kind: 'region', region: this.number, body }));
    }
  }

  #answerRead(ticket: number, serves: boolean): void {
    const read = this.#reads.get(ticket);
    this.#reads.delete(ticket);
    if (read === undefined) return;
    if (!serves) return read.answer(this.#moved());
    if (this.#rulesBarrier.holdsBack(read.request, 'query')) {
      return this.#wait({ ...read, askAgain: () => this.query(read.request, read.answer, read.at) });
    }
    const hold = this.#options.holdQuery?.(read.request);
    if (hold !== undefined && !this.#copy.isPrimary) return read.answer(this.#moved());
    if (hold?.retryAfterMs !== undefined) return read.answer({ kind: 'unavailable', retryAfterMs: hold.retryAfterMs });
    let query = this.#state.query(read.request);
    const { lookForQuery } = this.#options;
    if (lookForQuery?.isAsked(query.asked.reply) === true) {
      const looked = this.#copy.isPrimary ? lookForQuery.look(read.request) : this.#moved();
      if ('kind' in looked) return read.answer(looked);
      query = this.#state.query(looked);
    }
    this.#options.tap?.(this.name, query);
    read.answer({ kind: 'answered', reply: query.asked.reply, epoch: query.epoch });
  }

  /** Not here; perhaps at another's, as of the epoch that this copy has promised. */
  #moved(): GroupAnswer {
    return { kind: 'moved', leader: this.#copy.otherPrimary, term: this.#copy.promised };
  }

  #lost(lost: Effects['lost'][number]): void {
    const { from, to } = lost;
    const entries = to.sequence - from.sequence + 1;
    // Markers are nobody's writes.
    if (lost.entries.filter((entry) => momentOfEntry(entry) > 0).length === entries) return;
    this.#lostTails.setAside(lost);
    const facts = { region: this.name, from, to, entries };
    this.#options.logger.log('warn', 'region-lost-tail', facts);
  }

  /** Another is primary now: what was proposed here may be in its log, or lost. */
  #deposed(): void {
    this.#proposals.abandon();
    this.#notices.forget();
  }

  #tick(): void {
    if (this.#loop.isStopped) return;
    const nowMs = this.#options.clock.monotonicMs();
    this.#copy.tick(nowMs);
    // No timer may run before the log has recorded a rewind.
    this.changeRules();
    // The primary enters the time into the log where the state has waited for it.
    const isWorkDue = this.#copy.isPrimary && this.#state.isWorkDue;
    if (isWorkDue) this.#appendMarked(TIME_ENTRY);
    else if (this.#copy.isPrimary) this.#markers?.tick(this.#copy.promised);
    this.#proposals.expire(nowMs);
    // Other timers of this tick may add entries, which then share the sync.
    if (isWorkDue || this.#proposals.size > 0) this.#loop.wake();
    else this.#loop.run();
  }

  changeRules(): boolean {
    if (!this.#copy.isPrimary) return false;
    const isUnderWay = this.#rulesBarrier.appendIn(this.#copy.promised, (command, answer) => {
      const proposed = this.#appendMarked(command);
      if (proposed.kind !== 'appended') return false;
      const sinceMs = this.#options.clock.monotonicMs();
      this.#proposals.add('one', { position: proposed.position, bytes: command.length, sinceMs, answer });
      return true;
    });
    if (isUnderWay) this.#loop.wake();
    return isUnderWay;
  }

  /** Until the rules have changed. */
  #wait(call: WaitingCall): void {
    this.#rulesBarrier.wait(call, this.changeRules());
  }
}

/** A notice without a player or a region tells the node itself of the state, such as the rows to show. */
function isForNode({ player, region }: Notice): boolean {
  return player === 0 && region === undefined;
}
