// Simulated worlds with things and beasts: players gather and are hunted, while the servers of their regions fail.
import assert from 'node:assert/strict';
import test from 'node:test';
import { drawPlan } from '../../src/sim/plan/faults.ts';
import { stockWorld } from '../../src/sim/play/worlds.ts';
import { runPlan } from '../../src/sim/run.ts';
import { inWilds } from '../../src/sim/wilds/wild-plan.ts';
import { sampleOf } from '../support/sample.ts';

/** Players walk in these, at the equator and in a town. */
const SEEDS = [15, 77];

for (const seed of sampleOf(SEEDS)) {
  test(`players gather and are hunted while servers fail, and each sees what is around them: seed ${seed}`, async () => {
    const { topology } = stockWorld;
    const verdict = await runPlan(inWilds(drawPlan({ seed, topology, chaosMs: 4_000 }), topology), stockWorld);
    assert.equal(verdict.result, 'ok', verdict.what);
    assert.ok((verdict.decidedOf['wilds'] ?? 0) > 0, 'things are picked up');
  });
}
