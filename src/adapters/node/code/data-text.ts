// Decodes a designer's file, and warns if a world may read it otherwise than its author meant.
import { InvalidInputError } from '../../../base/errors.ts';
import { decodeWestern, isUnicode } from '../files/text-files.ts';

const WORDS_SHOWN_MAX = 5;
/** A command loads a world file several times, and `dev` does so at each save. */
const warned = new Set<string>();

/** Throws `InvalidInputError` that names the file. */
export function dataTextOf(bytes: Uint8Array, file: string): string {
  try {
    const text = decodeWestern(bytes);
    if (!isUnicode(bytes)) warnOnce(describeGuess(text, file));
    return text;
  } catch (cause) {
    if (!(cause instanceof InvalidInputError)) throw cause;
    throw new InvalidInputError(`${file} can't be read: ${cause.message}.`);
  }
}

export function warnOnce(sentences: string): void {
  if (!warned.has(sentences)) process.emitWarning(sentences, 'BlueMarbleWarning');
  warned.add(sentences);
}

/** The Czech "č" and the French "è" have the same byte, so only a person can tell whether the guess is right. */
function describeGuess(text: string, file: string): string {
  const words = new Set(text.match(/[a-z]{0,12}[^\s -~][^\s",;|]{0,12}/gi));
  const shown = [...words].slice(0, WORDS_SHOWN_MAX).join(', ');
  return `${file} is read as Windows-1252, which gives: ${shown}. Save it as UTF-8, since other code pages get wrong letters.`;
}
