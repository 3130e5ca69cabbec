// Compiles and runs C# with Mono, the kind of runtime that Unity ships, where the machine has it.
import assert from 'node:assert/strict';
import { type ChildProcessWithoutNullStreams, execFile, spawn } from 'node:child_process';
import { globSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { onPath } from './browser.ts';
import type { Ending } from './players.ts';

export const CSHARP: string = fileURLToPath(new URL('../../clients/csharp', import.meta.url));

/** For `skip` of a test: why it can't run; `false` where it can. CI never skips. */
export const withoutMono: string | false =
  process.env['REQUIRE_ENGINES'] === undefined && (onPath('mcs') === undefined || onPath('mono') === undefined) && 'there is no Mono: install mono-mcs and mono-runtime';

/** Compile them with a test to reach the library's internals. */
export function librarySources(): readonly string[] {
  return globSync(join(CSHARP, 'bluemarble/Runtime/**/*.cs')).sort();
}

/** Returns the path of `name`, a `.dll` or an `.exe`, in a folder that ends with the test. A warning fails it. */
export async function compileCSharp(t: Ending, name: string, sources: readonly string[], ...options: string[]): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'bm-csharp-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  const out = join(folder, name);
  const words = [`-target:${name.endsWith('.dll') ? 'library' : 'exe'}`, '-langversion:7.2', '-warn:4', '-warnaserror', '-optimize', `-out:${out}`];
  await promisify(execFile)('mcs', [...words, ...options, ...sources]).catch(({ stdout, stderr }) => assert.fail(`${stdout}${stderr}`));
  return out;
}

/** The program ends with the test at the latest. */
export function startMono(t: Ending, program: string, ...words: string[]): ChildProcessWithoutNullStreams {
  const child = spawn('mono', [program, ...words]);
  t.after(() => child.kill('SIGKILL'));
  return child;
}

/** Returns what the program prints. It must end with exit code 0. */
export async function runMono(program: string, ...words: string[]): Promise<string> {
  const ran = promisify(execFile)('mono', [program, ...words], { maxBuffer: 2 ** 26 });
  return (await ran.catch(({ stdout, stderr }) => assert.fail(`${stdout}${stderr}`))).stdout;
}
