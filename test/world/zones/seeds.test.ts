// Moves between zones under seeded faults. `ZONE_SEEDS=17` repeats a seed, and `ZONE_SEEDS=1-10000` plays a range.
// `npm run nightly` plays 10,000 seeds that the commit picks.
import assert from 'node:assert/strict';
import test from 'node:test';
import { playZones } from '../../sim/steps/zones/zone-play.ts';

const range = process.env['ZONE_SEEDS'] ?? '1-4';
const [first = 1, last = first] = range.split('-').map(Number);

test('moves between zones lose and double no row, command or event, and all of them end', () => {
  assert.ok(first <= last, `ZONE_SEEDS=${range} names no seed`);
  const wrong: string[] = [];
  for (let seed = first; seed <= last; seed++) {
    const found = playZones(seed);
    if (found !== undefined) wrong.push(`seed ${seed}: ${found}`);
  }
  assert.deepEqual(wrong, []);
});
