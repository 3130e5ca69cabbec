// What `npm test` does once the tree is set up: one run of Node's own test runner over a set of files.
//
// `launch.cjs` starts it. The checks of the whole tree, the pure tests in one process for each core, and each file
// that starts processes of its own; some files side by side, since worlds of processes mostly wait. The closing
// lines are the runner's. Exit code 0 only when tests ran and all passed, or when a change leaves nothing to run.
import { rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { availableParallelism, totalmem } from 'node:os';
import { join, relative, resolve } from 'node:path';
import { run } from 'node:test';
import { spec } from 'node:test/reporters';
import { parseArgs } from 'node:util';
import { CHECKS, filesOf, isInPart, isPure, type Part, partOf, PROCESSES, ROOT, TEST_FILES } from '../test/sets.ts';
import { commitHash } from './commit-hash.ts';
import { endLeft, markStarted } from './end-left.ts';
import { hideNightTests } from './hide-night-tests.ts';
import { changeOf, type Choice, chooseForChange, chooseForCi, chooseRest, recordedBase } from './test-choice.ts';
import { inEqualGroups, longestFirst, notedTimes, RESULTS, saveResult, saveTimes } from './test-times.ts';
import { FILES_PER_CORE, type FileTime, RECORDED_TIMES, secondsOf, secondsOfRun } from './test-times.ts';

const USAGE = `npm test                      the quick set: the checks, the fast pure tests, and a real world through a kill
npm test -- --changed         the quick set, and the tests of the subjects with unpushed changes
npm test -- --long            the long set; test/sets.ts divides the files
npm test -- --ci              what CI runs after the quick set, for the changes since test/base-commit.txt
npm test -- --rest            the files of --changed that are in neither set
npm test -- --others          all files that are in neither set
npm test -- --nightly         the whole suite: all files, whole samples, and the tests marked untilNight
npm test -- PATTERN           all files whose path has PATTERN in it, such as peers or raft/election
npm test -- --checks          types, layers and tidiness of the tree
npm test -- --unit            all tests that need no processes of their own
npm test -- --processes       all tests that start processes
npm test -- --list            runs nothing, but lists the chosen files and their estimated time
npm test -- --sample HASH     picks samples as that run did; "all" takes every case
npm test -- --part 2/12       the second of twelve parts of the chosen files
npm test -- --times           writes each file's result and time to ${RESULTS}, and records the times
npm test -- -t WORDS          all tests whose name matches WORDS
TEST_BASE=COMMIT              makes --changed, --ci and --rest compare with that commit`;

const CORES = availableParallelism();
/** A world is up to nine processes of 120 MB each, beside its test. */
const WORLDS_MAX = Math.max(1, Math.floor(totalmem() / 1.5e9));
/** The nightly tests have busier worlds. */
const FILES_PER_CORE_AT_NIGHT = 1.5;
/** The tests of quest register import hooks, which would stay in a shared process. `test/processes` runs them. */
const QUEST = 'examples/quest/';
/** The nightly worlds of these files fill two cores. Beside others, they crawl and miss the client's deadlines. */
const ALONE_AT_NIGHT: readonly string[] = ['chaos/chaos', 'machines/invited-machines'].map(
  (name) => `${PROCESSES}${name}.test.ts`,
);
/** Ends a file that hangs. At night, one file of many pure tests can take an hour on a busy machine. */
const FILE_MS_MAX: number = 85 * 60_000;
const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

interface Wanted {
  readonly choice: Choice;
  readonly sample: string | undefined;
  readonly checks: boolean;
  readonly unit: boolean;
  readonly processes: boolean;
  readonly nightly: boolean;
  readonly list: boolean;
  readonly times: boolean;
  readonly part: Part;
  readonly patterns: readonly string[];
  readonly name: string | undefined;
}

interface Outcome {
  readonly passed: number;
  readonly failed: number;
  readonly failedFiles: ReadonlySet<string>;
}

async function main(): Promise<number> {
  const wanted = readOptions();
  if (wanted === undefined) return 2;
  process.chdir(ROOT);
  const chosen = narrowed(wanted);
  const vain = wanted.patterns.find((pattern) => !chosen.some((file) => file.includes(pattern)));
  if (vain !== undefined) {
    console.error(`npm test: none of these test files has ${vain} in its path\n${USAGE}`);
    return 2;
  }
  const files = chosen.filter((file) => isInPart(file, wanted.part));
  const { title, advice } = wanted.choice;
  const sample = wanted.sample ?? process.env['TEST_SAMPLE'] ?? commitHash('.');
  console.log(`npm test: ${title}${describe(files)} (Node.js ${process.versions.node}, --sample ${sample})\n`);
  if (wanted.list) list(files);
  const code = wanted.list || wanted.choice.files.length === 0 ? 0 : await runAndReport(files, wanted, sample);
  if (advice !== undefined) console.log(`\nnpm test: ${advice}`);
  return code;
}

function readOptions(): Wanted | undefined {
  try {
    const flag = { type: 'boolean', default: false } as const;
    const { values, positionals } = parseArgs({
      allowPositionals: true,
      options: {
        checks: flag,
        unit: flag,
        processes: flag,
        long: flag,
        changed: flag,
        ci: flag,
        rest: flag,
        others: flag,
        nightly: flag,
        list: flag,
        times: flag,
        sample: { type: 'string' },
        part: { type: 'string', default: '1/1' },
        name: { type: 'string', short: 't' },
      },
    });
    const all = !values.checks && !values.unit && !values.processes;
    const isQuick = all && !values.nightly && positionals.length === 0 && values.name === undefined;
    return {
      choice: choose(values, isQuick),
      sample: values.sample,
      checks: all || values.checks,
      unit: all || values.unit,
      processes: all || values.processes,
      nightly: values.nightly,
      list: values.list,
      times: values.times,
      part: partOf(values.part),
      patterns: positionals,
      name: values.name,
    };
  } catch (error) {
    console.error(`npm test: ${error instanceof Error ? error.message : error}\n${USAGE}`);
    return undefined;
  }
}

function choose(
  flags: Readonly<Record<'ci' | 'changed' | 'rest' | 'long' | 'others', boolean>>,
  isQuick: boolean,
): Choice {
  const base = process.env['TEST_BASE'];
  if (flags.ci) return chooseForCi(changeOf(base || recordedBase()));
  if (flags.changed || flags.rest) {
    const change = base ? changeOf(base) : (changeOf('@{upstream}') ?? changeOf('main'));
    if (!flags.rest) return chooseForChange(change);
    if (change === undefined) throw new Error('--rest needs a base commit that git knows: set TEST_BASE');
    return chooseRest(change);
  }
  if (flags.long) return { title: 'the long set: ', files: filesOf('long') };
  if (flags.others) return { title: 'the files of neither set: ', files: filesOf('subject') };
  return isQuick ? { title: 'the quick set: ', files: filesOf('quick') } : { title: '', files: TEST_FILES };
}

function narrowed({ choice, checks, unit, processes, patterns }: Wanted): readonly string[] {
  return choice.files
    .filter((path) => (isPure(path) ? unit : CHECKS.includes(path) ? checks : processes))
    .filter((path) => (patterns.length === 0 ? !path.startsWith(QUEST) : patterns.some((each) => path.includes(each))));
}

function describe(files: readonly string[]): string {
  const withProcesses = files.filter((file) => file.startsWith(PROCESSES)).length;
  const pure = files.filter(isPure).length;
  const kinds = [
    ...(files.some((file) => CHECKS.includes(file)) ? ['checks of the tree'] : []),
    ...(pure > 0 ? [`files of pure tests: ${pure}`] : []),
    ...(withProcesses > 0 ? [`files with real processes: ${withProcesses}`] : []),
  ];
  return kinds.join('; ') || 'no files';
}

function list(files: readonly string[]): void {
  for (const path of files) {
    console.log(`${secondsOf(path).toFixed(1).padStart(7)} s${RECORDED_TIMES.has(path) ? ' ' : '?'} ${path}`);
  }
  const minutes = (secondsOfRun(files, CORES) / 60).toFixed(1);
  console.log(`\nnpm test: about ${minutes} minutes on ${CORES} cores, without night tests. A ? marks a guess.`);
}

async function runAndReport(files: readonly string[], wanted: Wanted, sample: string): Promise<number> {
  if (wanted.nightly) process.env['NIGHTLY'] = 'yes';
  process.env['TEST_SAMPLE'] = sample;
  const launcher = createRequire(import.meta.url)('./launch.cjs') as { buildProgram(): boolean };
  if (files.some((file) => file.startsWith(PROCESSES)) && !launcher.buildProgram()) {
    console.error('npm test: the program could not be built, so no test can start it');
    return 2;
  }
  const { passed, failed, failedFiles } = await runTests(files, wanted);
  if (failedFiles.size > 0) console.log(`\nnpm test: these files failed:\n${[...failedFiles].sort().join('\n')}`);
  if (failed > 0) console.log(`\nnpm test: FAILED, see above. To pick the same cases again, add --sample ${sample}`);
  else if (passed > 0) console.log('\nnpm test: all is well');
  else console.log('\nnpm test: no test ran, so nothing is shown: look at the name given with -t');
  return failed === 0 && passed > 0 ? 0 : 1;
}

/** Returns the files that get a process each, in the order in which they begin. Writes those that join pure files. */
function entryFiles(files: readonly string[], { patterns, times }: Wanted, home: string): readonly string[] {
  if (patterns.length > 0) return longestFirst(files);
  const shared = inEqualGroups(files.filter(isPure), CORES).map((group, at) => {
    const entry = join(home, `pure-tests-${at + 1}.mjs`);
    const importer = JSON.stringify(import.meta.resolve('../test/together/import-tests.ts'));
    writeFileSync(entry, `await (await import(${importer})).importTests(${JSON.stringify(group)}, ${times});\n`);
    return entry;
  });
  return [...shared, ...longestFirst(files.filter((path) => !isPure(path)))];
}

async function runTests(files: readonly string[], wanted: Wanted): Promise<Outcome> {
  const { name, times, nightly } = wanted;
  const home = markStarted('bm-test-');
  const interrupted = new AbortController();
  let ended = Promise.resolve();
  for (const signal of SIGNALS) {
    process.on(signal, () => {
      interrupted.abort();
      ended = endLeft(home);
    });
  }
  let passed = 0;
  let failed = 0;
  const failedFiles = new Set<string>();
  const ownTimes: FileTime[] = [];
  const isAlone = (file: string): boolean => nightly && ALONE_AT_NIGHT.includes(file);
  for (const turn of Map.groupBy(entryFiles(files, wanted, home), (file) => isAlone(file) && file).values()) {
    if (interrupted.signal.aborted) break;
    const events = run({
      files: turn.map((file) => resolve(file)),
      concurrency: Math.min(WORLDS_MAX, Math.ceil(CORES * (nightly ? FILES_PER_CORE_AT_NIGHT : FILES_PER_CORE))),
      timeout: FILE_MS_MAX,
      signal: interrupted.signal,
      execArgv: [`--import=${import.meta.resolve('../test/support/property-seed.ts')}`],
      ...(name === undefined ? {} : { testNamePatterns: name }),
    });
    events.on('test:fail', ({ file = '', name: title }) => {
      failed += 1;
      // `importTests` reports a file that can't be loaded under a title that begins with its path.
      const path = files.find((each) => title.startsWith(each)) ?? pathOf(file);
      if (files.includes(path)) failedFiles.add(path);
    });
    events.on('test:complete', ({ file = '', name: title, details }) => {
      const path = pathOf(file);
      if (resolve(title) !== file || !files.includes(path)) return;
      if (!details.passed) failedFiles.add(path);
      const time = { path, seconds: details.duration_ms / 1_000, isShared: false };
      ownTimes.push(time);
      if (times) saveResult(time, details.passed);
    });
    events.on('test:pass', ({ details, skip, file, name: title }) => {
      // The runner counts a file without tests as a passed test under the file's name.
      const isFile = file !== undefined && file.endsWith(title);
      if (details.type !== 'suite' && skip === undefined && !isFile) passed += 1;
    });
    for await (const text of events.compose(hideNightTests).compose(spec)) process.stdout.write(String(text));
  }
  await ended;
  if (times) reportTimes(ownTimes, notedTimes(home), failedFiles, name === undefined && !nightly);
  rmSync(home, { recursive: true, force: true });
  return { passed, failed, failedFiles };
}

function pathOf(file: string): string {
  return relative(ROOT, file).replaceAll('\\', '/');
}

/** `isUsual` says that each file ran the tests that it runs in CI. */
function reportTimes(
  own: readonly FileTime[],
  shared: readonly FileTime[],
  failed: ReadonlySet<string>,
  isUsual: boolean,
): void {
  for (const time of shared) saveResult(time, !failed.has(time.path));
  if (isUsual) saveTimes([...own, ...shared].filter(({ path }) => !failed.has(path)));
  console.log(`\nnpm test: each file's result and time is at the end of ${RESULTS}`);
}

process.exitCode = await main();
