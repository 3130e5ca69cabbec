import assert from 'node:assert/strict';
import test from 'node:test';
import { BUSY_MS, CALM_MS, LoadTrend, type LogLoad, SAMPLE_MS } from '../../../src/services/zones/load-trend.ts';

const [BUSY_SAMPLES, CALM_SAMPLES] = [BUSY_MS / SAMPLE_MS + 1, CALM_MS / SAMPLE_MS + 1];

/** Log 0 is the region. Returns all that the trend asks for meanwhile. */
function wishes(
  samples: number,
  loadsAt: (sample: number) => readonly (number | undefined)[],
  { sharesLoad = false, isCrowd = true } = {},
): readonly string[] {
  const trend = new LoadTrend();
  return Array.from({ length: samples }, (_, at) => {
    const logs = loadsAt(at).flatMap((load, log): LogLoad | [] =>
      load === undefined ? [] : { log, load, players: 9, isCrowd },
    );
    const { busy, calm } = trend.sample({ region: 0, logs, sharesLoad }, at * SAMPLE_MS);
    return [...busy.map(({ log }) => `split ${log}`), ...calm.map(({ log }) => `merge ${log}`)];
  }).flat();
}

test('only a lasting load of a crowd asks for a split, the busiest log first', () => {
  assert.deepEqual(
    wishes(BUSY_SAMPLES, () => [0.6, 0.59, 0.9]),
    ['split 2', 'split 0'],
  );
  assert.deepEqual(
    wishes(100, (at) => [at % BUSY_SAMPLES === 0 ? 0.5 : 1]),
    [],
  );
  assert.deepEqual(
    wishes(100, () => [1], { isCrowd: false }),
    [],
  );
});

test('a zone stays unless it has fitted into its region for ten minutes', () => {
  assert.deepEqual(
    wishes(CALM_SAMPLES, () => [0.2, 0.19, 0.21]),
    ['merge 1'],
  );
  assert.deepEqual(
    wishes(1_000, (at) => [0.1, at % CALM_SAMPLES === 0 ? 0.35 : 0.1]),
    [],
  );
  assert.deepEqual(
    wishes(1_000, () => [undefined, 0.1]),
    [],
  );
});

test('with channels, a calm zone stays while another is busy', () => {
  const merges = (sharesLoad: boolean) =>
    wishes(CALM_SAMPLES, () => [0.1, 0.1, 0.9], { sharesLoad }).includes('merge 1');
  assert.deepEqual([merges(false), merges(true)], [true, false]);
});
