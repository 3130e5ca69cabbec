// Installs large packages that only one or two test files need, so that no contributor has to keep them.
import { rmSync, symlinkSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { fetchPackages } from '../../bench/fetch-packages.ts';

const OUR_PACKAGES = join(import.meta.dirname, '..', '..', 'node_modules');

/** Returns a `require` for the packages. They use our copy of each of the `peers`. The process's end removes them. */
export function fetchedPackages(packages: readonly string[], peers: readonly string[] = []): NodeJS.Require {
  const folder = fetchPackages(packages);
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }));
  for (const peer of peers) {
    const path = join(folder, 'node_modules', peer);
    rmSync(path, { recursive: true, force: true });
    symlinkSync(join(OUR_PACKAGES, peer), path, 'junction');
  }
  return createRequire(join(folder, 'package.json'));
}
