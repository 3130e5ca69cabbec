// Shards get more time to serve, because they wait for each other's clocks. That time must end.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { stockWorld } from '../../src/sim/play/worlds.ts';
import { Workload } from '../../src/sim/play/workload.ts';
import { runPlan } from '../../src/sim/run.ts';

test('a world with shards fails if a fresh command is never done', async (context) => {
  const plan = JSON.parse(readFileSync(join(import.meta.dirname, '../failed-plans/seed-64440096-plan.json'), 'utf8'));
  context.mock.method(Workload.prototype, 'probe', () => [{ isDone: false, isAtRegions: false }]);
  const verdict = await runPlan({ ...plan, chaosMs: 500, faults: [], growth: [] }, stockWorld);
  assert.match(JSON.stringify(verdict), /SERVE.*fresh commands are not done/);
});
