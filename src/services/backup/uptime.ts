// Records for how long a world has run, by a timer that no clock can set.
//
// Each sweep adds its node's time as a leader. `retention.ts` needs that for rests, in which no bundles count the time.
// A failed write or a damaged record only loses time, which keeps old objects longer.
import type { Bucket } from '../../runtime/ports.ts';
import { type Infer, integer, list, object } from '../../wire/schema.ts';
import { ignoreDamage } from './backup-error.ts';
import { encodeObject, findObject } from './format.ts';

const KEY = 'files/uptime';
/** A period grows to this share of the retention. So the record covers four times the retention. */
const PERIODS_PER_RETENTION = 100;
const PERIODS_MAX = 400;

const count = integer(0, Number.MAX_SAFE_INTEGER);
const period = object({ from: count, ranMs: count });
const periods = list(period, PERIODS_MAX);
/** The world has run for `ranMs` between the moment `from` and the next period. */
export type Period = Infer<typeof period>;

/** Returns all periods, the oldest first. Throws `BackupError`. */
export async function addUptime(bucket: Bucket, added: Period, keepMs: number): Promise<readonly Period[]> {
  const known = (await findObject(bucket, KEY, periods).catch(ignoreDamage)) ?? [];
  const last = known.at(-1);
  const isShort = last !== undefined && last.ranMs < keepMs / PERIODS_PER_RETENTION;
  const all = isShort ? known.with(-1, { ...last, ranMs: last.ranMs + added.ranMs }) : [...known, added];
  const kept = all.slice(-PERIODS_MAX);
  return (await bucket.put(KEY, encodeObject(KEY, periods, kept))).kind === 'done' ? kept : known;
}

/** Returns a moment since which the world has run for `ranMs`, or 0 if the record has none. */
export function startOfUptime(all: readonly Period[], ranMs: number): number {
  let sum = 0;
  return all.findLast((each) => (sum += each.ranMs) >= ranMs)?.from ?? 0;
}
