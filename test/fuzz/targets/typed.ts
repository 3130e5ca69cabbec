// Mutates what staff type: spans, amounts, times, time zones, versions, and the values of settings.
//
// A text that is taken must mean what a second, independent reader says.
import assert from 'node:assert/strict';
import { valuesRefusal } from '../../../src/authoring/settings/calendar/entry-checks.ts';
import { readTime, timeText } from '../../../src/authoring/settings/calendar/calendar-times.ts';
import { type DeclaredSettings, tunableNamed, valueFor } from '../../../src/authoring/settings/tunables.ts';
import type { Random } from '../../../src/base/random.ts';
import { parseDecimal, parseSpan, parseStacks, parseWhole } from '../../../src/base/typed-amounts.ts';
import { typedValue } from '../../../src/forms/typed-values.ts';
import { formatLongSpan } from '../../../src/host/core/duration.ts';
import { zoneNamed } from '../../../src/services/settings/zone-offsets.ts';
import { versionNumbers } from '../../../src/wire/clients/door.ts';
import { saidSchema, t } from '../../../src/wire/columns.ts';
import { decodeWith, encodeWith, formOf } from '../../../src/wire/schema.ts';
import { calendarCalls } from '../../../src/wire/settings/calendar-calls.ts';
import { compareVersions } from '../../../src/wire/staff/door-calls.ts';
import { anyOf } from '../../support/odd-values.ts';
import { tuning } from '../../support/settings-world.ts';
import { mutatedJson, mutatedText } from '../mutated-text.ts';
import { type Draw, judge, type Verdict } from '../target.ts';

const NOW_MS = 1.8e12;
const SIGNS = [...'0123456789', ...'0123456789', ...' .,:-+=eEZTxmsdh\n٣'];
const UNITS_MS: Readonly<Record<string, number>> = { s: 1e3, m: 6e4, h: 36e5, d: 864e5, w: 6_048e5 };
const TIMES = [
  '2027-03-05 18:00',
  '2028-02-29T23:59:59.999Z',
  '2027-12-31 24:00',
  '2027-10-31 2:30 +05:30',
  '2100-02-28',
  '2027-04-30',
];
const ZONES = ['Asia/Tokyo', 'Australia/Lord_Howe', 'Africa/Casablanca', '+05:30', 'Etc/GMT+12', 'UTC'];
const FIELDS = [
  [t.int.optional, 'forMs', '7d'],
  [t.int(-5), 'gold', '1,000'],
  [t.decimal(2), 'share', '0.25'],
  [t.list(t.int, 9), 'items', '1, 20, 300'],
  [t.list(t.object({ kind: t.text(9), count: t.int }), 9), 'stacks', 'gems=50, flask=3'],
  [t.object({ luck: t.int, tags: t.list(t.flag, 2) }), 'props', '{"luck":5,"tags":[true]}'],
] as const;
const SETTINGS = new Map([['tuning', tuning as unknown as DeclaredSettings]]);
const VALUES = { 'tuning.lootTimes': 2, 'tuning.fair': true, 'tuning.motto': 'hi', 'tuning.wares.v1.5.shelf': 'back' };
const PLAN = saidSchema({ values: calendarCalls.plan.takes.values });

export const draw: Draw = (random) => () =>
  (random.chance(1, 40)
    ? readZone
    : anyOf(random, [
        readSpan,
        readNumber,
        readStacks,
        readCalendarTime,
        readCalendarTime,
        readVersion,
        readField,
        readValues,
      ]))(random);

/** People slip by a character or two, more often than by a word. */
function mistyped(random: Random, texts: readonly string[]): string {
  const valid = anyOf(random, texts);
  if (random.chance(1, 3)) return mutatedText(valid, random);
  const signs = [...valid];
  for (let left = random.integer(1, 2); left > 0; left--)
    signs.splice(
      random.integer(0, signs.length),
      random.integer(0, 1),
      ...(random.chance(1, 4) ? [] : [anyOf(random, SIGNS)]),
    );
  return signs.join('');
}

function readSpan(random: Random): Verdict {
  const text = mistyped(random, ['500ms', '1.5h', '7 days', '30m', '2 weeks', '90 s']);
  const spanMs = parseSpan(text);
  if (spanMs === undefined) return 'refused';
  const [, number, unit = ''] = /^\s*([\d.]+) ?(ms|.)/.exec(text) ?? [];
  assert.equal(spanMs, Math.round(Number(number) * (UNITS_MS[unit] ?? 1)), text);
  assert.ok(spanMs >= 1 && !Number.isNaN(new Date(NOW_MS + spanMs).getTime()), text);
  assert.equal(parseSpan(formatLongSpan(spanMs)) ?? spanMs, spanMs, text);
  return 'taken';
}

function readNumber(random: Random): Verdict {
  const text = mistyped(random, ['1,000', '-5', '9007199254740991', '12,345,678', '0.25']);
  const [whole, decimal] = [parseWhole(text), parseDecimal(text)];
  if (whole !== undefined) {
    assert.equal(BigInt(whole), BigInt(text.replaceAll(',', '')), text);
    assert.ok(!text.includes(',') || whole.toLocaleString('en-US') === text.trim(), text);
  }
  if (decimal !== undefined) assert.ok(decimal === Number(text) && !/[^\d\s.-]/.test(text), text);
  return (whole ?? decimal) === undefined ? 'refused' : 'taken';
}

function readStacks(random: Random): Verdict {
  const text = mistyped(random, ['gems=1,000, flask=3', 'a=1,b=200,c=3']);
  const stacks = parseStacks(text);
  if (stacks === undefined) return 'refused';
  assert.equal(stacks.length, text.split('=').length - 1, text);
  assert.ok(
    stacks.every(({ count }) => Number.isSafeInteger(count) && count > 0),
    text,
  );
  assert.equal(new Set(stacks.map(({ kind }) => kind)).size, stacks.length, text);
  return 'taken';
}

function readCalendarTime(random: Random): Verdict {
  const text = mistyped(random, TIMES);
  const atMs = readTime(text, false);
  if (typeof atMs === 'string') return 'refused';
  const [, day, time = '00:00', zone] = /^(.{10})[T ]?([\d:.]+)? ?([-+].*)?/.exec(text.trim()) ?? [];
  const isMidnight = time === '24:00';
  const iso = `${day}T${isMidnight ? '00:00' : time.replace(/^\d:/, '0$&')}${zone ?? 'Z'}`;
  assert.equal(atMs, Temporal.Instant.from(iso).epochMilliseconds + (isMidnight ? 864e5 : 0), text);
  if (atMs >= 0 && atMs < Date.UTC(9_999)) assert.equal(readTime(timeText(atMs), true), atMs - (atMs % 1_000), text);
  return 'taken';
}

/** The calendar stores the name and the offsets, and never looks the zone up again. */
function readZone(random: Random): Verdict {
  const name = mistyped(random, ZONES);
  return judge(
    () => zoneNamed(name, NOW_MS),
    ({ timeZone, offsets }) => {
      const atMs = NOW_MS + random.integer(0, 3_650) * 864e5;
      const { offsetNanoseconds } = Temporal.Instant.fromEpochMilliseconds(atMs).toZonedDateTimeISO(timeZone);
      assert.equal(offsets.findLast(({ fromMs }) => fromMs <= atMs)?.minutes, offsetNanoseconds / 60e9, name);
    },
  );
}

function readVersion(random: Random): Verdict {
  const text = mistyped(random, ['v1.4.2-beta', '1.10', '2027.1.9.3+7', '9999999999']);
  const numbers = versionNumbers(text);
  if (numbers === undefined) return 'refused';
  assert.equal(versionNumbers(numbers), numbers, text);
  assert.doesNotMatch(text.replace(/^v/, '').slice(numbers.length), /^[\d.]/);
  const [major = 0, minor = 0] = numbers.split('.').map(Number);
  assert.equal(compareVersions(numbers, '1.5') >= 0, major > 1 || (major === 1 && minor >= 5), text);
  return 'taken';
}

/** A value travels as JSON, and no slip may become "for good". */
function readField(random: Random): Verdict {
  const [column, path, valid] = anyOf(random, FIELDS);
  const text = mistyped(random, [valid]);
  return judge(
    () => typedValue(formOf(column['~column'].schema), text, path),
    (value) => {
      assert.ok(value !== null || text.trim() === 'null', text);
      assert.ok(JSON.stringify(value).split('null').length <= text.split('null').length, text);
    },
  );
}

/** The calendar takes a plan only if each log will take its values. */
function readValues(random: Random): Verdict {
  const named = { ...VALUES, [mistyped(random, Object.keys(VALUES))]: 2 };
  const given: unknown = JSON.parse(mutatedJson({ values: random.chance(1, 3) ? named : VALUES }, random));
  let isRefused = false;
  const verdict = judge(
    () => decodeWith(PLAN, encodeWith(PLAN, PLAN.parse(given, 'args')))['values'] as typeof VALUES,
    (values) => {
      isRefused = valuesRefusal(values, SETTINGS) !== undefined;
      for (const [name, value] of isRefused ? [] : Object.entries(values)) {
        const tunable = tunableNamed(SETTINGS, name) ?? assert.fail(name);
        assert.ok(valueFor(tunable, value) === value && typeof value === typeof tunable.initial, name);
      }
    },
  );
  return isRefused ? 'refused' : verdict;
}
