// In a process of a world, no rule gets the machine's clock, chance or timers.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import test from 'node:test';

test("a rule gets its entry's time and chance, its timer throws, and all of them work outside rules", () => {
  const child = join(import.meta.dirname, '../../support/guarded-child.ts');
  const { stdout, stderr } = spawnSync(process.execPath, ['--conditions=bm-source', child], { encoding: 'utf8' });
  assert.notEqual(stdout, '', stderr);
  const { answers, isAlive } = JSON.parse(stdout) as { answers: Record<string, unknown>; isAlive: boolean };
  const { timer, chance, ...others } = answers;
  const at = 1_700_000_000_000;
  assert.deepEqual(others, { clock: { note: 1, at }, date: { note: 2, at }, age: 0, fair: { note: 3, at } });
  assert.equal(chance, 1);
  assert.match(String(timer), /odd.timer calls setTimeout\(\), .* put the time into a column/);
  assert.equal(isAlive, true);
});
