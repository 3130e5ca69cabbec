// Does what an operator does before a service's first start.
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { FOUND_FILE } from '../../src/host/backup/empty-machine.ts';

/** Returns the folder. */
export function allowFounding(folder: string): string {
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, FOUND_FILE), '');
  return folder;
}
