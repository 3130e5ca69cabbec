// The follower's half of replication: whom it follows, what it takes into its log, what it answers.
//
// `node.ts` and `snapshots.ts` call it.
// Invariants: nothing committed is ever truncated; `matched` speaks only of what the own disk holds; the
// commit index never passes what this very append has verified.
// Source: Raft (thesis), section 3.5; pitfalls 16 to 18, 21, 25.
import { invariant } from '../../base/errors.ts';
import type { NodeId } from '../../base/id.ts';
import { HEAL_UNTIL_TOLD } from './peer-records.ts';
import type { AppendResult, Entry, Message } from './messages.ts';
import { requestPeerRecord, stopsIfCommitIsLost } from './rollback-detection.ts';
import type { RaftState } from './state.ts';

export function onAppend(s: RaftState, from: NodeId, message: Extract<Message, { kind: 'append' }>): void {
  const { term, prevIndex, entries } = message;
  if (term < s.term) {
    refuseOldLeader(s, from);
    return;
  }
  s.roundTripMs = message.roundTripMs;
  followLeader(s, from, term);
  // A leader's own disk is no worse than what it has called committed.
  s.peerRecords.note(from, term, message.commit);
  s.decided = Math.max(s.decided, message.commit);
  if (s.installing !== undefined) return;
  if (prevIndex <= s.commit && s.log.lastTerm < term) {
    // If two logs share one entry, they share all before it. So the last committed one decides.
    const last = entries[Math.min(entries.length, s.commit - prevIndex) - 1];
    if (stopsIfCommitIsLost(s, last?.index ?? prevIndex, last?.term ?? message.prevTerm)) return;
  }
  const prevTerm = s.log.termAt(prevIndex);
  if (prevIndex > s.commit && prevTerm !== message.prevTerm) {
    const nextIndex = prevTerm === undefined ? s.log.lastIndex + 1 : s.log.firstOfTermAt(prevIndex);
    const kind = s.isHealing ? 'lost' : 'conflict';
    // If this entry was acknowledged once, only the leader knows.
    if (entries.length === 0) requestPeerRecord(s, from);
    const result = { kind, prevIndex, nextIndex } as const;
    s.sendDurable(from, replyTo(s, message, result));
    return;
  }
  takeEntries(s, entries);
  const verified = prevIndex + entries.length;
  s.commit = Math.max(s.commit, Math.min(message.commit, verified));
  noteVerified(s, verified);
  if (entries.length === 0 && s.healUntil === HEAL_UNTIL_TOLD) requestPeerRecord(s, from);
  if (entries.length === 0) answerHeartbeat(s, from, message, verified);
  else reportMatched(s, from, message, verified);
}

/** What an answer repeats; snapshots are not timed. */
type EchoedRound = { readonly round: number; readonly sentMs?: number };

/**
 * A message of an earlier term: its sender learns ours and steps down. It may lead ours by then, and count
 * rounds anew: what it sent in the earlier term is repeated neither as a round nor as a moment, since that
 * would confirm reads and leases of which this member knows nothing (pitfall 32).
 */
export function refuseOldLeader(s: RaftState, from: NodeId): void {
  s.sendDurable(from, replyTo(s, { round: 0 }, { kind: 'matched', index: 0 }));
}

/** `from` leads `term`, which is ours or newer. */
export function followLeader(s: RaftState, from: NodeId, term: number): void {
  if (s.role === 'leader') invariant(term > s.term, `one leader per term: ${from} also leads ${term}`);
  if (term > s.term) s.verified = 0;
  if (term > s.term || s.role !== 'follower') s.becomeFollower(term, from);
  s.heardLeader(from);
}

/** Our disk holds the leader's log up to `verified`, now or once all that was written so far is. */
export function reportMatched(s: RaftState, to: NodeId, asked: EchoedRound, verified: number): void {
  const reply = replyTo(s, asked, { kind: 'matched', index: verified });
  if (verified <= s.durability.index && !s.outbox.hardStateChanged && s.durability.idle) {
    s.sendNow(to, reply);
  } else {
    s.sendDurable(to, reply);
  }
}

/**
 * A slow disk is no dead member: that it hears its leader is told at once, with as much of the log as the
 * disk holds so far (pitfall 15). The rest is reported by the appends that brought it.
 */
function answerHeartbeat(s: RaftState, to: NodeId, asked: EchoedRound, verified: number): void {
  if (!s.isHardStateDurable) {
    reportMatched(s, to, asked, verified);
    return;
  }
  const index = Math.min(verified, s.durability.index);
  s.sendNow(to, replyTo(s, asked, { kind: 'matched', index }));
}

function replyTo(s: RaftState, { round, sentMs = 0 }: EchoedRound, result: AppendResult): Message {
  const { term } = s;
  return { kind: 'append-reply', term, round, result, sentMs, digest: s.digests.own, stateHash: s.stateHashes.own };
}

/** Appends what is new; cuts our log only where it really conflicts (pitfall 16). */
function takeEntries(s: RaftState, entries: readonly Entry[]): void {
  for (const entry of entries) {
    const held = s.log.termAt(entry.index);
    if (entry.index <= s.log.baseIndex || held === entry.term) continue;
    if (held !== undefined) {
      invariant(entry.index > s.commit, 'nothing committed is ever truncated');
      s.log.truncate(entry.index);
      s.durability.truncated(entry.index);
      s.refreshMembership();
    }
    s.log.append(entry);
    s.changed(entry.index);
    if (entry.kind === 'configuration') s.refreshMembership();
  }
}

// A member whose disk lost entries that it may have acknowledged: it follows, and votes only when it holds as much again.
// Recovery finds the damage and says up to which index entries had been on the disk, or another member remembers more
// than the folder holds (`rollback-detection.ts`). The member begins without them. It takes the log from its leader like
// any that trails, and what is on its disk then counts like everybody's. But its vote would tell a candidate "I know
// nothing newer", and that may have been forgotten: so it neither votes nor campaigns until a leader has verified its log
// up to that index and its disk holds it, or up to an entry of a later term than all it can have known. Why that is
// enough: whatever it had acknowledged and was committed lies at or before that index; every leader elected without its
// forgetful vote holds it, and its log is now that leader's up to there. The second way is for a tail that nobody else
// had: a leader of a later term was elected without us. Limit: while a majority heals nobody can be elected; then nodes
// must be replaced. Source: Alagappan et al., "Protocol-Aware Recovery for Consensus-Based Storage" (FAST 2018).

/** A leader has verified our log up to `index`. */
export function noteVerified(s: RaftState, index: number): void {
  if (!s.isHealing) return;
  s.verified = Math.max(s.verified, index);
  endHealing(s);
}

/** The disk or what is verified has moved on: perhaps all that was lost is there again. */
export function endHealing(s: RaftState): void {
  if (!s.isHealing) return;
  const index = Math.min(s.verified, s.durability.index);
  const isOfLaterTerm = (s.log.termAt(index) ?? 0) > s.healTerm;
  if (index < s.healUntil && !isOfLaterTerm) return;
  s.healUntil = 0;
  s.outbox.healUntilChanged = true;
}
