// Decodes a designer's file, and names it if that fails.
import { InvalidInputError } from '../../../base/errors.ts';
import { decodeWestern } from '../files/text-files.ts';

export function dataTextOf(bytes: Uint8Array, file: string): string {
  try {
    return decodeWestern(bytes);
  } catch (cause) {
    if (!(cause instanceof InvalidInputError)) throw cause;
    throw new InvalidInputError(`${file} can't be read: ${cause.message}.`);
  }
}
