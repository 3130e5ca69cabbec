// Tells the old machines of a restored realm that the world has replaced them, if they ever return.
//
// They may never reach another machine again, and would serve their players like a realm that is cut off. So the bucket
// names their nodes, and `node-uploads.ts` closes a node that finds itself there.
import type { NodeId } from '../../base/id.ts';
import type { Bucket } from '../../runtime/ports.ts';
import { ignoreDamage, unusable } from '../../services/backup/backup-error.ts';
import { mayWrite } from '../../services/backup/backup-id.ts';
import type { Topology } from '../../services/topology/topology.ts';
import { integer, list, object, text } from '../../wire/schema.ts';
import { bucketOwner, getJson, OWNER, putJson } from './bucket-files.ts';

export const LOST_NODES = 'files/lost-nodes';
/** A restore of the whole world may use those nodes again. It has another `backupId`. */
const lostNodes = object({ backupId: text(1, 128), nodes: list(integer(1, 65_535), 65_535) });

/** Throws `BackupError` of the kind `away` for an empty or a foreign bucket. A damaged claim stops no restore. */
export async function requireOwnBucket(bucket: Bucket, { backupId }: Pick<Topology, 'backupId'>): Promise<void> {
  const owner = await getJson(bucket, OWNER, bucketOwner).catch((cause) => ignoreDamage(cause) ?? null);
  if (owner === undefined) throw unusable("the bucket is empty, or isn't mounted here");
  if (owner !== null && !mayWrite(backupId, owner.id)) throw unusable('the bucket belongs to another world');
}

/** Throws `BackupError` if the bucket fails, or isn't the world's. */
export async function markLostSites(bucket: Bucket, topology: Topology): Promise<void> {
  const { backupId, lost = [], retired = [] } = topology;
  await requireOwnBucket(bucket, topology);
  await putJson(bucket, LOST_NODES, { backupId, nodes: lost.filter((id) => retired.includes(id)) });
}

/** Throws `BackupError` if the bucket fails. */
export async function isMarkedLost(bucket: Bucket, { backupId, realms }: Topology, node: NodeId): Promise<boolean> {
  const marked = realms && (await getJson(bucket, LOST_NODES, lostNodes));
  return marked !== undefined && marked.backupId === backupId && marked.nodes.includes(node);
}
