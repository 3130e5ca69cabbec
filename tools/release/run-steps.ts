// Runs the steps that haven't passed yet. A failure doesn't end the run, so one run finds all failures.
//
// Several runs may share a checkout. A step that another run is doing comes last, and that run's result counts.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, chmodSync, closeSync, mkdtempSync, openSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { endLeft } from '../end-left.ts';
import type { Results } from './results.ts';
import { commandLine, type Step } from './steps.ts';

const LOOK_AGAIN_MS = 500;

export interface RunOptions {
  readonly root: string;
  readonly results: Results;
  /** It kills the running steps, which then count as not run. */
  readonly stop: AbortSignal;
  /** A step that takes longer is killed, and has failed. */
  readonly stepMsMax: number;
  /** A result counts only if the code is still the one that the run began with. */
  isSameCode(): boolean;
  say(line: string): void;
}

export async function runSteps(steps: readonly Step[], o: RunOptions): Promise<void> {
  const open = steps.filter(({ name }) => o.results.of(name)?.hasPassed !== true);
  const before = new Map(open.map(({ name }) => [name, o.results.of(name)]));
  const mayGoOn = (): boolean => !o.stop.aborted && o.isSameCode();
  /** Returns false if another run is doing the step. */
  const settle = async (step: Step): Promise<boolean> => {
    const release = o.results.claim(step.name);
    if (release === undefined) return false;
    try {
      const result = o.results.of(step.name);
      if (result === undefined || isDeepStrictEqual(result, before.get(step.name))) await runStep(step, o);
      else o.say(`  ${step.name} ${result.hasPassed ? 'passed' : 'FAILED'} in another run`);
      return true;
    } finally {
      release();
    }
  };
  const taken: Step[] = [];
  const runWhile = async (isLight: boolean): Promise<void> => {
    for (let [step] = open; step && (step.isLight ?? false) === isLight && mayGoOn(); [step] = open) {
      open.shift();
      o.say(`step ${steps.length - open.length} of ${steps.length}: ${step.name}`);
      if (await settle(step)) continue;
      taken.push(step);
      o.say(`  Another run is doing ${step.name}. This run waits for its result at the end.`);
    }
  };
  while (open.length > 0 && mayGoOn()) {
    await Promise.all([runWhile(true), runWhile(true)]);
    await runWhile(false);
  }
  // Two runs that claim at the same moment may both fail, so they pause for different times.
  for (const step of taken) while (mayGoOn() && !(await settle(step))) await sleep(LOOK_AGAIN_MS * (1 + Math.random()));
}

async function runStep(step: Step, o: RunOptions): Promise<void> {
  const [log, startMs] = [o.results.nextLogOf(step.name), Date.now()];
  const failure = await failureOf(step, log, o);
  if (o.stop.aborted || !o.isSameCode()) return;
  const seconds = Math.round((Date.now() - startMs) / 1_000);
  o.results.record(step.name, failure === undefined, startMs, seconds);
  if (failure === undefined) o.say(`  ${step.name} passed in ${seconds} s`);
  else o.say(`  ${step.name} FAILED (${failure}). Read ${log}, or repeat it:\n    ${commandLine(step)}`);
}

/** Returns `undefined` if the step has passed. Either way, all processes that it started have ended. */
async function failureOf(step: Step, log: string, o: RunOptions): Promise<string | undefined> {
  const [program, ...words] = step.command;
  // Worlds make sockets below this folder, and a socket's path must be short.
  const home = mkdtempSync(join(tmpdir(), 'bm'));
  // If root runs the tests, PostgreSQL runs as another user, who must reach its folder.
  chmodSync(home, 0o711);
  const output = openSync(log, 'w');
  const late = AbortSignal.timeout(o.stepMsMax);
  const child = spawn(program, words, {
    cwd: o.root,
    env: { ...process.env, ...step.env, TMPDIR: home },
    stdio: ['ignore', output, output],
    signal: AbortSignal.any([o.stop, late]),
    // Ctrl-C must not reach the step first, or its early end could count as a result.
    detached: true,
  });
  try {
    const [code, signal] = await once(child, 'exit');
    return code === 0 ? undefined : (signal ?? `exit code ${code}`);
  } catch (error) {
    return late.aborted ? 'it took too long' : String(error);
  } finally {
    closeSync(output);
    await endLeft(home);
    // A failed drill leaves its world here, and a rare fault may not come again.
    if (child.exitCode !== 0 && !o.stop.aborted && readdirSync(home).length > 0)
      appendFileSync(log, `Delete this step's files when you no longer need them: ${home}\n`);
    else rmSync(home, { recursive: true, force: true });
  }
}
