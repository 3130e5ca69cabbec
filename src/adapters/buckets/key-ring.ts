// Finds the key of a backup: in the environment, in the world's own keys, or among those that this user has saved.
//
// `encrypted-store.ts` asks it. It reads the files anew each time, so a node finds a key that was saved after its start.
import { dirname, join } from 'node:path';
import { loadWorldKey, staffHalfOf } from '../node/keys/world-key.ts';
import { StartError } from '../node/start-error.ts';
import { BACKUP_KEY, type BackupKey, backupKeys, derivedKey } from './backup-key.ts';
import { findSavedKey, savedKeysFolder, saveKey, unlessUnusable } from './studio-key-file.ts';

export interface KeyRing {
  /** Stands in for `BLUEMARBLE_BACKUP_KEY`. */
  readonly keys?: string | undefined;
  /** The whole `world.key`. A new backup gets the key that derives from it, unless the environment has one. */
  readonly worldKey?: Uint8Array | undefined;
  /** A new backup gets no key. */
  readonly isPlain?: boolean | undefined;
  /** This folder has the keys that derive from former versions of `world.key`. The default is that of this process. */
  readonly keptIn?: string | undefined;
}

/** It lies in a world's folder. */
const KEPT_KEYS = '.backup-keys';

/** Like the environment, it holds for the whole command. */
let worldKeyFile: string | undefined;
let keptKeys: string | undefined;

/** Lets this process read the backups of the world that has this key. The file may be missing. */
export function useWorldKeyIn(file: string): void {
  worldKeyFile = file;
  keptKeys = join(dirname(file), KEPT_KEYS);
}

/**
 * Keeps the key that derives from a node's `world.key` in this folder, and lets the process use the earlier ones there.
 * So the backup goes on after `world.key` was replaced. A full disk must not stop the node, which tries at each start.
 */
export function keepDerivedKey(folder: string, worldKey: Uint8Array): void {
  keptKeys = join(folder, KEPT_KEYS);
  if (staffHalfOf(worldKey) !== null) unlessUnusable(() => saveKey('world', derivedKey(worldKey), keptKeys));
}

/** Returns a ring that finds the same keys in another thread. */
export function forThread(ring: KeyRing): KeyRing {
  return { keptIn: keptKeys, ...ring };
}

/** Returns `null` for a plain backup. Throws `StartError` if the environment has a wrong text. */
export function keyForNewBackup({ keys, worldKey, isPlain }: KeyRing): BackupKey | null {
  if (isPlain === true) return null;
  return backupKeys(keys)[0] ?? (worldKey === undefined ? null : derivedKey(worldKey));
}

/** Throws `StartError` if this process lacks the key. */
export function keyWith(id: string, { keys, worldKey = worldKeyOfCommand(), keptIn = keptKeys }: KeyRing): BackupKey {
  const given = backupKeys(keys);
  const atHand = worldKey === undefined ? given : [...given, derivedKey(worldKey)];
  const key = atHand.find((each) => each.id === id) ?? (findSavedKey(id) ?? findSavedKey(id, keptIn))?.key;
  if (key !== undefined) return key;
  const found = given.length === 0 ? "isn't set" : `has another key (${given.map((each) => each.id).join(', ')})`;
  throw new StartError(
    `the backup is encrypted, and ${BACKUP_KEY} ${found}. Set it to the key with the ID ${id}, and start again. ` +
      `That key isn't in ${savedKeysFolder()} here, so look there on the machine that began the backup. ` +
      "If you never had that key, this is another world's backup: name another folder or prefix.",
  );
}

function worldKeyOfCommand(): Uint8Array | undefined {
  return unlessUnusable(() => (worldKeyFile === undefined ? undefined : loadWorldKey(worldKeyFile)));
}
