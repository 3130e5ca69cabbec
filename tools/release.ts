// `npm run release` checks one commit: all test files, new seeds, drills and a share of the planted faults. Then it packs the archive.
//
// `npm run nightly` adds the night tests, all planted faults, more seeds and longer drills, and packs nothing.
// The commit's hash picks the seeds, and `TEST_SAMPLE` overrides it. After a fix, `--since` continues the same check.
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Command, InvalidArgumentError, Option } from 'commander';
import { type Part, partOf } from '../test/sets.ts';
import { withoutBrowser } from '../test/support/browser.ts';
import { whyNoMachines } from '../test/support/machines.ts';
import { commitHash } from './commit-hash.ts';
import { type Check, checkOf } from './release/check.ts';
import { importReport } from './release/import-report.ts';
import { reportOf, textOf } from './release/report.ts';
import { Results } from './release/results.ts';
import { runSteps } from './release/run-steps.ts';
import { type Step, stepsFrom } from './release/steps.ts';

const ROOT = join(import.meta.dirname, '..');
const STEP_MS_MAX = 90 * 60_000;
const EXIT = { passed: 0, failed: 1, usage: 2, stopped: 130 } as const;
const HELP = `
Ctrl-C stops the run. The same command resumes it, and repeats only the steps that haven't passed at this commit.
Results and logs are in .bluemarble-release/. Run .ci/run once before, to install the servers that tests need.

After a fix, run .ci/run. Then continue the check, always with the commit at which it began:
  npm run release -- --since COMMIT --again --only sim twin    repeats the steps that the fix can affect
  npm run release -- --since COMMIT                            runs the steps that haven't passed yet

Exit codes: 0 all chosen steps have passed; 1 one failed, or with --list hasn't passed yet; 2 wrong usage, or
uncommitted changes; 130 stopped.`;

interface Options {
  readonly nightly?: boolean;
  readonly only?: readonly string[];
  readonly part?: Part;
  readonly since?: string;
  readonly list?: boolean;
  readonly again?: boolean;
  readonly import?: string;
  readonly json?: boolean;
}

function readOptions(): Options {
  return new Command('npm run release --')
    .description('Checks this commit with all test files, planted faults, new seeds and drills, and then packs it.')
    .option('--list', 'show each step and its result so far, and run nothing')
    .option('--only <names...>', 'run only the steps whose names begin with one of these')
    .addOption(new Option('--again', "forget the chosen steps' results first").conflicts('list'))
    .option('--since <commit>', 'keep the seeds and passed steps of the check that began at this ancestor')
    .option('--part <part/parts>', 'run only one share of the steps, such as 2/12', readPart)
    .option('--nightly', 'add the night tests, all planted faults, more seeds and longer drills, and pack nothing')
    .option('--import <file>', 'first take the results that --json printed on another machine')
    .option('--json', 'print the results as one line of JSON')
    .addHelpText('after', HELP)
    .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : EXIT.usage))
    .parse()
    .opts();
}

function readPart(text: string): Part {
  try {
    return partOf(text);
  } catch (error) {
    throw new InvalidArgumentError(error instanceof Error ? error.message : String(error));
  }
}

async function main(o: Options): Promise<number> {
  if (!isCommitted()) return refuse('Each result names its commit. Use a git clone, and commit your changes first.');
  const check = checkOf(ROOT, o.since, process.env['TEST_SAMPLE']);
  if (check === undefined)
    return refuse(`${o.since ?? 'HEAD'} isn't this commit or one of its ancestors. \`git log\` lists them.`);
  const { commit, since, seed } = check;
  const isSameCode = (): boolean => commitHash(ROOT) === commit && isCommitted();
  const all = stepsFrom(seed, o.nightly === true);
  const unknown = o.only?.find((start) => !all.some(({ name }) => name.startsWith(start)));
  if (unknown !== undefined) return refuse(`No step begins with ${unknown}. --list shows their names.`);
  const [part, parts] = o.part ?? [1, 1];
  const steps = all
    .filter(({ name }) => o.only?.some((start) => name.startsWith(start)) ?? true)
    .filter((_, at) => at % parts === part - 1);
  if (steps.length === 0) return refuse(`Part ${part} has no step. Use fewer parts.`);
  const isWhole = !o.nightly && !o.list && o.only === undefined && o.part === undefined;
  const folder = join(ROOT, '.bluemarble-release', `${since}-${seed}${o.nightly ? '-nightly' : ''}`);
  const [results, stop] = [new Results(folder, check, all), stopSignal()];
  const fault = o.import === undefined ? undefined : tryImport(o.import, check, all, results);
  if (fault !== undefined) return refuse(fault);
  if (since !== commit && all.every(({ name }) => results.of(name) === undefined))
    return refuse(`No check began at ${since} here. Name its first commit, or add --import with its report.`);
  // Without this, tests skip what a machine lacks.
  if (!o.nightly) process.env['REQUIRE_ENGINES'] = '1';
  const lack = isWhole && (withoutBrowser || whyNoMachines());
  if (lack) return refuse(`This machine would skip some tests: ${lack}. Run .ci/run first, and use root.`);
  if (o.again) for (const { name } of steps) results.forget(name);
  const run = { root: ROOT, results, stop, stepMsMax: STEP_MS_MAX, isSameCode, say: console.error };
  if (!o.list) await runSteps(steps, run);
  if (!isSameCode()) return refuse(`Files changed during the run. \`git status\` lists them. Return to ${commit}.`);
  const report = reportOf(check, steps, results);
  console.log(o.json ? JSON.stringify(report) : textOf(report));
  if (stop.aborted) return EXIT.stopped;
  if (report.steps.some(({ hasPassed }) => hasPassed === false))
    console.error(`After you commit a fix, --since ${since} continues this check.`);
  if (report.ok && isWhole) console.error(`The archive: ${await (await import('./pack.ts')).packInto(ROOT)}`);
  return report.ok ? EXIT.passed : EXIT.failed;
}

/** Imports the report, or returns why it can't. */
function tryImport(file: string, check: Check, steps: readonly Step[], results: Results): string | undefined {
  try {
    importReport(readFileSync(file, 'utf8'), check, steps, results);
    return undefined;
  } catch (error) {
    return (
      `Can't import ${file}: ${error instanceof Error ? error.message : error}.\n` +
      'Write it with `npm run -s release -- --list --json`. Both runs need the same first commit, TEST_SAMPLE and --nightly.\n' +
      'If the check began at an earlier commit, name it with --since.'
    );
  }
}

function stopSignal(): AbortSignal {
  const stopping = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => stopping.abort());
  stopping.signal.addEventListener('abort', () => console.error('Stopping. The same command resumes this run.'));
  return stopping.signal;
}

function isCommitted(): boolean {
  const { status, stdout } = spawnSync('git', ['status', '--porcelain'], { cwd: ROOT, encoding: 'utf8' });
  return status === 0 && stdout === '';
}

function refuse(sentence: string): number {
  console.error(sentence);
  return EXIT.usage;
}

process.exitCode = await main(readOptions());
