// A replicated group on the embedded Raft: who waits for what, and for which entry.
//
// `group-loop.ts` owns the groups of a process and moves them; `services` sees only `Group`. The order of a
// turn is there; here is what one group does when its turn comes. Its state is `applied-state.ts`.
// Invariants: a caller is answered once; `answered` only after the entry is committed, hence durable on a
// majority, and applied.
import { renewedMap } from '../base/renewed-map.ts';
import { CorruptionError } from '../base/errors.ts';
import type { NodeId } from '../base/id.ts';
import type { Entry, Snapshot } from '../protocols/raft/messages.ts';
import type { Effects } from '../protocols/raft/effects.ts';
import type { Proposed, RaftNode, RaftStatus } from '../protocols/raft/node.ts';
import type { Reconfigured } from '../protocols/raft/reconfiguration.ts';
import type { TakenOver } from '../protocols/raft/rescue.ts';
import type { Transferred } from '../protocols/raft/transfer.ts';
import type { Notice } from '../protocols/state-machine.ts';
import type { ReadBound } from '../wire/calls/levels.ts';
import type { GroupAnswer } from '../wire/peers/peer.ts';
import type { GroupStatus, MemberStatus } from '../wire/status/status.ts';
import { Admission, type AdmissionLimits } from './admission.ts';
import { AppliedState, type AppliedStateOptions, TIME_ENTRY } from './applied-state.ts';
import { ApplyBursts } from './apply-bursts.ts';
import type { BackedLog } from './backed-log.ts';
import { ConfirmedReads } from './confirmed-reads.ts';
import type { Inspection, OperatedGroup, ReadPlace, RuledLog } from './group.ts';
import { LogMarkers } from './log-markers.ts';
import { NextRound } from './next-round.ts';
import type { Tap } from './ports.ts';
import { lostCommitsText, wentBackText } from './troubles.ts';
import { RulesBarrier, type WaitingCall } from './rules-barrier.ts';

const RETRY_AFTER_MS = 50;

type Answer = (answer: GroupAnswer) => void;

interface Proposal {
  readonly term: number;
  readonly answer: Answer;
}

export interface RaftGroupOptions extends Omit<AppliedStateOptions, 'wake' | 'log'> {
  readonly node: RaftNode;
  readonly limits: AppliedStateOptions['limits'] & AdmissionLimits;
  /** Tells the loop that this group has something to do. */
  readonly wake: (group: RaftGroup) => void;
  readonly notify: (notices: readonly Notice[]) => void;
  readonly tap?: Tap | undefined;
  /** This copy's folder is older than it was, or it is level again: a sentence for operators. */
  readonly wentBack: (about: string, text: string) => void;
}

export class RaftGroup implements OperatedGroup, RuledLog {
  readonly name: string;
  readonly number: number;
  readonly node: RaftNode;
  readonly #options: RaftGroupOptions;
  readonly #state: AppliedState;
  readonly #rulesBarrier: RulesBarrier;
  readonly #markers: LogMarkers | undefined;
  readonly #admission: Admission;
  readonly #nextRound: NextRound;
  readonly #confirmedReads: ConfirmedReads;
  #proposals: Map<number, Proposal> = new Map();
  readonly #bursts: ApplyBursts;
  readonly #reads: Map<number, { readonly request: Uint8Array; readonly answer: Answer }> = new Map();
  /** Confirmed reads, by the index that must be applied first, in rising order. */
  #confirmed: { readonly ticket: number; readonly index: number }[] = [];
  #nextTicket = 1;
  /** What was last told of a folder that went back in time. */
  #reportedBack = '';

  constructor(options: RaftGroupOptions, restored: Snapshot | undefined) {
    this.#options = options;
    this.name = options.name;
    this.number = options.number;
    this.node = options.node;
    const wake = (): void => options.wake(this);
    this.#state = new AppliedState({ ...options, log: options.node, wake }, restored);
    this.#bursts = new ApplyBursts(options.clock, wake);
    this.#rulesBarrier = new RulesBarrier(options.machine);
    const { clock, guarded, limits, moment } = options;
    this.#markers = moment && new LogMarkers(moment, (marker) => this.node.mark(marker, clock.wallMs()));
    this.#admission = new Admission({ clock, limits, applied: () => this.applied, applicable: () => this.node.commit });
    this.#nextRound = new NextRound(clock, guarded);
    this.#confirmedReads = new ConfirmedReads({
      ...options,
      guarded,
      state: this.#state,
      rulesBarrier: this.#rulesBarrier,
      group: this,
    });
  }

  get applied(): number {
    return this.#state.applied;
  }

  backedLog(): BackedLog {
    return {
      number: this.number,
      name: this.name,
      state: this.#state,
      machine: this.#options.machine,
      leads: () => this.isLeader && this.#state.term === this.node.term,
      committed: () => this.applied,
      appendMarker: () => {
        this.#markers?.tick(this.node.term);
        this.#options.wake(this);
      },
    };
  }

  get isLeader(): boolean {
    return this.node.role === 'leader';
  }

  /** Whether a checkpoint is still being written. */
  get isSaving(): boolean {
    return this.#state.isSaving;
  }

  propose(command: Uint8Array, answer: Answer): void {
    this.#nextRound.join(() => this.#propose(command, answer));
  }

  #propose(command: Uint8Array, answer: Answer): void {
    if (!this.isLeader) return answer(this.#moved());
    if (this.#rulesBarrier.holdsBack(command, 'command')) {
      return this.#wait({ request: command, answer, askAgain: () => this.#propose(command, answer) });
    }
    const admitted = this.#admission.admit(command, answer);
    if (admitted !== undefined) this.#append(command, admitted.answer);
  }

  #append(command: Uint8Array, answer: Answer): void {
    const proposed = this.#appendMarked(command);
    if (proposed.kind === 'not-leader') {
      answer(this.#moved());
    } else if (proposed.kind === 'busy') {
      answer({ kind: 'unavailable', retryAfterMs: RETRY_AFTER_MS });
    } else {
      this.#proposals.set(proposed.index, { term: proposed.term, answer });
      this.#options.wake(this);
    }
  }

  #appendMarked(command: Uint8Array): Proposed {
    this.#markers?.appendIfDue(this.node.term);
    return this.node.propose(command, this.#options.clock.wallMs());
  }

  query(request: Uint8Array, answer: Answer, at: ReadPlace | ReadBound = 'leader'): void {
    if (!this.isLeader && (at !== 'here' || this.node.leader === undefined)) {
      answer(this.#moved());
      return;
    }
    const ticket = this.#nextTicket++;
    if (!this.node.read(ticket, this.#options.clock.monotonicMs())) {
      answer({ kind: 'unavailable', retryAfterMs: RETRY_AFTER_MS });
      return;
    }
    this.#reads.set(ticket, { request, answer });
    this.#options.wake(this);
  }

  transfer(to: NodeId): Transferred {
    const transferred = this.node.transferTo(to, this.#options.clock.monotonicMs());
    this.#options.wake(this);
    return transferred;
  }

  voters(): readonly NodeId[] {
    const { incoming, outgoing } = this.node.membership;
    return outgoing.length === 0 ? incoming : [];
  }

  reconfigure(voters: readonly NodeId[]): Reconfigured {
    this.#markers?.appendIfDue(this.node.term);
    const reconfigured = this.node.reconfigure(voters, this.#options.clock.monotonicMs());
    this.#options.wake(this);
    return reconfigured;
  }

  takeOver(lost: readonly NodeId[]): TakenOver {
    const takenOver = this.node.takeOver(lost, this.#options.clock.monotonicMs());
    this.#options.wake(this);
    return takenOver;
  }

  inspect(): Inspection {
    return this.#state.inspect();
  }

  inspectInPieces(done: (inspection: Inspection) => void): boolean {
    if (!this.isLeader) this.#options.guarded(() => this.#bursts.finish(this, () => this.#apply(undefined)));
    return this.#state.inspectInPieces(done);
  }

  onAdvance(listener: (() => void) | undefined): void {
    this.#state.onAdvance = listener;
  }

  read(request: Uint8Array): Uint8Array {
    return this.#state.query(request).asked.reply;
  }

  /** Time passed: the leader enters it into the log where the state has waited for it. */
  tick(nowMs: number): void {
    this.#proposals = renewedMap(this.#proposals);
    this.node.tick(nowMs);
    if (!this.isLeader) return;
    this.changeRules();
    if (this.#state.isWorkDue) this.#appendMarked(TIME_ENTRY);
    else this.#markers?.tick(this.node.term);
  }

  changeRules(): boolean {
    if (!this.isLeader) return false;
    const { term } = this.node;
    const isUnderWay = this.#rulesBarrier.appendIn(term, (command, answer) => {
      const proposed = this.#appendMarked(command);
      if (proposed.kind !== 'appended') return false;
      this.#proposals.set(proposed.index, { term, answer });
      return true;
    });
    if (isUnderWay) this.#options.wake(this);
    return isUnderWay;
  }

  /** Until the rules have changed. */
  #wait(call: WaitingCall): void {
    this.#rulesBarrier.wait(call, this.changeRules());
  }

  /** Takes a checkpoint now, unless one is under way. */
  save(): void {
    this.#state.takeCheckpoint();
  }

  /** It is taken out of the loop: nobody is answered here any more. */
  closed(): void {
    this.#nextRound.awaits(0);
    this.#abandonProposals();
    for (const ticket of [...this.#reads.keys()]) this.#refuseRead(ticket);
    this.#confirmed = [];
    this.#confirmedReads.refuseAll();
    this.#rulesBarrier.refuseAll();
  }

  /** This group's oldest entries keep old journal segments on disk: sets them free. */
  relieveJournal(): void {
    this.#state.relieveJournal();
  }

  /**
   * Applies, reads and answers what the effects allow. True when more remains to be applied. Throws
   * `CorruptionError` when a majority has another state than this copy.
   */
  settle(effects: Effects): boolean {
    if (effects.divergedAt !== undefined && this.node.isCommitLost) throw lostCommits(this.name, this.node.commit);
    if (effects.divergedAt !== undefined) throw diverged(this.name, effects.divergedAt);
    if (effects.deposed) this.#abandonProposals();
    this.#reportRollback();
    for (const read of effects.reads) {
      if (read.index === undefined) this.#refuseRead(read.ticket);
      else this.#confirmed.push({ ticket: read.ticket, index: read.index });
    }
    if (effects.install !== undefined) {
      const { state, ...mark } = effects.install;
      this.#state.install(mark, [state]);
    }
    // What an earlier leader committed it may have told already: players are told at most once.
    const term = this.isLeader ? this.node.term : undefined;
    const isAwaited = this.isLeader || this.#reads.size + this.#proposals.size > 0;
    const mayApply = isAwaited || !this.#bursts.holdsBack(this.applied, this.node.commit);
    if (mayApply && this.applied < this.node.commit) this.#admission.measure(() => this.#apply(term));
    this.#serveReads();
    if (effects.snapshotWanted) this.#state.provide();
    this.#state.checkpointIfDue();
    this.#rulesBarrier.askAgain();
    this.#nextRound.awaits(this.isLeader ? this.node.last - this.node.commit : 0);
    return mayApply && this.applied < this.node.commit;
  }

  status(): GroupStatus {
    const raft = this.node.status;
    return {
      group: this.name,
      role: this.#roleShown(raft),
      term: raft.term,
      leader: raft.leader,
      commit: raft.commit,
      decided: raft.decided,
      applied: this.applied,
      last: raft.last,
      lastTerm: this.node.lastTerm,
      lastTimeMs: this.node.lastTimeMs,
      snapshot: raft.snapshot.index,
      stateHash: this.#state.stateHash,
      hashedIndex: this.#state.hashedIndex,
      stateBytes: this.#state.stateBytes,
      oldestMs: this.#state.oldestMs,
      waiting: this.#proposals.size + this.#reads.size + this.#confirmedReads.waiting,
      reads: this.#confirmedReads.served,
      members: this.#members(raft),
    };
  }

  /** `term`: the one that this copy leads. */
  #apply(term: number | undefined): boolean {
    const hasApplied = this.#state.apply((entry, notices, reply) => {
      this.#tap(entry, reply);
      if (entry.term === term && notices.length > 0) this.#options.notify(notices);
      this.#answer(entry, reply);
    }, term);
    this.node.noteApplied(this.applied);
    return hasApplied;
  }

  #reportRollback(): void {
    const { wentBack, isHealing } = this.node;
    if (wentBack === undefined) return;
    const text = wentBackText(this.name, wentBack, isHealing);
    if (text === this.#reportedBack) return;
    this.#reportedBack = text;
    this.#options.wentBack(`group ${this.name}`, text);
  }

  #moved(): GroupAnswer {
    return { kind: 'moved', leader: this.node.leader, term: this.node.term };
  }

  #roleShown({ role, membership, healUntil }: RaftStatus): GroupStatus['role'] {
    if (healUntil > 0) return 'healing';
    if (membership.learners.includes(this.#options.self)) return 'learner';
    return role === 'pre-candidate' ? 'candidate' : role;
  }

  #members(raft: RaftStatus): MemberStatus[] {
    if (raft.role !== 'leader') return [];
    const self: MemberStatus = {
      node: this.#options.self,
      match: raft.durable,
      lag: raft.last - raft.durable,
      state: 'self',
    };
    const others = raft.members.map(({ node, match, state }) => ({
      node,
      match,
      lag: raft.last - match,
      state,
    }));
    const lost = raft.lost.map((node) => ({ node, match: 0, lag: raft.last, state: 'lost' as const }));
    return [self, ...others, ...lost].sort((a, b) => a.node - b.node);
  }

  #tap({ index, term: epoch, timeMs, data: command }: Entry, reply: Uint8Array | undefined): void {
    const { tap } = this.#options;
    if (tap === undefined) return;
    const applied = reply === undefined ? undefined : { command, reply };
    tap(this.name, { epoch, index, timeMs, applied });
  }

  #answer({ index, term }: Entry, reply: Uint8Array | undefined): void {
    const waiting = this.#proposals.get(index);
    if (waiting === undefined) return;
    this.#proposals.delete(index);
    // Another leader's entry at this index says nothing about what was proposed here.
    const isOurs = waiting.term === term && reply !== undefined;
    waiting.answer(isOurs ? { kind: 'answered', reply } : { kind: 'uncertain' });
  }

  #serveReads(): void {
    while (this.#confirmed.length > 0) {
      const oldest = this.#confirmed[0] as { readonly ticket: number; readonly index: number };
      if (oldest.index > this.applied) return;
      this.#confirmed.shift();
      const read = this.#reads.get(oldest.ticket);
      this.#reads.delete(oldest.ticket);
      if (read === undefined) continue;
      const { request, answer } = read;
      this.#confirmedReads.offer(request, answer);
    }
  }

  #refuseRead(ticket: number): void {
    const read = this.#reads.get(ticket);
    this.#reads.delete(ticket);
    read?.answer(this.#moved());
  }

  /** Leadership ended: what was proposed may still be committed by the next leader. */
  #abandonProposals(): void {
    for (const { answer } of this.#proposals.values()) answer({ kind: 'uncertain' });
    this.#proposals.clear();
  }
}

function lostCommits(group: string, upTo: number): CorruptionError {
  const stops =
    'This node stops, because it has applied them. Copy its folder, then run `bluemarble node replace NODE`';
  return new CorruptionError(`${lostCommitsText(group, upTo)}. ${stops}`);
}

function diverged(group: string, index: number): CorruptionError {
  return new CorruptionError(
    `group ${group} has become something else here by entry ${index} than on a majority of its ` +
      'members: this copy must not serve. If the other nodes run another release, install theirs here first. ' +
      'Then give its node a new identity with `bluemarble node replace NODE`',
  );
}
