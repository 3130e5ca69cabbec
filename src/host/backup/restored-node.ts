// Fetches the logs of a restored realm's new node from the backup, before its first start.
//
// `run-node.ts` calls it. A fetch that is cut off begins again, and a node that has run never fetches.
import { openBucketInThread } from '../../adapters/buckets/in-thread.ts';
import { fillDataFolder } from '../../adapters/node/files/data-folder.ts';
import { folderOf } from '../../adapters/node/files/paths.ts';
import { loadWorldKey } from '../../adapters/node/keys/world-key.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import type { Bucket, Clock } from '../../runtime/ports.ts';
import { endOfState } from '../../runtime/stored-log.ts';
import { BackupError } from '../../services/backup/backup-error.ts';
import { findLogsAt } from '../../services/backup/logs-at-moment.ts';
import { type RestoredNode, writeRealmDisks } from '../../services/restore/realm-disks.ts';
import { restoreAwaiting } from '../../services/topology/realm-restores.ts';
import type { RealmRestore } from '../../services/topology/restore-record.ts';
import type { NodePlan, Topology } from '../../services/topology/topology.ts';
import { waitFor } from '../core/waits.ts';
import { KEY_FILE } from '../core/world-folder.ts';
import { fetchAuditLog } from './fetch-files.ts';
import { markLostSites, requireOwnBucket } from './lost-nodes.ts';
import { diskOf } from './restored-disks.ts';

const AGAIN_MS = 5_000;

interface StartingNode {
  readonly name: string;
  readonly data: string;
  /** The world's key lies beside it. */
  readonly topologyFile: string;
  readonly clock: Clock;
  report(sentence: string): void;
}

/** It waits for a bucket that fails, is empty or is another world's. Throws `StartError` if the backup lacks a log. */
export async function fetchRestoredLogs(topology: Topology, starting: StartingNode): Promise<void> {
  const { data: folder, name, topologyFile, clock } = starting;
  const plan = topology.nodes.find((node) => node.name === name);
  const restore = plan && restoreAwaiting(topology, plan.id);
  if (plan === undefined || restore === undefined) return;
  const fill = async (): Promise<void> => {
    if (topology.backup === undefined) throw new StartError(`${name} needs the backup, but that was stopped.`);
    const worldKey = loadWorldKey(`${folderOf(topologyFile)}/${KEY_FILE}`);
    const bucket = openBucketInThread(topology.backup.to, { worldKey });
    await fetchLogs(bucket, { topology, restore, plan }, starting).finally(() => bucket.close());
  };
  for (let reported = ''; ;) {
    try {
      return await fillDataFolder({ folder, world: topology.world, node: plan.id }, fill);
    } catch (cause) {
      if (!(cause instanceof BackupError)) throw cause;
      if (cause.kind !== 'away') throw new StartError(`${name} can't fetch its logs. ${cause.message}`, { cause });
      if (cause.why !== reported) starting.report(`${name} waits for the backup of ${restore.realm}: ${cause.why}.`);
      reported = cause.why;
      await waitFor(clock, AGAIN_MS).over;
    }
  }
}

/** Fills the node's empty folder. Throws `BackupError`. */
export async function fetchLogs(
  bucket: Bucket,
  { topology, restore, plan }: Readonly<{ topology: Topology; restore: RealmRestore; plan: NodePlan }>,
  starting: Pick<StartingNode, 'data' | 'report'>,
): Promise<void> {
  await markLostSites(bucket, topology);
  const disks: RestoredNode = {
    node: plan.id,
    world: topology.world,
    diskOf: (_node, log) => diskOf(starting.data, log),
    async fetched({ name: log }, stored) {
      starting.report(`${plan.name} fetches ${log} from the backup.`);
      const upTo = endOfState(stored).index;
      await fetchAuditLog(bucket, { timeline: restore.timeline, log, upTo, folders: [starting.data] });
    },
  };
  try {
    await writeRealmDisks(topology, restore, await findLogsAt(bucket, restore), disks);
  } finally {
    // A share that went away meanwhile has looked like a backup that lacks logs.
    await requireOwnBucket(bucket, topology);
  }
}
