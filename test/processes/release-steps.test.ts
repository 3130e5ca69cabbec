// `npm run release` can be stopped and resumed, and counts a step only if it really passed.
import assert from 'node:assert/strict';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { NEMESES } from '../../src/chaos/schedule.ts';
import { plantedFaults } from '../../tools/planted/all.ts';
import { Results } from '../../tools/release/results.ts';
import { type RunOptions, runSteps } from '../../tools/release/run-steps.ts';
import { commandLine, SEEDS_IN_RANGE, type Step, stepsFrom } from '../../tools/release/steps.ts';
import { folderOf } from '../support/real-world.ts';
import { PATIENCE_MS, waitUntil } from '../support/wait-until.ts';

/** Each step appends its name to the file `ran`, and then runs its script. */
function runOf(t: TestContext, scripts: Record<string, string>) {
  const root = folderOf(t);
  const steps = Object.entries(scripts).map(([name, script]): Step => ({
    name,
    command: ['sh', '-c', `printf ${name} >>ran; ${script}`],
  }));
  const usual = { root, stop: new AbortController().signal, stepMsMax: PATIENCE_MS, isSameCode: () => true, say() {} };
  return {
    results: new Results(root),
    run: (o: Partial<RunOptions> = {}) => runSteps(steps, { ...usual, results: new Results(root), ...o }),
    read: (name: string) => (existsSync(join(root, name)) ? readFileSync(join(root, name), 'utf8') : ''),
    mend: () => writeFileSync(join(root, 'mended'), ''),
  };
}

test('a run continues after a failure, and the next run repeats only that step and remembers its failure', async (t) => {
  const { run, read, mend, results } = runOf(t, { a: '', b: 'test -e mended || ! echo broken', c: '' });
  await run();
  assert.deepEqual([read('ran'), results.of('b')?.hasPassed], ['abc', false]);
  mend();
  await run();
  assert.deepEqual([read('ran'), read('b.1.log')], ['abcb', 'broken\n']);
  assert.partialDeepStrictEqual(results.of('b'), { hasPassed: true, failures: 1 });
});

test('a stopped step counts as not run, although it exits with 0', async (t) => {
  const b = 'test -e mended && exit; trap "exit 0" TERM; sleep 600 & echo yes >waits; wait';
  const { run, read, mend, results } = runOf(t, { a: '', b, c: '' });
  const stopping = new AbortController();
  const running = run({ stop: stopping.signal });
  await waitUntil('the second step runs', () => read('waits') !== '');
  stopping.abort();
  await running;
  assert.equal(results.of('b'), undefined);
  mend();
  await run();
  assert.equal(read('ran'), 'abbc');
});

test('a forgotten step runs again, and the others keep their results', async (t) => {
  const { run, read, results } = runOf(t, { a: '', ab: '' });
  await run();
  results.forget('a');
  await run();
  assert.equal(read('ran'), 'aaba');
});

test('a step that hangs has failed', async (t) => {
  const { run, results } = runOf(t, { a: 'sleep 600' });
  await run({ stepMsMax: 50 });
  assert.equal(results.of('a')?.hasPassed, false);
});

test('a step has no result if the code changed while it ran', async (t) => {
  const { run, read, results } = runOf(t, { a: '', b: '' });
  await run({ isSameCode: () => read('ran') === '' });
  assert.deepEqual([read('ran'), results.of('a')], ['a', undefined]);
});

test('the steps have different names, and cover each planted fault and each kind of drill', () => {
  const steps = stepsFrom(SEEDS_IN_RANGE, 1);
  assert.equal(new Set(steps.map(({ name }) => name)).size, steps.length);
  const words = new Set(steps.flatMap((step) => commandLine(step).split(/[ ,]/)));
  for (const name of [...NEMESES, ...plantedFaults.map((fault) => fault.name)]) assert.ok(words.has(name), name);
});
