// Builds a checkout of BlueMarble, so that a benchmark can compare commits.
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';

const LAUNCHER = 'tools/launch.cjs';

export function isCheckout(folder: string): boolean {
  return existsSync(join(folder, LAUNCHER));
}

/** The launcher builds the program unless it is up to date. */
export function buildCheckout(root: string): void {
  execFileSync(process.execPath, [LAUNCHER, 'start', '--help'], { cwd: root, stdio: ['ignore', 'ignore', 2] });
}
