// Imports many files of pure tests into one process, which costs a third of a process for each.
//
// A file that can't be loaded is a failed test, and the others still run.
// Such tests leave nothing behind: no timer, no global, no file.
import { join } from 'node:path';
import test from 'node:test';
import { secondsSoFar } from '../../tools/processor-time.ts';
import { noteTime } from '../../tools/test-times.ts';
import { ROOT } from '../sets.ts';

/** `tools/test.ts` gives each process its share of the chosen files. */
export async function importTests(paths: readonly string[], isTimed: boolean): Promise<void> {
  if (isTimed) for (const path of paths) await importTimed(path);
  else await importAll(paths);
}

/** An idle runner starts a test at once, before the rest of its file has loaded. So a first test keeps it waiting. */
async function importAll(paths: readonly string[]): Promise<void> {
  const loaded = Promise.withResolvers<void>();
  if (paths.length > 0) test('the runner waits for the files to load', () => loaded.promise);
  for (const path of paths) {
    try {
      await import(join(ROOT, path));
    } catch (error) {
      test(`${path} can be loaded`, () => {
        throw error;
      });
    }
  }
  loaded.resolve();
}

/** Tests run in the order of their files, so one more test marks the end of this file. */
async function importTimed(path: string): Promise<void> {
  const before = secondsSoFar();
  await importAll([path]);
  await test(`${path} is timed`, () => noteTime({ path, seconds: secondsSoFar() - before, isShared: true }));
}
