// Features without one order in simulated worlds: they are asked at every level, and judged.
import assert from 'node:assert/strict';
import test from 'node:test';
import { drawPlan } from '../../src/sim/plan/faults.ts';
import type { Plan } from '../../src/sim/plan/plan.ts';
import { stockWorld, worldOf } from '../../src/sim/play/worlds.ts';
import { runPlan } from '../../src/sim/run.ts';
import { bondsFeature } from '../support/bonds-feature.ts';

/** Regions live in this one, and copies lose their disks. */
const SEED = 47;

function planFor(stores: 'some' | 'always' | 'never', seed: number = SEED): Plan {
  return drawPlan({ seed, topology: stockWorld.topology, chaosMs: 2_000, stores });
}

test('players share notes and friendships while copies lose their disks, and no promise is broken', async () => {
  const plan = planFor('always');
  assert.ok(plan.faults.some(({ kind }) => kind === 'lose-store'));
  const verdict = await runPlan(plan, stockWorld);
  assert.equal(verdict.result, 'ok', verdict.what);
  for (const feature of ['notes', 'friends']) assert.ok((verdict.decidedOf[feature] ?? 0) > 0, `${feature} is asked`);
});

test("a studio's convergent feature is asked in every run in which regions live", async () => {
  const world = worldOf([bondsFeature()], (random, player, known) => {
    const to = random.pick(known.players) ?? player;
    return random.chance(1, 2)
      ? { call: 'bonds.bind', args: { to, note: 'a friend' } }
      : { call: 'bonds.of', args: { player: to } };
  });
  assert.equal(world.stores, 'always');
  const verdict = await runPlan(planFor(world.stores), world);
  assert.equal(verdict.result, 'ok', verdict.what);
  assert.ok((verdict.decidedOf['bonds'] ?? 0) > 0);
});

test('where such features live in some runs only, the others are what they were', () => {
  const plans = Array.from({ length: 40 }, (_, seed) => planFor('some', seed));
  const [living, others] = [true, undefined].map((has) => plans.filter(({ hasStore }) => hasStore === has));
  assert.ok(living !== undefined && living.length > 0 && living.every(({ regions }) => regions !== undefined));
  for (const plan of others ?? []) assert.deepEqual(plan, planFor('never', plan.seed));
});
