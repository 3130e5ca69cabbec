// Reads a time in the past as people write it: `10m ago`, `14:05` or `2026-05-01 14:05`.
//
// `world undo` and every `--at` use it. A time without a date means its latest occurrence. A time without a zone is in
// UTC, like every time that BlueMarble prints.
import { parseSpan } from '../../base/typed-amounts.ts';

const DAY_MS = 86_400_000;
export const CLOCK: RegExp = /^([01]?\d|2[0-3]):([0-5]\d)(?::([0-5]\d))?$/;
const DATE = /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d(?:\.\d{1,3})?)?))? ?(Z|[+-]\d\d:\d\d)?$/;

/** A time as an operator has written it. `now` has no `atMs`, and means the newest moment of a backup. */
export interface PastTime {
  readonly text: string;
  readonly atMs: number | undefined;
}

/** Returns Unix milliseconds, or `undefined` if the text is no such time. */
export function momentOf(written: string, nowMs: number): number | undefined {
  const agoMs = parseSpan(written.replace(/ ago$/, ''));
  if (agoMs !== undefined) return nowMs - agoMs;
  const text = written.replace(/ UTC$/, '');
  const [, hours, minutes, seconds = 0] = CLOCK.exec(text) ?? [];
  if (hours !== undefined) {
    const todayMs =
      Math.floor(nowMs / DAY_MS) * DAY_MS + ((Number(hours) * 60 + Number(minutes)) * 60 + Number(seconds)) * 1_000;
    return todayMs > nowMs ? todayMs - DAY_MS : todayMs;
  }
  const [, day, clock = '00:00', zone = 'Z'] = DATE.exec(text) ?? [];
  const atMs = day === undefined ? Number.NaN : Date.parse(`${day}T${clock}${zone}`);
  // `Date.parse` turns 30 February into a day of March.
  return Number.isNaN(atMs) || !timeText(Date.parse(`${day}`)).startsWith(`${day}`) ? undefined : atMs;
}

/** Formats a time so that `momentOf` reads it again. */
export function timeText(atMs: number): string {
  return `${new Date(atMs).toISOString().slice(0, 19)}Z`;
}
