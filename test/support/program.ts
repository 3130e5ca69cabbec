// The command line as `npm start` runs it: built out of the sources, which halves what a process costs to start.
//
// `tools/test.ts` has it built. Its processes find the package as users have it, so a studio's files share its classes.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';

const BUILT = fileURLToPath(new URL('../../dist/cli/main.js', import.meta.url));

/** What Node runs, before the words of a command. */
export const PROGRAM: readonly string[] = [BUILT];

/** Runs the sources instead. A world file that imports features from `src` loads only there. */
export const SOURCE_PROGRAM: readonly string[] = [
  '--conditions=bm-source',
  fileURLToPath(new URL('../../src/cli/main.ts', import.meta.url)),
];

/** A command's exit code, and its trimmed output. */
export interface Ran {
  readonly code: number | null;
  readonly out: string;
  readonly err: string;
}

/** Runs a command to its end. `env` adds to the test's environment. */
export async function runCommand(words: readonly string[], env: NodeJS.ProcessEnv = {}): Promise<Ran> {
  const child = spawn(process.execPath, [...PROGRAM, ...words], {
    stdio: ['ignore', 'pipe', 'pipe'],
    env: { ...process.env, ...env },
  });
  const [out, err] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'exit')]);
  return { code: child.exitCode, out: out.trim(), err: err.trim() };
}

/** Returns what `status` prints for a world that may have a problem. It must exit with 1 exactly if it reports one. */
export async function statusOf(folder: string): Promise<string> {
  const { code, out, err } = await runCommand(['status', '--data', folder]);
  assert.equal(code, /^\d+ PROBLEM/.test(out) ? 1 : 0, `${out}${err}`);
  return out;
}
