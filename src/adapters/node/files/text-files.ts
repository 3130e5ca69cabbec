// Reads the text of files that operators give to commands, as editors, shells and spreadsheets save it.
//
// Lists, topologies, histories and recordings are decoded here. A byte order mark names the encoding, and is no part of
// the text. UTF-16 without a mark shows by its zeros, because these files begin with an ASCII character. Parsers handle
// line ends.
import { isUtf8 } from 'node:buffer';
import { readFileSync } from 'node:fs';
import { InvalidInputError } from '../../../base/errors.ts';
import { StartError } from '../start-error.ts';

/** A character of several bytes in UTF-8, with each byte read as one Latin-1 character. */
const UTF8_SEQUENCE = /[\xc2-\xdf][\x80-\xbf]|[\xe0-\xef][\x80-\xbf]{2}|[\xf0-\xf4][\x80-\xbf]{3}/;
/** Windows-1252 shows other code pages as text that no Western language has. */
const FOREIGN_PAGES = [
  // Cyrillic, Greek and Asian words
  /(?:(?![×·])[¡-ÿ]){4}|[ƒ‚][^\s,;"]?[ƒ‚]/,
  // The accents of Mac Roman and DOS
  /[a-z][ŠŽŸˆ‡‰ƒ‚]|[a-z][„†‹›][a-z]|(?<![A-Za-z])Ž[b-df-hj-np-tv-z]/,
  // Polish letters
  /[A-Za-z][³¹¿£¥¯][a-z]/,
];
/** Windows-1252 has these characters for the bytes 0x80 to 0x9f. All others are those of Latin-1. */
const WINDOWS_SIGNS = '€\x81‚ƒ„…†‡ˆ‰Š‹Œ\x8dŽ\x8f\x90‘’“”•–—˜™š›œ\x9džŸ';
/** The first bytes of .xlsx, .ods and .numbers, and those of .xls. */
const WORKBOOKS = ['504b0304', 'd0cf11e0'];

/** Returns `undefined` if there is no such file. Throws `StartError` for a file that can't be read as text. */
export function readTextFile(file: string): string | undefined {
  try {
    return decodeText(readFileSync(file));
  } catch (cause) {
    if (cause instanceof InvalidInputError) throw new StartError(`${file} can't be read: ${cause.message}.`, { cause });
    const code = cause instanceof Error && 'code' in cause ? String(cause.code) : 'unknown error';
    if (code === 'ENOENT') return undefined;
    throw new StartError(`${file} can't be read (${code}). Name a file that this user may read.`, { cause });
  }
}

/**
 * Decodes UTF-8, UTF-16 or Windows-1252, which Excel's plain "CSV" has. Throws `InvalidInputError` for anything else.
 * `firstLine` is the number of the first line, for messages.
 */
export function decodeText(bytes: Uint8Array, firstLine: number = 1): string {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  if (WORKBOOKS.includes(buffer.toString('hex', 0, 4))) {
    throw new InvalidInputError('it is a workbook or an archive, so save it as "CSV UTF-8" or as plain text');
  }
  // A file with both UTF-8 and other bytes was joined from two, or has another code page. Any guess would spoil names.
  const isLegacy = !isUnicode(bytes) && !UTF8_SEQUENCE.test(buffer.toString('latin1'));
  const text = isLegacy ? decodeWindows1252(buffer) : decodeUnicode(bytes, firstLine);
  if (text.includes('\0')) throw unknownEncoding(text, '\0', firstLine);
  // A tool may add a second mark, and `copy` of Windows ends a joined file with Ctrl-Z.
  return (text.endsWith('\x1a') ? text.slice(0, -1) : text).replace(/^\ufeff+/, '');
}

/** Like `decodeText`, but also throws if a file that isn't Unicode seems to have another code page than Windows-1252. */
export function decodeWestern(bytes: Uint8Array): string {
  const text = decodeText(bytes);
  if (isUnicode(bytes)) return text;
  const [wrong] = FOREIGN_PAGES.flatMap((signs) => signs.exec(text)?.[0] ?? []);
  if (wrong !== undefined) throw unknownEncoding(text, wrong, 1);
  return text;
}

/** Decodes UTF-8 or UTF-16 only: in the world's own files, any other byte is damage. Throws `InvalidInputError`. */
export function decodeUnicode(bytes: Uint8Array, firstLine: number = 1): string {
  const encoding = encodingOf(bytes);
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch (cause) {
    if (!(cause instanceof TypeError)) throw cause;
    throw unknownEncoding(new TextDecoder(encoding).decode(bytes), '\ufffd', firstLine);
  }
}

export function isUnicode(bytes: Uint8Array): boolean {
  return encodingOf(bytes) !== 'utf-8' || isUtf8(bytes);
}

export function encodingOf([first, second]: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' {
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return 'utf-16le';
  if ((first === 0xfe && second === 0xff) || first === 0) return 'utf-16be';
  return 'utf-8';
}

/** In some supported versions of Node.js, `TextDecoder` reads this code page as Latin-1. */
function decodeWindows1252(buffer: Buffer): string {
  return buffer
    .toString('latin1')
    .replaceAll(/[\x80-\x9f]/g, (sign) => WINDOWS_SIGNS.charAt(sign.charCodeAt(0) - 0x80));
}

function unknownEncoding(text: string, wrong: string, firstLine: number): InvalidInputError {
  const line = firstLine + text.slice(0, text.indexOf(wrong)).split(/\r\n?|\n/).length - 1;
  return new InvalidInputError(`line ${line}: a letter is in no known encoding, so save it as UTF-8`);
}
