// Reads and writes the times of the calendar, as staff type and read them.
//
// The calendar's rules call it, so it does without `Date` and `Intl`.
import { InvalidInputError } from '../../../base/errors.ts';
import { timeIn } from '../../data/cell-numbers.ts';

const MINUTE_MS = 60_000;
const DAY_MS = 86_400_000;
/** The groups are the day, the time of day and the zone. */
const TYPED = /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d?:\d\d(?::\d\d(?:\.\d{3})?)?) ?(Z|UTC|[-+]\d\d:?\d\d)?)?$/;
/** 1 January 1970 was a Thursday. */
const WEEKDAYS = ['Thursday', 'Friday', 'Saturday', 'Sunday', 'Monday', 'Tuesday', 'Wednesday'];

/** Returns milliseconds since 1970 on the time's own clock, or a sentence that says what is wrong. */
export function readTime(text: string, isLocal: boolean): number | string {
  const [, day, time = '00:00', zone = ''] = TYPED.exec(text.trim()) ?? [];
  const wrong = `${JSON.stringify(text)} is no time. Write it as 2027-03-05 18:00.`;
  if (day === undefined) return wrong;
  if (isLocal && zone !== '') return `A local time has no zone. Leave ${zone} out, or plan in UTC.`;
  try {
    const isMidnight = time === '24:00';
    return timeIn(`${day} ${isMidnight ? '00:00' : time}${zone}`) + (isMidnight ? DAY_MS : 0);
  } catch (cause) {
    if (cause instanceof InvalidInputError) return wrong;
    throw cause;
  }
}

/** Writes a time as `readTime` reads it. Source: Hinnant, "chrono-Compatible Low-Level Date Algorithms". */
export function timeText(atMs: number): string {
  const days = Math.floor(atMs / DAY_MS) + 719_468;
  const inEra = days % 146_097;
  const years = Math.floor(
    (inEra - Math.floor(inEra / 1_460) + Math.floor(inEra / 36_524) - Math.floor(inEra / 146_096)) / 365,
  );
  const inYear = inEra - (365 * years + Math.floor(years / 4) - Math.floor(years / 100));
  const sinceMarch = Math.floor((5 * inYear + 2) / 153);
  const month = ((sinceMarch + 2) % 12) + 1;
  const year = years + 400 * Math.floor(days / 146_097) + Number(month <= 2);
  const day = inYear - Math.floor((153 * sinceMarch + 2) / 5) + 1;
  const [minutes, seconds] = [Math.floor((atMs % DAY_MS) / MINUTE_MS), Math.floor((atMs % MINUTE_MS) / 1_000)];
  const clock = [Math.floor(minutes / 60), minutes % 60, ...(seconds === 0 ? [] : [seconds])];
  return `${year}-${twoDigits(month)}-${twoDigits(day)} ${clock.map(twoDigits).join(':')}`;
}

/** The weekday shows a designer a wrong date. */
export function dayAndTime(atMs: number): string {
  return `${WEEKDAYS[Math.floor(atMs / DAY_MS) % WEEKDAYS.length]} ${timeText(atMs)}`;
}

function twoDigits(count: number): string {
  return String(count).padStart(2, '0');
}
