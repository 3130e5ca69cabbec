// Opens a bucket by its address, and adds compression, checksums, encryption and a time limit to each call.
//
// Each object is a gzip file, which may then be encrypted. Its CRC and its length reveal damage, and Node packs it
// outside the main thread.
import { promisify } from 'node:util';
import { gunzip, gunzipSync, gzip } from 'node:zlib';
import type { Bucket, EngineAnswer } from '../../runtime/ports.ts';
import { isBucketKey, s3Address } from './address.ts';
import { type DownloadOptions, Downloads } from './downloads.ts';
import { EncryptedStore } from './encrypted-store.ts';
import { FolderStore } from './folder.ts';
import type { KeyRing } from './key-ring.ts';
import { DamagedObject, ignoreDamaged, OBJECT_BYTES_MAX, type ObjectStore } from './object-store.ts';
import type { RepeatOptions } from './repeats.ts';
import { S3Store } from './s3.ts';

export { bucketAddress } from './address.ts';

/** An object of 16 MB needs about half of this at 1 Mbit/s. S3 gives up on a silent connection much sooner. */
const CALL_MS_MAX = 300_000;
/** Higher levels cost much more time, and save little. */
const GZIP_LEVEL = 3;
/** A proxy may end a reply early without an error. So a restore calls an object damaged only after so many reads. */
const DAMAGED_TRIES_MAX = 3;
/** Unpacking so little takes less time than handing it to another thread. */
const SMALL_BYTES_MAX = 2_048;
const pack = promisify(gzip);
const unpack = promisify(gunzip);

export interface BucketOptions extends KeyRing {
  readonly callMsMax?: number;
  /** Reads outlast a store or a connection that drops them. Without this, they fail within seconds. */
  readonly repeats?: RepeatOptions;
  readonly downloads?: DownloadOptions;
  /** Gets the packed size of each fetched object. `isResumed` means that an earlier process has fetched it. */
  fetched?(bytes: number, isResumed: boolean): void;
  /** Reports each call that the store has refused or hasn't answered. */
  failed?(): void;
}

export interface OpenedBucket extends Bucket {
  /** Says whether a read or a removal so far has shown that the bucket keeps old versions. It sends no request. */
  hasShownVersions(): Promise<EngineAnswer<boolean>>;
  /** Returns the ID of the key that encrypts this backup, or would encrypt a new one. It's `null` for a plain one. */
  keyId(): Promise<EngineAnswer<string | null>>;
  /** Removes a claim after which nothing was stored. It needs no key. */
  clearUnused(): Promise<EngineAnswer<null>>;
}

/** It connects with the first call. Throws `StartError` for a wrong address. */
export function openBucket(address: string, options: BucketOptions = {}): OpenedBucket {
  const { callMsMax = CALL_MS_MAX } = options;
  const store = storeAt(address, options);
  const downloads = options.downloads && new Downloads(options.downloads, address, store);
  const calls = new Set<AbortController>();
  let isClosed = false;

  async function call<Value>(
    failure: 'unavailable' | 'uncertain',
    keys: readonly string[],
    work: (signal: AbortSignal) => Promise<Value>,
  ): Promise<EngineAnswer<Value>> {
    if (isClosed) return { kind: 'unavailable', why: 'the bucket is closed' };
    const wrong = keys.find((key) => !isBucketKey(key));
    if (wrong !== undefined) return { kind: 'unavailable', why: `${JSON.stringify(wrong)} can't name an object` };
    const ending = new AbortController();
    const { signal } = ending;
    const timer = setTimeout(() => ending.abort(`the bucket didn't answer within ${callMsMax / 1_000} s`), callMsMax);
    calls.add(ending);
    try {
      const ended = new Promise<never>((_, reject) => signal.addEventListener('abort', reject));
      return { kind: 'done', value: await Promise.race([ended, work(signal)]) };
    } catch (cause) {
      if (cause instanceof DamagedObject) return { kind: failure, why: cause.message, isDamaged: true };
      options.failed?.();
      if (signal.aborted) return { kind: failure, why: String(signal.reason) };
      return { kind: failure, why: cause instanceof Error ? store.explain(cause) : String(cause) };
    } finally {
      clearTimeout(timer);
      calls.delete(ending);
    }
  }

  return {
    async put(key, bytes) {
      // Half of the limit leaves room for data that grows when it is packed.
      if (bytes.length > OBJECT_BYTES_MAX / 2) {
        return { kind: 'unavailable', why: `the object ${key} has more than ${OBJECT_BYTES_MAX / 2} bytes` };
      }
      return call('uncertain', [key], async (signal) => {
        await store.put(key, await pack(bytes, { level: GZIP_LEVEL }), signal);
        return null;
      });
    },
    get: (key) => call('unavailable', [key], (signal) => fetchObject({ store, downloads, options }, key, signal)),
    list: (prefix, { after = '', countMax = Infinity } = {}) =>
      // A prefix is valid if a key can begin with it.
      call('unavailable', [`${prefix}x`], (signal) => store.list({ prefix, after, countMax }, signal)),
    remove: (keys) => call('uncertain', keys, (signal) => store.remove(keys, signal).then(() => null)),
    hasShownVersions: async () => ({ kind: 'done', value: store.hasShownVersions }),
    keyId: () => call('unavailable', [], async (signal) => (await store.encryption(signal))?.id ?? null),
    clearUnused: () => call('uncertain', [], (signal) => store.clearUnused(signal).then(() => null)),
    async close() {
      isClosed = true;
      for (const each of calls) each.abort('the bucket is closed');
      store.close();
      downloads?.close();
    },
  };
}

function storeAt(address: string, { repeats, ...ring }: BucketOptions): EncryptedStore {
  const s3 = s3Address(address);
  return new EncryptedStore(s3 === undefined ? new FolderStore(address) : new S3Store(s3, repeats), ring);
}

interface Source {
  readonly store: ObjectStore;
  readonly downloads: Downloads | undefined;
  readonly options: BucketOptions;
}

async function fetchObject(source: Source, key: string, signal: AbortSignal): Promise<Uint8Array | undefined> {
  const { store, downloads, options } = source;
  const kept = await downloads?.find(key, signal);
  const keptBytes = kept && (await unpacked(key, kept.packed).catch(ignoreDamaged));
  if (kept !== undefined && keptBytes !== undefined) {
    if (kept.isResumed) options.fetched?.(kept.packed.length, true);
    return keptBytes;
  }
  for (let tries = options.repeats === undefined ? 1 : DAMAGED_TRIES_MAX; ; tries--) {
    try {
      const packed = await store.get(key, signal);
      if (packed === undefined) return undefined;
      const bytes = await unpacked(key, packed);
      downloads?.keep(key, packed);
      options.fetched?.(packed.length, false);
      return bytes;
    } catch (cause) {
      if (tries === 1 || !(cause instanceof DamagedObject)) throw cause;
    }
  }
}

async function unpacked(key: string, packed: Uint8Array): Promise<Uint8Array> {
  try {
    const unpacking = packed.length <= SMALL_BYTES_MAX ? gunzipSync : unpack;
    const { buffer, byteOffset, length } = await unpacking(packed, { maxOutputLength: OBJECT_BYTES_MAX });
    // Readers expect `slice` to copy, and that of a `Buffer` doesn't.
    const bytes = new Uint8Array(buffer, byteOffset, length);
    // A small object lies in a block of 16 KB, which it would keep in memory.
    return 2 * length < buffer.byteLength ? bytes.slice() : bytes;
  } catch (cause) {
    throw new DamagedObject(key, cause instanceof Error ? cause.message : String(cause));
  }
}
