// Decodes a studio's files as releases up to 0.4.0 did: UTF-16 needs no byte order mark, and other bytes are Windows-1252.
//
// A stored world must find its digest in its unchanged files. Never change this file.
import { isUtf8 } from 'node:buffer';

/** Windows-1252 has these characters for the bytes 0x80 to 0x9f. All others are those of Latin-1. */
const WINDOWS_SIGNS = '€\x81‚ƒ„…†‡ˆ‰Š‹Œ\x8dŽ\x8f\x90‘’“”•–—˜™š›œ\x9džŸ';

export function formerEncodingOf([first, second]: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' {
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return 'utf-16le';
  if ((first === 0xfe && second === 0xff) || first === 0) return 'utf-16be';
  return 'utf-8';
}

/** It refuses nothing, because a file that those releases refused is in no world. */
export function decodeFormerText(bytes: Uint8Array): string {
  const encoding = formerEncodingOf(bytes);
  if (encoding !== 'utf-8' || isUtf8(bytes)) return new TextDecoder(encoding).decode(bytes);
  // In some supported versions of Node.js, `TextDecoder` reads this code page as Latin-1.
  return Buffer.from(bytes)
    .toString('latin1')
    .replaceAll(/[\x80-\x9f]/g, (sign) => WINDOWS_SIGNS.charAt(sign.charCodeAt(0) - 0x80));
}
