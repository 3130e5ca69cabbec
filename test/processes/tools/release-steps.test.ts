// `npm run release` can be stopped and resumed, and counts a step only if it really passed.
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { NEMESES } from '../../../src/chaos/schedule.ts';
import { plantedFaults } from '../../../tools/planted/all.ts';
import { type Check, checkOf } from '../../../tools/release/check.ts';
import { importReport } from '../../../tools/release/import-report.ts';
import { reportOf, textOf } from '../../../tools/release/report.ts';
import { Results } from '../../../tools/release/results.ts';
import { type RunOptions, runSteps } from '../../../tools/release/run-steps.ts';
import { commandLine, SEEDS_IN_RANGE, type Step, stepsFrom } from '../../../tools/release/steps.ts';
import { folderOf } from '../../support/real-world.ts';
import { PATIENCE_MS, waitUntil } from '../../support/wait-until.ts';

const CHECK: Check = { commit: 'c0ffee', since: 'c0ffee', commits: ['c0ffee'], seed: SEEDS_IN_RANGE };
const FIXED: Check = { ...CHECK, commit: 'f1fed', commits: ['f1fed', 'c0ffee'] };

/** Each step appends its name to the file `ran`, and then runs its script. */
function runOf(t: TestContext, scripts: Record<string, string>, check = CHECK, root = folderOf(t)) {
  const steps = Object.entries(scripts).map(([name, script]): Step => ({
    name,
    command: ['sh', '-c', `printf ${name} >>ran; ${script}`],
  }));
  const results = new Results(root, check, steps);
  const usual = { root, stop: new AbortController().signal, stepMsMax: PATIENCE_MS, isSameCode: () => true, say() {} };
  return {
    root,
    results,
    run: (o: Partial<RunOptions> = {}) => runSteps(steps, { ...usual, results: new Results(root, check, steps), ...o }),
    read: (name: string) => (existsSync(join(root, name)) ? readFileSync(join(root, name), 'utf8') : ''),
    report: () => JSON.stringify(reportOf(check, steps, results)),
    text: () => textOf(reportOf(check, steps, results)).replace(/ +\d+ s  | +/g, ' '),
    take: (report: string) => importReport(report, check, steps, results),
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

test('short light steps pass a long one, and any other step waits for them all', async (t) => {
  const root = folderOf(t);
  const step = (name: string, script: string, isLight: boolean): Step => ({
    name,
    command: ['sh', '-c', `${script}; printf ${name} >>ended`],
    isLight,
  });
  const long = 'until grep -qs c ended; do sleep 0.02; done';
  const steps = [step('a', long, true), step('b', ':', true), step('c', ':', true), step('d', ':', false)];
  const [results, stop] = [new Results(root, CHECK, steps), new AbortController().signal];
  await runSteps(steps, { root, results, stop, stepMsMax: PATIENCE_MS, isSameCode: () => true, say() {} });
  assert.equal(readFileSync(join(root, 'ended'), 'utf8'), 'bcad');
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
  assert.throws(takeWith('"hasPassed":true', '"hasPassed":"no"'), /a\.hasPassed/);
  assert.throws(() => here.take('null'), /lists no steps/);
  assert.equal(here.results.of('a'), undefined);
});

test('after a fix, only failed and forgotten steps run, and the report names the commit of each', async (t) => {
  const scripts = { a: '', b: 'test -e mended', c: '' };
  const before = runOf(t, scripts);
  await before.run();
  const after = runOf(t, scripts, FIXED, before.root);
  after.mend();
  after.results.forget('c');
  await after.run();
  assert.equal(after.read('ran'), 'abcbc');
  assert.match(after.text(), /^a passed at c0ffee\nb passed at f1fed after a failure at c0ffee\nc passed at f1fed$/m);
  assert.match(after.text(), /3 of 3 steps passed \(2 at f1fed, 1 before it\)/);
});

test('a step that was flaky before a fix stays flaky in the report', async (t) => {
  const scripts = { a: 'test -e mended' };
  const before = runOf(t, scripts);
  await before.run();
  before.mend();
  await before.run();
  assert.match(runOf(t, scripts, FIXED, before.root).text(), /at c0ffee FLAKY: it passed only at try 2/);
});

test('a step runs again if a fix changed its command, or if its commit left the history', async (t) => {
  const before = runOf(t, { a: '', b: '' });
  await before.run();
  const scripts = { a: '', b: 'true' };
  const elsewhere = runOf(t, scripts, FIXED);
  elsewhere.take(before.report());
  await Promise.all([elsewhere.run(), runOf(t, scripts, FIXED, before.root).run()]);
  assert.deepEqual([before.read('ran'), elsewhere.read('ran')], ['abb', 'b']);
  await runOf(t, scripts, { ...CHECK, commit: 'decade', commits: ['decade', 'c0ffee'] }, before.root).run();
  assert.equal(before.read('ran'), 'abbb');
});

test("a success before a fix doesn't hide a failure after it, whichever machine imports", async (t) => {
  const scripts = { a: 'test -e mended' };
  const [before, after] = [runOf(t, scripts), runOf(t, scripts, FIXED)];
  before.mend();
  await Promise.all([before.run(), after.run()]);
  const continued = runOf(t, scripts, FIXED, before.root);
  after.take(before.report());
  continued.take(after.report());
  for (const { results } of [after, continued])
    assert.partialDeepStrictEqual(results.of('a'), { hasPassed: false, commit: 'f1fed' });
});

test('a check keeps the seeds of its first commit, which must be an ancestor', (t) => {
  const root = folderOf(t);
  mkdirSync(root, { recursive: true });
  const identity = ['-c', 'user.name=Test', '-c', 'user.email=test@example.com', '-c', 'commit.gpgsign=false'];
  const git = (...words: string[]) => execFileSync('git', [...identity, ...words], { cwd: root, stdio: 'pipe' });
  const commit = (message: string): Check => {
    git('commit', '--allow-empty', '-m', message);
    return checkOf(root) ?? assert.fail('no commit');
  };
  git('init');
  const [first, dropped] = [commit('first'), commit('dropped')];
  git('reset', '--hard', first.commit);
  const [second, third] = [commit('second'), commit('third')];
  const commits = [third.commit, second.commit, first.commit];
  assert.deepEqual(checkOf(root, 'HEAD~2'), { commit: third.commit, since: first.commit, commits, seed: first.seed });
  for (const since of [dropped.commit, 'nothing', '--all']) assert.equal(checkOf(root, since), undefined, since);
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

const wordsOf = (steps: readonly Step[]) => new Set(steps.flatMap((step) => commandLine(step).split(/[ ,]/)));

test('the report counts steps that ran side by side once, and no pause', (t) => {
  const { results, text } = runOf(t, { a: '', b: '', c: '', d: '', e: '' });
  const minutes = { a: [0, 10], b: [2, 3], c: [8, 4], d: [60, 1] } as const;
  for (const [name, [start, length]] of Object.entries(minutes))
    results.record(name, true, start * 60_000, length * 60);
  assert.match(text(), /4 of 5 steps passed at c0ffee, in 13 min/);
});

test('a release and the night each name their steps apart', () => {
  for (const isNightly of [false, true]) {
    const steps = stepsFrom(SEEDS_IN_RANGE, isNightly);
    assert.equal(new Set(steps.map(({ name }) => name)).size, steps.length);
  }
});

const tried = (kind: string, range: number, isNightly: boolean) =>
  wordsOf(stepsFrom(range * SEEDS_IN_RANGE, isNightly).filter(({ name }) => name.startsWith(kind)));

test('a release plays each campaign of seeds that the night plays', () => {
  const campaignsOf = (isNightly: boolean) =>
    new Set(
      stepsFrom(SEEDS_IN_RANGE, isNightly)
        .filter((step) => /--seeds [1-9]|_SEEDS=/.test(commandLine(step)))
        .map(({ name }) => name.replace(/-\d+$/, '')),
    );
  assert.ok(campaignsOf(true).has('every-part') && campaignsOf(true).has('sim-realms'));
  assert.deepEqual(campaignsOf(false), campaignsOf(true));
});

test('the night tries each fault of a drill alone', () => {
  const night = tried('chaos-each', 1, true);
  for (const name of NEMESES) assert.ok(night.has(name), name);
});

for (const [kind, names] of [
  ['chaos', ['small', '--fight', '--grow']],
  ['planted', plantedFaults.map(({ name }) => name)],
] as const) {
  test(`the night tries each case of ${kind}, and releases take turns`, () => {
    const [night, releases] = [tried(kind, 1, true), NEMESES.map((_, at) => tried(kind, at + 1, false))];
    for (const name of names) {
      assert.ok(night.has(name), name);
      assert.ok(releases.some((words) => words.has(name)) && !releases.every((words) => words.has(name)), name);
    }
  });
}
