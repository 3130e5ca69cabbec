// Features that are described once stand beside one that was written by hand, under faults.
import assert from 'node:assert/strict';
import test from 'node:test';
import { drawPlan } from '../../src/sim/plan/faults.ts';
import { worldOf } from '../../src/sim/play/worlds.ts';
import { runPlan } from '../../src/sim/run.ts';
import { untilNight } from '../support/nightly.ts';
import features, { drawDeed } from './worlds/authored.ts';

test('a world of both forms keeps its guarantees while nodes die and links are cut', { skip: untilNight }, async () => {
  const world = worldOf([...features], drawDeed);
  const plan = drawPlan({ seed: 12, topology: world.topology, chaosMs: 3_000 });
  const verdict = await runPlan({ ...plan, hasStore: true }, world);
  assert.equal(verdict.result, 'ok', verdict.what);
  for (const { name } of features) assert.ok((verdict.decidedOf[name] ?? 0) > 0, `${name} is asked`);
});
