// The fuzzer notices each kind of failure, and names its seed.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import test from 'node:test';
import { CAPS, type Job, runCapped } from '../../fuzz/run-capped.ts';

async function failuresOf(job: Partial<Job>): Promise<readonly string[]> {
  const module = new URL('../../fuzz/faulty-target.ts', import.meta.url).href;
  const { failures, failed } = await runCapped({ ...CAPS, module, from: 1, cases: 5, ...job });
  assert.equal(failed, failures.length);
  return failures.map(({ seed, kind }) => `${seed} ${kind}`);
}

test('the fuzzer goes on after a wrong exception, and ends a case that hangs', async () => {
  assert.deepEqual(await failuresOf({ caseMsMax: 300 }), ['2 exception', '4 time']);
});

test('a buffer outside the heap counts as memory', async () => {
  assert.deepEqual(await failuresOf({ from: 11, residentMbMax: 256 }), ['12 memory']);
});

test('a process that ends early fails, even with the exit code 0', async () => {
  assert.deepEqual(await failuresOf({ from: 21 }), ['22 crash']);
});

test('the command reports a clean run as JSON, and exits with 2 for wrong arguments', () => {
  const fuzz = (...words: string[]) =>
    spawnSync(process.execPath, [join(import.meta.dirname, '../../fuzz/main.ts'), ...words], { encoding: 'utf8' });
  const { status, stdout } = fuzz('links', '--from', '1000000000', '--cases', '20', '--json');
  assert.equal(status, 0);
  assert.partialDeepStrictEqual(JSON.parse(stdout), { isClean: true, from: 1e9, cases: 20 });
  assert.equal(fuzz('--cases', '0').status, 2);
});
