// Imports many files of pure tests into one process, which costs a third of a process for each.
//
// A file that can't be loaded is a failed test, and the others still run.
// Such tests leave nothing behind: no timer, no global, no file.
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { noteTime } from '../../tools/test-times.ts';
import { CHECKS, isChosen, isInPart, partOf } from '../sets.ts';

const ROOT = join(import.meta.dirname, '../..');
/** The tests of quest register import hooks, which would stay. `test/processes` runs them. */
const APART = [...CHECKS, 'test/processes/', 'examples/quest/'];
/** `tools/test.ts` names the sets and the part that run, and the files that this commit skips. */
const SETS = (process.env['TEST_SETS'] ?? 'quick,long').split(',');
const SKIPPED = (process.env['TEST_SKIPPED'] ?? '').split(',');
const PART = partOf(process.env['TEST_PART'] ?? '1/1');

/** `isWanted` gets each path from the project's root, with slashes. */
export async function importTests(isWanted: (path: string) => boolean): Promise<void> {
  const paths = ['test', 'examples']
    .flatMap((folder) => namesIn(folder).map((name) => `${folder}/${name.replaceAll('\\', '/')}`))
    .filter((path) => path.endsWith('.test.ts') && !APART.some((start) => path.startsWith(start)))
    .filter((path) => isChosen(path, SETS) && !SKIPPED.includes(path));
  const wanted = paths.filter(isWanted).filter((path) => isInPart(path, PART));
  if (process.env['TEST_TIMES'] === 'yes') for (const path of wanted) await importTimed(path);
  else await importAll(wanted);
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
  const { secondsSoFar } = await import('../../tools/processor-time.ts');
  const before = secondsSoFar();
  await importAll([path]);
  await test(`${path} is timed`, () => noteTime({ path, seconds: secondsSoFar() - before, isShared: true }));
}

/** Many tests of services run in simulated worlds, too. With them, both processes take about as long. */
export function isOfSimulator(path: string): boolean {
  // These take minutes, so the other process runs them.
  if (path.startsWith('test/sim/steps/') || path.startsWith('test/sim/realms/')) return false;
  return path.startsWith('test/sim/') || path.startsWith('test/services/');
}

function namesIn(folder: string): readonly string[] {
  return readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' }).sort();
}
