// A change meets the tests of its subjects, and every test has a change that it meets.
import assert from 'node:assert/strict';
import { posix } from 'node:path';
import test from 'node:test';
import { changeOf, chooseForChange, chooseForCi, chooseRest } from '../../tools/test-choice.ts';
import { isCore, recordedBase, subjectsOf, testsOf } from '../../tools/test-choice.ts';
import { secondsOfRun } from '../../tools/test-times.ts';
import { filesIn, filesOf, PROCESSES, TEST_FILES } from '../sets.ts';
import { SUBJECTS } from '../subjects.ts';

const BANS = 'test/processes/sanctions/bans.test.ts';
const SOURCES = filesIn('src');
/** The subjects that lie outside `src` have these files. */
const OTHER_SOURCES = ['README.md', 'examples/quest/world.ts', 'tools/release.ts'];

const inCi = (...paths: string[]): readonly string[] => chooseForCi({ base: 'abc', paths }).files;

test('a change to bans meets their pure and real tests, the quick set with its real world, and no backup', () => {
  for (const path of ['src/system/identity-bans.ts', 'src/cli/ban-commands.ts', 'src/services/gateway/sanctions.ts']) {
    const { files } = chooseForChange({ base: 'abc', paths: [path] });
    const wanted = [BANS, 'test/system/identity-bans.test.ts', 'test/processes/client/typed-client.test.ts'];
    for (const each of wanted) assert.ok(files.includes(each), `${path} misses ${each}`);
    assert.ok(!files.some((each) => each.startsWith(`${PROCESSES}backup/`)));
  }
});

test('a changed test runs alone, and a deleted one runs nothing', () => {
  assert.deepEqual(inCi(BANS, `${PROCESSES}sanctions/gone.test.ts`), [BANS]);
});

test('a changed helper meets the tests that import it, also through other helpers or as a world file', () => {
  assert.ok(testsOf('test/support/small-topology.ts').includes(BANS));
  assert.ok(testsOf('test/support/studio/shop-2.ts').includes(`${PROCESSES}changes/changed-columns.test.ts`));
  assert.deepEqual(inCi('test/support/smtp-server.ts').includes(BANS), false);
});

test('a change to a core or a protocol runs the long set, and so does a missing base', () => {
  for (const path of ['src/world/core/feature.ts', 'src/protocols/raft/state.ts', 'package-lock.json']) {
    const files = new Set(inCi(path));
    assert.ok(new Set(filesOf('long')).isSubsetOf(files), path);
  }
  assert.deepEqual(chooseForCi(changeOf('0'.repeat(40))).files, filesOf('long'));
  assert.match(recordedBase(), /^[\da-f]{40}$/);
});

test('if a change has too many tests, CI runs the long set and names the command for all others', () => {
  const change = { base: 'abc', paths: ['src/system/identity-bans.ts', 'src/protocols/raft/state.ts'] };
  const [short, whole] = [chooseForCi(change, 1), chooseForCi(change, Infinity)];
  assert.deepEqual(short.files, filesOf('long'));
  assert.match(short.advice ?? '', /TEST_BASE=abc npm test -- --rest$/);
  assert.equal(whole.advice, undefined);
  assert.deepEqual([...short.files, ...chooseRest(change).files].sort(), whole.files);
});

test('the folders of test/processes are the subjects', () => {
  const folders = TEST_FILES.filter((path) => path.startsWith(PROCESSES)).map((path) => path.split('/')[2]);
  assert.deepEqual(new Set(folders), new Set(Object.keys(SUBJECTS)));
});

test('each folder of sources has a subject, or is a core', () => {
  const placed = SOURCES.filter((path) => isCore(path) || subjectsOf(path).length > 0);
  const folders = (paths: readonly string[]): Set<string> => new Set(paths.map((path) => posix.dirname(path)));
  assert.deepEqual([...folders(SOURCES).difference(folders(placed))], []);
});

test('some source reaches each folder with real processes, and each file outside the two sets', () => {
  const reached = new Set([...SOURCES, ...OTHER_SOURCES].flatMap(testsOf));
  const wanted = new Set([...filesOf('subject'), ...TEST_FILES.filter((path) => path.startsWith(PROCESSES))]);
  assert.deepEqual([...wanted.difference(reached)], []);
});

test('a change to one source outside the cores takes at most ten minutes on two cores, by the recorded times', () => {
  const quick = new Set(filesOf('quick'));
  const secondsLeft = 600 - secondsOfRun([...quick], 2);
  const isSlow = (path: string): boolean =>
    secondsOfRun(
      [...new Set(testsOf(path))].filter((each) => !quick.has(each)),
      2,
    ) > secondsLeft;
  assert.deepEqual(
    SOURCES.filter((path) => !isCore(path) && isSlow(path)),
    [],
  );
});
