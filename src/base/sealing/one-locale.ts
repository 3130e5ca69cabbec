// Gives sealed code the locale en-US and the time zone UTC, wherever it names none of its own.
import { ruleTimeMs } from '../rule-guard.ts';
import { type BuiltIn, type Guard, type Machine, localeGuard, type Words } from './guard.ts';
import { hasFixedLocale, isSealed } from './stand-in.ts';

/** Logs replay by it. */
const LOCALE = 'en-US';
const DATE_TEXTS = ['toLocaleString', 'toLocaleDateString', 'toLocaleTimeString'];

export function localeGuards(machine: Machine): readonly Guard[] {
  const { Intl: intl, String: text } = machine;
  // A locale that Node.js doesn't know would fall back to the machine's.
  const located = ([given, ...rest]: Words): Words => [
    given === undefined ? LOCALE : [...intl.getCanonicalLocales(given as string), LOCALE],
    ...rest,
  ];
  const zoned = ([given, options]: Words): Words => located([given, withUtc(options)]);
  const temporal = membersOf(Reflect.get(machine, 'Temporal') ?? {});
  return [
    ...DATE_TEXTS.map((name) => filling(machine.Date.prototype, name, zoned)),
    ...[machine.Number, machine.BigInt].map(({ prototype }) => filling(prototype, 'toLocaleString', located)),
    ...['toLocaleLowerCase', 'toLocaleUpperCase'].map((name) => filling(text.prototype, name, located)),
    filling(text.prototype, 'localeCompare', ([other, ...rest]) => [other, ...located(rest)]),
    filling(
      intl.DateTimeFormat.prototype,
      'formatToParts',
      ([at = isSealed() ? ruleTimeMs('formatToParts()') : undefined]) => [at],
    ),
    ...temporal.map(([name, each]) => filling(each.prototype, 'toLocaleString', name === 'Instant' ? zoned : located)),
    membersOf(intl)
      .filter(([, each]) => 'supportedLocalesOf' in each)
      .map(([name, each]) => ({ holder: intl, name, guard: made(each, name === 'DateTimeFormat' ? zoned : located) })),
  ].flat();
}

/** Without a date, `format()` reads the clock. It's a getter, so no guard can replace it. */
export function guardFormat({ Intl: intl }: Machine): void {
  const { prototype } = intl.DateTimeFormat;
  const original = Object.getOwnPropertyDescriptor(prototype, 'format')?.get;
  Object.defineProperty(prototype, 'format', {
    get(this: unknown) {
      const format = original?.call(this) as (at: unknown) => string;
      return (at: unknown) => format(at === undefined && isSealed() ? ruleTimeMs('format()') : at);
    },
  });
}

function membersOf(holder: object): readonly (readonly [string, BuiltIn])[] {
  return Object.getOwnPropertyNames(holder).map((name) => [name, Object(Reflect.get(holder, name))]);
}

function filling(holder: object | undefined, name: string, fill: (words: Words) => Words): Guard[] {
  return localeGuard(holder, name, (words, self, original) => Reflect.apply(original, self, fill(words)));
}

function made(original: BuiltIn, fill: (words: Words) => Words): BuiltIn {
  return new Proxy(original, {
    apply: (target, self, words) => Reflect.apply(target, self, hasFixedLocale() ? fill(words) : words),
    construct: (target, words, self) => Reflect.construct(target, hasFixedLocale() ? fill(words) : words, self),
  });
}

function withUtc(options: unknown = {}): unknown {
  if (typeof options !== 'object' || options === null || Reflect.get(options, 'timeZone') !== undefined) return options;
  return Object.create(options, { timeZone: { value: 'UTC' } });
}
