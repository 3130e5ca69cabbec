// Says which log knows of a row that this log neither has nor points to.
//
// A row's ID names the log that made it. That log has the row, or a pointer that leads to it, or else the row is gone.
// A log remembers which rows of other logs have ended here. So a call that follows a pointer to such a row ends too.
import { logOfId } from '../../wire/economy/journeys.ts';
import { LOG_NUMBER_MAX } from '../../wire/topology/topology-calls.ts';
import type { Zone } from './zone.ts';

/** Other logs check their pointers three times meanwhile. */
const REMEMBERED_MS = 1_800_000;
const REMEMBERED_MAX = 65_536;
const EXPIRED_PER_ENTRY_MAX = 64;

/** `row` comes from `rowId`. Returns `undefined` if this log knows that the row is gone, or if its key is no `t.id`. */
export function birthLog(zone: Zone, row: string): number | undefined {
  const gap = row.indexOf(' ');
  const log = logOfId(Number(row.slice(gap + 1)));
  if (!(log >= 1 && log <= LOG_NUMBER_MAX) || log === zone.number || zone.state.ended.has(row)) return undefined;
  if (!hasId(zone, row.slice(0, gap))) return undefined;
  if (zone.state.peers.has(log)) return log;
  // Only the region's log knows all zones.
  return zone.isRegion ? undefined : zone.region;
}

/** Whether the key of this table is a `t.id`. */
export function hasId({ zoned }: Zone, table: string): boolean {
  return zoned.some(({ feature }) => feature.zoning?.hasId?.(table) === true);
}

/** This row no longer exists in any log. */
export function noteEnded(zone: Zone, row: string): void {
  if (birthLog(zone, row) === undefined) return;
  const { ended } = zone.state;
  ended.put({ id: row, untilMs: zone.nowMs + REMEMBERED_MS });
  if (ended.size > REMEMBERED_MAX) ended.delete(ended.oldest?.id ?? row);
}

export function expireEnded({ state: { ended }, nowMs }: Zone): void {
  for (let room = EXPIRED_PER_ENTRY_MAX; room > 0; room--) {
    const { oldest } = ended;
    if (oldest === undefined || oldest.untilMs > nowMs) return;
    ended.delete(oldest.id);
  }
}
