// Lets a restore ask through the bucket whether a world still runs.
//
// The restore stores a knock, and the leader of the group `world` removes it. Silence in the bucket proves too little.
// An idle world uploads rarely, and a world whose uploads fail may still read and remove.
import type { Bucket } from '../../runtime/ports.ts';
import { valueOf } from './backup-error.ts';

const KNOCK = 'files/knock';
/** Each restore waits longer than this. These reads cost an idle world $0.17 a month at Amazon. */
export const KNOCK_CHECK_MS = 6_000;

export interface Knock {
  /** Throws `BackupError` if the bucket fails. */
  isAnswered(): Promise<boolean>;
}

/** A full or read-only bucket refuses the knock, which must not stop a restore. Nobody answers then. */
export async function knock(bucket: Bucket): Promise<Knock> {
  const isStored = (await bucket.put(KNOCK, new Uint8Array(1))).kind === 'done';
  return { isAnswered: async () => isStored && valueOf(await bucket.get(KNOCK)) === undefined };
}

/** Throws `BackupError` if the bucket fails. */
export async function answerKnock(bucket: Bucket): Promise<void> {
  if (valueOf(await bucket.get(KNOCK)) !== undefined) valueOf(await bucket.remove([KNOCK]));
}
