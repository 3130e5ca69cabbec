// One copy of the store without one order at work: its states, its journal, the other copies, its callers.
//
// `services/regions/region-copies` opens one at each region node that holds copies of regions. A call changes this copy
// at once; the caller is answered when as many disks have the change as he wanted, the others hear of it either
// way. Whatever leaves, leaves after all that was done before is on this disk.
// Invariants:
// T1. A copy changes states under a number of its own, its replica, and never uses a number again that others
//     may know from an older folder: `replica-choice.ts` chooses it.
// T2. A copy that holds less than it has acknowledged answers nobody until others have brought it level.
import { InvalidInputError, understood } from '../base/errors.ts';
import type { NodeId } from '../base/id.ts';
import { atOnce } from '../base/slices.ts';
import { nextTickMs } from '../base/ticks.ts';
import type { Entry, Notice, StateMachine } from '../protocols/state-machine.ts';
import { decodeMessage, encodeMessage, type Envelope, type Message, MessageParts } from '../protocols/gossip/codec.ts';
import { Gossip, type Level, type ReplicaContents } from '../protocols/gossip/gossip.ts';
import type { ReadBound } from '../wire/calls/levels.ts';
import { encodePeerMessage, type GroupAnswer } from '../wire/peers/peer.ts';
import type { StoreStatus } from '../wire/status/status.ts';
import { AfterFlush } from './journal.ts';
import { AppliedState, type AppliedStateOptions, COPY_LIMITS, type StateLimits } from './applied-state.ts';
import type { BackedLog, LogBackup } from './backed-log.ts';
import { closeStorage, type CopyStorage } from './copy-journal.ts';
import type { Group, Inspection, ReadPlace } from './group.ts';
import { startingPoint } from './checkpoints.ts';
import { LogMarkers, type NodeMoment } from './log-markers.ts';
import type { Clock, Logger, Peers, Tap } from './ports.ts';
import { ReplicaChoice } from './replica-choice.ts';
import { EntryQueue } from './state-log.ts';
import { StoreInbox } from './store-inbox.ts';
import type { Troubles } from './troubles.ts';
import { WakeLoop } from './wake-loop.ts';

/** Callers that wait here; more are refused. */
const WAITING_MAX = 65_536;
const WAIT_MS_MAX = 3_000;
const RETRY_AFTER_MS = 50;
/** So long a copy that starts waits for those that do not answer, before it opens without them. */
const COMPANY_MS_MAX = 1_000;
/** A node that has run for this long isn't restarting in a loop, so its players are worth a new replica number. */
const STEADY_MS: number = 5 * 60_000;
const TICK_MS = 100;
/** Applies while nothing can time out. */
const IDLE_TICK_MS = 1_000;
/** No other copy has the same log, only the same state in the end: so there are no votes, and one term. */
const TERM = 1;
const NONE: Uint8Array = new Uint8Array(0);
/**
 * A copy that was cut off with a wrong clock has written with it. Whoever has seen that writes after it, whatever his
 * clock says; to refuse it would keep all that this copy does from the others until its time has come.
 */
const AHEAD_MS_MAX: number = 7 * 24 * 3_600_000;

/** The states, as `world/convergent` keeps them. */
export interface StoreStates
  extends StateMachine, Omit<ReplicaContents, 'take' | 'learn' | 'learnAnswers' | 'gathered' | 'isOpen'> {
  readonly replica: number;
  readonly replicaCount: number;
  hasRoomFor(replica: number): boolean;
  decide(
    command: Uint8Array,
    entry: { readonly index: number; readonly timeMs: number },
  ): {
    readonly reply: Uint8Array;
    readonly notices: readonly Notice[];
    readonly changed: { readonly record: Uint8Array; readonly updates: readonly Uint8Array[] } | undefined;
  };
  /** False when all of it was known; throws `InvalidInputError` for what no copy tells honestly. */
  takeInSlices(update: Uint8Array, nowMs: number): Generator<undefined, boolean>;
  did(
    record:
      | { readonly kind: 'session'; readonly session: Uint8Array }
      | { readonly kind: 'answers'; readonly answers: readonly Uint8Array[] }
      | { readonly kind: 'life'; readonly replica: number }
      | { readonly kind: 'level'; readonly isLevel: boolean },
    timeMs?: number,
  ): Uint8Array;
  answerTo(command: Uint8Array): Uint8Array | undefined;
  unknownAnswers(answers: readonly Uint8Array[], timeMs: number): readonly Uint8Array[];
  /** Records that make of new states what these are. */
  records(): Iterable<Uint8Array>;
  /** The record of an update that was taken. */
  recordOf(update: Uint8Array): Uint8Array;
  /** The feature that a query asks. */
  partOf(request: Uint8Array): string;
}

export interface StoreCopyOptions {
  readonly number: number;
  readonly name: string;
  readonly copies: readonly NodeId[];
  readonly self: NodeId;
  readonly states: StoreStates;
  readonly storage: CopyStorage;
  readonly clock: Clock;
  readonly peers: Peers;
  readonly moment?: NodeMoment | undefined;
  readonly shares?: AppliedStateOptions['shares'];
  readonly backup?: LogBackup | undefined;
  readonly logger: Logger;
  /** Drawn anew for each start of the process; above 0. */
  readonly life: number;
  /** A number for this copy that it has surely never had before. */
  readonly drawReplica: () => number;
  readonly limits?: StateLimits | undefined;
  /** Whether all other copies can read answers in a stream. By default they can. */
  readonly sharesAnswers?: () => boolean;
  /** The states have changed, by a call here or by another copy. */
  readonly onChanged?: () => void;
  readonly onNotices: (notices: readonly Notice[]) => void;
  readonly fail: (cause: unknown) => void;
  /** Is told of each record, and of each answer to a query; first of what was found on the disk. */
  readonly tap?: Tap | undefined;
  /** Where an operator reads why this copy answers nobody, or does not hear another. */
  readonly troubles?: Pick<Troubles, 'report' | 'end'> | undefined;
}

type Answer = (answer: GroupAnswer) => void;

/** A command that was done here, and waits for other disks. */
interface Waiting {
  readonly mark: number;
  readonly untilMs: number;
  readonly reply: Uint8Array;
  readonly answer: Answer;
}

interface Reading {
  /** `undefined` for a command that changed nothing here: its reply is there already. */
  readonly request: Uint8Array | undefined;
  readonly answer: Answer;
  reply: Uint8Array | undefined;
}

export class StoreCopy implements Group {
  readonly name: string;
  readonly #o: StoreCopyOptions;
  readonly #gossip: Gossip;
  /** What this copy has decided and taken, in the order in which it did. */
  readonly #log: EntryQueue;
  readonly #state: AppliedState;
  readonly #markers: LogMarkers | undefined;
  readonly #afterFlush: AfterFlush<() => void>;
  /** What is to happen when all that was staged is durable. */
  #steps: (() => void)[] = [];
  readonly #loop: WakeLoop;
  readonly #waiting: Readonly<Record<'quorum' | 'all', Waiting[]>> = { quorum: [], all: [] };
  readonly #reading = new Map<number, Reading>();
  readonly #arriving = new Map<number, () => void>();
  readonly #parts = new MessageParts();
  readonly #inbox = new StoreInbox({
    take: (update) => this.#take(update),
    deliver: (from, message) => this.#deliver(from, message),
    refusing: (from, work) => this.#refusing(from, work),
  });
  readonly #choice: ReplicaChoice;
  #isStaged = false;
  /** The index of the last marker that this process has brought to the disk. */
  #durableMarker = 0;
  #startedMs = 0;
  /** It has waited for what the others know. */
  #isOpen = false;
  /** Whether `status` says that the states have no room for this copy's number. */
  #isReportedFull = false;
  #nextTicket = 1;

  /** Throws `CorruptionError` when the copy's disk can't give its state back, or `ForeignDataError`. */
  constructor(options: StoreCopyOptions) {
    this.#o = options;
    this.name = options.name;
    const { clock, copies, fail, limits = COPY_LIMITS, peers, self, states, storage } = options;
    const draw = (): void => this.#stage(states.did({ kind: 'life', replica: options.drawReplica() }));
    this.#choice = new ReplicaChoice({ states, draw });
    this.#loop = new WakeLoop({
      clock,
      turn: () => this.#turn(),
      turned: () => peers.flush(),
      dueMs: () => this.#dueMs,
      due: () => this.#tick(),
      fail,
    });
    const guarded = (work: () => void): void => this.#loop.guarded(work);
    const { recovered, snapshot } = startingPoint(options, storage);
    this.#log = new EntryQueue(snapshot);
    this.#markers = options.moment && new LogMarkers(options.moment, (marker) => this.#append('noop', marker));
    const wake = (): void => this.#loop.wake();
    this.#state = new AppliedState(
      { ...options, ...storage, machine: states, log: this.#log, limits, guarded, wake },
      snapshot,
    );
    options.backup?.add(this.#backedLog(), storage.recovered.get(options.number)?.entries);
    this.#log.push(recovered.entries);
    while (
      understood(`the log of ${this.name} behind entry ${this.#state.applied}`, () => this.#state.apply(() => {}))
    );
    this.#afterFlush = new AfterFlush({ journal: storage.journal, done: (step) => step(), guarded });
    this.#gossip = new Gossip({
      others: copies.filter((node) => node !== self),
      replica: this.#holdings(),
      firstStream: options.life,
    });
    // Damage has cost this disk something that it had confirmed.
    if ((recovered.healUntil ?? 0) === 0) return;
    storage.journal.stage(options.number, { entries: [], healUntil: 0 });
    this.#stage(states.did({ kind: 'level', isLevel: false }));
  }

  #backedLog(): BackedLog {
    return {
      number: this.#o.number,
      name: this.name,
      state: this.#state,
      machine: this.#o.states,
      leads: () => this.#isOpen && this.#o.states.isLevel,
      committed: () => this.#durableMarker,
      appendMarker: () => {
        this.#markers?.tick(TERM);
        this.#loop.wake();
      },
    };
  }

  /** Levels count `copies` from now on. The `learners` get all changes too. */
  adopt(copies: readonly NodeId[], learners: readonly NodeId[] = []): void {
    const isOther = (node: NodeId): boolean => node !== this.#o.self;
    this.#gossip.adopt(copies.filter(isOther), learners.filter(isOther));
    this.#loop.wake();
  }

  start(): void {
    this.#startedMs = this.#nowMs;
    if (this.#o.tap !== undefined) for (const record of this.#o.states.records()) this.#tap(record);
    this.#o.storage.journal.flush(() => this.#loop.begin());
  }

  stop(): void {
    this.#loop.stop();
  }

  /** Stops for good while the node goes on. Callers that wait get an answer, and `closed` follows the last write. */
  close(closed: () => void): void {
    this.#o.backup?.remove(this.#o.number);
    this.stop();
    for (const { answer } of Object.values(this.#waiting).flat()) answer({ kind: 'uncertain' });
    for (const ticket of this.#reading.keys()) this.#answerRead(ticket, false);
    for (const welcome of this.#arriving.values()) welcome();
    closeStorage(this.#o, this.#state, closed);
  }

  /** Brings all that this copy has to the disks of all copies, and theirs to this one. `done` learns whether it has. */
  exchangeWithAll(done: (isExchanged: boolean) => void): void {
    // A link may have been silent when its node became a copy. It never broke, so nobody reports it.
    for (const { node, isUp } of this.#gossip.standing()) if (!isUp && this.#o.peers.connected(node)) this.up(node);
    if (this.#refuses('all')) return done(false);
    this.#ask({ request: undefined, answer: ({ kind }) => done(kind === 'answered'), reply: NONE }, { level: 'all' });
    this.#loop.wake();
  }

  /** Whether it answers calls. */
  get isOpen(): boolean {
    return this.#isOpen;
  }

  /** Whether callers should try the other copies first. A command here would cost a replica number, or find no room. */
  get prefersOthers(): boolean {
    if (!this.#isOpen) return false;
    return !this.#hasRoom || (this.#choice.replica === 0 && this.#nowMs - this.#startedMs < STEADY_MS);
  }

  propose(command: Uint8Array, answer: Answer, level: Level = 'quorum'): void {
    if (this.#refuses(level) || !this.#hasRoom) return answer({ kind: 'unavailable', retryAfterMs: RETRY_AFTER_MS });
    this.#choice.drawIfNeeded();
    // The decision names its own position, so the marker must come before it.
    this.#markers?.appendIfDue(TERM);
    const beganMs = this.#nowMs;
    const { reply, notices, changed } = this.#o.states.decide(command, this.#next);
    this.#o.shares?.charge('command', command, this.#nowMs - beganMs, notices);
    if (changed !== undefined) this.#stage(changed.record);
    const mark = changed && this.#gossip.changed(changed.updates, this.#sharedAnswerTo(command));
    if (notices.length > 0) this.#steps.push(() => this.#o.onNotices(notices));
    if (level === 'one') this.#steps.push(() => answer({ kind: 'answered', reply }));
    else if (mark === undefined) this.#ask({ request: undefined, answer, reply }, { level });
    else this.#waiting[level].push({ mark, untilMs: this.#nowMs + WAIT_MS_MAX, reply, answer });
    this.#loop.wake();
  }

  query(request: Uint8Array, answer: Answer, at?: ReadPlace | ReadBound): void {
    const level = typeof at === 'object' && at.kind === 'copies' ? at.level : 'one';
    const isBehind = this.#gossip.readable < this.#gossip.needed(level);
    if (isBehind || this.#refuses(level)) return answer({ kind: 'unavailable', retryAfterMs: RETRY_AFTER_MS });
    if (level === 'one') {
      const reply = this.#show(request);
      this.#steps.push(() => answer({ kind: 'answered', reply }));
    } else this.#ask({ request, answer, reply: undefined }, { level, part: this.#o.states.partOf(request) });
    this.#loop.wake();
  }

  /** A session that was somewhere else goes on here: learns what it has done and seen there, then calls `welcome`. */
  arrive(session: number, welcome: () => void): void {
    const ticket = this.#nextTicket++;
    this.#arriving.set(ticket, welcome);
    this.#gossip.recall(ticket, session, this.#nowMs);
    this.#loop.wake();
  }

  /** The body of a `store` message between nodes. One that does not decode is logged and not heard. */
  receive(from: NodeId, body: Uint8Array): void {
    if (this.#loop.isStopped) return;
    // Also before the disk has confirmed what was found on it: nothing leaves until then.
    this.#loop.guarded(() => this.#heard(from, body));
    this.#loop.wake();
  }

  up(node: NodeId): void {
    this.#inbox.forget(node);
    this.#gossip.up(node, this.#nowMs);
    this.#loop.wake();
  }

  lost(node: NodeId): void {
    this.#inbox.forget(node);
    this.#gossip.lost(node);
    this.#loop.wake();
  }

  inspect(): Inspection {
    return this.#state.inspect();
  }

  onAdvance(listener: (() => void) | undefined): void {
    this.#state.onAdvance = listener;
  }

  /**
   * Call it when queries may answer differently without a write. Gateways tell results apart by their positions, and get
   * news only when the position moves.
   */
  advance(): void {
    if (!this.#isOpen || this.#loop.isStopped) return;
    this.#loop.guarded(() => this.#stageEmptyRecord());
    this.#loop.wake();
  }

  read(request: Uint8Array): Uint8Array {
    return this.#state.query(request).asked.reply;
  }

  takeCheckpoint(): boolean {
    return this.#state.applied > this.#log.saved && this.#state.takeCheckpoint();
  }

  status(): StoreStatus {
    const { isLevel } = this.#o.states;
    return {
      role: !isLevel ? 'blank' : this.#isOpen ? 'copy' : 'starting',
      replica: this.#choice.replica,
      copies: this.#gossip.standing(),
      applied: this.#state.applied,
      checkpoint: this.#log.saved,
      oldestMs: this.#state.oldestMs,
      waiting: this.#callers,
    };
  }

  #heard(from: NodeId, body: Uint8Array): void {
    this.#refusing(from, () => {
      const whole = this.#parts.join(from, body);
      if (whole !== undefined) this.#inbox.add(from, decodeMessage(whole));
    });
  }

  *#take(update: Uint8Array): Generator<undefined, void> {
    const { states, clock } = this.#o;
    if (yield* states.takeInSlices(update, clock.wallMs() + AHEAD_MS_MAX)) this.#stage(states.recordOf(update));
  }

  #deliver(from: NodeId, message: Message): void {
    this.#gossip.receive(from, message, this.#nowMs);
    if (message.kind === 'told' && message.isLevel) this.#o.troubles?.end(`store of node ${from}`);
  }

  #refusing(from: NodeId, work: () => void): void {
    try {
      work();
    } catch (cause) {
      if (!(cause instanceof InvalidInputError)) throw cause;
      this.#o.logger.log('warn', 'store-message-refused', { from, cause: cause.message });
      this.#o.troubles?.report(`store of node ${from}`, `what node ${from} says is refused: ${cause.message}`);
    }
  }

  get #nowMs(): number {
    return this.#o.clock.monotonicMs();
  }

  get #hasRoom(): boolean {
    return this.#o.states.hasRoomFor(this.#choice.replica);
  }

  get #callers(): number {
    const { quorum, all } = this.#waiting;
    return this.#steps.length + quorum.length + all.length + this.#reading.size;
  }

  get #dueMs(): number {
    const nowMs = this.#nowMs;
    const idleUntilMs = this.#isOpen && this.#callers === 0 ? this.#gossip.idleUntilMs : nowMs;
    return Math.min(nextTickMs(Math.max(nowMs, idleUntilMs - 1), TICK_MS), nextTickMs(nowMs, IDLE_TICK_MS));
  }

  /** Before anything is done: too few copies are there, or too many callers. */
  #refuses(level: Level): boolean {
    const isFull = this.#callers >= WAITING_MAX || this.#loop.isStopped;
    return isFull || !this.#isOpen || this.#gossip.reachable < this.#gossip.needed(level);
  }

  #sharedAnswerTo(command: Uint8Array): Uint8Array | undefined {
    return this.#o.sharesAnswers?.() === false ? undefined : this.#o.states.answerTo(command);
  }

  #learnAnswers(heard: readonly Uint8Array[]): readonly Uint8Array[] {
    const [{ states }, { timeMs }] = [this.#o, this.#next];
    const answers = states.unknownAnswers(heard, timeMs);
    if (answers.length > 0) this.#stage(states.did({ kind: 'answers', answers }, timeMs));
    return answers;
  }

  #holdings(): ReplicaContents {
    const { states } = this.#o;
    const isOpen = (): boolean => this.#isOpen;
    return {
      get isLevel() {
        return states.isLevel;
      },
      get isOpen() {
        return isOpen();
      },
      seen: (part) => states.seen(part),
      seenLike: (seen) => states.seenLike(seen),
      since: (seen) => states.since(seen),
      sinceInSlices: (seen) => states.sinceInSlices(seen),
      isFarBehind: (seen) => states.isFarBehind(seen),
      isAllIn: (seen) => states.isAllIn(seen),
      remembered: (session) => states.remembered(session),
      take: (update) => atOnce(this.#take(update)),
      learn: (session) => this.#stage(states.did({ kind: 'session', session })),
      learnAnswers: (answers) => this.#learnAnswers(answers),
      gathered: (ticket) => this.#gathered(ticket),
    };
  }

  /**
   * What a reply tells of is then on as many disks: what others have changed, too. A command that was done at
   * another copy, and is repeated here, changes nothing here.
   */
  #ask(reading: Reading, asked: { readonly level: Level; readonly part?: string }): void {
    const ticket = this.#nextTicket++;
    this.#reading.set(ticket, reading);
    this.#gossip.read(ticket, { ...asked, nowMs: this.#nowMs });
  }

  #gathered(ticket: number): void {
    const reading = this.#reading.get(ticket);
    if (reading?.request !== undefined) reading.reply = this.#show(reading.request);
    const welcome = this.#arriving.get(ticket);
    this.#arriving.delete(ticket);
    if (welcome !== undefined) this.#steps.push(welcome);
  }

  /** Reads for a caller. */
  #show(request: Uint8Array): Uint8Array {
    const query = this.#state.query(request);
    this.#o.tap?.(this.name, { ...query, epoch: 0 });
    return query.asked.reply;
  }

  #tap(command: Uint8Array): void {
    this.#o.tap?.(this.name, { epoch: 0, ...this.#next, applied: { command, reply: NONE } });
  }

  #stage(record: Uint8Array): void {
    this.#markers?.appendIfDue(TERM);
    this.#tap(record);
    this.#append('command', record);
  }

  /** The record says nothing new. */
  #stageEmptyRecord(): void {
    this.#stage(this.#o.states.did({ kind: 'level', isLevel: this.#o.states.isLevel }));
  }

  #append(kind: Entry['kind'], data: Uint8Array): true {
    const entry: Entry = { ...this.#next, term: TERM, kind, data };
    const hardState = { term: TERM, votedFor: undefined };
    this.#o.storage.journal.stage(this.#o.number, { entries: [entry], ...(entry.index === 1 ? { hardState } : {}) });
    this.#log.passed(entry);
    this.#state.passed(entry);
    if (kind === 'noop') this.#steps.push(() => void (this.#durableMarker = entry.index));
    this.#isStaged = true;
    return true;
  }

  /** Where the next record stands. */
  get #next(): Pick<Entry, 'index' | 'timeMs'> {
    return { index: this.#log.last + 1, timeMs: this.#log.timeMs(this.#o.clock.wallMs()) };
  }

  /** Feeds other copies, and takes what they feed this one, for one piece of time. */
  #workOnePiece(): void {
    if (!this.#hasWork) return;
    const untilMs = this.#nowMs + (this.#o.limits ?? COPY_LIMITS).pieceMs;
    do {
      this.#inbox.work();
      this.#gossip.work(this.#nowMs);
    } while (this.#hasWork && this.#nowMs < untilMs);
  }

  get #hasWork(): boolean {
    return this.#inbox.hasWork || this.#gossip.hasWork;
  }

  #turn(): boolean {
    this.#workOnePiece();
    if (!this.#isOpen) this.#openIfSure();
    else if (this.#choice.replica === 0) this.#keepReplica();
    const { envelopes, settled, failed } = this.#gossip.collect();
    for (const ticket of failed) this.#answerRead(ticket, false);
    if (envelopes.length > 0) this.#steps.push(() => this.#send(envelopes));
    for (const ticket of settled) this.#steps.push(() => this.#answerRead(ticket, true));
    for (const level of ['quorum', 'all'] as const) this.#settle(level);
    const [isStaged, steps] = [this.#isStaged, this.#steps];
    // Before the steps: a disk may be done at once, and what is asked then is staged anew.
    [this.#isStaged, this.#steps] = [false, []];
    if (isStaged) this.#o.onChanged?.();
    if (isStaged) this.#afterFlush.flush(steps);
    else if (steps.length > 0) this.#afterFlush.join(steps);
    this.#state.checkpointIfDue();
    return this.#steps.length > 0 || this.#hasWork;
  }

  #tick(): void {
    const nowMs = this.#nowMs;
    // The record has the state saved again where nothing else changes.
    if (this.#state.wasQuiet()) this.#stageEmptyRecord();
    this.#markers?.tick(TERM);
    this.#gossip.tick(nowMs);
    this.#reportRoom();
    for (const queue of Object.values(this.#waiting)) {
      while (queue[0] !== undefined && queue[0].untilMs <= nowMs) queue.shift()?.answer({ kind: 'uncertain' });
    }
    this.#loop.run();
  }

  /** T1 and T2. */
  #openIfSure(): void {
    const { states } = this.#o;
    if (!states.isLevel) {
      if (!this.#gossip.isLevelled) return this.#reportBlank();
      this.#stage(states.did({ kind: 'level', isLevel: true }));
      this.#o.troubles?.end(this.name);
      this.#choice.drawIfNeeded();
    } else if (!this.#keepReplica()) {
      if (this.#nowMs - this.#startedMs < COMPANY_MS_MAX) return;
      this.#choice.drawIfCheap();
    }
    this.#isOpen = true;
  }

  /** Keeps the number on the disk, if all other copies have sent what they know. */
  #keepReplica(): boolean {
    const { levelled, size } = this.#gossip;
    return levelled === size - 1 && this.#choice.keep();
  }

  #reportRoom(): void {
    const isFull = this.#isOpen && !this.#hasRoom;
    if (isFull === this.#isReportedFull) return;
    this.#isReportedFull = isFull;
    if (!isFull) return this.#o.troubles?.end(this.name);
    const text =
      'this copy of the CRDT store takes no writes, because the previous release has no room for its replica number. ' +
      'Its commands go to other copies, or are unavailable. Start every node with this release, or replace lost nodes';
    this.#o.troubles?.report(this.name, text);
  }

  #reportBlank(): void {
    if (this.#nowMs - this.#startedMs < COMPANY_MS_MAX) return;
    const text = 'this copy of the CRDT store is new or has lost its data. It answers once enough other copies run';
    this.#o.troubles?.report(this.name, text);
  }

  /** Answers those whose change is on so many disks. */
  #settle(level: 'quorum' | 'all'): void {
    const queue = this.#waiting[level];
    const reached = this.#gossip.reached(level);
    let settled = 0;
    while (settled < queue.length && (queue[settled] as Waiting).mark <= reached) settled += 1;
    for (const { reply, answer } of queue.splice(0, settled)) {
      this.#steps.push(() => answer({ kind: 'answered', reply }));
    }
  }

  #answerRead(ticket: number, isSettled: boolean): void {
    const reading = this.#reading.get(ticket);
    this.#reading.delete(ticket);
    if (isSettled && reading?.reply !== undefined) reading.answer({ kind: 'answered', reply: reading.reply });
    else if (reading?.request === undefined) reading?.answer({ kind: 'uncertain' });
    else reading.answer({ kind: 'unavailable', retryAfterMs: RETRY_AFTER_MS });
  }

  #send(envelopes: readonly Envelope[]): void {
    for (const { to, message } of envelopes) {
      for (const body of this.#parts.split(encodeMessage(message))) {
        this.#o.peers.send(to, encodePeerMessage({ kind: 'store', body }));
      }
    }
    this.#o.peers.flush();
  }
}
