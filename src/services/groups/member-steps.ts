// Works out the next step that takes a group's members to those in the topology.
//
// `group-changes.ts` takes the step on the group's leader. The function is pure.
// 1. The topology names a node before the group's log does. So every voter keeps the group open, whatever happens to
//    `wanted`.
// 2. A step adds one member, removes one, or swaps one for another. The newcomer is a learner until it has caught up.
// 3. No step leaves a group whose running members are less than a majority.
import type { NodeId } from '../../base/id.ts';
import { majority } from '../../base/quorum.ts';
import type { Membership } from '../../protocols/raft/messages.ts';
import { lostMembers } from '../../protocols/raft/rescue.ts';
import type { GroupPlan } from '../topology/topology.ts';

/** What a leader knows of its group. */
export interface LedMembers {
  readonly self: NodeId;
  readonly membership: Membership;
  /** Whether the entry with this membership is committed. */
  readonly isCommitted: boolean;
  /** Whether the leader can reach the node. */
  isLinked(node: NodeId): boolean;
  /** Whether the member answers the leader's entries. */
  isFollowing(node: NodeId): boolean;
}

export type MemberStep =
  | { readonly kind: 'none' }
  /** The change can't go on before these nodes run or have caught up. The list is empty while an entry commits. */
  | { readonly kind: 'wait'; readonly nodes: readonly NodeId[] }
  /** Writes the node into the group's `admitted`. */
  | { readonly kind: 'admit'; readonly node: NodeId }
  | { readonly kind: 'reconfigure'; readonly voters: readonly NodeId[] }
  /** Records in the topology that the group has arrived. */
  | { readonly kind: 'confirm' };

type Planned = Pick<GroupPlan, 'members' | 'wanted' | 'admitted'>;

export function nextMemberStep(plan: Planned, led: LedMembers): MemberStep {
  const { incoming, outgoing, learners, retiring } = led.membership;
  if (!led.isCommitted || outgoing.length > 0 || !incoming.includes(led.self)) return { kind: 'wait', nodes: [] };
  const all = plan.wanted ?? plan.members;
  // The log must go on naming a member that was given up, or it would listen to that member again.
  const lost = lostMembers(led.membership).filter((node) => all.includes(node));
  const goal = all.filter((node) => !lost.includes(node));
  if (learners.length > 0) {
    const isOfUse = learners.every((node) => goal.includes(node) && led.isLinked(node));
    const isStillWanted = isOfUse && !retiring.some((node) => goal.includes(node));
    return isStillWanted ? { kind: 'wait', nodes: learners } : { kind: 'reconfigure', voters: [...incoming, ...lost] };
  }
  const step = stepTowards(goal, plan, led);
  return step.kind === 'reconfigure' ? { ...step, voters: [...step.voters, ...lost] } : step;
}

function stepTowards(goal: readonly NodeId[], plan: Planned, led: LedMembers): MemberStep {
  const { incoming: voters } = led.membership;
  const { members, wanted, admitted = [] } = plan;
  const missing = goal.filter((node) => !voters.includes(node));
  const leaving = inOrderOfLeaving(voters, goal, led);
  if (missing.length === 0 && leaving.length === 0)
    return { kind: wanted === undefined && admitted.length === 0 ? 'none' : 'confirm' };
  const comer = missing.find((node) => led.isLinked(node));
  // A member leaves without a successor only while the group is larger than its goal.
  if (comer === undefined && voters.length <= goal.length) return { kind: 'wait', nodes: missing };
  const stay = voters.length < goal.length ? voters : voters.filter((node) => node !== leaving[0]);
  const next = comer === undefined ? stay : [...stay, comer];
  const silent = stay.filter((node) => node !== led.self && !led.isFollowing(node));
  if (next.length - silent.length < majority(next.length)) return { kind: 'wait', nodes: silent };
  if (comer !== undefined && ![...members, ...admitted].includes(comer)) return { kind: 'admit', node: comer };
  return { kind: 'reconfigure', voters: next };
}

/** Silent members leave first, and the leader last. */
function inOrderOfLeaving(voters: readonly NodeId[], goal: readonly NodeId[], led: LedMembers): readonly NodeId[] {
  const rank = (node: NodeId): number => (node === led.self ? 2 : Number(led.isFollowing(node)));
  return voters.filter((node) => !goal.includes(node)).toSorted((a, b) => rank(a) - rank(b));
}

/** Returns the plan of a group that has arrived at its goal. */
export function arrived({ wanted, admitted: _, ...plan }: GroupPlan): GroupPlan {
  return { ...plan, members: wanted ?? plan.members, founders: plan.founders ?? plan.members };
}
