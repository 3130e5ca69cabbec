// Two checks allow for what a sound world does: shards wait for clocks, and a damaged node stays down. Both still fail.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { Cluster } from '../../src/sim/cluster/cluster.ts';
import { asSmall, stockWorld } from '../../src/sim/play/worlds.ts';
import { Workload } from '../../src/sim/play/workload.ts';
import { runPlan } from '../../src/sim/run.ts';

const planOf = (seed: number) =>
  JSON.parse(readFileSync(join(import.meta.dirname, `../failed-plans/seed-${seed}-plan.json`), 'utf8'));

test('a world with shards fails if a fresh command is never done', async (context) => {
  const plan = planOf(64_440_096);
  context.mock.method(Workload.prototype, 'probe', () => [{ isDone: false, isAtRegions: false }]);
  const verdict = await runPlan({ ...plan, chaosMs: 500, faults: [], growth: [] }, stockWorld);
  assert.match(JSON.stringify(verdict), /SERVE.*fresh commands are not done/);
});

test('a copy of the store that stays down without a damaged journal fails the run', async (context) => {
  const plan = { ...planOf(972_080_014), chaosMs: 2_000, faults: [], growth: [] };
  const { start } = Cluster.prototype;
  const started = new Set<number>();
  context.mock.method(Cluster.prototype, 'start', function (this: Cluster, node: number) {
    if (!started.has(node)) start.call(this, node);
    started.add(node);
  });
  assert.match(JSON.stringify(await runPlan(plan, asSmall(stockWorld))), /copies of the store are not the same/);
});
