// Makes the keys that encrypt backups, derives a world's own, and reads others from the environment.
//
// A key's text is `bmb1_ID_SECRET`. The ID is a hash of the secret, so a mistyped or invented key is refused.
// Invariant: only the ID may appear in a message or in a bucket.
import { hkdfSync, randomBytes } from 'node:crypto';
import { StartError } from '../node/start-error.ts';

export const BACKUP_KEY = 'BLUEMARBLE_BACKUP_KEY';
export const ID_BYTES = 8;
const SECRET_BYTES = 32;
const NO_KEY = `${BACKUP_KEY} is mistyped or isn't a key. Copy it again, or make a first one with \`bluemarble backup --new-key\`.`;

export interface BackupKey {
  /** Names the key in hexadecimal digits. It's no secret. */
  readonly id: string;
  readonly secret: Uint8Array;
}

/** Returns the text of a random key, and its ID. */
export function newBackupKey(): { readonly key: string; readonly id: string } {
  const key = keyOf(randomBytes(SECRET_BYTES));
  return { key: textOf(key), id: key.id };
}

/**
 * Returns the key of a world's backups, unless the environment names another. Every node that stores data can derive it,
 * so nobody copies it to them. A gateway can't, because its `world.key` lacks the second half.
 */
export function derivedKey(worldKey: Uint8Array): BackupKey {
  return keyOf(derive(worldKey, 'world', '', SECRET_BYTES));
}

/** Says whether the environment has any text for a key, even a wrong one. */
export function hasBackupKey(): boolean {
  return Boolean(process.env[BACKUP_KEY]);
}

/** Reads keys with commas between them. The first one encrypts new backups. Throws `StartError` for a wrong text. */
export function backupKeys(text: string = process.env[BACKUP_KEY] ?? ''): readonly BackupKey[] {
  if (text === '') return [];
  return text.split(',').map((part) => {
    const written = part.trim();
    const key = keyOf(Buffer.from(written.slice(-2 * SECRET_BYTES), 'hex'));
    if (key.secret.length !== SECRET_BYTES || textOf(key) !== written) throw new StartError(NO_KEY);
    return key;
  });
}

/** Derives bytes for one purpose, by HKDF with SHA-256. */
export function derive(secret: Uint8Array, purpose: string, salt: Uint8Array | string, length: number): Buffer {
  return Buffer.from(hkdfSync('sha256', secret, salt, `bluemarble/backup/1/${purpose}`, length));
}

function keyOf(secret: Uint8Array): BackupKey {
  return { id: derive(secret, 'id', '', ID_BYTES).toString('hex'), secret };
}

export function textOf({ id, secret }: BackupKey): string {
  return `bmb1_${id}_${Buffer.from(secret).toString('hex')}`;
}
