// Writes the logs of one moment to the empty disks of a world's nodes.
//
// `host/backup` and the simulator call it. The nodes then start as they do after a power cut.
// 1. Every holder of a log gets the same entries, also one that is still joining. So any majority has them all.
// 2. No copy of a region is blank. If placement has appointed a longer log, the primary reports that, and placement
//    appoints again.
// 3. Each copy of the CRDT store gets its own log. A copy without one starts blank, and the others fill it.
// 4. No folder gets an incarnation. The nodes draw new ones, and confirm each other as in a new world.
import type { NodeId } from '../../base/id.ts';
import { Checkpoints } from '../../runtime/checkpoints.ts';
import { FirstJournal } from '../../runtime/first-journal.ts';
import type { Disk } from '../../runtime/ports.ts';
import { endOfState, type StoredState } from '../../runtime/stored-log.ts';
import { STORE } from '../../wire/calls/levels.ts';
import { type LogPlan, logsOf } from '../changes/unfinished-changes.ts';
import { holdersOf } from '../topology/growth.ts';
import { STORE_NAME, storeHolders } from '../topology/store-plan.ts';
import type { Topology } from '../topology/topology.ts';
import { NOTHING_STORED } from './past-log.ts';

/** Gives the logs of one moment. `undefined` means that a log has no entry. */
export interface CutLogs {
  log(plan: LogPlan): Promise<StoredState | undefined>;
  store(node: NodeId): Promise<StoredState | undefined>;
}

export interface DiskLog {
  readonly kind: 'group' | 'region' | 'store';
  readonly number: number;
  readonly name: string;
}

export interface EmptyDisks {
  /** The name of the world in its checkpoints. */
  readonly world: string;
  /** Opens the disk of a log. All groups of a node share one. */
  diskOf(node: NodeId, log: DiskLog): Disk;
  /** Only these nodes get their logs. By default, all do. */
  readonly only?: readonly NodeId[];
}

/** It holds one log in memory at a time. Everything is durable when it resolves. */
export async function writeDisks(topology: Topology, cut: CutLogs, disks: EmptyDisks): Promise<void> {
  const ofGroups = new Map<NodeId, FirstJournal>();
  const write = (node: NodeId, log: DiskLog, stored: StoredState): void => {
    if (disks.only?.includes(node) === false) return;
    const disk = disks.diskOf(node, log);
    const journal = (log.kind === 'group' && ofGroups.get(node)) || new FirstJournal(disk);
    if (log.kind === 'group') ofGroups.set(node, journal);
    if (stored.snapshot !== undefined) new Checkpoints(disk, { world: disks.world }).save(log.name, stored.snapshot);
    journal.add(log.number, stored);
  };
  for (const plan of logsOf(topology)) {
    const log: DiskLog = { kind: 'copies' in plan ? 'region' : 'group', number: plan.number, name: plan.name };
    const stored = (await cut.log(plan)) ?? NOTHING_STORED;
    if (log.kind === 'group' && endOfState(stored).index === 0) continue;
    for (const node of holdersOf(plan)) write(node, log, stored);
  }
  for (const node of storeHolders(topology)) {
    const stored = await cut.store(node);
    if (stored !== undefined) write(node, { kind: 'store', number: STORE, name: STORE_NAME }, stored);
  }
}
