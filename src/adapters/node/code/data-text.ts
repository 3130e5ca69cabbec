// Decodes a studio's files, and prints each warning about them once.
import { InvalidInputError } from '../../../base/errors.ts';
import { isLoadingFormerCode } from '../../../base/former-code.ts';
import { decodeText, withoutMarks } from '../files/text-files.ts';
import { decodeFormerText } from './frozen/former-text.ts';

/** A command loads a world file several times, and `dev` does so at each save. */
const warned = new Set<string>();

/** Throws `InvalidInputError` that names the file. */
export function dataTextOf(bytes: Uint8Array, file: string): string {
  if (isLoadingFormerCode()) return withoutMarks(decodeFormerText(bytes));
  try {
    return decodeText(bytes);
  } catch (cause) {
    if (!(cause instanceof InvalidInputError)) throw cause;
    throw new InvalidInputError(`${file} can't be read: ${cause.message}.`);
  }
}

/** Node.js reads modules and JSON itself, and would silently replace each letter of a code page. */
export function refuseUnreadable(bytes: Uint8Array, file: string): void {
  dataTextOf(bytes, file);
}

export function warnOnce(sentences: string): void {
  if (!warned.has(sentences)) process.emitWarning(sentences, 'BlueMarbleWarning');
  warned.add(sentences);
}
