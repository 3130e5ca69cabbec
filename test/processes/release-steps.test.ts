// `npm run release` can be stopped and resumed, and counts a step only if it really passed.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { NEMESES } from '../../src/chaos/schedule.ts';
import { plantedFaults } from '../../tools/planted/all.ts';
import { importReport } from '../../tools/release/import-report.ts';
import { Results } from '../../tools/release/results.ts';
import { type RunOptions, runSteps } from '../../tools/release/run-steps.ts';
import { commandLine, SEEDS_IN_RANGE, type Step, stepsFrom } from '../../tools/release/steps.ts';
import { folderOf } from '../support/real-world.ts';
import { PATIENCE_MS, waitUntil } from '../support/wait-until.ts';

const CHECK = { commit: 'c0ffee', seed: SEEDS_IN_RANGE };

/** Each step appends its name to the file `ran`, and then runs its script. */
function runOf(t: TestContext, scripts: Record<string, string>) {
  const root = folderOf(t);
  const steps = Object.entries(scripts).map(([name, script]): Step => ({
    name,
    command: ['sh', '-c', `printf ${name} >>ran; ${script}`],
  }));
  const usual = { root, stop: new AbortController().signal, stepMsMax: PATIENCE_MS, isSameCode: () => true, say() {} };
  return {
    root,
    results: new Results(root),
    run: (o: Partial<RunOptions> = {}) => runSteps(steps, { ...usual, results: new Results(root), ...o }),
    read: (name: string) => (existsSync(join(root, name)) ? readFileSync(join(root, name), 'utf8') : ''),
    report: () => {
      const rows = steps.map((step) => ({
        name: step.name,
        command: commandLine(step),
        ...new Results(root).of(step.name),
      }));
      return JSON.stringify({ ...CHECK, steps: rows });
    },
    take: (report: string) => importReport(report, CHECK, steps, new Results(root)),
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

test('a run leaves a step to the run that is doing it, and takes its result at the end', async (t) => {
  const a = 'echo begun; until test -e mended; do sleep 0.02; done; exit 1';
  const { run, read, mend, results } = runOf(t, { a, b: '' });
  const first = run();
  await waitUntil('the first step runs', () => read('a.1.log') !== '');
  results.forget('a');
  const said: string[] = [];
  const second = run({ say: (line) => void said.push(line) });
  await waitUntil('the second run has gone on', () => results.of('b') !== undefined);
  mend();
  await Promise.all([first, second]);
  assert.deepEqual([read('ran'), read('a.1.log'), results.of('a')?.failures], ['ab', 'begun\n', 1]);
  assert.match(said.join(), /Another run is doing a.*a FAILED in another run/);
});

test('a run does a step itself if the other run stops without a result', async (t) => {
  const { run, read, results } = runOf(t, { a: '', b: '' });
  const release = results.claim('a');
  const running = run();
  await waitUntil('the run has gone on', () => results.of('b') !== undefined);
  release?.();
  await running;
  assert.equal(read('ran'), 'ba');
});

test("a dead run's lock blocks no step", async (t) => {
  const { root, run, read } = runOf(t, { a: '' });
  mkdirSync(join(root, 'locks/a'), { recursive: true });
  writeFileSync(join(root, `locks/a/lock-${process.pid}-earlier`), '');
  await run();
  assert.equal(read('ran'), 'a');
});

test("a run continues another machine's check, and remembers its failure", async (t) => {
  const scripts = { a: '', b: 'test -e mended', c: '' };
  const [there, here] = [runOf(t, scripts), runOf(t, scripts)];
  await there.run();
  there.results.forget('c');
  here.take(there.report());
  here.mend();
  await here.run();
  here.take(there.report());
  assert.equal(here.read('ran'), 'bc');
  assert.partialDeepStrictEqual(here.results.of('b'), { hasPassed: true, failures: 1 });
});

test("another machine's success doesn't hide a failure here", async (t) => {
  const [there, here] = [runOf(t, { a: 'test -e mended' }), runOf(t, { a: 'test -e mended' })];
  there.mend();
  await Promise.all([there.run(), here.run()]);
  here.take(there.report());
  assert.partialDeepStrictEqual(here.results.of('a'), { hasPassed: true, failures: 1 });
});

test('a report of another commit, other seeds or other commands changes no result', async (t) => {
  const [there, here] = [runOf(t, { a: '', b: '' }), runOf(t, { a: '', b: '' })];
  await there.run();
  const takeWith = (from: string, to: string) => () => here.take(there.report().replace(from, to));
  assert.throws(takeWith(CHECK.commit, 'decade'), /for the commit decade/);
  assert.throws(takeWith(`${CHECK.seed}`, '1'), /other seeds/);
  assert.throws(takeWith('printf b', 'true'), /step b runs another command/);
  assert.throws(takeWith('true', '"no"'), /a\.hasPassed/);
  assert.throws(() => here.take('null'), /lists no steps/);
  assert.equal(here.results.of('a'), undefined);
});

const skip = process.platform !== 'linux' && 'only Linux shows what a step has left';

test('a step leaves no server behind that has lost its environment, as Redis does', { skip }, async (t) => {
  const server = 'env -i sh -c "echo \\$\\$ >server; exec sleep 600"';
  const { run, read } = runOf(t, { a: `setsid sh -c '${server} & wait' & wait` });
  const stopping = new AbortController();
  const running = run({ stop: stopping.signal });
  await waitUntil('the server runs', () => read('server') !== '');
  stopping.abort();
  await running;
  const command = `/proc/${read('server').trim()}/cmdline`;
  await waitUntil('the server has ended', () => spawnSync('cat', [command]).stdout.length === 0);
});

test('only a failed step keeps its temporary files, and its log names their folder', async (t) => {
  const leave = 'touch "$TMPDIR/world"; printf %s "$TMPDIR"';
  const { run, read } = runOf(t, { a: `${leave} >passed`, b: `${leave} >failed; exit 1` });
  await run();
  const kept = read('failed');
  t.after(() => rmSync(kept, { recursive: true }));
  assert.deepEqual([existsSync(read('passed')), existsSync(join(kept, 'world'))], [false, true]);
  assert.ok(read('b.1.log').includes(kept));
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
