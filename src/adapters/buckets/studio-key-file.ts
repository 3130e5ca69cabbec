// Keeps a backup's key on the studio's computer, outside every project, so that neither Git nor an upload gets it.
//
// `world ship` uses it. Invariant: a key is never replaced or removed, since a backup may depend on it.
import { writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { makeWithParents } from '../node/files/process-files.ts';
import { syncFolder } from '../node/files/publish.ts';
import { readTextFile } from '../node/files/text-files.ts';
import { StartError } from '../node/start-error.ts';
import { BACKUP_KEY, backupKeys, newBackupKey } from './backup-key.ts';

export function studioKeyFile(game: string): string {
  return join(process.env['XDG_CONFIG_HOME'] || join(homedir(), '.config'), 'bluemarble', 'backup-keys', game);
}

/** Returns `undefined` if there is no such file. Throws `StartError` if it has no key. */
export function readStudioKey(file: string): string | undefined {
  const text = readTextFile(file)?.trim();
  try {
    if (text === undefined || backupKeys(text).length > 0) return text;
  } catch (cause) {
    if (!(cause instanceof StartError)) throw cause;
  }
  throw new StartError(
    `${file} is damaged. Copy the backup's key into it, or delete it if no backup has that key yet.`,
  );
}

/** The key is durable when this returns. Throws `StartError` if the file can't be made, or if it wouldn't last. */
export function makeStudioKey(file: string): string {
  if (process.env['CI']) {
    throw new StartError(
      `A CI job would lose the backup's key. Make one with \`bluemarble backup --new-key\`, and set ${BACKUP_KEY}.`,
    );
  }
  const { key } = newBackupKey();
  try {
    makeWithParents(dirname(file));
    writeFileSync(file, `${key}\n`, { flag: 'wx', mode: 0o600, flush: true });
    syncFolder(dirname(file));
  } catch (cause) {
    throw new StartError(`${file} can't be written, so nothing was shipped. Allow that, or set ${BACKUP_KEY}.`, {
      cause,
    });
  }
  return key;
}
