// Writes times, spans, names of calls and values as people say them. Pure.
import { grouped } from '../../base/grouped.ts';
import { decimalsOf } from '../../wire/economy/currencies.ts';

const MINUTE_MS = 60_000;
const DAY_MS = 86_400_000;
const UNITS: readonly (readonly [string, number])[] = [
  ['day', DAY_MS],
  ['hour', 60 * MINUTE_MS],
  ['minute', MINUTE_MS],
  ['second', 1_000],
];
/** A `Date` can't hold a later time. */
const DATE_MS_MAX = 8.64e15;
/** A number from here on is a date since 2001, and no span or level. */
const EARLIEST_MS = 1e12;
const formats = new Map<string, Intl.DateTimeFormat>();

/** `6 January, 10:00`, with the year if that isn't the current one. The default zone is the browser's. */
export function timeText(atMs: number, timeZone?: string, nowMs: number = Date.now()): string {
  if (!(Math.abs(atMs) <= DATE_MS_MAX)) return 'the far future';
  const { day, month, year, hour, minute } = partsOf(atMs, timeZone);
  return `${day} ${month}${year === partsOf(nowMs, timeZone)['year'] ? '' : ` ${year}`}, ${hour}:${minute}`;
}

function partsOf(atMs: number, timeZone: string | undefined): Readonly<Record<string, string>> {
  const format =
    formats.get(timeZone ?? '') ??
    new Intl.DateTimeFormat('en-GB', { dateStyle: 'long', timeStyle: 'short', timeZone });
  formats.set(timeZone ?? '', format);
  return Object.fromEntries(format.formatToParts(atMs).map(({ type, value }) => [type, value]));
}

/** `until 6 January, 10:00`, or `for good` for `null`. */
export function untilText(untilMs: number | null): string {
  return untilMs === null ? 'for good' : `until ${timeText(untilMs)}`;
}

/** `1 day 12 hours` */
export function spanText(spanMs: number): string {
  let leftMs = spanMs;
  const parts = UNITS.flatMap(([unit, unitMs]) => {
    const whole = unitMs === 1_000 ? leftMs / unitMs : Math.floor(leftMs / unitMs);
    leftMs -= whole * unitMs;
    return whole === 0 ? [] : `${Number.isInteger(whole) ? grouped(whole) : whole} ${unit}${whole === 1 ? '' : 's'}`;
  });
  return parts.join(' ') || '0 seconds';
}

/** `1 player`, `1,000 players` */
export function count(number: number, thing: string): string {
  return `${grouped(number)} ${thing}${number === 1 ? '' : 's'}`;
}

/** `a, b and c` */
export function joined(parts: readonly string[]): string {
  return parts.length < 2 ? parts.join('') : `${parts.slice(0, -1).join(', ')} and ${parts.at(-1)}`;
}

/** Turns a name from code into words: `endsAtMs` becomes `Ends at`, and `not-enough-gold` becomes `Not enough gold`. */
export function labelOf(name: string): string {
  const words = name
    .replace(/(?<=[a-z])Ms$/, '')
    .replaceAll(/(?<=[a-z\d])[A-Z](?![A-Z])/g, (letter) => ` ${letter.toLowerCase()}`)
    .replaceAll(/[-_.$]+/g, ' ')
    .trim();
  return capitalized(words);
}

export function capitalized(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/** Whether a field of this name holds a date in Unix milliseconds. */
export function isDate(name: string): boolean {
  return /(?:^|\.)(?:at|until|from|to|since|before|day|time)Ms$|[a-z](?:At|Until|Since)Ms$/.test(name);
}

/** Writes any JSON value without its syntax. The field's name says whether a number is a date or a span. */
export function valueText(value: unknown, name: string = ''): string {
  if (value === null || value === undefined) return /^(?:for|until)Ms$/.test(name) ? 'for good' : 'none';
  if (typeof value === 'boolean') return value ? 'yes' : 'no';
  if (typeof value === 'number') return numberText(value, name);
  if (typeof value !== 'object') return value === '' ? 'empty' : String(value);
  if (Array.isArray(value)) {
    const each = value.map((one) =>
      typeof one === 'object' && one !== null && !isStack(one) ? `(${valueText(one)})` : valueText(one, name),
    );
    return each.join(', ') || 'none';
  }
  if (isStack(value)) return `${grouped(value.count)} × ${value.kind}`;
  const fields = Object.entries(value).map(
    ([field, each]) => `${labelOf(field).toLowerCase()}: ${valueText(each, field)}`,
  );
  return fields.join(', ') || 'none';
}

function numberText(value: number, name: string): string {
  if (isDate(name)) return value === 0 ? 'never' : timeText(value);
  if (/[a-z](?:Ms|At|Until)$/.test(name) && value >= EARLIEST_MS) return timeText(value);
  if (name.endsWith('Ms') && value >= 0) return spanText(value);
  // People copy a number that names something, so it gets no commas.
  const isName = /(?:^|\.)(?:id|players?|items?|number|case|year)$|Id$/.test(name);
  return isName || !Number.isInteger(value) ? String(value) : grouped(value);
}

function isStack(value: unknown): value is { readonly kind: string; readonly count: number } {
  return typeof value === 'object' && value !== null && Object.keys(value).toSorted().join() === 'count,kind';
}

/** `€4.99`. `amount` counts the currency's smallest unit. */
export function moneyText(amount: number, currency: string): string {
  if (!/^[a-z]{3}$/i.test(currency)) return `${amount} ${currency}`;
  const digits = decimalsOf(currency);
  const format = new Intl.NumberFormat('en', {
    style: 'currency',
    currency,
    minimumFractionDigits: digits,
    maximumFractionDigits: digits,
  });
  return format.format(amount / 10 ** digits);
}
