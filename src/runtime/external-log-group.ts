// A replicated group whose log is kept by others, such as a studio's etcd: its front, and the loop that drives its parts.
//
// `services/global-node` opens one where the topology says so; what `raft-group` is to the embedded log. The state, its
// checkpoints and the answers to repeated commands stay here, in `applied-state` and the state machine. `external-log` says
// who leads and writes to the log, `external-log-reader` reads it.
// 1. A caller is answered after their command is in the log and applied. Where it may be in the log and another leads by
//    now, they get `uncertain`.
// 2. A read looks at the head after it was asked, and waits until all up to there is applied.
import { CorruptionError, InvalidInputError } from '../base/errors.ts';
import type { NodeId } from '../base/id.ts';
import type { Entry, Snapshot } from '../protocols/raft/messages.ts';
import type { Reconfigured } from '../protocols/raft/reconfiguration.ts';
import type { TakenOver } from '../protocols/raft/rescue.ts';
import type { Transferred } from '../protocols/raft/transfer.ts';
import type { Notice } from '../protocols/state-machine.ts';
import type { ReadBound } from '../wire/calls/levels.ts';
import type { GroupAnswer } from '../wire/peers/peer.ts';
import type { GroupStatus } from '../wire/status/status.ts';
import { Admission } from './admission.ts';
import { AppliedState, type AppliedStateOptions, GROUP_LIMITS, type StateLimits, TIME_ENTRY } from './applied-state.ts';
import type { BackedLog } from './backed-log.ts';
import { ConfirmedReads } from './confirmed-reads.ts';
import type { Inspection, OperatedGroup, ReadPlace, RuledLog } from './group.ts';
import { BUSY, WaitingAnswers, WaitingCalls } from './external-log-calls.ts';
import { ExternalLogAppends, ExternalLogHead } from './external-log.ts';
import { MemberProgress } from './external-log-members.ts';
import {
  decodeWord,
  encodeWord,
  type ExternalLogMessage,
  ExternalLogReader,
  StateTransfers,
} from './external-log-reader.ts';
import { RulesBarrier, type WaitingCall } from './rules-barrier.ts';
import { pauseFor } from './in-pieces.ts';
import type { CommandLog, Tap } from './ports.ts';
import { EntryQueue } from './state-log.ts';
import type { Troubles } from './troubles.ts';
import { WakeLoop } from './wake-loop.ts';

const TICK_MS = 50;
const LEAVE_MS_MAX = 400;
/** Longer batches are read where they are kept: a word shall not hold up a link. */
const TOLD_BYTES_MAX: number = 64 * 1024;

type Answer = (answer: GroupAnswer) => void;

export interface ExternalLogGroupOptions extends Omit<
  AppliedStateOptions,
  'wake' | 'guarded' | 'journal' | 'limits' | 'log'
> {
  /** As they are at each moment: nodes are replaced. */
  readonly members: readonly NodeId[];
  /** The members that the group is changing to. They follow the log too, and lead it if no member does. */
  readonly wanted?: readonly NodeId[] | undefined;
  readonly log: CommandLog;
  readonly restored: Snapshot | undefined;
  readonly limits?: StateLimits;
  readonly connected: (member: NodeId) => boolean;
  /** Whether this node lacks the code that a command brings into force. The member stops before it, until it has that. */
  readonly lacksCode?: (command: Uint8Array) => boolean;
  readonly send: (to: NodeId, body: Uint8Array) => void;
  readonly onNotices: (notices: readonly Notice[]) => void;
  readonly onElected: (group: number, epoch: number) => void;
  readonly fail: (cause: unknown) => void;
  readonly troubles: Pick<Troubles, 'report' | 'end'>;
  readonly tap?: Tap | undefined;
}

export class ExternalLogGroup implements OperatedGroup, RuledLog {
  readonly name: string;
  readonly number: number;
  readonly #o: ExternalLogGroupOptions;
  readonly #entries: EntryQueue;
  readonly #state: AppliedState;
  readonly #states: StateTransfers;
  readonly #rulesBarrier: RulesBarrier;
  readonly #admission: Admission;
  readonly #loop: WakeLoop;
  readonly #calls = new WaitingCalls();
  readonly #confirmedReads: ConfirmedReads;
  readonly #answers: WaitingAnswers;
  readonly #head: ExternalLogHead;
  readonly #appends: ExternalLogAppends;
  readonly #looks: ExternalLogReader;
  readonly #standings: MemberProgress;

  constructor(options: ExternalLogGroupOptions) {
    this.#o = options;
    this.name = options.name;
    this.number = options.number;
    const { clock, machine, restored } = options;
    this.#loop = new WakeLoop({
      clock,
      turn: () => this.#turn(),
      turned: () => {},
      dueMs: () => clock.monotonicMs() + TICK_MS,
      due: () => this.#tick(),
      fail: options.fail,
    });
    const membership = {
      get incoming() {
        return options.members;
      },
      outgoing: [],
      learners: [],
      retiring: [],
    };
    this.#entries = new EntryQueue(restored, { membership, provided: (state) => this.#states.provided(state) });
    const guarded = (work: () => void): void => this.#loop.guarded(work);
    const journal = { compact: (): void => {}, renew: (): void => {} };
    this.#state = new AppliedState(
      {
        ...options,
        limits: options.limits ?? GROUP_LIMITS,
        journal,
        log: this.#entries,
        guarded,
        wake: () => this.#loop.wake(),
      },
      restored,
    );
    this.#states = new StateTransfers({
      membership,
      say: (to, word) => this.#say(to, word),
      wanted: () => this.#state.provide(),
      arrived: (state) => this.#install(state),
    });
    this.#rulesBarrier = new RulesBarrier(machine);
    this.#confirmedReads = new ConfirmedReads({
      ...options,
      guarded,
      state: this.#state,
      rulesBarrier: this.#rulesBarrier,
      group: this,
    });
    this.#admission = new Admission({
      clock,
      applied: () => this.#state.applied,
      applicable: () => this.#entries.commit,
    });
    this.#standings = new MemberProgress(options);
    this.#answers = new WaitingAnswers(this.name, clock, options.troubles);
    this.#head = this.#openHead();
    this.#appends = this.#openAppends();
    this.#looks = this.#openLooks();
  }

  start(): void {
    this.#loop.begin();
  }

  backedLog(): BackedLog {
    return {
      number: this.number,
      name: this.name,
      state: this.#state,
      machine: this.#o.machine,
      // A member takes the lead only once it has applied the whole log.
      leads: () => this.#head.leads > 0,
      committed: () => this.#state.applied,
      appendMarker: () => {
        this.#appends.markIfDue();
        this.#loop.wake();
      },
    };
  }

  /** Lets another member lead at once; resolves when that is written down, or could not be in time. */
  async leave(): Promise<void> {
    const { clock, connected, members, self } = this.#o;
    const next = members.find((member) => member !== self && connected(member)) ?? 0;
    await Promise.race([this.#head.handOver(next, true), pauseFor(clock, LEAVE_MS_MAX)]);
    this.#loop.stop();
  }

  /** Hears, says and answers nothing any more. Who waits is not told what became of it. */
  close(): void {
    this.#loop.stop();
    this.#calls.deposed(0, this.#head.moved);
    for (const { answer } of this.#calls.takeReads()) answer(BUSY);
    this.#confirmedReads.refuseAll();
    this.#rulesBarrier.refuseAll();
  }

  propose(command: Uint8Array, answer: Answer): void {
    if (this.#head.leads === 0) return answer(this.#head.moved);
    if (this.#answers.isAway('write')) return answer(BUSY);
    if (this.#rulesBarrier.holdsBack(command, 'command')) {
      return this.#wait({ request: command, answer, askAgain: () => this.propose(command, answer) });
    }
    const admitted = this.#admission.admit(command, answer);
    if (admitted === undefined) return;
    this.#calls.command({ body: command, answer: admitted.answer });
    this.#loop.wake();
  }

  query(request: Uint8Array, answer: Answer, at: ReadPlace | ReadBound = 'leader'): void {
    // Nobody can take the lead of a log that takes no writes. Any member may read, since each read looks at the head.
    const isServed = this.#head.leads > 0 || at === 'here' || this.#answers.isAway('write');
    if (!isServed) return answer(this.#head.moved);
    if (this.#answers.isAway('read') || this.#looks.awaitsCode) return answer(BUSY);
    this.#calls.read({ body: request, answer });
    this.#loop.wake();
  }

  /** Takes a checkpoint now, unless one is under way. */
  save(): void {
    this.#loop.guarded(() => this.#state.takeCheckpoint());
  }

  transfer(to: NodeId): Transferred {
    if (this.#head.leads === 0) return { kind: 'not-leader', leader: this.#head.leader };
    if (to === this.#o.self) return { kind: 'refused', cause: 'leads-already' };
    if (!this.#o.members.includes(to)) return { kind: 'refused', cause: 'no-voter' };
    void this.#head.handOver(to, false);
    return { kind: 'begun' };
  }

  voters(): readonly NodeId[] {
    return this.#o.members;
  }

  /** Returns the nodes that must save the state before `wanted` may become the members. Ask only the leader. */
  awaitedMembers(): readonly NodeId[] {
    return this.#standings.awaited(this.#head.leads, this.#state.applied);
  }

  /** Whether a checkpoint is still being written. */
  get isSaving(): boolean {
    return this.#state.isSaving;
  }

  /** Members only read the log: who they are is the topology's business. */
  reconfigure(): Reconfigured {
    return { kind: 'unchanged' };
  }

  /** Its log is kept elsewhere, and needs no majority of members. */
  takeOver(): TakenOver {
    return { kind: 'refused', cause: 'has-majority' };
  }

  changeRules(): boolean {
    const { leads } = this.#head;
    const isUnderWay =
      leads > 0 && this.#rulesBarrier.appendIn(leads, (command, answer) => this.#enter(command, answer));
    if (isUnderWay) this.#loop.wake();
    return isUnderWay;
  }

  /** Until the rules have changed. */
  #wait(call: WaitingCall): void {
    this.#rulesBarrier.wait(call, this.changeRules());
  }

  inspect(): Inspection {
    return this.#state.inspect();
  }

  inspectInPieces(done: (inspection: Inspection) => void): boolean {
    return this.#state.inspectInPieces(done);
  }

  onAdvance(listener: (() => void) | undefined): void {
    this.#state.onAdvance = listener;
  }

  read(request: Uint8Array): Uint8Array {
    return this.#state.query(request).asked.reply;
  }

  /** A word of another member. */
  receive(from: NodeId, body: Uint8Array): void {
    if (!this.#loop.isOn) return;
    try {
      const word = decodeWord(body);
      if (word.kind === 'news') this.#looks.news();
      else if (word.kind === 'appended') this.#looks.heard(word);
      else if (word.kind === 'stands') this.#standings.heard(from, word);
      else if (word.kind === 'left') this.#head.leftBy(from);
      else if (word.kind === 'save') this.#saveFrom(word.index);
      else this.#loop.guarded(() => this.#states.heard(from, word));
      this.#loop.wake();
    } catch (cause) {
      // Of a member that still keeps this log by itself. What a word can't tell, the log does.
      if (!(cause instanceof InvalidInputError || cause instanceof CorruptionError)) throw cause;
    }
  }

  status(): GroupStatus {
    const { last } = this.#entries;
    const { known, leader, leads } = this.#head;
    return {
      group: this.name,
      role: leads > 0 ? 'leader' : 'follower',
      term: known.epoch,
      leader,
      commit: last,
      decided: Math.max(last, known.last),
      applied: this.#state.applied,
      last,
      snapshot: this.#entries.saved,
      stateHash: this.#state.stateHash,
      hashedIndex: this.#state.hashedIndex,
      stateBytes: this.#state.stateBytes,
      oldestMs: this.#state.oldestMs,
      waiting: this.#calls.waiting + this.#confirmedReads.waiting,
      reads: this.#confirmedReads.served,
      members: leads > 0 ? this.#standings.status(last) : [],
    };
  }

  #openHead(): ExternalLogHead {
    const standings = this.#standings;
    const { clock, connected, log, self } = this.#o;
    return new ExternalLogHead({
      self,
      get members() {
        return standings.holders;
      },
      log,
      answers: this.#answers,
      clock,
      connected,
      isStopped: () => this.#loop.isStopped,
      overtaken: () => this.#looks.news(),
      elected: (epoch) => {
        this.#notifyOthers({ kind: 'news' });
        this.#o.onElected(this.number, epoch);
        this.#loop.wake();
      },
      handedOver: () => this.#notifyOthers({ kind: 'news' }),
      deposed: () => this.#calls.deposed(this.#entries.last, this.#head.moved),
    });
  }

  #openAppends(): ExternalLogAppends {
    const { clock, moment } = this.#o;
    return new ExternalLogAppends({
      moment,
      answers: this.#answers,
      calls: this.#calls,
      clock,
      head: this.#head,
      isStopped: () => this.#loop.isStopped,
      timeMs: () => this.#entries.timeMs(clock.wallMs()),
      appended: (entries, head, batch) => {
        this.#loop.guarded(() => this.#entries.push(entries));
        this.#notifyOthers(batch.length <= TOLD_BYTES_MAX ? { kind: 'appended', head, batch } : { kind: 'news' });
      },
    });
  }

  #openLooks(): ExternalLogReader {
    const { clock, log } = this.#o;
    return new ExternalLogReader({
      group: this.name,
      answers: this.#answers,
      calls: this.#calls,
      clock,
      entries: this.#entries,
      head: this.#head,
      log,
      loop: this.#loop,
      isEarly: ({ data }) => this.#o.lacksCode?.(data) === true,
      forgotten: () => this.#states.want(this.#head.leader),
      followed: () => this.#tellStanding(),
    });
  }

  #apply(): void {
    this.#state.apply((entry, notices, reply) => {
      this.#tap(entry, reply);
      // As in `raft-group.ts`: an earlier leader may have told the others.
      if (entry.term === this.#head.leads && notices.length > 0) this.#o.onNotices(notices);
      this.#calls.applied(entry, reply);
    }, this.#head.leads);
  }

  #turn(): boolean {
    this.#admission.measure(() => this.#apply());
    this.#state.checkpointIfDue();
    this.#serveReads();
    this.#rulesBarrier.askAgain();
    if (this.#head.leads > 0 && this.#appends.isDue && this.#head.mayChange) void this.#append();
    this.#looks.lookIfDue();
    return this.#state.applied < this.#entries.commit;
  }

  #tick(): void {
    if (this.#answers.isAway('write')) this.#rulesBarrier.refuseAll();
    if (this.#head.leads > 0) {
      this.changeRules();
      // An engine that is away is tried by what harms nobody.
      const isDue = this.#state.isWorkDue || this.#answers.isAway('write');
      if (isDue && !this.#calls.hasCommands && this.#head.mayChange) this.#enter(TIME_ENTRY);
      this.#appends.markIfDue();
      this.#askToSave();
    } else {
      this.#head.leadIfDue(this.#state.applied);
    }
    this.#loop.run();
  }

  #enter(body: Uint8Array, answer: Answer = () => {}): boolean {
    this.#calls.command({ body, answer });
    return true;
  }

  async #append(): Promise<void> {
    await this.#appends.append();
    this.#loop.wake();
  }

  #askToSave(): void {
    const { connected, self } = this.#o;
    const { nodes, index } = this.#standings.unsaved(this.#head.leads, this.#state.applied);
    for (const node of nodes) {
      if (node === self) this.#saveFrom(index);
      else if (connected(node)) this.#say(node, { kind: 'save', index });
    }
  }

  #saveFrom(index: number): void {
    if (this.#entries.saved < index && this.#state.applied >= index) this.save();
  }

  #install({ state, ...mark }: Snapshot): void {
    // Meanwhile the log may have told what was missing.
    if (mark.index <= this.#entries.last) return;
    this.#entries.reset(mark);
    this.#state.install(mark, [state]);
  }

  #serveReads(): void {
    for (const { body, answer } of this.#calls.ready(this.#state.applied)) {
      this.#confirmedReads.offer(body, answer);
    }
  }

  #tap({ index, term: epoch, timeMs, data: command }: Entry, reply: Uint8Array | undefined): void {
    const applied = reply === undefined ? undefined : { command, reply };
    this.#o.tap?.(this.name, { epoch, index, timeMs, applied });
  }

  #tellStanding(): void {
    const { leader, leads } = this.#head;
    const standing = this.#standings.own(this.#state.applied, this.#entries.saved);
    this.#standings.heard(this.#o.self, standing);
    if (leads > 0) void this.#forget();
    else if (leader !== undefined && leader !== this.#o.self) this.#say(leader, { kind: 'stands', ...standing });
  }

  async #forget(): Promise<void> {
    const upTo = this.#standings.toForget();
    if (upTo !== undefined && (await this.#o.log.trim(upTo)).kind === 'done') this.#standings.forgotten(upTo);
  }

  #notifyOthers(word: ExternalLogMessage): void {
    for (const member of this.#standings.holders) if (member !== this.#o.self) this.#say(member, word);
  }

  #say(to: NodeId, word: ExternalLogMessage): void {
    this.#o.send(to, encodeWord(word));
  }
}
