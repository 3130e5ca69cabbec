// Local times become moments by stored offsets alone, and agree with this machine's data.
import assert from 'node:assert/strict';
import test from 'node:test';
import { readTime, timeText } from '../../../src/authoring/settings/calendar/calendar-times.ts';
import { momentOf } from '../../../src/authoring/settings/timeline.ts';
import { Random } from '../../../src/base/random.ts';
import { zoneNamed } from '../../../src/services/settings/zone-offsets.ts';

const NOW_MS = Date.UTC(2027, 0, 15);
const YEAR_MS = 365 * 86_400_000;

function utcOf(local: string, zone: string): string {
  return timeText(momentOf(readTime(local, true) as number, zoneNamed(zone, NOW_MS).offsets));
}

test('a time that daylight saving skips means the jump, and one that comes twice means the first', () => {
  const inBerlin = (...times: string[]) => times.map((time) => utcOf(time, 'Europe/Berlin').slice(-5));
  assert.deepEqual(inBerlin('2027-03-28 01:59', '2027-03-28 02:30', '2027-03-28 03:01'), ['00:59', '01:00', '01:01']);
  assert.deepEqual(inBerlin('2027-10-31 02:30', '2027-10-31 03:00'), ['00:30', '02:00']);
  assert.equal(utcOf('2027-09-05', 'America/Santiago'), '2027-09-05 04:00', 'that day has no midnight');
});

test('each moment of the next years is found again from the time that its zone shows', () => {
  const random = new Random('zones');
  for (const zone of [
    'Asia/Kathmandu',
    'Australia/Lord_Howe',
    'Africa/Casablanca',
    'America/Nuuk',
    'Pacific/Kiritimati',
  ]) {
    const { offsets } = zoneNamed(zone, NOW_MS);
    for (let round = 0; round < 200; round++) {
      const atMs = NOW_MS + 60_000 * random.integer(0, (19 * YEAR_MS) / 60_000);
      const local = Temporal.Instant.fromEpochMilliseconds(atMs).toZonedDateTimeISO(zone).toPlainDateTime();
      const text = local.toString({ smallestUnit: 'minute' }).replace('T', ' ');
      const localMs = readTime(text, true) as number;
      assert.equal(timeText(localMs), text);
      assert.equal(
        momentOf(localMs, offsets),
        local.toZonedDateTime(zone, { disambiguation: 'earlier' }).epochMilliseconds,
      );
    }
  }
});

test('a zone is the same all year, so a repeated call has the same arguments', () => {
  assert.deepEqual(zoneNamed('europe/berlin', NOW_MS), zoneNamed('Europe/Berlin', NOW_MS + YEAR_MS / 2));
});

test('a time may have an offset, or end a day', () => {
  const read = ['2027-03-05T18:00+09:00', '2027-03-04 24:00', '2027-03-05 9:00 UTC'].map((text) =>
    readTime(text, false),
  );
  assert.deepEqual(read, [Date.UTC(2027, 2, 5, 9), Date.UTC(2027, 2, 5), Date.UTC(2027, 2, 5, 9)]);
});
