// Names a group's members in a log that leaves etcd.
//
// A restore, the one-time copy and `world move-log` call it. In etcd, only the topology says who the members are. The
// embedded Raft goes by its log, whose last word about them may be years old.
import { encodeMembership } from '../../protocols/raft/entry-codec.ts';
import type { Entry } from '../../protocols/state-machine.ts';
import { endOfState, type LogPlace, type StoredState } from '../../runtime/stored-log.ts';
import type { GroupPlan } from '../topology/topology.ts';

/**
 * Appends an entry that names the members. An empty log stays empty, and begins with its founders. If the members' logs
 * may end at different entries, pass a `term` that no entry has. Raft takes entries of one index and term for the same.
 */
export function withMembersNamed(
  stored: StoredState,
  plan: Pick<GroupPlan, 'members'>,
  term: number = endOfState(stored).term,
): StoredState {
  const { index, timeMs } = endOfState(stored);
  if (index === 0) return stored;
  return { ...stored, entries: [...stored.entries, membersEntry(plan, { index: index + 1, term, timeMs })] };
}

export function membersEntry({ members }: Pick<GroupPlan, 'members'>, place: LogPlace): Entry {
  const data = encodeMembership({ incoming: members, outgoing: [], learners: [], retiring: [] });
  return { ...place, kind: 'configuration', data };
}
