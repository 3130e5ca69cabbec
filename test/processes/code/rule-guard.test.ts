// In a process of a world, no rule gets the machine's clock, chance or timers.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import test from 'node:test';

test('clock, chance and timers throw in the entries of 0.3.0, and work outside rules', () => {
  const child = join(import.meta.dirname, '../../support/guarded-child.ts');
  const { stdout, stderr } = spawnSync(process.execPath, ['--conditions=bm-source', child], { encoding: 'utf8' });
  assert.notEqual(stdout, '', stderr);
  const { answers, isAlive } = JSON.parse(stdout) as { answers: Record<string, unknown>; isAlive: boolean };
  const sentences: Readonly<Record<string, RegExp>> = {
    clock:
      /odd.clock calls Date.now\(\), which gives each copy of the world another answer. Instead, take `now` from the context/,
    date: /odd.date calls new Date\(\), .* Instead, take `now` from the context: new Date\(now\)/,
    chance: /odd.chance calls Math.random\(\), .* Instead, take `random` from the context, such as random.int\(1, 6\)/,
    timer: /odd.timer calls setTimeout\(\), .* put the time into a column, and what happens then into .at\(\)/,
  };
  for (const [call, sentence] of Object.entries(sentences)) assert.match(String(answers[call]), sentence);
  assert.equal((answers['fair'] as { note: number }).note, 1);
  assert.equal(typeof answers['age'], 'number');
  assert.equal(isAlive, true);
});
