// SipHash-2-4: a hash that nobody can foresee without its key.
//
// `world/core/chance.ts` draws from it. Unlike the seeds of `random.ts`, a key can't be worked out from what was drawn with it.
// Source: Aumasson and Bernstein, "SipHash: a fast short-input PRF" (2012); 64 bits in halves of 32.
import { invariant } from './errors.ts';

export const KEY_BYTES = 16;

/** The lower 32 bits of a word, and its upper ones. */
type Word = [low: number, high: number];

/** 64 bits as two integers of 32. `key`: `KEY_BYTES` secret bytes. */
export function keyedHash(key: Uint8Array, message: Uint8Array): { readonly low: number; readonly high: number } {
  invariant(key.length === KEY_BYTES, `a key has ${KEY_BYTES} bytes`);
  const [k0, k1] = [wordAt(key, 0), wordAt(key, 8)];
  const v0: Word = [k0[0] ^ 0x70736575, k0[1] ^ 0x736f6d65];
  const v1: Word = [k1[0] ^ 0x6e646f6d, k1[1] ^ 0x646f7261];
  const v2: Word = [k0[0] ^ 0x6e657261, k0[1] ^ 0x6c796765];
  const v3: Word = [k1[0] ^ 0x79746573, k1[1] ^ 0x74656462];
  const rounds = (count: number): void => {
    for (let round = 0; round < count; round++) {
      mix(v0, v1, 13, true);
      mix(v2, v3, 16, false);
      mix(v0, v3, 21, false);
      mix(v2, v1, 17, true);
    }
  };
  const whole = message.length - (message.length % 8);
  for (let at = 0; at <= whole; at += 8) {
    const word = wordAt(message, at);
    // The last word says in its highest byte how long the message is.
    if (at === whole) word[1] |= (message.length & 255) << 24;
    xor(v3, word);
    rounds(2);
    xor(v0, word);
  }
  v2[0] ^= 255;
  rounds(4);
  return { low: (v0[0] ^ v1[0] ^ v2[0] ^ v3[0]) >>> 0, high: (v0[1] ^ v1[1] ^ v2[1] ^ v3[1]) >>> 0 };
}

/** Little-endian; missing bytes are zeros. */
function wordAt(bytes: Uint8Array, at: number): Word {
  const half = (from: number): number =>
    (bytes[from] ?? 0) |
    ((bytes[from + 1] ?? 0) << 8) |
    ((bytes[from + 2] ?? 0) << 16) |
    ((bytes[from + 3] ?? 0) << 24);
  return [half(at), half(at + 4)];
}

/** Adds `b` to `a`, turns `b` by `bits` and mixes the sum into it; `swaps` then turns the sum by 32. */
function mix(a: Word, b: Word, bits: number, swaps: boolean): void {
  const low = (a[0] >>> 0) + (b[0] >>> 0);
  a[1] = (a[1] + b[1] + (low > 0xffff_ffff ? 1 : 0)) | 0;
  a[0] = low | 0;
  const [bLow, bHigh] = b;
  b[0] = ((bLow << bits) | (bHigh >>> (32 - bits))) ^ a[0];
  b[1] = ((bHigh << bits) | (bLow >>> (32 - bits))) ^ a[1];
  if (swaps) a.reverse();
}

function xor(a: Word, b: Word): void {
  a[0] ^= b[0];
  a[1] ^= b[1];
}
