// What `npm test` does once the tree is set up: one run of Node's own test runner over a set of files.
//
// `launch.cjs` starts it. The checks of the whole tree, all pure tests in two processes, and each file that
// starts processes of its own; some files side by side, since worlds of processes mostly wait. The closing
// lines are the runner's. Exit code 0 only when tests ran and all passed.
import { existsSync, readdirSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { run } from 'node:test';
import { spec } from 'node:test/reporters';
import { parseArgs } from 'node:util';
import { CHECKS, isChosen, isInPart, type Part, partOf, PROCESSES, skippedFiles, testsOf } from '../test/sets.ts';
import { changedSince } from './changed-files.ts';
import { commitHash } from './commit-hash.ts';
import { endLeft, markStarted } from './end-left.ts';
import { hideNightTests } from './hide-night-tests.ts';
import { notedTimes, saveSlowFiles } from './test-times.ts';

const USAGE = `npm test                      the quick set: the checks, the fast pure tests, and a real world through a kill
npm test -- --changed         the quick set, and the slow tests of the folders with unpushed changes
npm test -- --long            the long set, which CI runs next; test/sets.ts divides the files
npm test -- --nightly         the whole suite: both sets, whole samples, and the tests marked untilNight
npm test -- PATTERN           the files of both sets whose path has PATTERN in it, such as peers or raft/election
npm test -- --checks          types, layers and tidiness of the tree
npm test -- --unit            the tests of both sets that need no processes of their own
npm test -- --processes       the tests of both sets that start processes
npm test -- --sample HASH     picks samples as that run did; "all" takes every case
npm test -- --part 2/12       the second of twelve parts of the chosen files
npm test -- --times           prints the processor time of each file, and updates test/slow-files.txt
npm test -- -t WORDS          the tests of both sets whose name matches WORDS`;

const UNIT: readonly string[] = ['test/together/simulator.ts', 'test/together/others.ts'];
/** The longest, which begin early so that none of them is left alone at the end. */
const LONGEST: readonly string[] = ['upgrade/world-life', 'sim/sim', 'machines/machines', 'chaos/chaos'].map(
  (name) => `${PROCESSES}${name}.test.ts`,
);
/** A world is up to nine processes of 120 MB each. */
const FILES_AT_ONCE = 4;
/** The nightly tests have busier worlds. */
const FILES_AT_NIGHT = 3;
/** The nightly worlds of these files fill two cores. Beside others, they crawl and miss the client's deadlines. */
const ALONE_AT_NIGHT: readonly string[] = ['chaos/chaos', 'machines/invited-machines'].map(
  (name) => `${PROCESSES}${name}.test.ts`,
);
/** Ends a file that hangs. At night, one file of many pure tests can take an hour on a busy machine. */
const FILE_MS_MAX: number = 85 * 60_000;
const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

interface Wanted {
  /** See `isChosen`. */
  readonly sets: readonly string[];
  readonly sample: string | undefined;
  readonly samplesFiles: boolean;
  readonly checks: boolean;
  readonly unit: boolean;
  readonly processes: boolean;
  readonly nightly: boolean;
  readonly times: boolean;
  readonly part: Part;
  readonly patterns: readonly string[];
  readonly name: string | undefined;
}

async function main(): Promise<number> {
  const wanted = readOptions();
  if (wanted === undefined) return 2;
  process.chdir(join(import.meta.dirname, '..'));
  if (wanted.nightly) process.env['NIGHTLY'] = 'yes';
  if (wanted.times) process.env['TEST_TIMES'] = 'yes';
  const sample = wanted.sample ?? process.env['TEST_SAMPLE'] ?? commitHash('.');
  process.env['TEST_SAMPLE'] = sample;
  process.env['TEST_SETS'] = wanted.sets.join();
  process.env['TEST_PART'] = wanted.part.join('/');
  const skipped = wanted.samplesFiles ? skippedFiles(sample) : [];
  process.env['TEST_SKIPPED'] = skipped.join();
  const chosen = chooseFiles(wanted).filter((file) => !skipped.includes(file));
  // The files of `UNIT` run in each part, and divide the pure tests themselves.
  const files = chosen.filter((file) => UNIT.includes(file) || isInPart(file, wanted.part));
  const vain = wanted.patterns.find((pattern) => !chosen.some((file) => file.includes(pattern)));
  if (vain !== undefined) {
    console.error(`npm test: none of these test files has ${vain} in its path\n${USAGE}`);
    return 2;
  }
  const launcher = createRequire(import.meta.url)('./launch.cjs') as { buildProgram(): boolean };
  if (files.some((file) => file.startsWith(PROCESSES)) && !launcher.buildProgram()) {
    console.error('npm test: the program could not be built, so no test can start it');
    return 2;
  }
  const set = wanted.sets.length === 1 ? `the ${wanted.sets.join()} set: ` : '';
  console.log(`npm test: ${set}${describe(files)} (Node.js ${process.versions.node}, --sample ${sample})\n`);
  if (skipped.length > 0) console.log(`npm test: skipping ${skipped.join(', ')}. --sample all runs them.\n`);
  const { passed, failed } = await runTests(files, wanted);
  if (failed > 0) console.log(`\nnpm test: FAILED, see above. To pick the same cases again, add --sample ${sample}`);
  else if (passed > 0) console.log('\nnpm test: all is well');
  else console.log('\nnpm test: no test ran, so nothing is shown: look at the name given with -t');
  return failed === 0 && passed > 0 ? 0 : 1;
}

function readOptions(): Wanted | undefined {
  try {
    const { values, positionals } = parseArgs({
      allowPositionals: true,
      options: {
        checks: { type: 'boolean', default: false },
        unit: { type: 'boolean', default: false },
        processes: { type: 'boolean', default: false },
        long: { type: 'boolean', default: false },
        changed: { type: 'boolean', default: false },
        sample: { type: 'string' },
        nightly: { type: 'boolean', default: false },
        times: { type: 'boolean', default: false },
        part: { type: 'string', default: '1/1' },
        name: { type: 'string', short: 't' },
      },
    });
    const all = !values.checks && !values.unit && !values.processes;
    const isOneSet = all && !values.nightly && positionals.length === 0 && values.name === undefined;
    const sets = values.long ? ['long'] : isOneSet ? ['quick'] : ['quick', 'long'];
    return {
      sets: values.changed ? ['quick', ...changedTests()] : sets,
      sample: values.sample,
      samplesFiles: isOneSet && values.long,
      checks: all || values.checks,
      unit: all || values.unit,
      processes: all || values.processes,
      nightly: values.nightly,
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

function changedTests(): ReadonlySet<string> {
  const changed = changedSince('@{upstream}') ?? changedSince('main');
  if (changed === undefined)
    throw new Error('--changed needs a clone with an upstream branch, or with the branch main');
  return new Set(changed.map(testsOf));
}

/** In the order in which they begin. */
function chooseFiles({ sets, checks, unit, processes, patterns }: Wanted): readonly string[] {
  const all = ['test', 'examples']
    .filter((folder) => existsSync(folder))
    .flatMap((folder) => readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((name) => `${folder}/${name}`))
    .map((path) => path.replaceAll('\\', '/'))
    .filter((path) => path.endsWith('.test.ts') && isChosen(path, sets))
    .filter((path) => patterns.length === 0 || patterns.some((pattern) => path.includes(pattern)))
    .sort();
  const isPure = (path: string): boolean => !CHECKS.includes(path) && !path.startsWith(PROCESSES);
  const pure = all.filter(isPure);
  return [
    // These two take longer than any other file.
    ...(unit ? (patterns.length === 0 ? UNIT : pure) : []),
    ...(processes ? all.filter((path) => LONGEST.includes(path)) : []),
    ...(checks ? CHECKS.filter((path) => all.includes(path)) : []),
    ...(processes ? all.filter((path) => path.startsWith(PROCESSES) && !LONGEST.includes(path)) : []),
  ];
}

function describe(files: readonly string[]): string {
  const withProcesses = files.filter((file) => file.startsWith(PROCESSES)).length;
  const pure = files.filter((file) => ![...CHECKS, ...UNIT].includes(file)).length - withProcesses;
  return [
    ...(files.some((file) => CHECKS.includes(file)) ? ['checks of the tree'] : []),
    ...(files.some((file) => UNIT.includes(file)) ? ['pure tests'] : []),
    ...(pure > 0 ? [`files of pure tests: ${pure}`] : []),
    ...(withProcesses > 0 ? [`files with real processes: ${withProcesses}`] : []),
  ].join('; ');
}

async function runTests(
  files: readonly string[],
  { name, times, nightly }: Wanted,
): Promise<{ readonly passed: number; readonly failed: number }> {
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
  const preloaded = ['../test/support/property-seed.ts', ...(times ? ['./processor-time.ts'] : [])];
  const isAlone = (file: string): boolean => nightly && ALONE_AT_NIGHT.includes(file);
  for (const turn of Map.groupBy(files, (file) => isAlone(file) && file).values()) {
    if (interrupted.signal.aborted) break;
    const events = run({
      files: turn.map((file) => join(process.cwd(), file)),
      concurrency: nightly ? FILES_AT_NIGHT : FILES_AT_ONCE,
      timeout: FILE_MS_MAX,
      signal: interrupted.signal,
      execArgv: preloaded.map((path) => `--import=${import.meta.resolve(path)}`),
      ...(name === undefined ? {} : { testNamePatterns: name }),
    });
    events.on('test:fail', () => (failed += 1));
    events.on('test:pass', ({ details, skip, file, name: title }) => {
      // The runner counts a file without tests as a passed test under the file's name.
      const isFile = file !== undefined && file.endsWith(title);
      if (details.type !== 'suite' && skip === undefined && !isFile) passed += 1;
    });
    for await (const text of events.compose(hideNightTests).compose(spec)) process.stdout.write(String(text));
  }
  await ended;
  if (times) reportTimes(home, name === undefined && !nightly);
  rmSync(home, { recursive: true, force: true });
  return { passed, failed };
}

/** `isUsual` says that each file ran the tests that it runs in CI. */
function reportTimes(home: string, isUsual: boolean): void {
  const times = notedTimes(home);
  const lines = times.map(({ seconds, path }) => `${seconds.toFixed(2).padStart(8)} s  ${path}`);
  console.log(`\nprocessor time of each file, with what it started:\n${lines.join('\n')}`);
  if (isUsual) saveSlowFiles(times);
}

process.exitCode = await main();
