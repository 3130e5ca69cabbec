// Encrypts the objects of a store, unless it has a plain backup. `open.ts` puts every store into one.
//
// The bucket decides, and the key ring only supplies keys: a backup stays as its first object was written.
// 1. Without the key of an encrypted backup, every call fails. So nobody writes to it, or takes it for empty or damaged.
// 2. A backup never mixes plain and encrypted objects, or two keys. Any other object counts as damaged.
import type { BucketObject } from '../../runtime/ports.ts';
import { StartError } from '../node/start-error.ts';
import type { BackupKey } from './backup-key.ts';
import { ADDED_BYTES, decryptName, decryptObject, encryptName, encryptObject, keyIdIn } from './cipher.ts';
import { keyForNewBackup, type KeyRing, keyWith } from './key-ring.ts';
import { DamagedObject, ignoreDamaged, type KeyRange, type ObjectStore } from './object-store.ts';

/** Every backup begins with this object, so it shows the encryption. */
export const OWNER = 'files/owner';
/** These objects show it if the owner is damaged. Each key of the world has the name `NUMBER-MARK`. */
export const KEYS = 'files/keys/';
const FILES = 'files/';
/** The names in these folders have hashes of their content, against which a reader could test guesses. */
const HIDDEN_FOLDERS = ['files/code/', 'files/code-files/', 'files/timelines/'];
const GZIP_MAGIC = Buffer.of(0x1f, 0x8b, 8);

/** It's `null` for a plain backup. */
type Encryption = BackupKey | null;

export class EncryptedStore implements ObjectStore {
  readonly #store: ObjectStore;
  readonly #ring: KeyRing;
  /** It's `undefined` while the bucket looks empty, since a share may be mounted later. */
  #known: Encryption | undefined;

  /** A plain backup ignores the keys, even wrong ones. */
  constructor(store: ObjectStore, ring: KeyRing = {}) {
    this.#store = store;
    this.#ring = ring;
  }

  get hasShownVersions(): boolean {
    return this.#store.hasShownVersions;
  }

  async put(name: string, bytes: Uint8Array, signal: AbortSignal): Promise<void> {
    const key = await this.encryption(signal);
    await this.#store.put(storedName(key, name), key === null ? bytes : encryptObject(key, name, bytes), signal);
    this.#known = key;
  }

  async get(name: string, signal: AbortSignal): Promise<Uint8Array | undefined> {
    const key = await this.encryption(signal);
    const stored = await this.#store.get(storedName(key, name), signal);
    if (stored === undefined) return undefined;
    if (key !== null) return decryptObject(key, name, stored);
    if (keyIdIn(stored) === undefined) return stored;
    throw new DamagedObject(name, `it's encrypted, and ${OWNER} isn't`);
  }

  /** The sizes are those that `get` returns. An encrypted name that wasn't made with the key is left out. */
  async list(range: KeyRange, signal: AbortSignal): Promise<readonly BucketObject[]> {
    const key = await this.encryption(signal);
    if (key === null) return this.#store.list(range, signal);
    const { prefix, after, countMax } = range;
    // Encrypted names have another order, so only their whole folder can be listed.
    const hasHidden = HIDDEN_FOLDERS.some((folder) => folder.startsWith(prefix) || prefix.startsWith(folder));
    const asked = hasHidden ? { prefix: folderOf(prefix), after: '', countMax: Infinity } : range;
    const objects = (await this.#store.list(asked, signal)).flatMap(({ key: stored, bytes }) => {
      const name = plainName(key, stored);
      return name?.startsWith(prefix) && name > after ? { key: name, bytes: Math.max(1, bytes - ADDED_BYTES) } : [];
    });
    return objects.toSorted((a, b) => (a.key < b.key ? -1 : 1)).slice(0, countMax);
  }

  async remove(names: readonly string[], signal: AbortSignal): Promise<void> {
    const key = await this.encryption(signal);
    const stored = names.map((name) => storedName(key, name));
    await this.#store.remove(stored, signal);
  }

  /** Returns the key of the backup, or of a new one in an empty bucket. Throws `StartError` if this process lacks it. */
  async encryption(signal: AbortSignal): Promise<Encryption> {
    if (this.#known !== undefined) return this.#known;
    const id = await this.#findKeyId(signal);
    if (id === undefined) return keyForNewBackup(this.#ring);
    return (this.#known = id === null ? null : keyWith(id, this.#ring));
  }

  /** Removes an owner that has stored nothing, so that a start that failed doesn't decide the next one's encryption. */
  async clearUnused(signal: AbortSignal): Promise<void> {
    const files = await this.#store.list({ prefix: FILES, after: '', countMax: 2 }, signal);
    if (files.length !== 1 || files[0]?.key !== OWNER) return;
    this.#known = undefined;
    await this.#store.remove([OWNER], signal);
  }

  close(): void {
    this.#store.close();
  }

  explain(cause: Error): string {
    return cause instanceof StartError ? cause.message.replace(/\.$/, '') : this.#store.explain(cause);
  }

  /** Returns `null` for a plain backup, and `undefined` if no object shows the answer. */
  async #findKeyId(signal: AbortSignal): Promise<string | null | undefined> {
    const ofOwner = await this.#keyIdOf(OWNER, signal);
    if (ofOwner !== undefined) return ofOwner;
    for (const { key } of await this.#store.list({ prefix: KEYS, after: '', countMax: Infinity }, signal)) {
      const id = await this.#keyIdOf(key, signal);
      if (id !== undefined) return id;
    }
    return undefined;
  }

  async #keyIdOf(name: string, signal: AbortSignal): Promise<string | null | undefined> {
    const stored = await this.#store.get(name, signal).catch(ignoreDamaged);
    if (stored === undefined) return undefined;
    return GZIP_MAGIC.equals(stored.subarray(0, GZIP_MAGIC.length)) ? null : keyIdIn(stored);
  }
}

function storedName(key: Encryption, name: string): string {
  if (key === null || !isHidden(name)) return name;
  const folder = folderOf(name);
  return folder + encryptName(key, folder, name.slice(folder.length));
}

function plainName(key: BackupKey, stored: string): string | undefined {
  if (!isHidden(stored)) return stored;
  const folder = folderOf(stored);
  const name = decryptName(key, folder, stored.slice(folder.length));
  return name && folder + name;
}

function isHidden(name: string): boolean {
  return HIDDEN_FOLDERS.some((folder) => name.startsWith(folder));
}

function folderOf(name: string): string {
  return name.slice(0, name.lastIndexOf('/') + 1);
}
