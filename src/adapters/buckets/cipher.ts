// Encrypts one object of a backup, or its name. `docs/internals/backup-encryption.md` explains the bytes.
//
// `encrypted-store.ts` calls it. Each object has a random salt, and so its own AES key. No number of objects wears the
// backup's key out.
// Sources: HKDF is RFC 5869, GCM is NIST SP 800-38D, and the key wrap for names is RFC 5649.
import { createCipheriv, createDecipheriv, randomBytes } from 'node:crypto';
import { crc32 } from 'node:zlib';
import { type BackupKey, derive, ID_BYTES } from './backup-key.ts';
import { DamagedObject } from './object-store.ts';

const MAGIC = Buffer.from('BME1');
/** An object begins with the magic, the key's ID and their CRC. The CRC tells a damaged ID from another key. */
const LABEL_BYTES = MAGIC.length + ID_BYTES + 4;
const SALT_BYTES = 32;
const HEAD_BYTES = LABEL_BYTES + SALT_BYTES;
const TAG_BYTES = 16;
const AES_KEY_BYTES = 32;
const NONCE_BYTES = 12;
const GCM = 'aes-256-gcm';
const WRAP = 'id-aes256-wrap-pad';
/** RFC 5649 prescribes it. */
const WRAP_IV = Buffer.from('a65959a6', 'hex');
/** Encryption adds so much to each object. */
export const ADDED_BYTES: number = HEAD_BYTES + TAG_BYTES;

/** Returns the ID of the key that has encrypted an object. It's `undefined` for a plain object or a damaged label. */
export function keyIdIn(stored: Uint8Array): string | undefined {
  const label = Buffer.from(stored.subarray(0, LABEL_BYTES));
  const id = label.toString('hex', MAGIC.length, MAGIC.length + ID_BYTES);
  return label.length === LABEL_BYTES && label.equals(labelOf(id)) ? id : undefined;
}

/** The result opens only under the same `name`, which is the object's whole key in the bucket. */
export function encryptObject({ id, secret }: BackupKey, name: string, bytes: Uint8Array): Uint8Array {
  const head = Buffer.concat([labelOf(id), randomBytes(SALT_BYTES)]);
  const cipher = createCipheriv(GCM, ...keyAndNonce(secret, head), { authTagLength: TAG_BYTES });
  cipher.setAAD(Buffer.concat([head, Buffer.from(name)]));
  return Buffer.concat([head, cipher.update(bytes), cipher.final(), cipher.getAuthTag()]);
}

/** Throws `DamagedObject` unless `encryptObject` has made these very bytes, with this key and name. */
export function decryptObject({ id, secret }: BackupKey, name: string, stored: Uint8Array): Uint8Array {
  if (keyIdIn(stored) !== id) throw new DamagedObject(name, "it isn't encrypted with this backup's key");
  if (stored.length < ADDED_BYTES) throw new DamagedObject(name, 'it was cut off');
  const head = stored.subarray(0, HEAD_BYTES);
  const decipher = createDecipheriv(GCM, ...keyAndNonce(secret, head), { authTagLength: TAG_BYTES });
  decipher.setAAD(Buffer.concat([head, Buffer.from(name)])).setAuthTag(stored.subarray(-TAG_BYTES));
  const bytes = decipher.update(stored.subarray(HEAD_BYTES, -TAG_BYTES));
  try {
    decipher.final();
  } catch {
    throw new DamagedObject(name, 'it was changed, cut off or renamed');
  }
  return bytes;
}

/** A name always gives the same result in its folder. That has only small letters and digits, so it suits every disk. */
export function encryptName({ secret }: BackupKey, folder: string, name: string): string {
  const cipher = createCipheriv(WRAP, derive(secret, 'name', folder, AES_KEY_BYTES), WRAP_IV);
  return Buffer.concat([cipher.update(name), cipher.final()]).toString('hex');
}

/** Returns `undefined` for a name that this key hasn't encrypted for this folder. */
export function decryptName({ secret }: BackupKey, folder: string, stored: string): string | undefined {
  if (!/^(?:[\da-f]{16}){2,}$/.test(stored)) return undefined;
  const decipher = createDecipheriv(WRAP, derive(secret, 'name', folder, AES_KEY_BYTES), WRAP_IV);
  try {
    return Buffer.concat([decipher.update(stored, 'hex'), decipher.final()]).toString();
  } catch {
    return undefined;
  }
}

function labelOf(id: string): Buffer {
  const label = Buffer.concat([MAGIC, Buffer.from(id, 'hex')], LABEL_BYTES);
  label.writeUInt32BE(crc32(label.subarray(0, -4)), LABEL_BYTES - 4);
  return label;
}

function keyAndNonce(secret: Uint8Array, head: Uint8Array): readonly [Buffer, Buffer] {
  const bytes = derive(secret, 'object', head.subarray(LABEL_BYTES), AES_KEY_BYTES + NONCE_BYTES);
  return [bytes.subarray(0, AES_KEY_BYTES), bytes.subarray(AES_KEY_BYTES)];
}
