// Linearizable reads at a follower: it asks its leader from which index on it may answer, and waits for it.
//
// `node.ts` calls it, on both sides. The leader treats such a question like a read of its own; only the
// index travels, never the state. A question without an answer within an election timeout is given up:
// nothing was read then, and the caller may ask elsewhere.
// Source: Raft (thesis), section 6.4.
import type { NodeId } from '../../base/id.ts';
import type { Message } from './messages.ts';
import { READS_WAITING_MAX } from './reads.ts';
import type { RaftState } from './state.ts';
import { committedIndex } from '../../base/quorum.ts';

/** Clocks count whole milliseconds: a span that reads as n may have lasted nearly so much more or less. */
const TICK_MS = 1;

/** Asks the leader for an index to read at. False: there is no leader to ask, or too many wait. */
export function askLeader(s: RaftState, ticket: number): boolean {
  const { asked } = s.followerReads;
  if (s.leader === undefined || s.leader === s.self || asked.size >= READS_WAITING_MAX) return false;
  const number = s.followerReads.takeNumber();
  asked.set(number, { ticket, untilMs: s.nowMs + s.electionMsMax });
  s.sendNow(s.leader, { kind: 'read', term: s.term, number });
  return true;
}

/** A member asks us as its leader. */
export function onRead(s: RaftState, from: NodeId, message: Extract<Message, { kind: 'read' }>): void {
  const { number } = message;
  const ticket = s.followerReads.takeTicket();
  if (s.role === 'leader' && message.term === s.term && s.reads.ask(ticket)) {
    s.followerReads.served.set(ticket, { from, number });
    // The member can't answer before it has all committed entries.
    const progress = s.progress.get(from);
    if (progress !== undefined) progress.isSpare = false;
  } else {
    s.sendNow(from, { kind: 'read-reply', term: s.term, number, index: 0 });
  }
}

export function onReadReply(s: RaftState, message: Extract<Message, { kind: 'read-reply' }>): void {
  const { asked } = s.followerReads;
  const question = asked.get(message.number);
  if (question === undefined) return;
  asked.delete(message.number);
  const index = message.index === 0 ? undefined : message.index;
  s.outbox.reads.push({ ticket: question.ticket, index });
}

/** Gives up what was not answered in time. */
export function expireReads(s: RaftState): void {
  const { asked } = s.followerReads;
  for (const [number, { ticket, untilMs }] of asked) {
    if (untilMs > s.nowMs) return;
    asked.delete(number);
    s.outbox.reads.push({ ticket, index: undefined });
  }
}

// Reads without a confirmation round, by a lease: off unless `RaftOptions.leaseDriftPerMille` is set. Followers that have
// heard a leader vote for nobody else for the shortest election timeout. A leader that a quorum has answered may
// therefore read alone for that long, counted from when the answered messages were SENT, less what the members' clocks
// may drift apart in rate. The price: with leases on, a lost link is no hint any more and a member that starts keeps
// still first, so a dead leader is only noticed by the timer. Invariants: no lease once leadership is being handed over
// in this term, nor before a quorum has answered something that was sent after this process stood still (pitfall
// 33). Source: Raft (thesis), section 6.4.1.

/** Whether this leader may read at its commit index right now. */
export function holdsLease(s: RaftState): boolean {
  const { leaseDriftPerMille: drift, electionMsMin } = s.options;
  if (drift === undefined || s.role !== 'leader' || s.leaseEnded) return false;
  const fromMs = committedIndex(s.membership, (node) =>
    node === s.self ? s.nowMs : (s.progress.get(node)?.answeredSentMs ?? Number.NEGATIVE_INFINITY),
  );
  const isSinceStall = fromMs > s.stalledAtMs;
  const passedMs = s.nowMs - fromMs + TICK_MS;
  return isSinceStall && passedMs * 1_000 < (electionMsMin - TICK_MS) * (1_000 - drift);
}
