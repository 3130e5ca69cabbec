// The digest that names a studio's code in logs and in the world's folder.
//
// `module-file.ts` computes it. It counts the modules, the files that they read while they load, and the API level.
// It doesn't count where the project is, what its first file is called, or the line ends and encodings of modules.
import { createHash } from 'node:crypto';
import { sep } from 'node:path';
import { API_LEVEL, FIRST_API_LEVEL } from '../../../base/api-level.ts';
import { decodeFormerText, formerEncodingOf } from './frozen/former-text.ts';
import { firstDigests, named, type Source } from './frozen/first-digests.ts';

/** All digests that a world may have for the same files. */
export interface CodeDigests {
  /** The first is for level 1. */
  readonly byLevel: readonly string[];
  /**
   * As releases without levels computed it: for these bytes, and then for both kinds of line ends.
   * Those releases didn't count the files that the code reads.
   */
  readonly released: readonly string[];
}

/** `sources` begin with the module itself. `reads` is the mark of the files that they read. */
export function codeDigests(sources: readonly Source[], reads: string): CodeDigests {
  const released = firstDigests(sources);
  const modules = named(sources)
    .map(({ name, text }) => `${name.replaceAll(sep, '/')}\n${sha256(plainText(text))}`)
    .toSorted();
  const byLevel = Array.from({ length: API_LEVEL }, (_, place) => {
    const level = place + 1;
    // Worlds from before 0.2.0 have this digest, and machines of 0.2.0 compute it too.
    if (level === FIRST_API_LEVEL && reads === '') return released[0] ?? '';
    return sha256(JSON.stringify([level, modules, reads]));
  });
  return { byLevel, released };
}

/** UTF-8 with LF. JavaScript reads CRLF as LF even in a template, so the meaning stays. Binary modules stay as they are. */
export function plainText(bytes: Uint8Array): Uint8Array {
  if (isBinary(bytes)) return bytes;
  const utf8 = formerEncodingOf(bytes) === 'utf-8' ? bytes : Buffer.from(decodeFormerText(bytes));
  if (utf8[0] !== 0xef && !Buffer.from(utf8.buffer, utf8.byteOffset, utf8.length).includes('\r')) return utf8;
  const text = Buffer.from(utf8).toString('latin1');
  return Buffer.from(text.replace(/^\xef\xbb\xbf/, '').replaceAll('\r\n', '\n'), 'latin1');
}

/** WebAssembly, or a native addon. */
function isBinary(bytes: Uint8Array): boolean {
  const start = Buffer.from(bytes.subarray(0, 4)).toString('latin1');
  return start === '\0asm' || (formerEncodingOf(bytes) === 'utf-8' && bytes.subarray(0, 16).includes(0));
}

export function sha256(content: string | Uint8Array): string {
  return createHash('sha256').update(content).digest('hex');
}
