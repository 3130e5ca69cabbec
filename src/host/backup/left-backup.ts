// Marks a bucket that its world has left, so that no service takes it for the world's latest state.
//
// `backup --to` and `backup --stop` have a node write the mark, before and after their change. A restore reads it.
// Nobody removes a mark. It stops counting once the bucket has later play, as after a failed change or a return.
import { StartError } from '../../adapters/node/start-error.ts';
import { DATE_MS_MAX, timeOfMoment } from '../../base/moment.ts';
import type { Bucket } from '../../runtime/ports.ts';
import { type Infer, integer, nullable, object, text } from '../../wire/schema.ts';
import { timeText } from '../core/past-time.ts';
import { getBytes, getJson, OWNER, putJson } from './bucket-files.ts';
import { newestMoment } from './running-world.ts';

const LEFT = 'files/left';
/** The nodes end their uploads within this time after the mark. */
const LAST_UPLOADS_MS = 60_000;

/** `to` is the world's next address. A stopped backup has none. */
const mark = object({ atMs: integer(0, DATE_MS_MAX), to: nullable(text(1, 8_192)) });

/** It writes nothing into an empty bucket, which may be a share that isn't mounted. Throws `BackupError`. */
export async function markLeft(bucket: Bucket, to: string | null, nowMs: number): Promise<void> {
  await getBytes(bucket, OWNER);
  await putJson(bucket, LEFT, { atMs: Math.round(nowMs), to });
}

/** Returns the mark, if it still counts. Throws `BackupError`. */
export async function findLeft(bucket: Bucket): Promise<Infer<typeof mark> | undefined> {
  const left = await getJson(bucket, LEFT, mark);
  return left && timeOfMoment(await newestMoment(bucket)) <= left.atMs + LAST_UPLOADS_MS ? left : undefined;
}

/** Returns a warning if the world has left. Throws `StartError` instead if nobody watches the restore. */
export async function checkLeft(bucket: Bucket, isUnattended: boolean): Promise<string | undefined> {
  const left = await findLeft(bucket).catch((cause: unknown) => {
    if (isUnattended) throw cause;
  });
  if (!left) return undefined;
  const what = left.to === null ? 'was stopped' : `moved to ${left.to}`;
  const fact = `This backup ${what} at ${timeText(left.atMs)}, and lacks all later play.`;
  if (!isUnattended) return `Warning: ${fact}`;
  const correct = left.to === null ? '' : ' Put the new address into --backup.';
  throw new StartError(`${fact} Nothing was restored.${correct} To restore it anyway, delete its object ${LEFT}.`);
}
