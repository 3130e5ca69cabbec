// One commit always runs the same tests, and no sample is empty.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import test from 'node:test';
import fc from 'fast-check';
import { commitHash } from '../../tools/commit-hash.ts';
import { hideNightTests } from '../../tools/hide-night-tests.ts';
import { slowFilesAfter } from '../../tools/test-times.ts';
import {
  ALWAYS_LONG,
  ALWAYS_QUICK,
  CHECKS,
  isChosen,
  PAIRED_FILES,
  SAMPLED_FILES,
  setOf,
  skippedFiles,
  SLOW_FILES,
  testsOf,
} from '../sets.ts';
import { ONLY_AT_NIGHT } from '../support/nightly.ts';
import { sampleOf } from '../support/sample.ts';

function sampleBy(name: string): string {
  const code = `import { sampleOf } from '${import.meta.resolve('../support/sample.ts')}';
    process.stdout.write(sampleOf([...'abcdefg']).join(''));`;
  return execFileSync(process.execPath, ['--eval', code], { encoding: 'utf8', env: { TEST_SAMPLE: name } });
}

test('the hash alone picks a sample, and `all` takes every case', () => {
  assert.deepEqual(['a7ee562', '418a08b', 'all'].map(sampleBy), ['d', 'c', 'abcdefg']);
});

test('each commit runs one slow file of each list, each file gets its turn, and `all` skips none', () => {
  for (const list of [SAMPLED_FILES, ...PAIRED_FILES]) {
    const picked = Array.from({ length: 100 }, (_, commit) =>
      list.filter((file) => !skippedFiles(String(commit)).includes(file)),
    );
    assert.ok(picked.every((files) => files.length === 1));
    assert.deepEqual(new Set(picked.flat()), new Set(list));
    assert.ok(list.every((file) => setOf(file) === 'long'));
  }
  assert.deepEqual(skippedFiles('all'), []);
});

test('an empty sample fails', () => {
  assert.throws(() => sampleOf([]), /the sample is empty/);
});

test('a folder without a history has a fixed sample, even inside another repository', () => {
  assert.equal(commitHash(import.meta.dirname), 'no-git');
});

test("property tests don't take their seed from the clock", () => {
  assert.deepEqual(fc.sample(fc.integer()), fc.sample(fc.integer()));
});

test('the sets name only files that exist, and a new file with real processes is in the long set', () => {
  for (const path of [
    ...ALWAYS_QUICK,
    ...ALWAYS_LONG,
    ...CHECKS,
    ...SLOW_FILES,
    ...SAMPLED_FILES,
    ...PAIRED_FILES.flat(),
  ])
    assert.ok(existsSync(join(import.meta.dirname, '../..', path)), path);
  assert.deepEqual(['test/processes/a.test.ts', 'test/world/a.test.ts'].map(setOf), ['long', 'quick']);
});

test('a change adds the slow tests of its folder, and no others', () => {
  const chosen = ['quick', ...['src/sim/backup/new/a.ts', 'test/processes/a.test.ts', 'src/index.ts'].map(testsOf)];
  const files = ['sim/backup/b', 'processes/a', 'processes/b', 'sim/every-part/b'];
  assert.deepEqual(
    files.map((name) => isChosen(`test/${name}.test.ts`, chosen)),
    [true, true, false, false],
  );
});

test('a measurement moves only the files that are clearly slow or clearly fast', () => {
  const seconds = { slower: 2, faster: 0.01, slow: 0.3, quick: 0.3, alone: 2 };
  const times = Object.entries(seconds).map(([path, each]) => ({ path, seconds: each, isShared: path !== 'alone' }));
  assert.deepEqual(slowFilesAfter(times, ['faster', 'slow', 'unmeasured']), ['slow', 'slower', 'unmeasured']);
});

test('a report leaves out the night tests, but shows other skips and failures', async () => {
  const eventsOf = (type: string, skip?: string) =>
    ['test:start', type].map((each) => ({ type: each, data: { skip, details: {} } }));
  const total = (message: string) => ({ type: 'test:diagnostic', data: { message } });
  const shown = [...eventsOf('test:pass', 'Mono is missing'), ...eventsOf('test:fail')];
  const events = Readable.from([...eventsOf('test:pass', ONLY_AT_NIGHT), ...shown, total('skipped 2')]);
  assert.deepEqual(await Readable.from(hideNightTests(events)).toArray(), [...shown, total('skipped 1')]);
});
