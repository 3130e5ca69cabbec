import assert from 'node:assert/strict';
import { test } from 'node:test';
import { feature, world } from '../../../src/index.ts';
import { simulate, type SimulateOptions } from '../../../src/sim/simulate/index.ts';

const clock = feature('linearizable', {}).commands({ read: ({ now }) => ({ now }) });
const clocks = world({ clock }, { stock: [] });

/** Returns the world's time between calls that follow each other. */
function roundTrips(options: SimulateOptions): Promise<readonly number[]> {
  return simulate(clocks, options, async (game) => {
    const ann = await game.player('ann');
    const times: number[] = [];
    for (let turn = 0; turn < 12; turn++) times.push((await ann.clock.read().orThrow()).now);
    return times.slice(1).map((now, at) => now - (times[at] ?? 0));
  });
}

test('with a ping, each round trip takes that long within its jitter, and one seed gives one run', async () => {
  const trips = await roundTrips({ pingMs: 150, jitterMs: 30 });
  assert.ok(Math.min(...trips) >= 120 && Math.max(...trips) <= 200, trips.join());
  assert.ok(Math.max(...trips) - Math.min(...trips) > 15, trips.join());
  assert.deepEqual(await roundTrips({ pingMs: 150, jitterMs: 30 }), trips);
});

test('a ping or a jitter out of range is refused', async () => {
  await assert.rejects(roundTrips({ pingMs: -1 }), /The ping must be/);
  await assert.rejects(roundTrips({ pingMs: Number.NaN }), /The ping must be/);
  await assert.rejects(roundTrips({ jitterMs: 30 }), /The jitter must be/);
});
