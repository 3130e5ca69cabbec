// Simulated worlds whose operator changes the topology.
import assert from 'node:assert/strict';
import test from 'node:test';
import { planOf } from '../../src/cli/world-file.ts';
import { calmPlan, type Fault, type GrowthStep, type Plan } from '../../src/sim/plan/plan.ts';
import { stockWorld } from '../../src/sim/play/worlds.ts';
import { runPlan } from '../../src/sim/run.ts';

function planWith(growth: readonly GrowthStep[], faults: readonly Fault[], hasRegions: boolean): Plan {
  return {
    ...calmPlan(1, { hasRegions, hasStore: false }),
    chaosMs: 4_000,
    clients: 2,
    thinkMsMax: 600,
    growth,
    faults,
  };
}

test('every seed changes its topology, and all kinds of steps occur', () => {
  const plans = Array.from({ length: 200 }, (_, seed) => planOf({ seed, chaosMs: undefined }, stockWorld));
  assert.ok(plans.every(({ growth = [] }) => growth.length > 0));
  assert.equal(new Set(plans.flatMap(({ growth = [] }) => growth.map(({ kind }) => kind))).size, 12);
});

test('groups finish their changes while the nodes that make them die, and the run repeats exactly', async () => {
  const steps = (['add-shard', 'group-members', 'replace-global'] as const).map((kind, at) => ({
    kind,
    atMs: 1_000 * (at + 1),
  }));
  const plan = planWith(steps, [{ kind: 'hunt-changes', atMs: 1_000, forMs: 2_000, by: 'power' }], false);
  const verdict = await runPlan(plan, stockWorld);
  assert.equal(verdict.what, '');
  assert.deepEqual([verdict.changes['add-shard'], verdict.changes['replace-node']], [1, 1]);
  assert.deepEqual(await runPlan(plan, stockWorld), verdict);
});

test('a zone is split off and merged back around a publish, and the verdict counts each change', async () => {
  const steps = [
    { kind: 'split', atMs: 1_000, undoAfterMs: 3_000 },
    { kind: 'add-site', atMs: 3_500 },
  ] as const;
  const verdict = await runPlan(
    planWith(steps, [{ kind: 'publish', atMs: 2_000, forMs: 100, to: 1 }], true),
    stockWorld,
  );
  assert.equal(verdict.what, '');
  assert.deepEqual(verdict.changes, { 'add-nodes': 1, 'split-zone': 1, 'add-site': 1, 'merge-zone': 1, publish: 1 });
});
