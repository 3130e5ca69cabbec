// Keeps the result and the log of each finished step in a folder, so that a stopped run can resume.
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { takeLock } from '../../src/adapters/node/files/data-folder.ts';
import { StartError } from '../../src/adapters/node/start-error.ts';

export interface Result {
  readonly hasPassed: boolean;
  readonly seconds: number;
  /** A step that passed after a failure is flaky, so the report keeps this count. */
  readonly failures: number;
}

export class Results {
  readonly #folder: string;

  constructor(folder: string) {
    this.#folder = folder;
    mkdirSync(folder, { recursive: true });
  }

  /** Returns `undefined` for a step that has never finished. */
  of(step: string): Result | undefined {
    const file = this.#fileOf(step);
    return existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : undefined;
  }

  /** Each failure keeps its own log. */
  nextLogOf(step: string): string {
    return join(this.#folder, `${step}.${this.#failuresOf(step) + 1}.log`);
  }

  record(step: string, hasPassed: boolean, seconds: number): void {
    this.#write(step, { hasPassed, seconds, failures: this.#failuresOf(step) + (hasPassed ? 0 : 1) });
  }

  /** Adds another machine's result. A step that passed on one machine and failed on the other is flaky. */
  merge(step: string, other: Result): void {
    const own = this.of(step);
    const failures = Math.max(own?.failures ?? 0, other.failures);
    this.#write(step, { ...(own?.hasPassed ? own : other), failures });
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
    writeFileSync(`${file}.new`, JSON.stringify(result), { flush: true });
    renameSync(`${file}.new`, file);
  }

  #failuresOf(step: string): number {
    return this.of(step)?.failures ?? 0;
  }

  #fileOf(step: string): string {
    return join(this.#folder, `${step}.json`);
  }
}
