// Builds `former-engine/0.4.0.pack` again: the state machine of 0.4.0, with the patch that lies beside the pack.
//
// `npm run former-engine` runs it, and needs the repository's history. Nobody edits the pack.
import { execFileSync } from 'node:child_process';
import { globSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { packOf } from './engine-pack.ts';

const ROOT: string = join(import.meta.dirname, '..');
const RELEASE = 'e418477a2';
const BEST_QUALITY = 11;

export const PACK: string = join(ROOT, 'former-engine/0.4.0.pack');

/** Returns the text of each module, by its path. The release's own tool bundles them. */
export function buildFormerEngine(): ReadonlyMap<string, string> {
  const folder = mkdtempSync(join(tmpdir(), 'bluemarble-former-'));
  const run = (program: string, words: readonly string[], cwd: string = folder): unknown =>
    execFileSync(program, words, { cwd, stdio: ['ignore', 'ignore', 'inherit'] });
  try {
    const archive = join(folder, 'sources.tar');
    run('git', ['archive', '--output', archive, RELEASE, 'src', 'package.json', 'tools/build-program.ts'], ROOT);
    run('tar', ['-xf', archive]);
    run('git', ['apply', join(ROOT, 'former-engine/0.4.0.patch')]);
    symlinkSync(join(ROOT, 'node_modules'), join(folder, 'node_modules'));
    run(process.execPath, ['tools/build-program.ts']);
    const names = globSync('**/*.js', { cwd: join(folder, 'dist') });
    return new Map(names.map((name) => [name, readFileSync(join(folder, 'dist', name), 'utf8')]));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

if (import.meta.main) writeFileSync(PACK, packOf(buildFormerEngine(), BEST_QUALITY));
