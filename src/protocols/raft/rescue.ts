// How a group goes on after most of its members are lost for good: one survivor takes over, at an operator's word.
//
// `node.ts` calls it. No majority can agree to this, so nothing in Raft makes it safe: entries that only lost members
// held are gone. Whoever calls must know that the lost members never answer anybody again, and pick the survivor with
// the longest log. It becomes the only voter; the other survivors learn from it, and vote once they have caught up.
// 1. Term, vote and the new membership are one write: after a crash all of it has happened, or nothing.
// 2. The new term lies above all terms that the old members can reach, so their news never beats the new leader's.
// 3. The log names the lost members until each has been replaced. They are answered only that they must stop.
// Source: `docs/internals/raft.md`.
import type { NodeId } from '../../base/id.ts';
import { hasQuorum } from '../../base/quorum.ts';
import { encodeMembership } from './entry-codec.ts';
import type { Membership } from './messages.ts';
import type { RaftState } from './state.ts';

/** Each takeover begins a new million of terms. A group needs years of lost elections to get there by itself. */
export const TAKEOVER_TERMS = 1_000_000;

/**
 * - `has-majority`: the members that are not lost can elect a leader, so nothing needs to be given up.
 * - `not-a-member`: this node has not come to the group yet, or is lost itself.
 * - `busy`: a snapshot is being installed; ask again.
 */
export type TakenOver =
  | { readonly kind: 'begun'; readonly term: number }
  | { readonly kind: 'refused'; readonly cause: 'has-majority' | 'not-a-member' | 'busy' };

/** Makes this member the only voter of its group. `lost` are the members that never come back. */
export function takeOver(s: RaftState, lost: readonly NodeId[]): TakenOver {
  const { membership } = s;
  const lives = (node: NodeId): boolean => !lost.includes(node);
  const { incoming, outgoing, learners } = membership;
  const all = [...new Set([...incoming, ...outgoing, ...learners])];
  // A member that shall vote later may be the only one left, and holds all up to where it was named.
  if (!all.includes(s.self) || !lives(s.self)) return { kind: 'refused', cause: 'not-a-member' };
  if (hasQuorum(membership, lives)) return { kind: 'refused', cause: 'has-majority' };
  if (s.installing !== undefined) return { kind: 'refused', cause: 'busy' };
  // Two survivors that are told so at once get two terms.
  s.becomeFollower((Math.floor(s.term / TAKEOVER_TERMS) + 1) * TAKEOVER_TERMS + s.self, undefined);
  forgetWhatIsLost(s);
  s.role = 'candidate';
  s.votedFor = s.self;
  s.ownVoteAfter = s.durability.issued + 1;
  const members: Membership = {
    incoming: [s.self],
    outgoing: [],
    learners: all.filter((node) => node !== s.self && lives(node)),
    retiring: [...lostMembers(membership), ...all.filter((node) => !lives(node))],
  };
  s.append('configuration', encodeMembership(members));
  s.refreshMembership();
  s.restartElectionTimer();
  return { kind: 'begun', term: s.term };
}

/** The members that the group went on without, and that have not been replaced since. */
export function lostMembers({ incoming, outgoing, learners, retiring }: Membership): readonly NodeId[] {
  if (retiring.length === 0) return retiring;
  return retiring.filter((node) => ![incoming, outgoing, learners].some((list) => list.includes(node)));
}

/**
 * Whether `from` is lost, and so not heard. It is answered that it must stop: it may have come back with
 * the old members, and its own vote would make a second majority of them.
 */
export function refuseLost(s: RaftState, from: NodeId): boolean {
  const { retiring } = s.membership;
  if (retiring.length === 0 || !lostMembers(s.membership).includes(from)) return false;
  s.sendNow(from, { kind: 'diverged', term: s.term, index: s.membershipIndex });
  return true;
}

/** Entries that this member had, or heard of, and that nobody can bring back must not keep it from leading. */
function forgetWhatIsLost(s: RaftState): void {
  s.decided = Math.min(s.decided, s.log.lastIndex);
  s.peerRecords.isAwaitingPeers = false;
  s.peerRecords.held.clear();
  s.peerRecords.bestLog = undefined;
  if (!s.isHealing) return;
  s.healUntil = 0;
  s.outbox.healUntilChanged = true;
}
