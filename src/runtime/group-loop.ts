// Runs the Raft groups of one process. Each turn performs their effects in a safe order: persist, send, apply, answer.
//
// `services/node.ts` has one. All groups share the journal, so one synchronised write stores all that a turn has decided.
// A leader sends its appends before its own write begins. So the followers' disks work at the same time as its own.
// 1. A message that depends on a write leaves only when that write is durable.
// 2. An entry is committed before it's applied, and applied before it's answered.
// Source: Raft (thesis), section 10.2.1; pitfalls 1, 27, 28.
import type { NodeId } from '../base/id.ts';
import type { Random } from '../base/random.ts';
import { SPARE_EVERY_MS } from '../base/spare-batches.ts';
import { tickBeforeMs } from '../base/ticks.ts';
import { decodeMessage, MessageEncoder } from '../protocols/raft/codec.ts';
import type { Envelope, Message, Recovered } from '../protocols/raft/messages.ts';
import { RaftNode } from '../protocols/raft/node.ts';
import { RAFT_DEFAULTS, type RaftTuning } from '../protocols/raft/state.ts';
import type { Notice, StateMachine } from '../protocols/state-machine.ts';
import { encodePeerMessage } from '../wire/peers/peer.ts';
import { AfterFlush, type Journal } from './journal.ts';
import { type AppliedStateOptions, GROUP_LIMITS, type StateLimits } from './applied-state.ts';
import type { LogBackup } from './backed-log.ts';
import { type Checkpoints, startingPoint } from './checkpoints.ts';
import type { OperatedGroup, RuledLog } from './group.ts';
import { type NodeMoment, reachMarkers } from './log-markers.ts';
import type { Clock, Logger, Peers, Tap } from './ports.ts';
import { RaftGroup } from './raft-group.ts';
import type { Troubles } from './troubles.ts';
import { WakeLoop } from './wake-loop.ts';

/** A wake-up this late shows that the process has stalled. The loop then reads its sockets before it starts an election. */
const STALL_MS = 40;
const TUNING: RaftTuning = { ...RAFT_DEFAULTS, spareEveryMs: SPARE_EVERY_MS, busyElectionMsMax: 3_000 };
/** A follower checks its election timeouts at these ticks. Heartbeats have usually moved them by then. */
const TICK_MS = 100;
/** A process that stops waits this long for other members to take over its groups. */
const LEAVE_MS_MAX = 400;
const LEAVE_POLL_MS = 10;

export interface GroupLoopOptions {
  /** The ID of this node. */
  readonly self: NodeId;
  readonly clock: Clock;
  readonly peers: Peers;
  readonly moment?: NodeMoment | undefined;
  readonly shares?: AppliedStateOptions['shares'];
  readonly backup?: LogBackup | undefined;
  readonly journal: Journal;
  readonly checkpoints: Checkpoints;
  /** The entries and votes that the journal found at the start, by group number. */
  readonly recovered: ReadonlyMap<number, Recovered>;
  readonly random: Random;
  readonly limits?: StateLimits;
  /** Replaces these settings of `RAFT_DEFAULTS` in all groups. */
  readonly raft?: Partial<RaftTuning>;
  readonly logger: Logger;
  /** Gets the pushes of the entries that this process has applied as a leader. */
  readonly onNotices: (notices: readonly Notice[]) => void;
  /** Called when a turn has given its answers. Messages that it sends leave together with them. */
  readonly onTurned?: () => void;
  /** Called when this process has won an election. Messages that it sends leave before the next write. */
  readonly onElected: (group: number, term: number) => void;
  /** Called when an invariant is broken. It must end the process. */
  readonly fail: (cause: unknown) => void;
  readonly tap?: Tap | undefined;
  /** Reports to operators that a group's copy has gone back to an earlier state. */
  readonly troubles?: Pick<Troubles, 'report'>;
}

export interface NewGroup {
  readonly number: number;
  readonly name: string;
  /** The group's founding members. The list never changes, because the log records later members. */
  readonly members: readonly NodeId[];
  readonly machine: StateMachine;
  readonly auditLog?: AppliedStateOptions['auditLog'];
  /** Replaces these Raft settings in this group. All its members must get the same. */
  readonly raft?: Partial<RaftTuning>;
}

/** One group's work that waits until a flush of the journal is durable. */
interface AwaitingFlush {
  readonly group: RaftGroup;
  /** The write to confirm to Raft. It's `undefined` if only messages wait, for an earlier write. */
  readonly write: number | undefined;
  /** The messages that may leave then. */
  readonly envelopes: readonly Envelope[];
}

export class GroupLoop {
  readonly #options: GroupLoopOptions;
  readonly #groups: Map<number, RaftGroup> = new Map();
  /** The groups that have work for the next turn, each once. A list will do, because a process has few groups. */
  #awake: RaftGroup[] = [];
  readonly #encoder: MessageEncoder = new MessageEncoder();
  readonly #afterFlush: AfterFlush<AwaitingFlush>;
  readonly #loop: WakeLoop;

  constructor(options: GroupLoopOptions) {
    this.#options = options;
    const { clock, fail, journal, onTurned, peers } = options;
    this.#loop = new WakeLoop({
      clock,
      turn: () => this.#turn(),
      turned: () => {
        onTurned?.();
        peers.flush();
      },
      dueMs: () => this.#dueMs(),
      wakeMs: (dueMs) => tickBeforeMs(dueMs, clock.monotonicMs(), TICK_MS),
      due: (dueMs) => this.#onDue(dueMs),
      fail,
    });
    this.#afterFlush = new AfterFlush({
      journal,
      done: (written) => this.#onDurable(written),
      guarded: (work) => this.#loop.guarded(work),
    });
  }

  /** Adds a group. By default, it goes on from what the journal found at the start. Throws as `startingPoint` does. */
  add(group: NewGroup, recovered: GroupLoopOptions['recovered'] = this.#options.recovered): OperatedGroup & RuledLog {
    const { self, clock, journal, checkpoints, random, raft, moment } = this.#options;
    const start = startingPoint(group, { journal, checkpoints, recovered });
    reachMarkers(moment, start.recovered.entries);
    const { healUntil = 0 } = start.recovered;
    if (healUntil > 0) {
      const facts = { group: group.name, until: healUntil };
      this.#options.logger.log('warn', 'entries-lost-and-healing', facts);
    }
    // A member that joined later knows no voters until a leader sends them. So it can't start an election.
    const voters = group.members.includes(self) ? group.members : [];
    const node = new RaftNode(
      { ...TUNING, ...raft, ...group.raft, self, voters, random: random.split(group.name) },
      start.recovered,
      clock.monotonicMs(),
    );
    const added = new RaftGroup(
      {
        number: group.number,
        name: group.name,
        self,
        node,
        machine: group.machine,
        auditLog: group.auditLog,
        journal,
        checkpoints,
        clock,
        moment,
        shares: this.#options.shares,
        limits: this.#options.limits ?? GROUP_LIMITS,
        wake: (awake) => this.#wake(awake),
        notify: this.#options.onNotices,
        tap: this.#options.tap,
        wentBack: (about, text) => this.#reportWentBack(about, text),
        guarded: (work) => this.#loop.guarded(work),
      },
      start.snapshot,
    );
    this.#groups.set(group.number, added);
    this.#options.backup?.add(added.backedLog(), recovered.get(group.number)?.entries);
    if (this.#loop.isOn) this.#wake(added);
    return added;
  }

  get(number: number): RaftGroup | undefined {
    return this.#groups.get(number);
  }

  /** Stops a group's messages and answers. Resolves when all its writes are durable. */
  remove(group: RaftGroup): Promise<void> {
    this.#groups.delete(group.number);
    this.#awake = this.#awake.filter((each) => each !== group);
    this.#options.backup?.remove(group.number);
    group.closed();
    return new Promise((resolve) => this.#options.journal.flush(resolve));
  }

  /** Lets a removed group go on, as after a stall. */
  putBack(group: RaftGroup): void {
    this.#groups.set(group.number, group);
    this.#options.backup?.add(group.backedLog());
    group.node.stalled(this.#options.clock.monotonicMs());
    this.#wake(group);
  }

  /** Starts the loop after a first flush, because a killed process may not have synced all that the journal has found. */
  start(): void {
    this.#options.journal.flush(() => {
      this.#awake = [...this.#groups.values()];
      this.#loop.begin();
    });
  }

  /** Takes the body of a `raft` message from another node. It logs and drops one that it can't decode. */
  receive(number: number, from: NodeId, body: Uint8Array): void {
    const group = this.#groups.get(number);
    const message = group === undefined ? undefined : this.#decode(from, body);
    if (group === undefined || message === undefined || !this.#loop.isOn) return;
    if (message.kind !== 'pre-vote') this.#deliver(group, from, message);
    // A pre-vote asks whether the leader is silent, so it waits until all sockets are read.
    // After a stall, they may also hold the leader's heartbeats.
    else this.#options.clock.defer(() => this.#deliver(group, from, message));
  }

  /** Tells each group that its link to this node is up again. */
  peerUp(node: NodeId): void {
    const nowMs = this.#options.clock.monotonicMs();
    for (const group of this.#groups.values()) {
      this.#loop.guarded(() => group.node.peerUp(node, nowMs));
      this.#wake(group);
    }
  }

  /** Tells each group that its link to this node has broken. */
  peerLost(node: NodeId): void {
    const nowMs = this.#options.clock.monotonicMs();
    for (const group of this.#groups.values()) {
      this.#loop.guarded(() => group.node.peerLost(node, nowMs));
      this.#wake(group);
    }
  }

  /** Hands over the groups that this process leads, waits up to `LEAVE_MS_MAX` for that, and stops the loop. */
  leave(): Promise<void> {
    const { clock } = this.#options;
    const untilMs = clock.monotonicMs() + LEAVE_MS_MAX;
    for (const group of this.#groups.values()) {
      group.node.transferAway(clock.monotonicMs());
      this.#wake(group);
    }
    return new Promise((resolve) => {
      const poll = (): void => {
        const leads = [...this.#groups.values()].some((group) => group.isLeader);
        if (leads && clock.monotonicMs() < untilMs && !this.#loop.isStopped) {
          clock.wakeAt(clock.monotonicMs() + LEAVE_POLL_MS, poll);
          return;
        }
        this.#loop.stop();
        resolve();
      };
      poll();
    });
  }

  #deliver(group: RaftGroup, from: NodeId, message: Message): void {
    if (this.#loop.isStopped) return;
    this.#loop.guarded(() => group.node.receive(from, message, this.#options.clock.monotonicMs()));
    this.#wakeIfNeeded(group);
  }

  /** Wakes the loop only if Raft has work. Late acknowledgements usually bring none. */
  #wakeIfNeeded(group: RaftGroup): void {
    if (group.node.hasEffects) this.#wake(group);
    else this.#loop.arm();
  }

  #decode(from: NodeId, body: Uint8Array): Message | undefined {
    try {
      return decodeMessage(body);
    } catch (cause) {
      this.#options.logger.log('warn', 'raft-message-unreadable', { from, cause: String(cause) });
      return undefined;
    }
  }

  #wake(group: RaftGroup): void {
    if (this.#groups.get(group.number) !== group) return;
    if (!this.#awake.includes(group)) this.#awake.push(group);
    this.#loop.wake();
  }

  /** Returns whether work remains for another turn. */
  #turn(): boolean {
    let isMore = false;
    // A synchronous disk confirms its write at once, which gives groups new work in the same turn.
    while (this.#awake.length > 0) isMore = this.#doEffects() || isMore;
    if (isMore) this.#awake = [...this.#groups.values()];
    return isMore;
  }

  /** Sends, writes and applies for all groups that have work. Returns whether one of them has more to apply. */
  #doEffects(): boolean {
    const { journal, peers } = this.#options;
    const after: AwaitingFlush[] = [];
    const awake = this.#awake;
    this.#awake = [];
    const collected = awake.map((group) => ({ group, effects: group.node.collect() }));
    let hasWritten = false;
    for (const { group, effects } of collected) {
      this.#send(group, effects.sendNow);
      if (effects.elected !== undefined) this.#reportElected(group, effects.elected);
      if (effects.write !== undefined) {
        journal.stage(group.number, effects.write);
        hasWritten = true;
      }
      const envelopes = effects.sendAfterWrite;
      const write = effects.write === undefined ? undefined : effects.afterWrite;
      if (write !== undefined || envelopes.length > 0) after.push({ group, write, envelopes });
    }
    if (hasWritten) {
      peers.flush();
      this.#afterFlush.flush(after);
      // A synchronous disk is done by now. The leader must not wait while a follower applies earlier entries.
      peers.flush();
    } else {
      this.#afterFlush.join(after);
    }
    let isMore = false;
    for (const { group, effects } of collected) isMore = group.settle(effects) || isMore;
    return isMore;
  }

  #reportWentBack(about: string, text: string): void {
    this.#options.logger.log('error', 'folder-went-back', { what: text });
    this.#options.troubles?.report(about, text);
  }

  #reportElected({ number, name }: RaftGroup, term: number): void {
    this.#options.logger.log('info', 'elected', { group: name, term });
    this.#options.onElected(number, term);
  }

  /** Sends the messages that waited for a write, and confirms that write to Raft. */
  #onDurable({ group, write, envelopes }: AwaitingFlush): void {
    if (this.#groups.get(group.number) !== group) return;
    this.#send(group, envelopes);
    if (write !== undefined) group.node.persisted(write, this.#options.clock.monotonicMs());
    if (group.node.hasEffects) this.#wake(group);
    // Links send their messages only at the end of a turn.
    else if (envelopes.length > 0) this.#loop.wake();
  }

  #send(group: RaftGroup, envelopes: readonly Envelope[]): void {
    let body: Uint8Array | undefined;
    let frame: Uint8Array | undefined;
    for (const { to, message } of envelopes) {
      const encoded = this.#encoder.encode(message);
      // Members that get the same message share one frame, which links recognise.
      if (frame === undefined || encoded !== body) {
        body = encoded;
        frame = encodePeerMessage({ kind: 'raft', group: group.number, body });
      }
      this.#options.peers.send(to, frame);
    }
  }

  #dueMs(): number {
    let earliestMs = Number.POSITIVE_INFINITY;
    for (const { node } of this.#groups.values()) earliestMs = Math.min(earliestMs, node.wakeAtMs);
    return earliestMs;
  }

  #onDue(dueMs: number): void {
    const { clock } = this.#options;
    const nowMs = clock.monotonicMs();
    const hasStalled = nowMs - dueMs > STALL_MS;
    if (hasStalled) {
      this.#options.logger.log('warn', 'stood-still', { lateMs: nowMs - dueMs });
      for (const { node } of this.#groups.values()) node.stalled(nowMs);
    }
    // A leader's heartbeat may wait in a socket, so the loop reads them before an election timeout counts.
    // Its own heartbeats leave at once.
    if (hasStalled) clock.defer(() => clock.defer(() => this.#tick()));
    else if (!this.#hasFollowerTimeout(nowMs)) this.#tick();
    else clock.defer(() => this.#tick());
  }

  /** Returns whether a group that this process doesn't lead has reached a timeout. */
  #hasFollowerTimeout(nowMs: number): boolean {
    for (const { isLeader, node } of this.#groups.values()) {
      if (!isLeader && node.wakeAtMs <= nowMs) return true;
    }
    return false;
  }

  #tick(): void {
    if (this.#loop.isStopped) return;
    const { clock, journal } = this.#options;
    const nowMs = clock.monotonicMs();
    for (const number of journal.holdingBack) this.#groups.get(number)?.relieveJournal();
    for (const group of this.#groups.values()) {
      // A query may have moved the leader's clock past a batch that is due.
      if (group.node.wakeAtMs > nowMs && !(group.isLeader && group.node.hasEffects)) continue;
      this.#loop.guarded(() => group.tick(nowMs));
      this.#wake(group);
    }
    this.#loop.arm();
  }
}
