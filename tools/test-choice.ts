// Chooses the test files for a change. `test.ts` calls it for `--changed`, `--ci` and `--rest`.
//
// The same files, base commit and recorded times give the same choice on every machine.
import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { filesIn, filesOf, isPure, PROCESSES, ROOT, setOf, TEST_FILES } from '../test/sets.ts';
import { CORES, SUBJECTS } from '../test/subjects.ts';
import { changedSince } from './changed-files.ts';
import { secondsOfRun } from './test-times.ts';

/** CI may take 35 minutes on two cores. The installs, the quick set and a slower machine need the other ten. */
const CI_SECONDS_MAX: number = 25 * 60;
const CI_CORES = 2;
/** Matches a relative path in quotes, up to its end or its first placeholder. */
const RELATIVE_PATH = /(?<=['"`])\.\.?\/[\w./-]+/g;

export interface Change {
  readonly base: string;
  readonly paths: readonly string[];
}

export interface Choice {
  /** Begins the run's first line. */
  readonly title: string;
  readonly files: readonly string[];
  /** Ends the run, and says what is left to do. */
  readonly advice?: string;
}

/** Returns a commit whose tests have passed. A fresh clone has no other way to tell where a change begins. */
export function recordedBase(): string {
  return readFileSync(join(ROOT, 'test/base-commit.txt'), 'utf8').trim();
}

/** Returns `undefined` where git or that commit is missing. */
export function changeOf(base: string): Change | undefined {
  const paths = changedSince(base);
  return paths && { base, paths };
}

export function chooseForChange(change: Change | undefined): Choice {
  const title = change ? `the change since ${change.base}: ` : 'no base commit, so the quick and the long set: ';
  return { title, files: [...filesOf('quick'), ...(change ? slowTestsOf(change) : filesOf('long'))] };
}

/** Leaves out the quick set, which CI has run by then. */
export function chooseForCi(change: Change | undefined, secondsMax: number = CI_SECONDS_MAX): Choice {
  if (change === undefined) return { title: 'no base commit, so the long set: ', files: filesOf('long') };
  const files = slowTestsOf(change);
  if (secondsOfRun(files, CI_CORES) <= secondsMax) return { title: `the change since ${change.base}: `, files };
  return {
    title: `the change since ${change.base} has too many tests for CI, so the long set: `,
    files: filesOf('long'),
    advice: `this run leaves out some tests of the change. Run them with:\n  TEST_BASE=${change.base} npm test -- --rest`,
  };
}

/** Returns what CI leaves out if the change has too many tests. */
export function chooseRest(change: Change): Choice {
  const files = slowTestsOf(change).filter((path) => setOf(path) === 'subject');
  return { title: `the rest of the change since ${change.base}: `, files };
}

function slowTestsOf({ paths }: Change): readonly string[] {
  const chosen = new Set([...paths.flatMap(testsOf), ...(paths.some(isCore) ? filesOf('long') : [])]);
  return TEST_FILES.filter((path) => chosen.has(path) && setOf(path) !== 'quick');
}

export function isCore(path: string): boolean {
  return !path.endsWith('.test.ts') && hasAny(path, CORES);
}

export function subjectsOf(path: string): readonly string[] {
  return Object.entries(SUBJECTS).flatMap(([subject, texts]) => (hasAny(path, texts) ? [subject] : []));
}

/** Returns the test files that a changed file must pass, without the long set. The file may have been deleted. */
export function testsOf(changed: string): readonly string[] {
  if (changed.startsWith('src/')) return [...testsBeside(changed), ...subjectsOf(changed).flatMap(testsOfSubject)];
  const users = usersOf(changed).filter((path) => path.endsWith('.test.ts'));
  if (changed.endsWith('.test.ts')) return users;
  if (changed.startsWith('examples/')) users.push(...testsIn(`${posix.dirname(changed)}/`));
  if (changed.endsWith('.md')) users.push(...testsIn('test/manual/'));
  // A page or a helper is often named after a subject whose code it can't break. So a text must begin its path.
  const subjects = Object.entries(SUBJECTS).filter(([, texts]) => texts.some((text) => changed.startsWith(text)));
  return [...users, ...subjects.flatMap(([subject]) => testsOfSubject(subject))];
}

/** Returns the tests in the folder that mirrors the source's folder, or else in the nearest one above it. */
function testsBeside(source: string): readonly string[] {
  const folder = posix.dirname(source);
  if (folder === 'src') return [];
  const mirror = folder.replace('src', 'test');
  const tests = TEST_FILES.filter((path) => path.startsWith(mirror) && posix.dirname(path) === mirror);
  return tests.length > 0 ? tests : testsBeside(folder);
}

const testsBySubject = new Map<string, readonly string[]>();

function testsOfSubject(subject: string): readonly string[] {
  const tests = testsBySubject.get(subject) ?? [
    ...testsIn(`${PROCESSES}${subject}/`),
    ...TEST_FILES.filter((path) => isPure(path) && hasAny(path, SUBJECTS[subject] ?? [])),
  ];
  testsBySubject.set(subject, tests);
  return tests;
}

/** Returns the file, and all files outside `src` that name it by a relative path, directly or through each other. */
function usersOf(file: string): readonly string[] {
  const found = new Set([file]);
  for (const path of found) {
    for (const [named, users] of namedPaths()) {
      if (path.startsWith(named)) for (const user of users) found.add(user);
    }
  }
  return [...found];
}

let usersByPath: Map<string, string[]> | undefined;

/** A key may be only the beginning of a path, such as a folder. */
function namedPaths(): ReadonlyMap<string, readonly string[]> {
  if (usersByPath !== undefined) return usersByPath;
  usersByPath = new Map();
  const users = ['test', 'tools', 'bench', 'examples'].flatMap(filesIn).filter((path) => path.endsWith('.ts'));
  for (const user of users) {
    for (const [text] of readFileSync(join(ROOT, user), 'utf8').matchAll(RELATIVE_PATH)) {
      const named = posix.join(posix.dirname(user), text);
      // A whole top folder says too little about the files that a test reads.
      if (named.startsWith('src/') || !/\/./.test(named)) continue;
      usersByPath.set(named, [...(usersByPath.get(named) ?? []), user]);
    }
  }
  return usersByPath;
}

function testsIn(folder: string): readonly string[] {
  return TEST_FILES.filter((path) => path.startsWith(folder));
}

function hasAny(path: string, texts: readonly string[]): boolean {
  return texts.some((text) => path.includes(text));
}
