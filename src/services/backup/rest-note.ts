// Lets others tell a world that rests from one that has stopped, although neither stores bundles.
//
// `rest-keeper.ts` writes a note and a bell, and reads the bell at each tick. To ring, remove the bell. All nodes of a
// running world then store a bundle. A removal works in a full bucket, and lets no copy upload its own files.
import { MOMENT_EVERY_MS, momentAt, timeOfMoment } from '../../base/moment.ts';
import type { Bucket, EngineAnswer } from '../../runtime/ports.ts';
import { type Infer, integer, object } from '../../wire/schema.ts';
import { ignoreDamage, valueOf } from './backup-error.ts';
import { findObject, INDEX_FOLDER } from './format.ts';

/** The bell is read at the next tick, and the nodes then store their bundles at once. */
export const ANSWER_MS: number = 1.5 * MOMENT_EVERY_MS;
/** The moment that ends a rest reaches the bucket within this time. */
const WAKING_MS = 10_000;

const count = integer(0, Number.MAX_SAFE_INTEGER);
/** The latest rest began at the moment `from`, which is 0 before the first one. The times are those of `Pace`. */
export const restNote = object({ from: count, restMs: count, bundleMs: count });
export type RestNote = Infer<typeof restNote>;

export function noteKey(timeline: string): string {
  return `${INDEX_FOLDER}${timeline}/rest`;
}

export function bellKey(timeline: string): string {
  return `${INDEX_FOLDER}${timeline}/bell`;
}

/** A damaged note counts as none. Throws `BackupError`. */
export function findNote(bucket: Bucket, timeline: string): Promise<RestNote | undefined> {
  return findObject(bucket, noteKey(timeline), restNote).catch(ignoreDamage);
}

/** Returns the last moment that a rest can cover, if one began at the timeline's newest moment. */
export function endOfRest(note: RestNote | undefined, newest: number | undefined): number | undefined {
  if (note === undefined || note.from !== newest) return undefined;
  return momentAt(timeOfMoment(note.from) + note.restMs + note.bundleMs + WAKING_MS);
}

/** Returns `undefined` without a note, because a running world then stores bundles anyway. Throws `BackupError`. */
export async function ringBell(bucket: Bucket, timeline: string): Promise<EngineAnswer<null> | undefined> {
  const note = await bucket.get(noteKey(timeline));
  const isDamaged = note.kind !== 'done' && note.isDamaged === true;
  if (!isDamaged && valueOf(note) === undefined) return undefined;
  return bucket.remove([bellKey(timeline)]);
}
