// A moment names a cut through all logs of a world. A marker entry shows where a moment begins in one log.
//
// The cut at moment `m` has each log's committed entries before its first marker of `m` or higher. Every number gives a
// cut, also one that no marker names. A marker is a `noop` with data, so no state machine sees it.
// A new leader may repeat a marker, or append a lower one. So a log's moment is that of its highest marker.
import { ByteReader, ByteWriter } from './bytes.ts';

/** A node's moment rises this often. */
export const MOMENT_EVERY_MS = 2_000;
/** No `Date` can show a later time. */
export const DATE_MS_MAX = 8.64e15;
/** Moments count Unix seconds. They rise by two, or by one while they are ahead of the clock. */
const MOMENT_UNIT_MS = 1_000;
/** No entry has this time, so it can announce a moment in the bytes of a snapshot's mark. */
const WITH_MOMENT: number = Number.MAX_SAFE_INTEGER;

/** Returns the newest moment that has begun at a time, which is in Unix milliseconds. */
export function momentAt(timeMs: number): number {
  return Math.max(0, Math.floor(timeMs / MOMENT_EVERY_MS)) * (MOMENT_EVERY_MS / MOMENT_UNIT_MS);
}

/** Returns the time at which a moment's cut shows the world, in Unix milliseconds. */
export function timeOfMoment(moment: number): number {
  return moment * MOMENT_UNIT_MS;
}

/** Returns the data of a marker entry. */
export function encodeMarker(moment: number): Uint8Array {
  return new ByteWriter(8).varint(moment).finish();
}

/** Returns a marker's moment, or 0 for any other entry. */
export function momentOfEntry({ kind, data }: { readonly kind: string; readonly data: Uint8Array }): number {
  return kind === 'noop' && data.length > 0 ? new ByteReader(data).varint() : 0;
}

/** Returns the highest marker that a snapshot includes, or 0. The snapshot fits only the cuts of higher moments. */
export function momentOfState(mark: { readonly moment?: number } | undefined): number {
  return mark?.moment ?? 0;
}

/** The time of a snapshot's last entry, and its highest marker if it has any. */
export interface MarkTime {
  readonly timeMs: number;
  readonly moment?: number;
}

/** Leaves out a moment of 0, so that a log without markers saves the same bytes as ever. */
export function markTime(timeMs: number, moment: number = 0): MarkTime {
  return moment === 0 ? { timeMs } : { timeMs, moment };
}

export function writeMarkTime(writer: ByteWriter, { timeMs, moment = 0 }: MarkTime): ByteWriter {
  if (moment > 0) writer.varint(WITH_MOMENT).varint(moment);
  return writer.varint(timeMs);
}

export function readMarkTime(reader: ByteReader): MarkTime {
  const timeMs = reader.varint();
  if (timeMs !== WITH_MOMENT) return { timeMs };
  const moment = reader.varint();
  return markTime(reader.varint(), moment);
}
