// Keeps a node out of a bucket that isn't its world's, and takes a bucket over for a restored world.
//
// `node-uploads.ts` asks it before each call. `services/backup/backup-id.ts` has the rule.
import type { Bucket, Clock } from '../../runtime/ports.ts';
import { unusable } from '../../services/backup/backup-error.ts';
import { FENCED, isSuperseded, mayWrite, restoredId } from '../../services/backup/backup-id.ts';
import { type BucketOwner, bucketOwner, getJson, OWNER, putJson } from './bucket-files.ts';

/** An old world that runs during a restore stops shipping within this time. */
const OWNER_CHECK_MS = 20_000;
const NOT_CLAIMED =
  "the bucket is empty, or isn't mounted here. If it was emptied, run `bluemarble backup --stop` and then `backup --to`";

/** Returns the `backupId` of a restored world. A damaged claim doesn't stop the restore, and the nodes report it. */
export async function successorId(
  bucket: Bucket,
  atCut: string | undefined,
  name: string,
  nowMs: number,
): Promise<string | undefined> {
  const answer = await bucket.get(OWNER);
  const isDamaged = answer.kind !== 'done' && answer.isDamaged === true;
  const former = (isDamaged ? undefined : await getJson(bucket, OWNER, bucketOwner))?.id ?? atCut;
  return former && restoredId(former, name, nowMs);
}

interface Claimant {
  backupId(): string | undefined;
  /** Says whether the world has replaced this node's site. */
  isGivenUp(): Promise<boolean>;
  /** A restored world or realm has taken this node's place. */
  superseded(): void;
}

/** Returns a check that throws `BackupError`. Only a put takes over, so that a full bucket can still be swept. */
export function ownerCheck(
  bucket: Bucket,
  clock: Pick<Clock, 'monotonicMs'>,
  { backupId, superseded, isGivenUp }: Claimant,
): (isPut: boolean) => Promise<void> {
  let last: { readonly owner: BucketOwner; readonly atMs: number } | undefined;
  return async (isPut) => {
    const [id = '', atMs] = [backupId(), clock.monotonicMs()];
    if (last?.owner.id === id && atMs < last.atMs + OWNER_CHECK_MS) return;
    const owner = await getJson(bucket, OWNER, bucketOwner);
    if (owner === undefined) throw unusable(NOT_CLAIMED);
    const isOwn = mayWrite(id, owner.id);
    if (!isOwn || (await isGivenUp())) {
      if (isOwn || isSuperseded(id, owner.id)) superseded();
      throw unusable(FENCED);
    }
    if (isPut && owner.id !== id) await putJson(bucket, OWNER, { ...owner, id });
    last = { owner, atMs };
  };
}
