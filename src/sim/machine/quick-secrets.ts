// The `Secrets` port of a simulated world. Its hashes take microseconds, and protect nothing.
//
// `cluster/shipped-node.ts` gives it to each node. Wrong passwords and changed tokens are still refused.
import { toBase64Url } from '../../base/base64url.ts';
import { ByteWriter, isEqual } from '../../base/bytes.ts';
import { KEY_BYTES, keyedHash } from '../../base/keyed-hash.ts';
import type { Secrets } from '../../runtime/ports.ts';

/** Each key gives eight bytes, so a hash is as long as a SHA-256. */
const KEYS: readonly Uint8Array[] = [1, 2, 3, 4].map((byte) => new Uint8Array(KEY_BYTES).fill(byte));
const HASH_BYTES = 32;
const TAG_BYTES = 16;

export const quickSecrets: Secrets = {
  hashPassword: (password, seed) =>
    Promise.resolve(Uint8Array.of(...hashOfText(password), ...(seed === undefined ? [] : hashOfText(seed)))),
  verifyPassword: (password, hash) => Promise.resolve(isEqual(hashOfText(password), hash.subarray(0, HASH_BYTES))),
  sign: (bytes) => tagOf(bytes),
  verify: (bytes, tag) => isEqual(tagOf(bytes), tag),
  digest: (text) => toBase64Url(hashOfText(text)),
};

function tagOf(bytes: Uint8Array): Uint8Array {
  return hashOf(bytes).subarray(0, TAG_BYTES);
}

function hashOfText(text: string): Uint8Array {
  return hashOf(new TextEncoder().encode(text));
}

function hashOf(bytes: Uint8Array): Uint8Array {
  const writer = new ByteWriter();
  for (const key of KEYS) {
    const { low, high } = keyedHash(key, bytes);
    writer.u32(low >>> 0).u32(high >>> 0);
  }
  return writer.finish();
}
