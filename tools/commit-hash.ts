// Finds the hash that picks the tests' samples and the seeds of campaigns. `test.ts` and `release.ts` call it.
import { spawnSync } from 'node:child_process';

/** Returns the hash of the commit in `root`, or `no-git` if git or the history is missing. */
export function commitHash(root: string): string {
  // Without `--git-dir`, an unpacked archive would get the hash of a repository around it.
  const { status, stdout } = spawnSync('git', ['--git-dir=.git', 'rev-parse', 'HEAD'], { cwd: root, encoding: 'utf8' });
  return status === 0 ? stdout.slice(0, 12) : 'no-git';
}
