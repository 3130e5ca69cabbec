// Keeps the keys of backups in the user's home, outside every project, so that neither Git nor an upload gets them.
//
// `backup` and `world ship` save keys there, and every reader of a backup looks there.
// Invariant: a key is never replaced or removed, since a backup may depend on it.
import { linkSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { makeWithParents } from '../node/files/process-files.ts';
import { syncFolder } from '../node/files/publish.ts';
import { readTextFile } from '../node/files/text-files.ts';
import { StartError } from '../node/start-error.ts';
import { BACKUP_KEY, type BackupKey, backupKeys, newBackupKey, textOf } from './backup-key.ts';

export function savedKeysFolder(): string {
  return join(process.env['XDG_CONFIG_HOME'] || join(homedir(), '.config'), 'bluemarble', 'backup-keys');
}

export function studioKeyFile(game: string): string {
  return join(savedKeysFolder(), game);
}

/** Finds a key in any saved file, whatever its name. It skips files that it can't read, or that have no key. */
export function findSavedKey(
  id: string,
  folder: string = savedKeysFolder(),
): { readonly key: BackupKey; readonly file: string } | undefined {
  for (const name of unlessUnusable(() => readdirSync(folder)) ?? []) {
    const file = join(folder, name);
    const key = unlessUnusable(() => backupKeys(readFileSync(file, 'utf8').trim()))?.find((each) => each.id === id);
    if (key !== undefined) return { key, file };
  }
  return undefined;
}

/** Returns the file that has the key, durably. Throws `StartError` if none can be made. */
export function saveKey(world: string, key: BackupKey, folder: string = savedKeysFolder()): string {
  return findSavedKey(key.id, folder)?.file ?? writeKey(join(folder, `${world}-${key.id}`), textOf(key));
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
  writeKey(file, key);
  return key;
}

/** No reader sees half a key, and a link never replaces a file. The nodes of one machine may save one key at once. */
function writeKey(file: string, key: string): string {
  const draft = `${file}.${process.pid}.draft`;
  try {
    makeWithParents(dirname(file));
    writeFileSync(draft, `${key}\n`, { mode: 0o600, flush: true });
    if (readTextFile(file)?.trim() !== key) linkSync(draft, file);
    rmSync(draft);
    syncFolder(dirname(file));
    return file;
  } catch (cause) {
    unlessUnusable(() => rmSync(draft));
    throw new StartError(
      `The backup's key can't be saved in ${file}, so nothing was changed. ` +
        `Name another folder in XDG_CONFIG_HOME, or set ${BACKUP_KEY} to a key from \`bluemarble backup --new-key\`.`,
      { cause },
    );
  }
}

/** Returns `undefined` if a file can't be used. */
export function unlessUnusable<Value>(use: () => Value): Value | undefined {
  try {
    return use();
  } catch (cause) {
    if (cause instanceof StartError || (cause instanceof Error && 'code' in cause)) return undefined;
    throw cause;
  }
}
