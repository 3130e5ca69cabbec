// Installs Colyseus (MIT) in a temporary folder, which `main.ts` removes. BlueMarble doesn't depend on it.
import { execFileSync } from 'node:child_process';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

export const COLYSEUS = 'Colyseus 0.18';
const PACKAGES = [
  '@colyseus/core@0.18.17',
  '@colyseus/schema@5.0.34',
  '@colyseus/sdk@0.18.4',
  '@colyseus/ws-transport@0.18.4',
  'express@5.2.1',
];

/** Returns the folder. */
export function fetchColyseus(): string {
  const folder = mkdtempSync(join(tmpdir(), 'colyseus-'));
  writeFileSync(join(folder, 'package.json'), '{"private":true}');
  execFileSync('npm', ['install', '--ignore-scripts', '--no-audit', '--no-fund', '--loglevel=error', ...PACKAGES], {
    cwd: folder,
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  return folder;
}
