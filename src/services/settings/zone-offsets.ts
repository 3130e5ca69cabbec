/// <reference lib="esnext.temporal" />
// Works out a time zone's offsets from UTC for the next years, by this machine's data.
//
// A gateway adds them to `SET_TIME_ZONE`, and the calendar stores them. Versions of Node have different data, so no log
// may look a zone up by itself.
import { InvalidInputError } from '../../base/errors.ts';
import { shortened } from '../../base/shortened.ts';
import { isObject } from '../../wire/json-checks.ts';
import { SET_TIME_ZONE, ZONE_CHANGES_MAX, type ZoneOffsets } from '../../wire/settings/calendar-calls.ts';

const YEARS_AHEAD = 20;
const MINUTE_NS = 60e9;

/** Returns the arguments of a call, with the offsets if it sets a zone. Throws `InvalidInputError`. */
export function withZoneOffsets(call: string, given: unknown, nowMs: number): unknown {
  if (call !== SET_TIME_ZONE || !isObject(given) || typeof given['timeZone'] !== 'string') return given;
  return { ...given, ...zoneNamed(given['timeZone'], nowMs) };
}

/** The offsets depend only on the year, so a repeated call has the same arguments. Throws `InvalidInputError`. */
export function zoneNamed(name: string, nowMs: number): { readonly timeZone: string; readonly offsets: ZoneOffsets } {
  const { year } = Temporal.Instant.fromEpochMilliseconds(nowMs).toZonedDateTimeISO('UTC');
  const first = firstDayOf(year - 1, name);
  const offsets: ZoneOffsets[number][] = [];
  for (
    let at: Temporal.ZonedDateTime | null = first;
    at !== null && at.year <= year + YEARS_AHEAD && offsets.length < ZONE_CHANGES_MAX;
    at = at.getTimeZoneTransition('next')
  )
    offsets.push({ fromMs: Math.max(0, at.epochMilliseconds), minutes: Math.round(at.offsetNanoseconds / MINUTE_NS) });
  return { timeZone: first.timeZoneId, offsets };
}

function firstDayOf(year: number, timeZone: string): Temporal.ZonedDateTime {
  try {
    return Temporal.ZonedDateTime.from({ year, month: 1, day: 1, timeZone });
  } catch (cause) {
    if (!(cause instanceof RangeError)) throw cause;
    throw new InvalidInputError(`"${shortened(timeZone, 64)}" is no time zone: write a name such as Asia/Tokyo`);
  }
}
