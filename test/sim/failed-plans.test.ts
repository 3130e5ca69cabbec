// Plays the stored plans of seeds that once failed. A seed alone would change its meaning with the generator.
//
// `npm test -- failed-plans --sample all -t "seed 535 "` plays one, and prints its events if it fails.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import type { Plan } from '../../src/sim/plan/plan.ts';
import { asSmall, stockWorld } from '../../src/sim/play/worlds.ts';
import { runPlan } from '../../src/sim/run.ts';
import { drawText, type Mark } from '../../src/sim/timeline.ts';
import { sampleOf } from '../support/sample.ts';

const PLANS = join(import.meta.dirname, '../failed-plans');
const listed = readFileSync(join(import.meta.dirname, '../seeds.txt'), 'utf8');
const seeds = listed.match(/^\d+/gm) ?? [];
/** The word `small` follows each seed that failed on three combined nodes. */
const smallSeeds = new Set(listed.match(/^\d+(?= small)/gm));
/** All plans together take ten minutes of a slow core, so a commit plays one of these shares. */
const SHARES = 12;
const shares = Array.from({ length: SHARES }, (_, share) => seeds.filter((_seed, at) => at % SHARES === share));
const fileOf = (seed: string): string => `seed-${seed}-plan.json`;

test('each failed seed has a stored plan, and each plan has a line in seeds.txt', () => {
  assert.ok(seeds.length > 0);
  assert.deepEqual(readdirSync(PLANS).sort(), seeds.map(fileOf).sort());
});

for (const seed of sampleOf(shares).flat()) {
  test(`the plan of seed ${seed} breaks no guarantee`, async () => {
    const plan: Plan = JSON.parse(readFileSync(join(PLANS, fileOf(seed)), 'utf8'));
    const marks: Mark[] = [];
    const world = smallSeeds.has(seed) ? asSmall(stockWorld) : stockWorld;
    const verdict = await runPlan(plan, world, (atMs, lane, what) => marks.push({ atMs, lane, what }));
    if (verdict.result !== 'ok') assert.fail(drawText(plan, verdict, marks));
    assert.ok(verdict.decided > 0, 'players got answers');
  });
}
