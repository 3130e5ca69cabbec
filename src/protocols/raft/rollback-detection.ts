// Detects a member whose disk was rolled back: somebody restored an old snapshot of its machine, or the disk lost writes.
//
// `node.ts` calls it. Nothing on the machine itself shows a rollback. But the other members keep records of what this one
// had reported: its term, its vote, and how much of a leader's log it held. A member that starts requests these records. It
// gives no vote until one member of every majority has answered, or two election timeouts have passed. If a record has more
// than the disk, the member heals (`following.ts`), and its leader no longer counts what it had acknowledged. If the log of a
// leader begins behind the end of the disk, that leader is asked again, because it knows what it has counted.
// A leader's records end with its process, so each answer also describes the peer's own log. The member never votes for a
// log that ends before a peer's commit index. For a while, it also votes for no log that is less complete than a peer's.
// Limit: forgotten entries can be lost if no member that holds them answers: `docs/internals/raft.md`.
import type { NodeId } from '../../base/id.ts';
import { hasQuorum } from '../../base/quorum.ts';
import { isBehind, type LogEnd } from './log.ts';
import { HEAL_UNTIL_TOLD } from './peer-records.ts';
import type { Message } from './messages.ts';
import type { RaftState } from './state.ts';

type Of<Kind extends Message['kind']> = Extract<Message, { kind: Kind }>;

/** As the term of a `recall`, it asks for the peer's log too. */
const WITH_LOG = 0;
/** In longest election timeouts. The peer may wait two for its own answers, and then needs some campaigns. */
const BEST_LOG_ELECTIONS = 6;
const NO_LOG: LogEnd = { lastIndex: 0, lastTerm: 0 };

/** Asks for what this member has reported so far. A newborn member has reported nothing. */
export function requestPeerRecords(s: RaftState): void {
  if (s.term === 0) return;
  s.peerRecords.isAwaitingPeers = true;
  for (const node of s.others) requestPeerRecord(s, node);
  endIfAnswered(s);
}

export function requestPeerRecord(s: RaftState, node: NodeId): void {
  s.sendNow(node, { kind: 'recall', term: WITH_LOG });
}

/** An election timer fired. Whether it waits for another one: who has not answered is asked once more. */
export function requestsPeerRecordsAgain(s: RaftState): boolean {
  const { peerRecords } = s;
  if (!peerRecords.isAwaitingPeers || peerRecords.hasAskedAgain) return false;
  peerRecords.hasAskedAgain = true;
  for (const node of s.others) requestMissingPeerRecord(s, node);
  return true;
}

/** A link stands: what was asked before may be lost. */
export function requestMissingPeerRecord(s: RaftState, node: NodeId): void {
  if (s.peerRecords.isAwaitingPeers && s.others.includes(node) && !s.peerRecords.answered.has(node))
    requestPeerRecord(s, node);
}

export function onPeerRecordRequest(s: RaftState, from: NodeId, request: Of<'recall'>): void {
  const { term: toldTerm, index, isVoter } = s.peerRecords.of(from);
  const until = s.role === 'leader' ? s.log.lastIndex : HEAL_UNTIL_TOLD;
  const record = { kind: 'recalled', term: s.term, toldTerm, index, isVoter, until } as const;
  // Waiting only helps if this member can be elected. A leader needs no election, and has all committed entries.
  const { lastIndex, lastTerm } = s.role !== 'leader' && s.mayCampaign && !s.isHealing ? s.log : NO_LOG;
  s.sendNow(from, request.term === WITH_LOG ? { ...record, log: { commit: s.commit, lastIndex, lastTerm } } : record);
}

/**
 * Whether a peer has just reported a more complete log than the candidate's. Its last entries may be committed without
 * its knowledge. The wait must end, because they may also be uncommitted, and the peer may have died.
 */
export function awaitsBetterLog(s: RaftState, candidate: LogEnd): boolean {
  const { bestLog } = s.peerRecords;
  if (bestLog === undefined || !isBehind(candidate, bestLog)) return false;
  return s.nowMs < bestLog.heardMs + BEST_LOG_ELECTIONS * s.electionMsMax;
}

/**
 * What a member that is as it was has told, it still has, however late the answer comes: its term, and in the
 * same term its vote and all that it acknowledged, since one leader takes nothing back.
 */
export function onPeerRecord(s: RaftState, from: NodeId, message: Of<'recalled'>): void {
  const { toldTerm, index, isVoter } = message;
  const last = s.log.lastIndex;
  if (toldTerm > s.term || (toldTerm === s.term && index > last)) {
    const isExpected = toldTerm === s.term && index <= s.peerRecords.knownGapEnd;
    if (toldTerm > s.term) s.becomeFollower(toldTerm, undefined);
    const { from: reached = 0, to = last } = s.peerRecords.wentBack ?? {};
    if (!isExpected) s.peerRecords.wentBack = { from: Math.max(reached, index, last), to };
    s.heal(HEAL_UNTIL_TOLD);
    // Whom it voted for in that term it may not know: it votes for nobody else.
    spendVote(s, isVoter ? from : s.self);
  } else if (toldTerm === s.term && isVoter) {
    spendVote(s, from);
  }
  // Whatever it had acknowledged and was committed lies in the log of a leader that it may follow.
  const isLeaders = message.until !== HEAL_UNTIL_TOLD && message.term === s.term;
  if (s.healUntil === HEAL_UNTIL_TOLD && isLeaders) s.heal(message.until);
  notePeerLog(s, message);
  s.peerRecords.answered.add(from);
  endIfAnswered(s);
}

/**
 * Compares a leader's entry with a committed one. If they differ, the group has lost entries that this member has
 * applied. The member can't take those back, so it must stop. Returns whether it must.
 */
export function stopsIfCommitIsLost(s: RaftState, index: number, term: number): boolean {
  const held = s.log.termAt(index);
  // Terms never fall, so a compacted entry has at most the term of the log's base.
  if (held === undefined ? term <= (s.log.termAt(s.log.baseIndex) ?? term) : term === held) return false;
  s.peerRecords.isCommitLost = true;
  s.outbox.divergedAt = index;
  return true;
}

function notePeerLog(s: RaftState, { log }: Of<'recalled'>): void {
  if (log === undefined) return;
  s.decided = Math.max(s.decided, log.commit);
  if (isBehind(s.peerRecords.bestLog ?? NO_LOG, log)) s.peerRecords.bestLog = { ...log, heardMs: s.nowMs };
}

function spendVote(s: RaftState, candidate: NodeId): void {
  if (s.votedFor !== undefined) return;
  s.votedFor = candidate;
  s.outbox.hardStateChanged = true;
}

/** It was elected, or has helped to decide, with a majority: who is silent must not have been one with it. */
function endIfAnswered({ self, others, membership, peerRecords }: RaftState): void {
  const isSilent = (node: NodeId): boolean => node === self || !peerRecords.answered.has(node);
  if (!others.some(isSilent) || !hasQuorum(membership, isSilent)) peerRecords.isAwaitingPeers = false;
}
