// A command may not become dearer unnoticed. These tests count work and never time, so a slow machine passes them too.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { promisify } from 'node:util';
import type { Counts } from './counted-world.ts';

interface Costs {
  readonly v8: string;
  readonly counts: Readonly<Record<string, Counts>>;
}

const TOLERANCE: Counts = {
  calls: 0.02,
  allocatedBytes: 0.05,
  messages: 0.02,
  sentBytes: 0.02,
  diskWrites: 0.02,
  syncs: 0.02,
  entries: 0.02,
  playerWrites: 0.02,
  queryRuns: 0.02,
};
/** A budget that is so far above its count would hide the next loss. */
const SLACK_MAX = 0.15;
const SAVE = 'run `npm run costs -- --save`, and say why in the commit';

const budgets = JSON.parse(readFileSync(join(import.meta.dirname, 'budgets.json'), 'utf8')) as Costs;
let counting: Promise<Costs> | undefined;

/** The count needs a process of its own, because it turns V8's compilers off and its counters on. */
function counted(): Promise<Costs> {
  // On a busy machine, the garbage collector's threads make V8 count too many bytes.
  const flags = ['--conditions=bm-source', '--no-warnings', '--single-threaded-gc'];
  const words = [...flags, join(import.meta.dirname, 'count.ts')];
  counting ??= promisify(execFile)(process.execPath, words).then(({ stdout }) => JSON.parse(stdout) as Costs);
  return counting;
}

for (const [workload, budget] of Object.entries(budgets.counts)) {
  test(`${workload} stays within its budget`, async () => {
    const { v8, counts } = await counted();
    for (const what of Object.keys(TOLERANCE) as (keyof Counts)[]) {
      // Another V8 has objects of other sizes.
      if (what === 'allocatedBytes' && v8 !== budgets.v8) continue;
      const count = counts[workload]?.[what] ?? Number.NaN;
      const facts = `${what}: ${count}, and the budget is ${budget[what]}`;
      assert.ok(count <= budget[what] * (1 + TOLERANCE[what]), `${facts}. If that is worth it, ${SAVE}.`);
      assert.ok(count >= budget[what] * (1 - SLACK_MAX), `${facts}. To keep this gain, ${SAVE}.`);
    }
  });
}

test('thirty idle features add less than 5 % to the function calls of a transfer', async () => {
  const { counts } = await counted();
  const [alone, beside] = [counts['a transfer'], counts['a transfer beside thirty idle features']];
  assert.ok(alone !== undefined && beside !== undefined);
  assert.ok(beside.calls < alone.calls * 1.05, `${beside.calls} calls beside them, and ${alone.calls} without`);
});
