// Stops a node whose disk has lost part of a log of which it has the only copy.
//
// `node.ts` puts it between a node and its storage ports. Other copies heal, or begin empty and are filled. An only
// copy would go on without confirmed entries, or as an empty world.
// Limit: an older copy of the whole folder is sound in itself, and nothing here can tell.
import { CorruptionError } from '../../base/errors.ts';
import type { NodeId } from '../../base/id.ts';
import { BLANK_UNTIL } from '../../runtime/copy-journal.ts';
import { forgetReach, reachedBatch, recordReach } from '../../runtime/journal-reach.ts';
import type { Disk } from '../../runtime/ports.ts';
import { type OnlyCopies, onlyCopies, wasFoundedOnOneNode } from '../topology/one-copy.ts';
import { worldGroupOf } from '../topology/sites.ts';
import type { Topology } from '../topology/topology.ts';
import type { NodePorts, Storage } from './node-role.ts';

type StoragePorts = Pick<NodePorts, 'openStorage' | 'openCopy' | 'openStore' | 'openReach'>;

interface GuardedJournal {
  /** Names its file in the folder of `journal-reach.ts`. */
  readonly file: string;
  /** Names it for an operator. */
  readonly name: string;
  readonly isOnlyCopy: boolean;
  /** Other nodes have copies of these logs, so they may heal. That includes each group that this node has left. */
  readonly shared?: readonly number[];
  /** A log that has to heal beyond this entry has lost some. */
  readonly healsUntilMax: number;
}

/** Returns the file that records how far a region's journal has reached. */
export function reachFileOf(region: string): string {
  return `region-${region}`;
}

/** Returns the ports to replace. They throw `CorruptionError` for an only copy that isn't whole. */
export function guardOnlyCopies(ports: StoragePorts, self: NodeId, topology: () => Topology): Partial<StoragePorts> {
  if (!wasFoundedOnOneNode(topology())) return {};
  const only = (): OnlyCopies => onlyCopies(topology(), self);
  const disk = ports.openReach?.();
  const guarded = <Opened extends Storage>(storage: Opened, journal: GuardedJournal): Opened => {
    if (journal.isOnlyCopy) refuseShorter(storage, journal, disk);
    if (disk === undefined) return storage;
    if (journal.isOnlyCopy) recordReach(disk, journal.file, storage.journal);
    // Such a copy may begin again with a new journal.
    else forgetReach(disk, journal.file);
    return storage;
  };
  const openStore = ports.openStore?.bind(ports);
  return {
    openStorage() {
      const { groups } = only();
      const others = topology().groups.filter(({ name }) => !groups.includes(name));
      const storage = guarded(ports.openStorage(), {
        file: 'groups',
        name: 'the groups',
        isOnlyCopy: groups.length > 0,
        shared: others.map(({ number }) => number),
        healsUntilMax: 0,
      });
      if (disk !== undefined) refuseEmptied(storage, topology(), self);
      return storage;
    },
    openCopy(name) {
      const isOnlyCopy = only().regions.includes(name);
      return guarded(ports.openCopy(name), { file: reachFileOf(name), name, isOnlyCopy, healsUntilMax: BLANK_UNTIL });
    },
    ...(openStore && {
      openStore: () =>
        guarded(openStore(), { file: 'store', name: 'the store', isOnlyCopy: only().hasStore, healsUntilMax: 0 }),
    }),
  };
}

function refuseShorter({ journal, recovered }: Storage, guarded: GuardedJournal, disk: Disk | undefined): void {
  const { file, name, shared = [], healsUntilMax } = guarded;
  if (recovered.entries().some(([log, { healUntil = 0 }]) => healUntil > healsUntilMax && !shared.includes(log)))
    throw new CorruptionError(`the journal of ${name} has lost entries in its middle`);
  const reached = disk === undefined ? 0 : reachedBatch(disk, file);
  if (journal.lastBatch < reached)
    throw new CorruptionError(`the journal of ${name} has only ${journal.lastBatch} of its ${reached} writes`);
}

/** The topology has a revision only after the log of `world` has stored it. A copy of it lies outside the folder. */
function refuseEmptied({ recovered }: Storage, topology: Topology, self: NodeId): void {
  const group = worldGroupOf(topology);
  if (group === undefined || !onlyCopies(topology, self).groups.includes(group.name)) return;
  if ((topology.revision ?? 0) > 0 && !recovered.has(group.number))
    throw new CorruptionError('the world has run before, but its journal is missing or empty');
}
