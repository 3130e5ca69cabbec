// Keys of a studio's programs, as the log of staff calls knows them: each can be revoked.
//
// `bluemarble keys add` makes one. Its text has a name and a number, signed with the world's key, so a gateway refuses an invented
// one by itself. What it may do is in that log (`system/staff-callers.ts`), which never gets the text.
import { ByteReader, ByteWriter } from '../../base/bytes.ts';
import { InvalidInputError } from '../../base/errors.ts';
import type { Entropy, Secrets } from '../../runtime/ports.ts';
import { isCallerKey, KEY_BEGINS } from '../../wire/outside-call.ts';
import { seal, unseal } from '../gateway/token.ts';

/** Beside the first bytes of everything else that is signed with the world's key. */
const KEY_VERSION = 16;
const NAME_MAX = 64;
const NUMBER_BYTES = 6;

export interface CallerKey {
  /** Of the program. */
  readonly name: string;
  /** Another key of the same program has another number. */
  readonly number: number;
}

export function makeCallerKey(secrets: Secrets, entropy: Entropy, name: string): CallerKey & { readonly text: string } {
  const number = 1 + entropy.bytes(NUMBER_BYTES).reduce((all, byte) => all * 256 + byte, 0);
  return {
    name,
    number,
    text:
      KEY_BEGINS + seal(secrets.staff ?? secrets, new ByteWriter().u8(KEY_VERSION).text(name).varint(number).finish()),
  };
}

/** `undefined` for any text that `makeCallerKey` did not make with this world's key. */
export function readCallerKey(secrets: Secrets, text: string): CallerKey | undefined {
  const facts = isCallerKey(text)
    ? unseal(secrets.staff ?? secrets, text.slice(KEY_BEGINS.length), 2 * NAME_MAX)
    : undefined;
  if (facts === undefined) return undefined;
  try {
    const reader = new ByteReader(facts);
    return reader.u8() === KEY_VERSION ? { name: reader.text(NAME_MAX), number: reader.varint() } : undefined;
  } catch (cause) {
    if (cause instanceof InvalidInputError) return undefined;
    throw cause;
  }
}
