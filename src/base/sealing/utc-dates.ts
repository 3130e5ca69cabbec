// Makes `Date` work in sealed code as on a machine whose time zone is UTC.
//
// Setting TZ would also change effects, and the rest of the process.
import { type BuiltIn, type Guard, localeGuard, type Words } from './guard.ts';

const FIELDS = ['FullYear', 'Month', 'Date', 'Day', 'Hours', 'Minutes', 'Seconds', 'Milliseconds'];
const ISO_DAY = /^(?:\d{4}|[+-]\d{6})(?:-(?:0[1-9]|1[0-2])(?:-\d\d)?)?$/;
const ISO_TIME = /\dT[\d:.]+$/i;
const ZONE = /\d.*(?<![a-z])(?:Z|UTC?|GMT|[ECMP][SD]T)(?![a-z])|:[\d.]+\s*(?:[ap]m\s*)?[+-]\d/i;
/** `Date.parse` ignores text in brackets, even if they never close. */
const REMARK = /\([^)]*\)?/g;

export function utcGuards(date: DateConstructor): readonly Guard[] {
  const method = (name: string, instead: (self: Date, words: Words) => unknown): Guard[] =>
    localeGuard<Date>(date.prototype, name, (words, self) => instead(self, words));
  const text = (name: string, write: (self: Date) => string): Guard[] =>
    method(name, (self) => (Number.isNaN(self.getTime()) ? 'Invalid Date' : write(self)));
  const accessors = ['get', 'set'].flatMap((verb) =>
    FIELDS.map((field) => {
      const inUtc = Reflect.get(date.prototype, `${verb}UTC${field}`) as BuiltIn;
      return method(verb + field, (self, words) => Reflect.apply(inUtc, self, words));
    }),
  );
  return [
    ...accessors,
    method('getTimezoneOffset', (self) => (Number.isNaN(self.getTime()) ? NaN : 0)),
    method('getYear', (self) => self.getUTCFullYear() - 1_900),
    method('setYear', (self, [year]) => self.setUTCFullYear(new date(date.UTC(Number(year))).getUTCFullYear())),
    text('toDateString', dayText),
    text('toTimeString', timeText),
    text('toString', (self) => `${dayText(self)} ${timeText(self)}`),
    localeGuard(date, 'parse', ([given], self, parse) => parse.call(self, withZone(String(given)))),
  ].flat();
}

/** Returns arguments for `new Date` that mean the same in every time zone. */
export function utcArguments(date: DateConstructor, words: Words): Words {
  if (words.length > 1) return [Reflect.apply(date.UTC, date, words)];
  return typeof words[0] === 'string' ? [withZone(words[0])] : words;
}

function withZone(given: string): string {
  const text = given.replace(REMARK, ' ');
  if (ISO_DAY.test(text) || ZONE.test(text)) return given;
  return ISO_TIME.test(text) ? `${text}Z` : `${text} UTC`;
}

function dayText(date: Date): string {
  const [weekday, day, month, year] = date.toUTCString().split(/,? /);
  return `${weekday} ${month} ${day} ${year}`;
}

function timeText(date: Date): string {
  return `${date.toUTCString().slice(-'00:00:00 GMT'.length)}+0000 (Coordinated Universal Time)`;
}
