// One commit always runs the same tests, and no sample is empty.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import test from 'node:test';
import * as fc from 'fast-check';
import { commitHash } from '../../tools/commit-hash.ts';
import { hideNightTests } from '../../tools/hide-night-tests.ts';
import { inEqualGroups, secondsOfRun, slowFilesAfter } from '../../tools/test-times.ts';
import { ALWAYS_LONG, ALWAYS_QUICK, CHECKS, filesOf, setOf, SLOW_FILES, TOO_SLOW } from '../sets.ts';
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

test('an empty sample fails', () => {
  assert.throws(() => sampleOf([]), /the sample is empty/);
});

test('a folder without a history has a fixed sample, even inside another repository', () => {
  assert.equal(commitHash(import.meta.dirname), 'no-git');
});

test("property tests don't take their seed from the clock", async () => {
  assert.deepEqual(await fc.sample(fc.integer()), await fc.sample(fc.integer()));
});

test('the sets name only files that exist, and a new file with real processes runs for its subject', () => {
  for (const path of [...ALWAYS_QUICK, ...ALWAYS_LONG, ...TOO_SLOW, ...CHECKS, ...SLOW_FILES])
    assert.ok(existsSync(join(import.meta.dirname, '../..', path)), path);
  assert.deepEqual(['test/processes/node/a.test.ts', 'test/world/a.test.ts'].map(setOf), ['subject', 'quick']);
});

test('the long set takes at most 16 minutes on two cores, by the recorded times', () => {
  const minutes = secondsOfRun(filesOf('long'), 2) / 60;
  assert.ok(minutes <= 16, `It takes ${minutes.toFixed(1)}. Shorten LONG_PROCESSES, or add a file to TOO_SLOW.`);
});

test('the cores share the pure files evenly, and each file runs once', () => {
  const files = [...SLOW_FILES];
  const groups = inEqualGroups(files, 3);
  assert.deepEqual(groups.flat().sort(), files.toSorted());
  for (const group of groups) assert.ok(secondsOfRun(group, 1) < secondsOfRun(files, 1) / 2);
  assert.deepEqual(inEqualGroups(['a'], 3), [['a']]);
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
