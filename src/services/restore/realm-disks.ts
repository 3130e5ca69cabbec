// Writes a restored realm's logs to the empty disks of one of its new nodes.
//
// A starting node and the simulator call it. Each node reads the same moment by itself, and adds the same entry. So the
// nodes needn't start together.
import type { NodeId } from '../../base/id.ts';
import { endOfState, type StoredState } from '../../runtime/stored-log.ts';
import type { LogsAtMoment } from '../backup/logs-at-moment.ts';
import type { LogPlan } from '../changes/unfinished-changes.ts';
import { membersEntry, withMembersNamed } from '../groups/named-members.ts';
import { holdersOf } from '../topology/growth.ts';
import type { RealmRestore } from '../topology/restore-record.ts';
import { storeHolders } from '../topology/store-plan.ts';
import { nodePlan, type Topology } from '../topology/topology.ts';
import { NOTHING_STORED } from './past-log.ts';
import { type EmptyDisks, writeDisks } from './write-disks.ts';

/** Other nodes remember the terms of the lost entries, and ignore a leader of an earlier one. */
const LOST_TERMS = 1_000;

export interface RestoredNode extends Omit<EmptyDisks, 'only'> {
  readonly node: NodeId;
  /** Sees each log of this node before it's written. */
  fetched?(plan: LogPlan, stored: StoredState): Promise<void>;
}

/** Everything is durable when it resolves. Throws `BackupError`. */
export async function writeRealmDisks(
  topology: Topology,
  restore: RealmRestore,
  moment: LogsAtMoment,
  disks: RestoredNode,
): Promise<void> {
  const { node } = disks;
  const isOwn = (plan: LogPlan): boolean => restore.logs.includes(plan.number) && holdersOf(plan).includes(node);
  const log = async (plan: LogPlan): Promise<StoredState> => {
    const isUnborn = 'isAdded' in plan ? moment.isUnborn(plan.number) : 'takes' in plan && !moment.has(plan.number);
    const stored = isUnborn ? NOTHING_STORED : await moment.read(plan.number);
    await disks.fetched?.(plan, stored);
    return withNewMembers(stored, plan, restore);
  };
  const store = async (holder: NodeId): Promise<StoredState | undefined> =>
    holder === node ? moment.readStoreOf(nodePlan(topology, node).replaces ?? []) : undefined;
  const own = { groups: topology.groups.filter(isOwn), regions: topology.regions.filter(isOwn) };
  await writeDisks({ ...topology, ...own, store: storeHolders(topology) }, { log, store }, { ...disks, only: [node] });
}

/** Gives a restored group the members that the topology has for it. A region learns its copies from placement. */
export function withNewMembers(stored: StoredState, plan: LogPlan, { lost, atMs }: RealmRestore): StoredState {
  // A second restore of the same moment has lost more nodes.
  const term = endOfState(stored).term + LOST_TERMS * lost.length;
  if (!('members' in plan)) return stored;
  // An empty log would wait for its founders, who are lost.
  if (endOfState(stored).index === 0)
    return { ...stored, entries: [membersEntry(plan, { index: 1, term, timeMs: atMs })] };
  return withMembersNamed(stored, plan, term);
}
