// Opens a bucket by its address, and adds compression, checksums and a time limit to each call.
//
// Each object is a gzip file. Its CRC and its length reveal damage, and Node packs it outside the main thread.
import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import type { Bucket, EngineAnswer } from '../../runtime/ports.ts';
import { isBucketKey, s3Address } from './address.ts';
import { FolderStore } from './folder.ts';
import { DamagedObject, OBJECT_BYTES_MAX, type ObjectStore } from './object-store.ts';
import { S3Store } from './s3.ts';

export { bucketAddress } from './address.ts';

/** An object of 16 MB needs about half of this at 1 Mbit/s. S3 gives up on a silent connection much sooner. */
const CALL_MS_MAX = 300_000;
/** Higher levels cost much more time, and save little. */
const GZIP_LEVEL = 3;
const pack = promisify(gzip);
const unpack = promisify(gunzip);

/** It connects with the first call. Throws `StartError` for a wrong address. */
export function openBucket(address: string, { callMsMax = CALL_MS_MAX }: { readonly callMsMax?: number } = {}): Bucket {
  const s3 = s3Address(address);
  const store: ObjectStore = s3 === undefined ? new FolderStore(address) : new S3Store(s3);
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
      if (signal.aborted) return { kind: failure, why: String(signal.reason) };
      if (cause instanceof DamagedObject) return { kind: failure, why: cause.message, isDamaged: true };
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
    get: (key) =>
      call('unavailable', [key], async (signal) => {
        const packed = await store.get(key, signal);
        return packed && unpacked(key, packed);
      }),
    list: (prefix, { after = '', countMax = Infinity } = {}) =>
      // A prefix is valid if a key can begin with it.
      call('unavailable', [`${prefix}x`], (signal) => store.list({ prefix, after, countMax }, signal)),
    remove: (keys) => call('uncertain', keys, (signal) => store.remove(keys, signal).then(() => null)),
    async close() {
      isClosed = true;
      for (const each of calls) each.abort('the bucket is closed');
      store.close();
    },
  };
}

async function unpacked(key: string, packed: Uint8Array): Promise<Uint8Array> {
  try {
    const { buffer, byteOffset, length } = await unpack(packed, { maxOutputLength: OBJECT_BYTES_MAX });
    // Readers expect `slice` to copy, and that of a `Buffer` doesn't.
    return new Uint8Array(buffer, byteOffset, length);
  } catch (cause) {
    throw new DamagedObject(key, cause instanceof Error ? cause.message : String(cause));
  }
}
