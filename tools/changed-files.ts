// Asks git which files have changed, for the formatter and for the choice of tests.
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';

/** Includes new and deleted files. Returns `undefined` where git or that commit is missing. */
export function changedSince(commit: string): readonly string[] | undefined {
  const changed = askGit(['diff', '--name-only', '--no-renames', '--merge-base', '-z', commit]);
  const added = askGit(['ls-files', '--others', '--exclude-standard', '-z']);
  return changed && added && [...changed, ...added];
}

function askGit(words: readonly string[]): readonly string[] | undefined {
  const { status, stdout } = spawnSync('git', words, { cwd: join(import.meta.dirname, '..'), encoding: 'utf8' });
  return status === 0 ? stdout.split('\0').filter((path) => path !== '') : undefined;
}
