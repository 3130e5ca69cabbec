// Simulated worlds whose economy is several logs: players trade between them, and are moved while they do.
import assert from 'node:assert/strict';
import test from 'node:test';
import { drawPlan } from '../../src/sim/plan/faults.ts';
import { stockWorld } from '../../src/sim/play/worlds.ts';
import { runPlan } from '../../src/sim/run.ts';

/** Regions live in this one. */
const SEED = 12;

test('in an economy of several logs every command has one answer, and gold and items stay whole', async () => {
  const plan = drawPlan({ seed: SEED, topology: stockWorld.topology, chaosMs: 1_500 });
  const verdict = await runPlan({ ...plan, shards: 3 }, stockWorld);
  assert.equal(verdict.result, 'ok', verdict.what);
  for (const feature of ['trade', 'holdings']) assert.ok((verdict.decidedOf[feature] ?? 0) > 0, `${feature} is asked`);
});
