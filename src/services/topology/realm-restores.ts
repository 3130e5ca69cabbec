// Describes the realms that `bluemarble realm restore` is bringing back from the backup.
//
// The topology's log keeps each restore until all its new nodes have run. So no crash loses one, and a node whose disk
// is lost later never gets the old moment again.
// Invariant: a topology with a restore also has its accepted loss. So no log meets the restored ones unprepared.
import type { NodeId } from '../../base/id.ts';
import { trustedMachines } from './network.ts';
import type { RealmRestore } from './restore-record.ts';
import { laterRewind } from './rewind.ts';
import type { Topology } from './topology.ts';

type Restoring = Pick<Topology, 'realmRestores' | 'nodes'>;

/** Returns the unfinished restores. A new node that was replaced or drained since is no longer awaited. */
export function restoresIn({ realmRestores: all = [], nodes }: Restoring): readonly RealmRestore[] {
  return all
    .map((restore) => ({ ...restore, awaited: restore.awaited.filter((id) => nodes.some((each) => each.id === id)) }))
    .filter(({ awaited }) => awaited.length > 0);
}

/** Returns the restore that waits for this node. */
export function restoreAwaiting({ realmRestores: all }: Restoring, id: NodeId): RealmRestore | undefined {
  return all?.find(({ awaited }) => awaited.includes(id));
}

/** Whether a restored realm has yet to come back. */
export function awaitsRealm(topology: Restoring): boolean {
  return restoresIn(topology).some(({ isBack }) => !isBack);
}

/** Returns the hosts of new nodes that need an invitation first. A machine with its own certificates needs none. */
export function awaitedHosts(topology: Restoring & Pick<Topology, 'network'>): readonly string[] {
  const trusted = trustedMachines(topology).map(({ host }) => host);
  const awaited = topology.nodes.filter(({ id }) => restoreAwaiting(topology, id) !== undefined);
  return trusted.length === 0 ? [] : [...new Set(awaited.map(({ host }) => host)).difference(new Set(trusted))];
}

export function withRestores({ realmRestores: _, ...topology }: Topology, all: readonly RealmRestore[]): Topology {
  const left = restoresIn({ ...topology, realmRestores: all });
  return left.length === 0 ? topology : { ...topology, realmRestores: left };
}

/** Records that a new node has been ready. */
export function withNodeBack(topology: Topology, id: NodeId): Topology {
  const after = (restore: RealmRestore): RealmRestore =>
    restore.awaited.includes(id)
      ? { ...restore, awaited: restore.awaited.filter((other) => other !== id), isBack: true }
      : restore;
  return withRestores(topology, restoresIn(topology).map(after));
}

/** Gives a topology from the log the accepted loss of its latest restore, unless it has that or a later one. */
export function withLossOfRestores(topology: Topology): Topology {
  const latest = topology.realmRestores?.at(-1);
  if (latest === undefined || latest.lost.length <= (topology.lost?.length ?? 0)) return topology;
  return { ...topology, lost: latest.lost, rewind: laterRewind(topology, latest) ?? latest.rewind };
}
