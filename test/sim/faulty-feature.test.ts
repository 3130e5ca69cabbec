// A studio's features that throw now and then, in worlds under faults: copies stay equal, and nobody is lied to.
import assert from 'node:assert/strict';
import test from 'node:test';
import { drawPlan } from '../../src/sim/plan/faults.ts';
import { worldOf } from '../../src/sim/play/worlds.ts';
import { runPlan } from '../../src/sim/run.ts';
import type { DrawDeed } from '../../src/world/test-players/deed.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { faultyWays, fragile } from '../support/fragile-feature.ts';

const features = [fragile(), { ...fragile({ promise: 'regional' }), name: 'brittle' }] as Feature[];

const drawDeed: DrawDeed = (random) => {
  const how = random.integer(1, 4) === 1 ? (random.pick(faultyWays) ?? 'throw') : 'not';
  const call = random.integer(1, 2) === 1 ? 'fragile.add' : 'brittle.add';
  return { call, args: { key: random.integer(0, 20), how } };
};

test('copies agree on what threw, whoever of them crashes, is cut off or begins anew', async () => {
  const world = worldOf(features, drawDeed);
  // A seed whose world has regions, too.
  const verdict = await runPlan(drawPlan({ seed: 12, topology: world.topology, chaosMs: 1_500 }), world);
  assert.equal(verdict.result, 'ok', `${verdict.invariant} ${verdict.what}`);
  assert.ok((verdict.decidedOf['fragile'] ?? 0) > 20);
});
