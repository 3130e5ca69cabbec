// Unpacks the sources of a release from git, so that a test can run its clients.
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';

const ROOT = join(import.meta.dirname, '../..');

export function withoutRelease(release: string): string | false {
  return (
    spawnSync('git', ['cat-file', '-e', release], { cwd: ROOT }).status !== 0 && `git doesn't know ${release} here`
  );
}

/** The sources lie where they find the packages of this clone. */
export function releasedSources(t: TestContext, release: string, ...paths: string[]): string {
  mkdirSync(join(ROOT, 'dist'), { recursive: true });
  const folder = mkdtempSync(join(ROOT, 'dist/live-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  const input = execFileSync('git', ['archive', release, ...paths], { cwd: ROOT, maxBuffer: 2 ** 28 });
  execFileSync('tar', ['-x', '-C', folder], { input });
  return folder;
}
