import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nodeId } from '../../src/base/id.ts';
import { CommonTime } from '../../src/protocols/common-time.ts';

const NOON = 1_700_000_000_000;
const HOUR_MS = 3_600_000;

/** Others' clocks, each wrong by so much, heard at 1,000 by the own monotonic clock: at noon. */
function hearing(...wrongMs: readonly number[]): CommonTime {
  const time = new CommonTime();
  wrongMs.forEach((wrong, i) => {
    time.heard(nodeId(i + 2), { askedMs: 980, wallMs: NOON - 10 + wrong }, 1_000);
  });
  return time;
}

test('a node that hears nobody, or is right, keeps to its own clock', () => {
  assert.equal(hearing().wallMs(NOON + HOUR_MS, 1_000), NOON + HOUR_MS);
  assert.equal(hearing(0, HOUR_MS, -700).wallMs(NOON + 300, 1_000), NOON + 300);
  assert.equal(hearing(0, HOUR_MS, -700).error(NOON + 300, 1_000), undefined);
});

test('one wrong clock among three gives way to the others, by whatever it is wrong', () => {
  for (const aheadMs of [HOUR_MS, -HOUR_MS, 10 * 365 * 24 * HOUR_MS, -NOON]) {
    assert.equal(hearing(0, 0).wallMs(NOON + aheadMs, 1_000), NOON);
    assert.deepEqual(hearing(0, 0).error(NOON + aheadMs, 1_000), { aheadMs, isCertain: true });
    assert.equal(hearing(0, aheadMs).wallMs(NOON, 1_000), NOON);
  }
});

test('a clock that jumps is noticed before the others are asked again', () => {
  const time = hearing(0, 0);
  assert.equal(time.wallMs(NOON + 500, 1_500), NOON + 500);
  assert.equal(time.wallMs(NOON + 600 + HOUR_MS, 1_600), NOON + 600);
});

test('where the clocks of two halves differ the earlier ones count, and nobody is called wrong for sure', () => {
  assert.equal(hearing(0).wallMs(NOON + HOUR_MS, 1_000), NOON);
  assert.equal(hearing(HOUR_MS).wallMs(NOON, 1_000), NOON);
  assert.equal(hearing(0, HOUR_MS, 0).wallMs(NOON + HOUR_MS, 1_000), NOON);
  const error = { aheadMs: HOUR_MS, isCertain: false };
  assert.deepEqual(hearing(0).error(NOON + HOUR_MS, 1_000), error);
  assert.deepEqual(hearing(0, HOUR_MS, 0).error(NOON + HOUR_MS, 1_000), error);
});

test('a late answer beside a prompt one, and one that is old, do not count', () => {
  const time = hearing(HOUR_MS);
  time.heard(nodeId(3), { askedMs: 1_000, wallMs: NOON }, 9_000);
  assert.equal(time.wallMs(NOON + HOUR_MS, 9_000), NOON + HOUR_MS);
  const later = hearing(0, 0);
  later.heard(nodeId(2), { askedMs: 90_000, wallMs: NOON + 8 * HOUR_MS }, 90_000);
  assert.equal(later.wallMs(NOON + 8 * HOUR_MS, 90_000), NOON + 8 * HOUR_MS);
});

test('a late first answer corrects a clock that is far ahead, and leaves a right one alone', () => {
  const [time, startMs, hourMs] = [new CommonTime(), 1_700_000_000_000, 3_600_000];
  time.heard(nodeId(2), { askedMs: 0, wallMs: startMs + 10 }, 3_000);
  assert.equal(time.wallMs(startMs + 3_000, 3_000), startMs + 3_000);
  assert.equal(time.wallMs(startMs + hourMs, 3_000), startMs + 10);
  time.heard(nodeId(2), { askedMs: 3_000, wallMs: startMs + 3_001 }, 3_002);
  assert.equal(time.wallMs(startMs + hourMs, 3_002), startMs + 3_002);
});
