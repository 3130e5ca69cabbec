// On a map with dashes, a stall costs an honest player nothing, and forged stamps gain little.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Strides } from '../../../src/world/space/walking/strides.ts';

const SPEED = 6;

/** Returns a function that tries a step of a runner, and says whether it was accepted. */
function runner(strides: Strides = new Strides(100, 0)) {
  return (mm: number, stampMs: number, nowMs: number): boolean => {
    strides.heard(stampMs >>> 0, nowMs);
    const fits = mm <= strides.allowedMm(Infinity, SPEED, nowMs);
    if (fits) strides.charge(mm, SPEED, nowMs);
    return fits;
  };
}

test('the steps of a one-second stall all count, also when their stamps wrap', () => {
  const step = runner();
  for (let ms = 100; ms <= 6_000; ms += 100) {
    const arrivesAtMs = ms > 2_000 && ms < 3_000 ? 3_000 : ms;
    assert.ok(step(600, ms - 2_500, arrivesAtMs), `the step of ${ms} ms`);
  }
});

test('a clock that runs fast gains no ground', () => {
  const step = runner();
  let mm = 0;
  for (let ms = 100; ms <= 10_000; ms += 100) if (step(900, 2 * ms, ms)) mm += 900;
  assert.ok(mm <= 10_000 * SPEED * 1.05, `${mm} mm`);
});

test('a runner who keeps their stamps late has no dash in store', () => {
  const step = runner();
  assert.ok(step(0, 0, 100) && step(0, 0, 5_000));
  for (let ms = 100; ms <= 2_000; ms += 100) assert.ok(step(600, ms, 5_000 + ms));
  assert.equal(step(600 + 4_000, 7_100, 7_100), false);
});

test('a dash counts once, and unused ones neither pile up nor outlast their time', () => {
  const strides = new Strides(100, 0);
  const step = runner(strides);
  for (let count = 1; count <= 5; count++) strides.follow({ sinceMs: 1, mm: 4_000 * count, lastMm: 4_000 });
  assert.deepEqual([step(9_000, 0, 0), step(8_000, 0, 0), step(1_000, 0, 0)], [false, true, false]);
  strides.follow({ sinceMs: 2, mm: 4_000, lastMm: 4_000 });
  strides.follow(undefined);
  assert.equal(step(1_000, 0, 0), false);
});

for (const goesOn of [false, true]) {
  test(`a runner gains no ground by ${goesOn ? 'being brought back' : 'entering'} again and again`, () => {
    const strides = new Strides(100, 0);
    const step = runner(strides);
    let mm = 0;
    for (let ms = 0; ms < 12_000; ms += 120) {
      strides.restart(goesOn, ms);
      step(0, ms, ms + 120);
      mm += [1_400, 700].find((tried) => step(tried, ms + 120, ms + 120)) ?? 0;
    }
    assert.ok(mm > 60_000 && mm <= 12_000 * SPEED * 1.05, `${mm} mm`);
  });
}
