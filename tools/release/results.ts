// Keeps the result and the log of each finished step in a folder, so that a stopped run can resume.
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { takeLock } from '../../src/adapters/node/files/data-folder.ts';
import { StartError } from '../../src/adapters/node/start-error.ts';
import type { Check } from './check.ts';
import { commandLine, type Step } from './steps.ts';

export interface Result {
  readonly hasPassed: boolean;
  readonly startMs: number;
  readonly seconds: number;
  /** The commit at which the step last ran. */
  readonly commit: string;
  readonly failures: number;
  /** The commit of the last failure. A step that passed at that same commit is flaky. */
  readonly failedAt: string | null;
}

export class Results {
  readonly #folder: string;
  readonly #check: Check;
  readonly #commands: ReadonlyMap<string, string>;

  constructor(folder: string, check: Check, steps: readonly Step[]) {
    this.#folder = folder;
    this.#check = check;
    this.#commands = new Map(steps.map((step) => [step.name, commandLine(step)]));
    mkdirSync(folder, { recursive: true });
  }

  /** Returns `undefined` unless the step has finished with today's command, at one of the check's commits. */
  of(step: string): Result | undefined {
    const file = this.#fileOf(step);
    if (!existsSync(file)) return undefined;
    const { command, ...result }: Result & { readonly command: string } = JSON.parse(readFileSync(file, 'utf8'));
    return command === this.#commands.get(step) && this.#check.commits.includes(result.commit) ? result : undefined;
  }

  /** Each failure keeps its own log. */
  nextLogOf(step: string): string {
    return join(this.#folder, `${step}.${this.#failuresOf(step) + 1}.log`);
  }

  record(step: string, hasPassed: boolean, startMs: number, seconds: number): void {
    const { commit } = this.#check;
    const failures = this.#failuresOf(step) + (hasPassed ? 0 : 1);
    this.#write(step, {
      hasPassed,
      startMs,
      seconds,
      commit,
      failures,
      failedAt: hasPassed ? (this.of(step)?.failedAt ?? null) : commit,
    });
  }

  /** Adds another machine's result. The later commit's counts. At one commit, a pass beside a failure is flaky. */
  merge(step: string, other: Result): void {
    const own = this.of(step) ?? other;
    const { commits } = this.#check;
    const lead = commits.indexOf(other.commit) - commits.indexOf(own.commit);
    const isOwnBetter = lead === 0 ? own.hasPassed : lead > 0;
    const failedAt = commits.find((commit) => commit === own.failedAt || commit === other.failedAt) ?? null;
    this.#write(step, { ...(isOwnBetter ? own : other), failures: Math.max(own.failures, other.failures), failedAt });
  }

  /** Reserves the step, and returns a function that releases it. Returns `undefined` if another live run has it. */
  claim(step: string): (() => void) | undefined {
    const folder = join(this.#folder, 'locks', step);
    mkdirSync(folder, { recursive: true });
    try {
      const lock = takeLock(folder);
      return () => rmSync(lock, { force: true });
    } catch (cause) {
      if (cause instanceof StartError) return undefined;
      throw cause;
    }
  }

  /** Deletes the step's result and its logs, unless another run is doing that step right now. */
  forget(step: string): void {
    const release = this.claim(step);
    if (release === undefined) return;
    for (const file of readdirSync(this.#folder)) if (file.startsWith(`${step}.`)) rmSync(join(this.#folder, file));
    release();
  }

  #write(step: string, result: Result): void {
    const file = this.#fileOf(step);
    writeFileSync(`${file}.new`, JSON.stringify({ ...result, command: this.#commands.get(step) }), { flush: true });
    renameSync(`${file}.new`, file);
  }

  #failuresOf(step: string): number {
    return this.of(step)?.failures ?? 0;
  }

  #fileOf(step: string): string {
    return join(this.#folder, `${step}.json`);
  }
}
