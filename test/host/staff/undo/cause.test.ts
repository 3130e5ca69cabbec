// What people type to name the cause of an exploit.
import assert from 'node:assert/strict';
import test from 'node:test';
import { momentOf } from '../../../../src/host/core/past-time.ts';
import { causeOf, describeCause } from '../../../../src/host/staff/undo/cause.ts';
import { causeDescribed } from '../../../../src/services/outside/plan-causes.ts';

const NOW_MS = Date.parse('2026-01-03T11:00:00Z');
const request = { rightful: 0, once: false };

test('a time of day is the latest that was, in UTC', () => {
  const read = (text: string): string | undefined => {
    const atMs = momentOf(text, NOW_MS);
    return atMs === undefined ? undefined : new Date(atMs).toISOString();
  };
  assert.equal(read('10:00'), '2026-01-03T10:00:00.000Z');
  assert.equal(read('11:30:05'), '2026-01-02T11:30:05.000Z');
  assert.equal(read('2h'), '2026-01-03T09:00:00.000Z');
  assert.equal(read('2h ago'), read('2h'));
  assert.equal(read('2026-01-01'), '2026-01-01T00:00:00.000Z');
  assert.equal(read('2026-01-01 08:15'), '2026-01-01T08:15:00.000Z');
  assert.deepEqual(['25:00', 'yesterday', '2026-13-01', ''].map(read), [undefined, undefined, undefined, undefined]);
});

test('each mistake gets a sentence that says what to write', () => {
  const refused: readonly (readonly [object, RegExp])[] = [
    [{}, /Name the call/],
    [{ call: 'quests' }, /no call and no plan/],
    [{ call: 'quests.claim' }, /--from/],
    [{ call: 'quests.claim', from: 'noon' }, /"noon" is no time/],
    [{ call: 'quests.claim', from: '10:00', to: '9:00' }, /ends before it begins/],
    [{ entries: 'economy' }, /"economy" is no entry/],
    [{ entries: 'economy/9-1' }, /no entry/],
    [{ entries: 'economy/1-900000' }, /more than 100000/],
  ];
  for (const [given, sentence] of refused) assert.match(String(causeOf({ ...request, ...given }, NOW_MS)), sentence);
});

test('a time that began today and ends later today ends now', () => {
  const endOf = (from: string, to: string): string => {
    const cause = causeOf({ ...request, call: 'quests.claim', from, to }, NOW_MS);
    return typeof cause === 'string' ? cause : new Date(cause.toMs).toISOString();
  };
  assert.equal(endOf('10:00', '11:30'), '2026-01-03T11:00:00.000Z');
  assert.equal(endOf('12:00', '13:30'), '2026-01-02T13:30:00.000Z');
  assert.equal(endOf('23:00', '01:00'), '2026-01-03T01:00:00.000Z');
  assert.match(endOf('10:00', '2026-01-02T11:30'), /ends before it begins/);
});

test('a cause is described by what was wrong, and when', () => {
  const described = (given: object): string => {
    const cause = causeOf({ ...request, ...given }, NOW_MS);
    return typeof cause === 'string' ? cause : describeCause(cause);
  };
  assert.equal(
    described({ call: 'quests.claim', from: '10:00', to: '10:30', rightful: 50 }),
    'quests.claim from 2026-01-03 10:00:00 to 2026-01-03 10:30:00, 50 gold is rightful',
  );
  assert.equal(
    described({ entries: 'economy/5,economy/7-9', once: true }),
    '4 entries (economy/5,economy/7-9) until 2026-01-03 11:00:00, the first time is rightful',
  );
});

test('a description is read back as a cause that covers the same lines', () => {
  const requests = [
    { call: 'quests.claim', from: '10:00', to: '10:30', rightful: 50, once: true },
    { call: 'shop.buy', item: 'red, "old" crown', from: '1h' },
    { item: 'a.crown', from: '1h' },
    { call: 'quests.claim', entries: 'economy/5,economy-2/7-9' },
  ];
  for (const given of requests) {
    const cause = causeOf({ ...request, ...given }, NOW_MS);
    assert.ok(typeof cause !== 'string');
    assert.deepEqual(causeDescribed(describeCause(cause)), { ...cause, toMs: cause.toMs + 999 });
  }
  assert.equal(
    causeDescribed('4 entries until 2026-01-03 11:00:00').entries,
    undefined,
    'as earlier releases wrote it',
  );
  const { fromMs, toMs, call } = causeDescribed('too much gold');
  assert.deepEqual([fromMs, toMs, call], [0, Infinity, undefined]);
});

test('the times of a cause are read back on each day, also in leap years', () => {
  for (let fromMs = Date.UTC(2023, 11, 1); fromMs < Date.UTC(2101, 0, 1); fromMs += 9 * 86_400_000 + 3_661_000)
    assert.equal(causeDescribed(describeCause({ call: 'a.b', fromMs, toMs: fromMs, rightful: 0 })).fromMs, fromMs);
});
