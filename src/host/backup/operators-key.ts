// Sees that the operator has a backup's key, and says where it is.
//
// `backup --to`, `backup FOLDER` and `access replace-key` call it before anything depends on that copy.
// Invariant: a key is saved neither in the world's folder nor in the backup, since it must outlast either.
import { BACKUP_KEY, type BackupKey } from '../../adapters/buckets/backup-key.ts';
import { savedKeysFolder, saveKey } from '../../adapters/buckets/studio-key-file.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { isInside } from '../../adapters/buckets/address.ts';

const SAVE_IT = 'Nobody can restore without that key, so copy it into your password manager.';
const PLAIN = `It isn't encrypted. To change that, follow "Change the key" in docs/operate/backup.md.`;

/** `--json` prints these fields. Without `keyFile`, the key comes from the environment or from an earlier command. */
export interface KeyReport {
  readonly isEncrypted: boolean;
  readonly keyId?: string;
  readonly keyFile?: string;
}

/** Returns the key's file. `places` has the world's folder and the backup's address. Throws `StartError`. */
export function saveOperatorsKey(world: string, key: BackupKey, places: readonly string[]): string {
  refuseKeysInside(places);
  return saveKey(world, key);
}

/** Throws `StartError` if the saved keys lie in one of these places. */
export function refuseKeysInside(places: readonly string[]): void {
  const around = places.find((place) => isInside(savedKeysFolder(), place));
  if (around === undefined) return;
  throw new StartError(
    `The backup's key would be saved inside ${around}, so nothing was changed. ` +
      `Name another folder in XDG_CONFIG_HOME, or set ${BACKUP_KEY} to a key from \`bluemarble backup --new-key\`.`,
  );
}

export function keyText({ isEncrypted, keyId, keyFile }: KeyReport): string {
  if (!isEncrypted) return PLAIN;
  const where = keyFile !== undefined ? `, and its key is in ${keyFile}` : keyId && `, and its key has the ID ${keyId}`;
  return `It's encrypted${where ?? ''}\n${SAVE_IT}`;
}
