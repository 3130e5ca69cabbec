// `npm run release` checks one commit: all tests, all planted faults, new seeds and drills. Then it packs the archive.
//
// `npm run nightly` runs the same steps with ten times the seeds and drills, and packs nothing.
// The commit's hash picks the seeds, and `TEST_SAMPLE` overrides it.
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { Command, Option } from 'commander';
import { withoutBrowser } from '../test/support/browser.ts';
import { whyNoMachines } from '../test/support/machines.ts';
import { commitHash } from './commit-hash.ts';
import { type Check, importReport, type Row } from './release/import-report.ts';
import { Results } from './release/results.ts';
import { runSteps } from './release/run-steps.ts';
import { commandLine, SEEDS_IN_RANGE, type Step, stepsFrom } from './release/steps.ts';

const ROOT = join(import.meta.dirname, '..');
/** `sim` takes seeds up to a billion. */
const SEED_RANGES = 99_999;
const NIGHTLY_SCALE = 10;
const STEP_MS_MAX = 90 * 60_000;
const EXIT = { passed: 0, failed: 1, usage: 2, stopped: 130 } as const;
const HELP = `
Ctrl-C stops the run. The same command resumes it, and repeats only the steps that haven't passed at this commit.
Results and logs are in .bluemarble-release/. Run .ci/run once before, to install the servers that tests need.

Exit codes: 0 all chosen steps have passed; 1 one failed, or with --list hasn't passed yet; 2 wrong usage, or
uncommitted changes; 130 stopped.`;

interface Options {
  readonly nightly?: boolean;
  readonly only?: readonly string[];
  readonly list?: boolean;
  readonly again?: boolean;
  readonly import?: string;
  readonly json?: boolean;
}

function readOptions(): Options {
  return new Command('npm run release --')
    .description('Checks this commit with all tests, planted faults, new seeds and drills, and then packs it.')
    .option('--list', 'show each step and its result so far, and run nothing')
    .option('--only <names...>', 'run only the steps whose names begin with one of these')
    .addOption(new Option('--again', "forget the chosen steps' results first").conflicts('list'))
    .option('--nightly', 'run ten times the seeds and drills, and pack nothing')
    .option('--import <file>', 'first take the results that --json printed on another machine')
    .option('--json', 'print the results as one line of JSON')
    .addHelpText('after', HELP)
    .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : EXIT.usage))
    .parse()
    .opts();
}

async function main(o: Options): Promise<number> {
  const commit = commitHash(ROOT);
  const isSameCode = (): boolean => commitHash(ROOT) === commit && isCommitted();
  if (!isSameCode()) return refuse('The results hold for one commit. Use a git clone, and commit your changes first.');
  const seed = (1 + (crc32(process.env['TEST_SAMPLE'] ?? commit) % SEED_RANGES)) * SEEDS_IN_RANGE;
  const all = stepsFrom(seed, o.nightly ? NIGHTLY_SCALE : 1);
  const unknown = o.only?.find((start) => !all.some(({ name }) => name.startsWith(start)));
  if (unknown !== undefined) return refuse(`No step begins with ${unknown}. --list shows their names.`);
  const steps = all.filter(({ name }) => o.only?.some((start) => name.startsWith(start)) ?? true);
  const folder = join(ROOT, '.bluemarble-release', `${commit}-${seed}${o.nightly ? '-nightly' : ''}`);
  const [results, stop] = [new Results(folder), stopSignal()];
  // Without this, tests skip what a machine lacks.
  if (!o.nightly) process.env['REQUIRE_ENGINES'] = '1';
  const lack = o.nightly || o.list || o.only !== undefined ? false : withoutBrowser || whyNoMachines();
  if (lack) return refuse(`This machine would skip some tests: ${lack}. Run .ci/run first, and use root.`);
  const fault = o.import === undefined ? undefined : tryImport(o.import, { commit, seed }, all, results);
  if (fault !== undefined) return refuse(fault);
  if (o.again) for (const { name } of steps) results.forget(name);
  const run = { root: ROOT, results, stop, stepMsMax: STEP_MS_MAX, isSameCode, say: console.error };
  if (!o.list) await runSteps(steps, run);
  if (!isSameCode()) return refuse(`Files changed during the run. \`git status\` lists them. Return to ${commit}.`);
  const ok = report(steps, results, { commit, seed }, o);
  if (stop.aborted) return EXIT.stopped;
  if (ok && !o.nightly && !o.list && o.only === undefined)
    console.error(`The archive: ${await (await import('./pack.ts')).packInto(ROOT)}`);
  return ok ? EXIT.passed : EXIT.failed;
}

/** Imports the report, or returns why it can't. */
function tryImport(file: string, check: Check, steps: readonly Step[], results: Results): string | undefined {
  try {
    importReport(readFileSync(file, 'utf8'), check, steps, results);
    return undefined;
  } catch (error) {
    return (
      `Can't import ${file}: ${error instanceof Error ? error.message : error}.\n` +
      'Write it with `npm run -s release -- --list --json`. Both runs need the same commit, TEST_SAMPLE and --nightly.'
    );
  }
}

/** Prints the results, and returns true if all steps have passed. */
function report(steps: readonly Step[], results: Results, run: Check, o: Options): boolean {
  const rows = steps.map((step): Row => ({ name: step.name, command: commandLine(step), ...results.of(step.name) }));
  const passed = rows.filter(({ hasPassed }) => hasPassed).length;
  const ok = passed === rows.length;
  const minutes = Math.round(rows.reduce((sum, { seconds = 0 }) => sum + seconds, 0) / 60);
  const lines = [...rows.map(lineOf), `${passed} of ${rows.length} steps passed at ${run.commit}, in ${minutes} min.`];
  console.log(o.json ? JSON.stringify({ ok, ...run, steps: rows }) : lines.join('\n'));
  return ok;
}

function lineOf({ name, hasPassed, seconds, failures = 0 }: Row): string {
  if (hasPassed === undefined) return `${name.padEnd(20)}not run`;
  const flaky = hasPassed && failures > 0 ? `  FLAKY: it passed only at try ${failures + 1}` : '';
  return `${name.padEnd(20)}${hasPassed ? 'passed' : 'FAILED'}${String(seconds).padStart(7)} s${flaky}`;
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
