// Installs packages that only benchmarks need, so that no contributor has to.
import { execFileSync } from 'node:child_process';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** Pass each package with its exact version. Returns the new temporary folder, which `main.ts` removes. */
export function fetchPackages(packages: readonly string[]): string {
  const folder = mkdtempSync(join(tmpdir(), 'bluemarble-packages-'));
  writeFileSync(join(folder, 'package.json'), '{"private":true}');
  execFileSync('npm', ['install', '--ignore-scripts', '--no-audit', '--no-fund', '--loglevel=error', ...packages], {
    cwd: folder,
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  return folder;
}
