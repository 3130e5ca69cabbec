// One member of a Raft group as a pure state machine: steps go in, effects come out.
//
// `runtime/raft-group` drives it under real disks and sockets, the tests under virtual ones. What the
// driver owes, in this order, for each `collect`:
//  1. hand `write` to the disk (if any) and remember its number;
//  2. send `sendNow`, at any time;
//  3. when all writes up to `afterWrite` are durable: send `sendAfterWrite`, call `persisted`;
//  4. apply entries up to `commit`, serve `reads` whose index is applied, then answer callers;
//  5. `install`: make the snapshot durable and the state machine's, then call `installed`;
//  6. `snapshotWanted`: bring a snapshot with `provideSnapshot`; `deposed`: what waits is uncertain.
// No step may be made between `collect` and handing its write to the disk.
// Source: Ongaro, "Consensus: Bridging Theory and Practice" (thesis).
import { invariant } from '../../base/errors.ts';
import type { NodeId } from '../../base/id.ts';
import type { Digest } from './digests.ts';
import { collect, type Effects, hasEffects } from './effects.ts';
import {
  campaign,
  decideHeld,
  onElectionTimer,
  onOwnVoteDurable,
  onPeerLost,
  onPreVoteReply,
  onRequest,
  onVoteReply,
} from './election.ts';
import { decodeMembership } from './entry-codec.ts';
import { askLeader, expireReads, holdsLease, onRead, onReadReply } from './follower-reads.ts';
import { endHealing, onAppend } from './following.ts';
import type { PeerRecords } from './peer-records.ts';
import {
  type Entry,
  type Membership,
  type Message,
  type Recovered,
  type Snapshot,
  type SnapshotMark,
  UNCOMMITTED_BYTES_MAX,
} from './messages.ts';
import {
  onPeerRecord,
  onPeerRecordRequest,
  requestMissingPeerRecord,
  requestPeerRecords,
} from './rollback-detection.ts';
import { beginChange, type Reconfigured } from './reconfiguration.ts';
import { lostMembers, refuseLost, takeOver, type TakenOver } from './rescue.ts';
import {
  advanceCommit,
  compare,
  hearsQuorum,
  onAppendReply,
  onMemberLost,
  onSnapshotReply,
  sendHeartbeats,
} from './replication.ts';
import { neededBySnapshots, onInstalled, onSnapshot } from './snapshots.ts';
import { sparesDueMs } from './spare-followers.ts';
import { type RaftOptions, RaftState, type Role } from './state.ts';
import {
  beginTransfer,
  bestSuccessor,
  giveWay,
  goOnWithTransfer,
  onTimeoutNow,
  type Transferred,
  transferTo,
} from './transfer.ts';

/** A full machine may pause a member all the time. Its group must still get a leader. */
const POSTPONED_TIMEOUTS_MAX = 20;

/** So many applied entries may stay unpacked for a spare follower. One that has stopped thus costs little memory. */
const UNPACKED_MAX = 2_048;

/**
 * The result of `RaftNode.propose`. `appended` isn't final: the outcome is known once the entry at `index` is applied.
 * `busy` means that too much is uncommitted, or that the leadership is being transferred.
 */
export type Proposed =
  | { readonly kind: 'appended'; readonly index: number; readonly term: number }
  | { readonly kind: 'not-leader' }
  | { readonly kind: 'busy' };

const REQUESTS: ReadonlySet<Message['kind']> = new Set([
  'pre-vote',
  'vote',
  'append',
  'snapshot',
  'timeout-now',
  'recall',
  'recalled',
]);

/**
 * One member of a Raft group, as a state machine without I/O. Give it messages and the time, then call `collect` and
 * perform the effects. Each `nowMs` is a monotonic time in milliseconds.
 */
export class RaftNode {
  readonly #s: RaftState;

  /** Starts a member from the contents of its disk. */
  constructor(options: RaftOptions, recovered: Recovered, nowMs: number) {
    this.#s = new RaftState(options, recovered, nowMs);
    requestPeerRecords(this.#s);
  }

  /** The member's current role. */
  get role(): Role {
    return this.#s.role;
  }

  /** The leader of the current term. It's `undefined` if no leader is known, or if the leader seems to have failed. */
  get leader(): NodeId | undefined {
    const { leader, lostLeader } = this.#s;
    return leader === lostLeader ? undefined : leader;
  }

  /** The current term. */
  get term(): number {
    return this.#s.term;
  }

  /** The commit index: the highest entry that this member knows to be committed. */
  get commit(): number {
    return this.#s.commit;
  }

  /** The index of the log's last entry. */
  get last(): number {
    return this.#s.log.lastIndex;
  }

  /** The term of the log's last entry. */
  get lastTerm(): number {
    return this.#s.log.lastTerm;
  }

  /** The time of the log's last entry, in Unix milliseconds. */
  get lastTimeMs(): number {
    return this.#s.log.lastTimeMs;
  }

  /** Returns all entries after `index`, committed or not. Returns `undefined` if some were already compacted. */
  entriesAfter(index: number): readonly Entry[] | undefined {
    const { log } = this.#s;
    if (index < log.baseIndex) return undefined;
    return index >= log.lastIndex ? [] : log.read(index + 1, log.lastIndex, Number.POSITIVE_INFINITY);
  }

  /** The index up to which the log was compacted. */
  get base(): number {
    return this.#s.log.baseIndex;
  }

  /** Returns the time that a new entry would get. `wallMs` is in Unix milliseconds. */
  timeMs(wallMs: number, nowMs: number): number {
    const s = this.#at(nowMs);
    // A lone follower's clock may be wrong and not corrected yet. It must not stamp the first entry of a later term.
    if (s.role === 'leader') s.wallMs = wallMs;
    return s.timeAt(wallMs);
  }

  /** The current members. It's a new object after each change. */
  get membership(): Membership {
    return this.#s.membership;
  }

  /** Reports that this member's disk went back in time before it started, with the log's former and actual length. */
  get wentBack(): PeerRecords['wentBack'] {
    return this.#s.peerRecords.wentBack;
  }

  /** Is true if `Effects.divergedAt` was set because the leader lacks a committed entry. */
  get isCommitLost(): boolean {
    return this.#s.peerRecords.isCommitLost;
  }

  /** Whether this member's disk has lost entries. The member doesn't vote until it has them again. */
  get isHealing(): boolean {
    return this.#s.isHealing;
  }

  /** The index of the latest snapshot. */
  get snapshotIndex(): number {
    return this.#s.snapshot.index;
  }

  /** The monotonic time at which you must call `tick` next. */
  get wakeAtMs(): number {
    const s = this.#s;
    if (s.role === 'leader') return Math.min(s.heartbeatDueMs, sparesDueMs(s));
    return Math.min(s.electionDueMs, s.followerReads.dueMs);
  }

  /** Runs the timers that are due, such as heartbeats and elections. Calling it early does no harm. */
  tick(nowMs: number): void {
    const s = this.#at(nowMs);
    expireReads(s);
    if (s.role === 'leader') {
      if (!hearsQuorum(s)) {
        s.becomeFollower(s.term, undefined);
        return;
      }
      if (s.isDiskStuck) {
        giveWay(s);
        return;
      }
      goOnWithTransfer(s);
      if (s.role === 'leader' && nowMs >= s.heartbeatDueMs) sendHeartbeats(s);
    } else if (nowMs >= s.electionDueMs) {
      onElectionTimer(s);
    }
  }

  /**
   * Reports that this process was paused, so the leader's silence proves nothing. The member then waits for at least
   * the shortest election timeout before it campaigns, unless pauses have kept it waiting for long.
   */
  stalled(nowMs: number): void {
    const s = this.#at(nowMs);
    s.stalledAtMs = nowMs;
    if (s.role === 'leader') return;
    s.postponedSinceMs ??= nowMs;
    if (nowMs - s.postponedSinceMs < POSTPONED_TIMEOUTS_MAX * s.electionMsMin)
      s.electionDueMs = Math.max(s.electionDueMs, nowMs + s.electionMsMin);
  }

  /**
   * Handles a message from another node. Replies count only if they come from members.
   *
   * Requests count from any node, because the sender may have joined through an entry that hasn't arrived yet. A former
   * member can't disrupt the group, since votes require a silent leader and an up-to-date log.
   */
  receive(from: NodeId, message: Message, nowMs: number): void {
    const s = this.#at(nowMs);
    if (from === s.self || refuseLost(s, from)) return;
    if (!s.others.includes(from) && !REQUESTS.has(message.kind)) return;
    switch (message.kind) {
      case 'pre-vote':
      case 'vote':
        return onRequest(s, from, message);
      case 'pre-vote-reply':
        return onPreVoteReply(s, from, message);
      case 'vote-reply':
        return onVoteReply(s, from, message);
      case 'append':
        return onAppend(s, from, message);
      case 'append-reply':
        onAppendReply(s, from, message);
        return goOnWithTransfer(s);
      case 'snapshot':
        return onSnapshot(s, from, message);
      case 'snapshot-reply':
        return onSnapshotReply(s, from, message);
      case 'timeout-now':
        return onTimeoutNow(s, from, message);
      case 'read':
        return onRead(s, from, message);
      case 'read-reply':
        return onReadReply(s, message);
      case 'diverged':
        if (message.term >= s.term) s.outbox.divergedAt = message.index;
        return;
      case 'recall':
        return onPeerRecordRequest(s, from, message);
      case 'recalled':
        onPeerRecord(s, from, message);
        decideHeld(s);
    }
  }

  /** Appends a command to the log, if this member is the leader. `wallMs` is its timestamp, in Unix milliseconds. */
  propose(command: Uint8Array, wallMs: number): Proposed {
    const s = this.#s;
    if (s.role !== 'leader') return { kind: 'not-leader' };
    if (s.transfer !== undefined) return { kind: 'busy' };
    if (s.uncommittedBytes + command.length > UNCOMMITTED_BYTES_MAX) return { kind: 'busy' };
    s.wallMs = wallMs;
    s.uncommittedBytes += command.length;
    const entry = s.append('command', command);
    return { kind: 'appended', index: entry.index, term: entry.term };
  }

  /**
   * Appends a `noop` whose data is one varint, to mark a position. Returns `false` if this member isn't the leader, or
   * is transferring the leadership.
   */
  mark(data: Uint8Array, wallMs: number): boolean {
    const s = this.#s;
    if (s.role !== 'leader' || s.transfer !== undefined) return false;
    s.wallMs = wallMs;
    s.uncommittedBytes += data.length;
    s.append('noop', data);
    return true;
  }

  /** Starts changing the group's voters to `voters`. The change continues by itself over several entries. */
  reconfigure(voters: readonly NodeId[], nowMs: number): Reconfigured {
    return beginChange(this.#at(nowMs), voters);
  }

  /**
   * Makes this member the only voter, after the majority in `lost` has failed permanently. Entries that only those
   * members had are lost. The other survivors vote again once they have caught up.
   */
  takeOver(lost: readonly NodeId[], nowMs: number): TakenOver {
    return takeOver(this.#at(nowMs), lost);
  }

  /**
   * Requests a linearizable read. `Effects.reads` later has the answer under `ticket`, which must be above zero. A
   * follower asks its leader. Returns `false` if too many reads are waiting or no leader is known.
   */
  read(ticket: number, nowMs: number): boolean {
    const s = this.#at(nowMs);
    if (s.role !== 'leader') return askLeader(s, ticket);
    if (!holdsLease(s) || s.log.termAt(s.commit) !== s.term) return s.reads.ask(ticket);
    s.outbox.reads.push({ ticket, index: s.commit });
    return true;
  }

  /** Reports the checksum of all replies, or of the whole state, as of an entry. Report each kind in log order. */
  noteDigest(of: 'replies' | 'state', digest: Digest): void {
    const s = this.#s;
    const digests = of === 'replies' ? s.digests : s.stateHashes;
    digests.own = digest;
    compare(s, digests, s.self, digest);
  }

  /** Reports that all writes up to `number` are durable. */
  persisted(number: number, nowMs: number): void {
    const s = this.#at(nowMs);
    s.durability.persisted(number);
    endHealing(s);
    onOwnVoteDurable(s, number);
    advanceCommit(s);
  }

  /** Reports a new connection to a node. It's a hint that earlier requests to that node may have been lost. */
  peerUp(node: NodeId, nowMs: number): void {
    requestMissingPeerRecord(this.#at(nowMs), node);
  }

  /** Reports a broken connection to a node. It's a hint that only makes an election start sooner. */
  peerLost(node: NodeId, nowMs: number): void {
    const s = this.#at(nowMs);
    onMemberLost(s, node);
    onPeerLost(s, node);
  }

  /** Reports that the snapshot at `mark` is durable, and drops the entries up to `keepAfter`. */
  compact(mark: SnapshotMark, keepAfter: number): void {
    const s = this.#s;
    invariant(keepAfter <= mark.index && mark.index <= s.commit, 'only what is applied is compacted');
    if (mark.index > s.snapshot.index) s.snapshot = mark;
    s.log.compact(Math.min(keepAfter, neededBySnapshots(s)));
  }

  /**
   * Includes all uncommitted entries in the next write again, so that the disk can drop their older copies. They may
   * never be committed here, for example if this member was removed without learning of it. It does nothing while a
   * write is in progress.
   */
  rewriteUncommitted(): void {
    const s = this.#s;
    if (s.durability.idle) s.changed(s.commit + 1);
  }

  /** Returns the members as of the entry at `index`. A snapshot at `index` must include them. */
  membershipAt(index: number): Membership {
    const entry = this.#s.log.newestConfiguration(index);
    return entry === undefined ? this.#s.snapshot.membership : decodeMembership(entry.data);
  }

  /** Gives the leader a snapshot to send to followers. Call it when `Effects.snapshotWanted` is set. */
  provideSnapshot(snapshot: Snapshot): void {
    const s = this.#s;
    // The log may have been cut off behind it meanwhile: whoever took it in could not go on from there.
    if (s.role !== 'leader' || snapshot.index < s.log.baseIndex) return;
    s.outgoing = snapshot;
    for (const progress of s.progress.values()) {
      if (progress.state === 'snapshot') progress.needsSnapshot();
    }
    sendHeartbeats(s);
  }

  /** Reports that the snapshot from `Effects.install` is durable and loaded. */
  installed(nowMs: number): void {
    onInstalled(this.#at(nowMs));
  }

  /**
   * Starts transferring the leadership to `target`, or returns why it can't. The transfer is abandoned after an
   * election timeout.
   */
  transferTo(target: NodeId, nowMs: number): Transferred {
    return transferTo(this.#at(nowMs), target);
  }

  /** Starts transferring the leadership to the most up-to-date member. Returns `false` if no transfer can start. */
  transferAway(nowMs: number): boolean {
    const s = this.#at(nowMs);
    const target = bestSuccessor(s);
    return target !== undefined && beginTransfer(s, target);
  }

  /** Starts an election immediately, without PreVote. Use it for a group with one member, and in tests. */
  campaignNow(nowMs: number): void {
    campaign(this.#at(nowMs), false);
  }

  /** Returns the effects of all steps since the last call. Your driver must perform them. */
  collect(): Effects {
    return collect(this.#s);
  }

  /** Whether `collect` would return anything new. */
  get hasEffects(): boolean {
    return hasEffects(this.#s);
  }

  /** Returns up to `countMax` committed entries after `index`, for you to apply. */
  committedAfter(index: number, countMax: number): readonly Entry[] {
    const s = this.#s;
    return s.log.read(index + 1, Math.min(countMax, s.commit - index), Number.MAX_SAFE_INTEGER);
  }

  /** Reports that the entries up to `index` are applied, so the log may store them more compactly. */
  noteApplied(index: number): void {
    const { log, commit, progress, role } = this.#s;
    const applied = Math.min(index, commit);
    let sent = applied;
    // A spare follower soon gets the entries that it lacks, and the log would have to unpack them again.
    if (role === 'leader') for (const { isSpare, next } of progress.values()) if (isSpare) sent = Math.min(sent, next);
    log.pack(Math.max(sent, applied - UNPACKED_MAX));
  }

  /** The member's current state, for monitoring. */
  get status(): RaftStatus {
    const s = this.#s;
    return {
      role: s.role,
      term: s.term,
      leader: s.leader,
      commit: s.commit,
      decided: Math.max(s.commit, s.decided),
      last: s.log.lastIndex,
      base: s.log.baseIndex,
      snapshot: s.snapshot,
      membership: s.membership,
      lost: lostMembers(s.membership),
      durable: s.durability.index,
      healUntil: s.healUntil,
      roundTripMs: s.roundTripMs,
      votedFor: s.votedFor,
      members: [...s.progress].map(([node, { match, state }]) => ({ node, match, state })),
    };
  }

  /** Returns the entry at `index`, or `undefined` if the log doesn't have it. Checkers use this. */
  entryAt(index: number): Entry | undefined {
    return this.#s.log.entryAt(index);
  }

  #at(nowMs: number): RaftState {
    this.#s.nowMs = Math.max(this.#s.nowMs, nowMs);
    return this.#s;
  }
}

export interface RaftStatus {
  readonly role: Role;
  readonly term: number;
  readonly leader: NodeId | undefined;
  readonly commit: number;
  /** The highest index that is known to be committed, here or elsewhere. */
  readonly decided: number;
  readonly last: number;
  readonly base: number;
  readonly snapshot: SnapshotMark;
  readonly membership: Membership;
  /** Members that the group went on without, until each has been replaced. */
  readonly lost: readonly NodeId[];
  readonly durable: number;
  /** Above 0: entries up to here were lost from the disk, and this member does not vote meanwhile. */
  readonly healUntil: number;
  readonly roundTripMs: number;
  readonly votedFor: NodeId | undefined;
  readonly members: readonly {
    readonly node: NodeId;
    readonly match: number;
    readonly state: 'probe' | 'replicate' | 'snapshot';
  }[];
}
