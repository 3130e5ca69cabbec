// The digest that names a studio's code in logs and in the world's folder.
//
// `module-file.ts` computes it. It counts the modules, the files that they read while they load, and the format of kept code.
// It doesn't count where the project is, what its first file is called, or the line ends and encodings of modules.
import { createHash } from 'node:crypto';
import { sep } from 'node:path';
import { decodeFormerText, formerEncodingOf } from './frozen/former-text.ts';
import { named, type Source } from './frozen/first-digests.ts';
import { type FormerDigests, formerDigests } from './frozen/former-digests.ts';

/** Code that this release keeps has this number. Releases up to 0.4.0 refuse it with a sentence. */
export const CODE_FORMAT = 5;

/** All digests that a world may have for the same files. */
export interface CodeDigests extends FormerDigests {
  /** New code gets this one. It differs from the former ones, because former code may mean something else without options. */
  readonly current: string;
}

/** `sources` begin with the module itself. `reads` is the mark of the files that they read. */
export function codeDigests(sources: readonly Source[], reads: string): CodeDigests {
  const modules = named(sources)
    .map(({ name, text }) => `${name.replaceAll(sep, '/')}\n${sha256(plainText(text))}`)
    .toSorted();
  const digestAt = (format: number): string => sha256(JSON.stringify([format, modules, reads]));
  return { current: digestAt(CODE_FORMAT), ...formerDigests(sources, reads, digestAt) };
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
