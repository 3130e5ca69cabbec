// Finds out whether another world has taken the place of a stopped one.
//
// `ask-supervisor.ts` calls it, so that `status` doesn't advise starting such a folder.
import { openBucket } from '../../adapters/buckets/open.ts';
import { BackupError } from '../../services/backup/backup-error.ts';
import { isSuperseded } from '../../services/backup/backup-id.ts';
import { lossOfBucket } from '../../services/backup/timeline.ts';
import { withKeptTopologies } from '../core/logged-topology.ts';
import { findWorld } from '../core/world-folder.ts';
import { bucketOwner, getJson, OWNER } from './bucket-files.ts';

const ANSWER_MS_MAX = 3_000;

/** Returns sentences for the operator, or `undefined` if neither the folder nor its bucket shows such a world. */
export async function replacedWorld(folder: string): Promise<string | undefined> {
  const world = findWorld(folder);
  const topology = world && withKeptTopologies(world).topology;
  if (topology?.backup === undefined) return undefined;
  if (lossOfBucket(topology) === undefined) {
    const owner = await ownerOf(topology.backup.to);
    if (owner === undefined || !isSuperseded(topology.backupId, owner)) return undefined;
  }
  return (
    `No world runs in ${folder}, and a restore or a copy has taken over its backup. Name that world's folder with --data. ` +
    'To keep this world instead, stop that one. Then start this one, and run `bluemarble backup --to ADDRESS` with a new folder or prefix.'
  );
}

/** This process may lack the bucket's key. The nodes then find out at their start. */
async function ownerOf(address: string): Promise<string | undefined> {
  const bucket = openBucket(address, { callMsMax: ANSWER_MS_MAX });
  try {
    return (await getJson(bucket, OWNER, bucketOwner))?.id;
  } catch (cause) {
    if (cause instanceof BackupError) return undefined;
    throw cause;
  } finally {
    await bucket.close();
  }
}
