// Keeps a folder of keys out of git, whatever the project around it ignores.
//
// `host/machines/certs.ts` calls it. Projects of earlier releases don't ignore `keys/`, and `--out` may name any folder.
import { join } from 'node:path';
import { namesIn } from './process-files.ts';
import { publishFile } from './publish.ts';
import { StartError } from './start-error.ts';

const FILE = '.gitignore';

/**
 * Writes a `.gitignore` that ignores the whole folder, unless it has one. If the folder also holds other things than
 * `secrets`, the file names only the secrets.
 */
export function keepOutOfGit(folder: string, secrets: readonly string[]): void {
  const names = namesIn(folder);
  if (names.includes(FILE)) return;
  const lines = names.every((name) => secrets.includes(name)) ? ['*'] : ['*.key', ...secrets.map((name) => `/${name}`)];
  try {
    publishFile(join(folder, FILE), [`${lines.join('\n')}\n`], 0o644);
  } catch (cause) {
    throw new StartError(`${join(folder, FILE)} can't be written. Make room, and let this user write there.`, {
      cause,
    });
  }
}
