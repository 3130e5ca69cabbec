// The state that a log has come to at this node: feeding it entries, reading it, saving it, sending it on, replacing it.
//
// `raft-group.ts`, `external-log-group.ts`, `replica-set.ts` and `store-copy.ts` own one each, and call it in their turn. They
// differ in the log, which `state-log.ts` describes. States are saved, sent on and taken over piece by piece
// (`checkpoint-walk.ts`). Members of a group also compare the hashes of their states.
// Invariants: entries are applied in order, each once; the journal keeps what the checkpoint before the newest needs, so that a
// damaged newest one costs replay and nothing else.
import { crc32c } from '../base/crc32c.ts';
import { invariant, understood } from '../base/errors.ts';
import type { NodeId } from '../base/id.ts';
import { markTime, momentOfEntry, momentOfState } from '../base/moment.ts';
import { DIGEST_EVERY } from '../protocols/raft/digests.ts';
import type { Snapshot, SnapshotMark } from '../protocols/raft/messages.ts';
import { type Entry, type Notice, slicesOf, type StateMachine } from '../protocols/state-machine.ts';
import { type AuditLine, COVERED, markOf, RESUMED } from '../wire/staff/audit-log.ts';
import type { TappedQuery } from '../wire/status/tap.ts';
import {
  HASH_PLACES,
  hashInPieces,
  type HashPlaces,
  installInPieces,
  isHashPlace,
  joined,
  type Walk,
  type HashedSnapshot,
  walkToCheckpoint,
} from './checkpoint-walk.ts';
import type { Checkpoints } from './checkpoints.ts';
import type { Inspection } from './group.ts';
import { inPieces, PIECE_MS, type PieceOptions } from './in-pieces.ts';
import type { Journal } from './journal.ts';
import type { NodeMoment } from './log-markers.ts';
import type { Clock } from './ports.ts';
import type { StateLog } from './state-log.ts';
import type { TimeCharges } from './time-shares.ts';
import { encodeCommand, OF_A_SERVICE } from '../wire/calls/command.ts';

/** About what an entry weighs besides its command. */
export const ENTRY_OVERHEAD_BYTES = 64;
/** Of the log that makes a checkpoint due: members save their states one after the other, never all at once. */
const STAGGER = 0.15;
/**
 * So often each log saves its state and begins another journal file, however little happens in it. What was deleted, such as the texts of a
 * player who was erased, is then gone from all files after four of these times.
 */
const RENEWED_EVERY_MS = 86_400_000;
/** So many publishes make a checkpoint due. A restart loads the code of each one since the last checkpoint. */
const PUBLISHES_MAX = 4;
/** Entries applied in one go; the rest waits until what arrived meanwhile was read. */
const APPLY_ENTRIES_MAX = 1_024;
/** Applying also stops after this time, so that costly rules can't hold up heartbeats. */
const APPLY_MS_MAX = 5;
/** After a studio's `save` has failed, no checkpoint or copy begins for this long. */
const UNSAVED_REST_MS = 10_000;

/** When states are saved and hashed, and how much log stays behind them; tests and the simulator make all of it small. */
export interface StateLimits extends Partial<HashPlaces> {
  /**
   * A checkpoint is due when the log since the last one weighs as much as the state did, and at least this: what a state costs
   * to save is then shared by as many commands as it would cost to replay.
   */
  readonly checkpointBytesMin: number;
  /** If anything has changed since the last one; absent: it may be as old as it likes. */
  readonly checkpointEveryMs?: number;
  /** Entries kept in memory behind a checkpoint, so that a follower that trails a little needs no state. */
  readonly trailingEntries: number;
  /** How long anybody waits while a state is saved or taken over; 0: for one step of it. */
  readonly pieceMs: number;
}

export const GROUP_LIMITS: StateLimits = {
  checkpointBytesMin: 8 * 1024 * 1024,
  checkpointEveryMs: RENEWED_EVERY_MS,
  trailingEntries: 5_000,
  pieceMs: PIECE_MS,
};

/** Of a region's copy, whose checkpoints an operator can go back to. */
export const COPY_LIMITS: StateLimits & { readonly checkpointEveryMs: number } = {
  checkpointBytesMin: 1024 * 1024,
  checkpointEveryMs: 300_000,
  trailingEntries: 5_000,
  pieceMs: PIECE_MS,
};

export interface AppliedStateOptions {
  readonly self: NodeId;
  readonly number: number;
  readonly name: string;
  readonly machine: StateMachine;
  /** Told where the state is saved, and where it is replaced: the machine itself tells the lines between. */
  readonly auditLog?: ((mark: AuditLine) => void) | undefined;
  readonly log: StateLog;
  /** The state's markers raise it. */
  readonly moment?: NodeMoment | undefined;
  /** Learns the time of each query, and of each command that this copy has appended. */
  readonly shares?: TimeCharges | undefined;
  readonly journal: Pick<Journal, 'compact' | 'renew'>;
  readonly checkpoints: Checkpoints;
  readonly clock: Clock;
  readonly limits: StateLimits;
  /** Does work of a later turn; a broken promise in it ends the process. */
  readonly guarded: (work: () => void) => void;
  /** Tells the loop that there is something to do. */
  readonly wake: () => void;
}

/** The entry is applied now; only a command has notices and a reply. */
type Applied = (entry: Entry, notices: readonly Notice[], reply: Uint8Array | undefined) => void;

/** Learns of each entry that a state gets, and of each state that replaces it. */
export interface StateListener {
  passed(entry: Entry): void;
  replaced(mark: SnapshotMark): void;
}

export class AppliedState {
  readonly #o: AppliedStateOptions;
  readonly #log: StateLog;
  readonly #hashPlaces: HashPlaces;
  #applied = 0;
  /** Only an entry or a snapshot changes when work is due, so heartbeats don't ask the features again. */
  #knownDue: { readonly atMs: number | undefined } | undefined;
  readonly #due: Pick<StateMachine, 'dueMs'> = {
    dueMs: (lastMs) => (this.#knownDue ??= { atMs: this.#o.machine.dueMs?.(lastMs) }).atMs,
  };
  #appliedTerm = 0;
  #appliedTimeMs = 0;
  #moment = 0;
  /** The last entry that was no marker. Markers must not put off a quiet log's work, or push out its checkpoints. */
  #changedIndex = 0;
  #changedTimeMs = 0;
  /** The latest time that a query was given. */
  #shownTimeMs = 0;
  /** What the replies to all commands so far add up to. */
  #digest = 0;
  #checkpoint: SnapshotMark | undefined;
  #checkpointMs: number;
  #quiet = { applied: 0, sinceMs: 0 };
  /** When the journal began another file for this log's sake. */
  #renewedMs: number;
  /** Up to here the journal was told, since the start, that it need keep no entries. */
  #freed = 0;
  #dueBytes: number;
  #bytesSince = 0;
  #isSaving = false;
  #isInstalling = false;
  #isHashing = false;
  #isCopying = false;
  #restsUntilMs = -Infinity;
  /** How large the state was when it was last walked. */
  #stateBytes = 0;
  /** Somebody waits for a state: that of the next walk, or of the one under way. */
  #isWanted = false;
  /** It is being put together for those who wait. */
  #isProviding = false;
  stateHash = 0;
  /** See `Group.onAdvance`. */
  onAdvance: (() => void) | undefined = undefined;
  listener: StateListener | undefined = undefined;

  /** Throws `ForeignDataError` for a state that this program can't read. */
  constructor(options: AppliedStateOptions, restored: Snapshot | undefined) {
    this.#o = options;
    this.#log = options.log;
    this.#hashPlaces = { ...HASH_PLACES, ...options.limits };
    this.#dueBytes = this.#dueAfter(0);
    this.#checkpointMs = options.clock.monotonicMs();
    this.#renewedMs = this.#checkpointMs;
    if (restored === undefined) return;
    const { state: bytes, ...mark } = restored;
    const { machine, name } = options;
    const state = understood(`the state of ${name} at entry ${mark.index}`, () => {
      const own = this.#withoutHead(bytes);
      machine.restore(own);
      return own;
    });
    this.#replaced(mark, { bytes: state.length, stateHash: crc32c(state) });
  }

  get applied(): number {
    return this.#applied;
  }

  /** Of the last entry that was applied. */
  get term(): number {
    return this.#appliedTerm;
  }

  /** The highest marker that was applied, or 0. */
  get moment(): number {
    return this.#moment;
  }

  /** Describes the state as it is now. */
  get mark(): SnapshotMark {
    return {
      index: this.#applied,
      term: this.#appliedTerm,
      ...markTime(this.#appliedTimeMs, this.#moment),
      membership: this.#log.membershipAt(this.#applied),
      digest: this.#digest,
    };
  }

  /** Whether a checkpoint is under way: of this state, or of one that the leader has sent. */
  get isSaving(): boolean {
    return this.#isSaving || this.#isInstalling;
  }

  /** The place of the newest checkpoint, which `stateHash` is of. */
  get hashedIndex(): number {
    return this.#checkpoint?.index ?? 0;
  }

  /** Whether a checkpoint is being written. */
  get isWriting(): boolean {
    return this.#isSaving || this.#isInstalling;
  }

  /** The size of the state when it was last saved, loaded or hashed. */
  get stateBytes(): number {
    return this.#stateBytes;
  }

  /** By the log's time of this moment, which never runs back here. */
  query(request: Uint8Array): TappedQuery {
    this.#shownTimeMs = Math.max(this.#shownTimeMs, this.#appliedTimeMs, this.#logTimeMs);
    const [index, timeMs] = [this.#applied, this.#shownTimeMs];
    const { clock, machine, shares } = this.#o;
    const beganMs = clock.monotonicMs();
    const reply = machine.query(request, index, timeMs);
    shares?.charge('query', request, clock.monotonicMs() - beganMs);
    return { epoch: this.#appliedTerm, index, timeMs, asked: { request, reply } };
  }

  /** Whether the state waits for nothing but a later time. */
  get isWorkDue(): boolean {
    // Reading the log's time also brings a leader's clock up to date.
    const times = { lastMs: this.#changedTimeMs, nowMs: this.#logTimeMs };
    return this.#applied === this.#log.last && (this.wasQuiet() || isWorkDue(this.#due, times));
  }

  /** Whether nothing has changed for so long that only another entry has the files renewed. To be asked again and again. */
  wasQuiet(): boolean {
    const nowMs = this.#o.clock.monotonicMs();
    if (this.#quiet.applied !== this.#changedIndex) this.#quiet = { applied: this.#changedIndex, sinceMs: nowMs };
    return this.#applied > 0 && nowMs - this.#quiet.sinceMs >= RENEWED_EVERY_MS;
  }

  /** The log's time of the oldest state on this disk; `undefined` where there is none. */
  get oldestMs(): number | undefined {
    return this.#o.checkpoints.oldestMs(this.#o.name);
  }

  inspect(): Inspection {
    return { applied: this.#applied, stateHash: crc32c(this.#o.machine.snapshot()) };
  }

  /** The same of this moment, hashed bit by bit while entries go on being applied. False where that can't begin now. */
  inspectInPieces(done: (inspection: Inspection) => void): boolean {
    if (this.#isWalked || this.#isInstalling) return false;
    const applied = this.#applied;
    this.#isHashing = true;
    const pieces = this.#pieces(() => done({ applied, stateHash: 0 }));
    hashInPieces(this.#o.machine, pieces, ({ hash: stateHash, bytes }) => {
      this.#isHashing = false;
      this.#stateBytes = bytes;
      done({ applied, stateHash, bytes });
    });
    return true;
  }

  /** Makes the bytes of a checkpoint at `mark` bit by bit, without saving them. Returns false if it can't begin now. */
  copyInPieces(done: (parts: readonly Uint8Array[]) => void, unsaved?: () => void): boolean {
    if (!this.#maySave) return false;
    const head = this.#log.checkpointHead?.at(this.#applied);
    const copied = (parts: readonly Uint8Array[]): void => {
      this.#isCopying = false;
      done(head === undefined ? parts : [head, ...parts]);
    };
    this.#isCopying = true;
    this.#o.guarded(() => inPieces(slicesOf(this.#o.machine), this.#pieces(unsaved), copied));
    return true;
  }

  /** Applies some of what may be. Returns whether there was anything. `ledTerm` is the term that this copy leads. */
  apply(notify: Applied, ledTerm?: number): boolean {
    if (this.#applied >= this.#log.commit) return false;
    const entries = this.#log.committedAfter(this.#applied, APPLY_ENTRIES_MAX);
    const { clock, shares } = this.#o;
    let beganMs = clock.monotonicMs();
    const untilMs = beganMs + APPLY_MS_MAX;
    for (const entry of entries) {
      const isOwn = entry.term === ledTerm;
      if (isOwn) shares?.later.enter(this.#o.number);
      else if (entry.kind !== 'command') shares?.later.forget(this.#o.number);
      const pushes = this.#applyOne(entry, notify, isOwn);
      // The command's player hasn't caused the timers that were due in its entry.
      if (isOwn) beganMs += shares?.later.leave() ?? 0;
      const endedMs = clock.monotonicMs();
      if (isOwn && entry.kind === 'command') shares?.charge('command', entry.data, endedMs - beganMs, pushes);
      if (endedMs >= untilMs) break;
      beganMs = endedMs;
    }
    return entries.length > 0;
  }

  /** The machine has done this already, before it was an entry. */
  passed(entry: Entry): void {
    const { index, term, timeMs, data } = entry;
    invariant(index === this.#applied + 1, 'entries are applied in order, without a gap');
    const moment = entry.kind === 'noop' ? momentOfEntry(entry) : 0;
    if (moment === 0) {
      this.#changedIndex = index;
      this.#changedTimeMs = timeMs;
    } else this.#reach(Math.max(moment, this.#moment));
    this.onAdvance?.();
    this.#applied = index;
    this.#knownDue = undefined;
    this.#appliedTerm = term;
    this.#appliedTimeMs = timeMs;
    this.#bytesSince += data.length + ENTRY_OVERHEAD_BYTES;
    this.listener?.passed(entry);
  }

  /** A state from the leader, as the parts of its checkpoint: durable first, then ours. Nothing is applied before it is. */
  install(mark: SnapshotMark, parts: readonly Uint8Array[]): void {
    this.#isInstalling = true;
    installInPieces({
      ...this.#walkTo(mark),
      parts,
      stateIn: (bytes) => this.#withoutHead(bytes),
      installed: (state) => {
        this.#isInstalling = false;
        this.#replaced(mark, state);
        this.#freed = mark.index;
        this.#log.installed?.(this.#o.clock.monotonicMs());
        this.#o.wake();
      },
    });
  }

  /**
   * Somebody trails too far: they are sent the state as it is now, or as a walk under way has found it. Where
   * others ask for checkpoints all the time they would never have their own turn.
   */
  provide(): void {
    if (this.#isProviding) return;
    this.#isWanted = true;
    this.takeCheckpoint();
  }

  checkpointIfDue(): void {
    const {
      clock,
      limits: { checkpointEveryMs },
    } = this.#o;
    if (this.#bytesSince === 0) return;
    const isOld =
      checkpointEveryMs !== undefined &&
      (this.#moment === 0 || this.#changedIndex > this.hashedIndex) &&
      (clock.monotonicMs() - this.#checkpointMs >= checkpointEveryMs || this.#isStale);
    if (isOld || this.#bytesSince >= this.#dueBytes) this.takeCheckpoint();
  }

  /** By the log's time, so that a node which catches up doesn't save its state all the time. Also where this process began a moment ago. */
  get #isStale(): boolean {
    const { timeMs = 0 } = this.#checkpoint ?? {};
    return timeMs > 0 && this.#appliedTimeMs - timeMs >= RENEWED_EVERY_MS;
  }

  /** Saves the state as it is now, bit by bit while entries go on being applied. False where that can't begin now. */
  takeCheckpoint(): boolean {
    if (!this.#maySave || this.#applied === 0) return false;
    const { clock, journal, limits, number } = this.#o;
    const { mark } = this;
    // The journal keeps what the checkpoint before needs: if the newest turns out damaged, that one
    // and the entries after it still give the same state.
    const before = this.#checkpoint;
    this.#o.auditLog?.(markOf(COVERED, mark.index, mark.timeMs));
    this.#isSaving = true;
    this.#bytesSince = 0;
    this.#checkpointMs = clock.monotonicMs();
    if (this.#checkpointMs - this.#renewedMs >= RENEWED_EVERY_MS) {
      this.#renewedMs = this.#checkpointMs;
      journal.renew();
    }
    walkToCheckpoint({
      ...this.#walkTo(mark),
      head: this.#log.checkpointHead?.at(mark.index),
      walked: (walked) => this.#walked(walked),
      saved: () => {
        this.#isSaving = false;
        // A state from the leader may have overtaken this one.
        if (this.#checkpoint === undefined || !isSamePlace(this.#checkpoint, mark)) return;
        if (before !== undefined) {
          journal.compact(number, before);
          this.#freed = before.index;
        }
        this.#log.compact(mark, Math.max(0, mark.index - limits.trailingEntries));
      },
    });
    return true;
  }

  /**
   * A checkpoint frees what was applied at the one before. What is left then waits for its commit, perhaps
   * for ever: where a majority is gone, or this member was let go before it heard of that.
   */
  relieveJournal(): void {
    if (this.#freed < this.#applied) {
      this.takeCheckpoint();
    } else if (!this.#isInstalling) {
      this.#log.rewriteUncommitted?.();
      this.#o.wake();
    }
  }

  get #logTimeMs(): number {
    const { clock } = this.#o;
    return this.#log.timeMs(clock.wallMs(), clock.monotonicMs());
  }

  /** A state bears one walk over it at a time. */
  get #isWalked(): boolean {
    return this.#isSaving || this.#isHashing || this.#isCopying;
  }

  get #maySave(): boolean {
    return !this.#isWalked && !this.#isInstalling && this.#o.clock.monotonicMs() >= this.#restsUntilMs;
  }

  /** Returns the pushes of a command. */
  #applyOne(entry: Entry, notify: Applied, isOwn: boolean): readonly Notice[] | undefined {
    const { index, timeMs, data } = entry;
    let pushes: readonly Notice[] | undefined;
    this.passed(entry);
    if (entry.kind === 'command') {
      const { machine } = this.#o;
      const applied = machine.apply({ index, term: entry.term, timeMs, command: data, isOwn });
      const { reply, notices, hasNewCode, needsCheckpoint } = applied;
      if (needsCheckpoint === true) this.#bytesSince += this.#dueBytes;
      if (hasNewCode === true) this.#bytesSince += this.#bytesBetweenCheckpoints(this.#stateBytes) / PUBLISHES_MAX;
      this.#digest = digestWith(this.#digest, reply);
      notify(entry, notices, reply);
      pushes = notices;
    } else {
      notify(entry, [], undefined);
    }
    if (this.#log.noteDigest === undefined) return pushes;
    if (index % DIGEST_EVERY === 0) this.#log.noteDigest('replies', { index, value: this.#digest });
    if (isHashPlace(index, this.#stateBytes, this.#hashPlaces)) this.#hashState(index);
    return pushes;
  }

  /** Left out while the state is walked already: the others compare theirs without this one. */
  #hashState(index: number): void {
    if (this.#isWalked || this.#isInstalling) return;
    this.#isHashing = true;
    hashInPieces(this.#o.machine, this.#pieces(), ({ hash, bytes }) => {
      this.#isHashing = false;
      this.#stateBytes = bytes;
      this.#log.noteDigest?.('state', { index, value: hash });
    });
  }

  /** The machine's state is that of the mark. */
  #replaced(mark: SnapshotMark, state: Pick<HashedSnapshot, 'bytes' | 'stateHash'>): void {
    this.#reach(momentOfState(mark));
    this.onAdvance?.();
    this.#applied = mark.index;
    this.#changedIndex = mark.index;
    this.#changedTimeMs = mark.timeMs;
    this.#knownDue = undefined;
    this.#appliedTerm = mark.term;
    this.#appliedTimeMs = mark.timeMs;
    this.#digest = mark.digest;
    this.#bytesSince = 0;
    this.#isKnownAt(mark, state);
    this.listener?.replaced(mark);
    this.#o.auditLog?.(markOf(RESUMED, mark.index, mark.timeMs));
  }

  #reach(moment: number): void {
    this.#moment = moment;
    this.#o.moment?.reach(moment);
  }

  #isKnownAt(mark: SnapshotMark, { bytes, stateHash }: Pick<HashedSnapshot, 'bytes' | 'stateHash'>): void {
    this.#checkpoint = mark;
    this.stateHash = stateHash;
    this.#stateBytes = bytes;
    this.#dueBytes = this.#dueAfter(bytes);
  }

  #dueAfter(stateBytes: number): number {
    const rank = Math.max(0, this.#log.membership.incoming.indexOf(this.#o.self));
    return this.#bytesBetweenCheckpoints(stateBytes) * (1 + STAGGER * rank);
  }

  #bytesBetweenCheckpoints(stateBytes: number): number {
    return Math.max(this.#o.limits.checkpointBytesMin, stateBytes);
  }

  #walkTo(mark: SnapshotMark): Walk {
    const { checkpoints, machine, name: group } = this.#o;
    return { ...this.#pieces(), checkpoints, machine, group, mark };
  }

  /** If a studio's `save` fails, the walk ends with `failed`, and the log goes on. The machine reports the error. */
  #pieces(failed?: () => void): PieceOptions {
    const { clock, guarded, limits } = this.#o;
    const unsaved = (): void => {
      this.#isSaving = this.#isHashing = this.#isCopying = false;
      this.#restsUntilMs = clock.monotonicMs() + UNSAVED_REST_MS;
      failed?.();
    };
    return { clock, guarded, pieceMs: limits.pieceMs, unsaved };
  }

  #withoutHead(bytes: Uint8Array): Uint8Array {
    return this.#log.checkpointHead?.without(bytes) ?? bytes;
  }

  #walked(walked: HashedSnapshot): void {
    const { mark, parts } = walked;
    const isWanted = this.#isWanted;
    this.#isWanted = false;
    if (this.#checkpoint !== undefined && isBefore(mark, this.#checkpoint)) return;
    this.#isKnownAt(mark, walked);
    if (!isWanted) return;
    this.#isProviding = true;
    inPieces(joined(parts), this.#walkTo(mark), (state) => {
      this.#isProviding = false;
      this.#log.provideSnapshot?.({ ...mark, state });
      this.#o.wake();
    });
  }
}

/** What the replies to all commands add up to, with one more: equal wherever they were the same. */
export function digestWith(digest: number, reply: Uint8Array): number {
  return crc32c(reply, 0, reply.length, digest ^ reply.length);
}

function isSamePlace(a: SnapshotMark, b: SnapshotMark): boolean {
  return a.term === b.term && a.index === b.index;
}

function isBefore(a: SnapshotMark, b: SnapshotMark): boolean {
  return a.term < b.term || (a.term === b.term && a.index < b.index);
}

// The entry that does nothing but carry the time: due work of a log is done by the log itself. It is a command of a
// service that no feature has: every release does what is due before it refuses the call, and all of them refuse it
// alike.

/** Appended with a heartbeat when something is due, and no command is on its way that would bring the time along. */
export const TIME_ENTRY: Uint8Array = encodeCommand({ ...OF_A_SERVICE, call: 'time', args: new Uint8Array(0) });

/** `lastMs`: the time of the last applied entry. `nowMs`: the log's time of this moment. */
export function isWorkDue(
  machine: Pick<StateMachine, 'dueMs'>,
  { lastMs, nowMs }: { readonly lastMs: number; readonly nowMs: number },
): boolean {
  const dueMs = machine.dueMs?.(lastMs);
  return dueMs !== undefined && dueMs <= nowMs;
}
