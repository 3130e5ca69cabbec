// Decodes the files that people write, strictly: as UTF-8, or as UTF-16 after a byte order mark.
//
// Sheets, maps, lists, topologies and histories are decoded here. Nothing is guessed, because the Czech "č" and the French
// "è" have the same byte in their code pages. Parsers handle line ends.
import { readFileSync } from 'node:fs';
import { TextDecoder } from 'node:util';
import { InvalidInputError } from '../../../base/errors.ts';
import { StartError } from '../start-error.ts';

/** The first bytes of .xlsx, .ods and .numbers, and those of .xls. */
const WORKBOOKS = ['504b0304', 'd0cf11e0'];
const ADVICE = 'so save it as UTF-8, or a sheet as "CSV UTF-8"';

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

/** Throws `InvalidInputError` with the line and the cause. */
export function decodeText(bytes: Uint8Array): string {
  return withoutMarks(decodeBlock(decoderFor(bytes), bytes, { firstLine: 1, isLast: true }));
}

/** Returns the decoder for a file that begins with these bytes. Throws `InvalidInputError` for a workbook. */
export function decoderFor(start: Uint8Array): TextDecoder {
  if (WORKBOOKS.includes(Buffer.from(start.subarray(0, 4)).toString('hex')))
    throw new InvalidInputError('it is a workbook or an archive, so save it as "CSV UTF-8" or as plain text');
  return new TextDecoder(encodingOf(start), { fatal: true });
}

/** Decodes the next bytes of a file. Throws `InvalidInputError`, whose message counts lines from `firstLine`. */
export function decodeBlock(
  decoder: TextDecoder,
  block: Uint8Array,
  { firstLine, isLast }: { readonly firstLine: number; readonly isLast: boolean },
): string {
  const refusal = (text: string, wrong: string, cause: string): InvalidInputError => {
    const line = firstLine + text.slice(0, Math.max(0, text.indexOf(wrong))).split(/\r\n?|\n/).length - 1;
    return new InvalidInputError(`line ${line}: ${cause}, ${ADVICE}`);
  };
  try {
    const text = decoder.decode(block, { stream: !isLast });
    if (!text.includes('\0')) return text;
    throw refusal(text, '\0', 'it has zero bytes, like UTF-32, or UTF-16 without a byte order mark');
  } catch (cause) {
    if (!(cause instanceof TypeError)) throw cause;
    const shown = new TextDecoder(decoder.encoding).decode(block);
    // A later block may begin within a character.
    const whole = firstLine === 1 ? shown : shown.replace(/^\ufffd{1,3}/, '');
    throw refusal(whole, '\ufffd', `a character isn't valid ${decoder.encoding.toUpperCase()}`);
  }
}

/** A tool may add a second byte order mark, and `copy` of Windows ends a joined file with Ctrl-Z. */
export function withoutMarks(text: string): string {
  return (text.endsWith('\x1a') ? text.slice(0, -1) : text).replace(/^\ufeff+/, '');
}

export function encodingOf([first, second]: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' {
  if (first === 0xff && second === 0xfe) return 'utf-16le';
  return first === 0xfe && second === 0xff ? 'utf-16be' : 'utf-8';
}
