// One commit always runs the same tests, and no sample is empty.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import fc from 'fast-check';
import { commitHash } from '../../tools/commit-hash.ts';
import { LONG_PURE, QUICK_PROCESSES, SAMPLED_FILES, setOf, skippedFiles } from '../sets.ts';
import { sampleOf } from '../support/sample.ts';

function sampleBy(name: string): string {
  const code = `import { sampleOf } from '${import.meta.resolve('../support/sample.ts')}';
    process.stdout.write(sampleOf([...'abcdefg']).join(''));`;
  return execFileSync(process.execPath, ['--eval', code], { encoding: 'utf8', env: { TEST_SAMPLE: name } });
}

test('the hash alone picks a sample, and `all` takes every case', () => {
  assert.deepEqual(['a7ee562', '418a08b', 'all'].map(sampleBy), ['d', 'c', 'abcdefg']);
});

test('each commit runs one slow file, each file gets its turn, and `all` skips none', () => {
  const picked = Array.from({ length: 100 }, (_, commit) =>
    SAMPLED_FILES.filter((file) => !skippedFiles(String(commit)).includes(file)),
  );
  assert.ok(picked.every((files) => files.length === 1));
  assert.deepEqual(new Set(picked.flat()), new Set(SAMPLED_FILES));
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
  for (const path of [...QUICK_PROCESSES, ...LONG_PURE, ...SAMPLED_FILES])
    assert.ok(existsSync(join(import.meta.dirname, '../..', path)), path);
  assert.deepEqual(['test/processes/a.test.ts', 'test/world/a.test.ts'].map(setOf), ['long', 'quick']);
});
