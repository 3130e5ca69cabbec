// Fetches all that a backup has of one log after a moment, in pieces that each begin with a base.
//
// `find-lost-work.ts` replays them. The newest piece comes first, and only one is in memory. Gaps and damaged objects
// leave holes between the pieces, so the caller must note which times it has seen.
import { momentOfState, timeOfMoment } from '../../base/moment.ts';
import type { Bucket } from '../../runtime/ports.ts';
import type { StoredState } from '../../runtime/stored-log.ts';
import { BackupError } from '../backup/backup-error.ts';
import { findCut, findEntry, readNewest, type Timeline } from '../backup/reader.ts';

export interface LaterLog {
  readonly bucket: Bucket;
  readonly timeline: Pick<Timeline, 'id' | 'spans'>;
  readonly log: { readonly number: number; readonly name: string };
  /** The last piece begins before this moment, if the timeline does. */
  readonly moment: number;
}

type Base = NonNullable<StoredState['snapshot']>;

/** Throws `BackupError` if the bucket is away. */
export async function* laterStates(wanted: LaterLog): AsyncGenerator<StoredState> {
  const { bucket, timeline, log, moment } = wanted;
  let state = await readNewest(bucket, timeline.id, log.number).catch(ignoreHole);
  state ??= await beforeHole(wanted, undefined);
  while (state !== undefined) {
    const base: Base | undefined = state.snapshot;
    yield state;
    if (base === undefined || momentOfState(base) < moment) return;
    state = (await upTo(wanted, base)) ?? (await beforeHole(wanted, base));
  }
}

/** Returns the piece that ends with a base's last entry. */
async function upTo({ bucket, timeline, log }: LaterLog, { index, term }: Base): Promise<StoredState | undefined> {
  const found = await findEntry(bucket, { log: log.name, index, term, timeline: timeline.id }).catch(ignoreHole);
  if (found?.timeline !== timeline.id) return undefined;
  return { ...found.before, entries: [...found.before.entries, found.entry] };
}

/** Goes back in growing steps, until it can read a piece that begins before `base`. */
async function beforeHole(wanted: LaterLog, base: Base | undefined): Promise<StoredState | undefined> {
  const { bucket, timeline, log } = wanted;
  for (const { from, to } of timeline.spans.toReversed()) {
    const first = Math.max(from, wanted.moment);
    const last = base === undefined ? to : Math.min(to, momentOfState(base));
    for (let [moment, step] = [last + 1, 1]; moment > first; step *= 2) {
      moment = Math.max(first, moment - step);
      const cut = await findCut(bucket, { atMs: timeOfMoment(moment), timeline: timeline.id }).catch(ignoreHole);
      const state = cut?.timeline === timeline.id ? await cut.read(log.number).catch(ignoreHole) : undefined;
      if (state !== undefined && (state.snapshot?.index ?? 0) < (base?.index ?? Infinity)) return state;
    }
  }
  return undefined;
}

/** Passes over what the backup lacks, or has only in damaged objects. */
export function ignoreHole(cause: unknown): undefined {
  if (!(cause instanceof BackupError) || cause.kind === 'away') throw cause;
  return undefined;
}
