// Tries a bucket from a node's own process, with that node's keys and mounts, before a backup starts.
//
// `backup-orders.ts` calls it. One node claims the bucket, and then every node must see that very claim.
import { BACKUP_KEY } from '../../adapters/buckets/backup-key.ts';
import type { OpenedBucket } from '../../adapters/buckets/open.ts';
import type { Bucket } from '../../runtime/ports.ts';
import { unusable, valueOf } from '../../services/backup/backup-error.ts';
import { mayWrite } from '../../services/backup/backup-id.ts';
import { type BucketOwner, bucketOwner, getJson, KEYS, listNames, OWNER, PROBES, putJson } from './bucket-files.ts';

/**
 * A new backup must use the key that the command and each node have. An existing one stays as it is.
 * `wantedId` returns the ID of the operator's key, or else of this node's. It throws `StartError` if that is no key.
 */
export async function checkEncryption(bucket: OpenedBucket, wantedId: () => string | undefined): Promise<void> {
  if ((await listNames(bucket, KEYS)).length > 0) return;
  const [found, id] = [valueOf(await bucket.keyId()), wantedId()];
  if (id === undefined || found === id) return;
  const fault = found === null ? "the backup wouldn't be encrypted" : `the backup would get the key ${found}`;
  throw unusable(`${fault}. Start all nodes with the key ${id} first in ${BACKUP_KEY}`);
}

/** `isInUse` means that the world backs up to this address now. Throws `BackupError`. */
export async function claimBucket(bucket: Bucket, claim: BucketOwner, isInUse: boolean): Promise<void> {
  const owner = await getJson(bucket, OWNER, bucketOwner);
  // A restored world may not have taken its bucket over yet.
  const isOwn = owner !== undefined && (isInUse ? mayWrite(claim.id, owner.id) : owner.id === claim.id);
  if (!isOwn && (await listNames(bucket, KEYS)).length > 0) {
    const named = owner === undefined ? '' : ` (${owner.world})`;
    throw unusable(
      `it has the backup of another world${named}. Name another folder or prefix, or restore that world with \`bluemarble up --backup ADDRESS --replace\``,
    );
  }
  // The nodes would go on after the objects that are gone.
  if (!isOwn && isInUse)
    throw unusable("it has lost this world's backup. Mount it again, or run `bluemarble backup --stop` first");
  await putJson(bucket, OWNER, claim);
}

/** Reads, writes, lists and removes an object. Throws `BackupError`. */
export async function probeBucket(bucket: Bucket, { probe }: BucketOwner): Promise<void> {
  if ((await getJson(bucket, OWNER, bucketOwner))?.probe !== probe) {
    throw unusable(
      "it doesn't see what another node wrote there. All machines must share the folder: mount it on each, or use S3",
    );
  }
  await putJson(bucket, PROBES + probe, null);
  const names = await listNames(bucket, PROBES);
  if (!names.includes(probe)) throw unusable("it doesn't list an object that was just written");
  valueOf(await bucket.remove(names.map((name) => PROBES + name)));
}
