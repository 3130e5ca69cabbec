// Reads a log that lives in etcd, from outside its nodes.
//
// Trials of a change and one-time backups call it. They take the checkpoints from the members' disks.
import { Etcd } from '../../adapters/log/etcd.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { newestCheckpoint } from '../../runtime/checkpoints.ts';
import { restOfLog } from '../../runtime/external-log-reader.ts';
import type { ReadDisk } from '../../runtime/ports.ts';
import type { StoredState } from '../../runtime/stored-log.ts';
import type { GroupPlan, Topology } from '../../services/topology/topology.ts';

/**
 * Returns the newest snapshot of any member, and the later entries from etcd. Throws `StartError` if etcd doesn't
 * answer.
 */
export async function storedInEtcd(
  { name, logSuffix }: GroupPlan,
  disks: readonly ReadDisk[],
  { engines, world }: Topology,
): Promise<StoredState> {
  const saved = disks.flatMap((disk) => newestCheckpoint(disk, name, { from: { term: 0, index: 0 }, world }) ?? []);
  const snapshot = saved.toSorted((a, b) => b.index - a.index)[0];
  const etcd = new Etcd(engines?.log ?? '');
  try {
    const { entries } = await restOfLog(snapshot?.index ?? 0, async (after) => {
      const page = await etcd.log(world, name, logSuffix).read(after);
      if (page.kind === 'done') return page.value;
      throw new StartError(`etcd doesn't answer this machine for the log of ${name} (${page.why})`);
    });
    return { snapshot, entries };
  } finally {
    etcd.close();
  }
}
