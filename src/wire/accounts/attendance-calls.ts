// How gateways report which players were there on a day, and how operators read it.
//
// `services/gateway/daily-players.ts` reports, `system/attendance.ts` keeps it. A day is a number of days since 1970, in UTC.
import { shape, type Shape } from '../calls/call-shape.ts';
import { type ObjectOf, schemaOf, t } from '../columns.ts';
import { PARTS_MAX, setPart } from '../player-sets.ts';
import { nothing } from '../schema.ts';

export const REPORT_PLAYERS = 'attendance.report';
export const DAY_MS = 86_400_000;

export const reported = { day: t.int, parts: t.list(t.object(setPart), PARTS_MAX) };
export type AttendanceReport = ObjectOf<typeof reported>;
/** A repeat changes nothing. */
export const reportPlayers: Shape<AttendanceReport, null> = shape(schemaOf(reported), nothing, []);

export function dayOf(atMs: number): number {
  return Math.floor(atMs / DAY_MS);
}
