// Says which commits and seeds belong to one release check.
//
// A check begins at one commit, whose hash picks the seeds. With `--since` it continues through the fixes after it.
import { spawnSync } from 'node:child_process';
import { crc32 } from 'node:zlib';
import { SEEDS_IN_RANGE } from './steps.ts';

/** `sim` takes seeds up to a billion. */
const SEED_RANGES = 99_999;
/** As `commitHash` cuts them. */
const HASH_LENGTH = 12;

/** Results count only for the check that has these values. */
export interface Check {
  /** The commit that is checked out. */
  readonly commit: string;
  /** The commit at which the check began. */
  readonly since: string;
  /** All commits from `since` to `commit`, each before its ancestors. */
  readonly commits: readonly string[];
  readonly seed: number;
}

/** Returns `undefined` unless `since` names the current commit or an ancestor. `sample` overrides the hash's seeds. */
export function checkOf(root: string, since = 'HEAD', sample?: string): Check | undefined {
  const git = (...words: string[]): readonly string[] | undefined => {
    const { status, stdout } = spawnSync('git', ['--git-dir=.git', ...words], { cwd: root, encoding: 'utf8' });
    return status === 0 ? (stdout.match(/\w+/g) ?? []).map((hash) => hash.slice(0, HASH_LENGTH)) : undefined;
  };
  const [first] = git('rev-parse', '--verify', '--end-of-options', `${since}^{commit}`) ?? [];
  if (first === undefined || git('merge-base', '--is-ancestor', first, 'HEAD') === undefined) return undefined;
  const later = git('rev-list', '--topo-order', '--ancestry-path', `${first}..HEAD`) ?? [];
  const seed = (1 + (crc32(sample ?? first) % SEED_RANGES)) * SEEDS_IN_RANGE;
  return { commit: later[0] ?? first, since: first, commits: [...later, first], seed };
}
